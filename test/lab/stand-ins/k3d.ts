/**
 * A stand-in for k3d that reuses the lab's cluster. `cluster create NAME` requires a reachable API server in
 * KUBECONFIG. `cluster delete NAME` removes what an AKKO recovery deployed. `cluster list` lists the clusters that were
 * created and not deleted.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const folder = join(process.env['HOME'] ?? '/', '.k3d-stand-in');
const [noun, verb, name = ''] = process.argv.slice(2).filter((word) => !word.startsWith('--'));

function kubectl(kubeconfig: string, ...words: string[]): void {
  execFileSync('kubectl', [`--kubeconfig=${kubeconfig}`, ...words], { stdio: ['ignore', 'ignore', 'inherit'] });
}

/**
 * Does not wait for pods, like a real cluster deletion. The kubelet can take a minute to confirm that a pod is gone,
 * and the namespace takes longer still.
 */
function emptyCluster(kubeconfig: string): void {
  const namespaces = ['akko', 'velero'];
  kubectl(kubeconfig, 'delete', 'namespace', ...namespaces, '--ignore-not-found', '--wait=false');
  for (const namespace of namespaces)
    kubectl(kubeconfig, `--namespace=${namespace}`, 'delete', 'pods', '--all', '--force', '--wait=false');
  kubectl(kubeconfig, 'delete', 'namespace', ...namespaces, '--ignore-not-found', '--timeout=90s');
}

function main(): void {
  process.stderr.write('k3d: a stand-in of the Blackstart lab, not k3d itself\n');
  if (noun !== 'cluster') throw new Error(`the stand-in does not know: k3d ${noun ?? ''}`);
  mkdirSync(folder, { recursive: true });
  const file = join(folder, name);
  if (verb === 'create') {
    const kubeconfig = process.env['KUBECONFIG'] ?? '';
    kubectl(kubeconfig, 'get', '--raw=/readyz');
    writeFileSync(file, kubeconfig);
  } else if (verb === 'delete') {
    if (!existsSync(file)) throw new Error(`there is no cluster ${name}`);
    emptyCluster(readFileSync(file, 'utf8'));
    rmSync(file);
  } else if (verb === 'list')
    process.stdout.write(
      readdirSync(folder)
        .map((line) => `${line}\n`)
        .join(''),
    );
  else throw new Error(`the stand-in does not know: k3d cluster ${verb ?? ''}`);
}

try {
  main();
} catch (error) {
  process.stderr.write(`k3d: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}
