// @needs hosts, postgres
/** Rehearses Gitea with its database and Traefik, on a cluster that has its own Traefik and its own namespace db. */
import { spawn } from 'node:child_process';
import { expect, it, onTestFinished, vi } from 'vitest';
import { BLACKSTART } from '../integration/command-line.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { type Cluster, enforceNetworkPolicy, startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { laptopFor } from '../support/hosts/laptop.ts';
import { OPERATOR_ENV, UNLOCK } from '../support/hosts/operator.ts';
import { backUpForge, installForge } from '../support/hosts/projects/forge.ts';
import { GITEA } from '../support/hosts/projects/gitea.ts';
import { startRegistry } from '../support/hosts/registry.ts';

const PATIENCE = { timeout: 240_000, interval: 2_000 };

/** The node's Traefik stands in for the database, because only the connection is tested. */
async function addOwnDatabase(staging: Cluster): Promise<string> {
  const metadata = { name: 'postgres', namespace: 'db' };
  const subsets = [{ addresses: [{ ip: staging.host.address }], ports: [{ port: 80 }] }];
  await staging.apply(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'db' } },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { ports: [{ port: 5432 }] } },
    { apiVersion: 'v1', kind: 'Endpoints', metadata, subsets },
  );
  return staging.kubectl(['get', '-n', 'db', 'service/postgres', '--output=jsonpath={.spec.clusterIP}']);
}

async function expectIsolation(staging: Cluster, ownDatabase: string): Promise<void> {
  const succeeds = (...args: string[]): Promise<boolean> =>
    staging.kubectl(args).then(
      () => true,
      () => false,
    );
  const connect = (address: string): string => `timeout 3 bash -c "exec 3<>/dev/tcp/${address}"`;
  const reaches = (address: string): Promise<boolean> =>
    succeeds('exec', '-n', 'rehearsal-git', 'deployment/gitea', '--', 'sh', '-c', connect(address));
  await staging.host.run(connect(`${staging.host.address}/80`));
  expect(await reaches(`${staging.host.address}/80`)).toBe(false);
  expect(await reaches('postgres.db.svc.cluster.local/5432')).toBe(true);
  expect(await reaches(`${ownDatabase}/5432`)).toBe(false);
  expect(await reaches('$KUBERNETES_SERVICE_HOST/443')).toBe(false);
  const readsSecrets = (namespace: string): Promise<boolean> =>
    succeeds(
      'auth',
      'can-i',
      'list',
      'secrets',
      '-n',
      namespace,
      '--as=system:serviceaccount:rehearsal-traefik:traefik',
    );
  expect([await readsSecrets('rehearsal-git'), await readsSecrets('db')]).toEqual([true, false]);
  // The cluster's own Traefik writes its address into every Ingress that it serves.
  const ingress = await staging.kubectl(['get', '-n', 'rehearsal-git', 'ingress/gitea', '--output=json']);
  expect(ingress).toContain(GITEA.hostName);
  expect(ingress).not.toContain(staging.host.address);
}

it(
  'reaches only its dependencies, and leaves nothing behind when it is killed',
  { timeout: FIRST_START_MS },
  async () => {
    const lab = await startHostLab();
    onTestFinished(() => lab.close());
    const prod = await startCluster(lab, { context: 'prod' });
    await installForge(lab, prod);
    const staging = await startCluster(lab, { context: 'staging', ingressClass: 'traefik' });
    const registry = await startRegistry(lab, { tls: true });
    const ownDatabase = await addOwnDatabase(staging);
    await enforceNetworkPolicy(staging);
    const laptop = laptopFor(lab, 'git', prod.env);
    onTestFinished(laptop.remove);
    await backUpForge(prod, laptop.nas);
    const source = ['--all', '--from', 'kubernetes://prod', '--backups', laptop.nas];
    const sandbox = ['--sandbox', 'kubernetes://staging', '--sandbox-registry', registry.address];
    const added = await laptop.run(
      'system',
      'add',
      ...source,
      ...sandbox,
      '--yes',
      '--sign',
      '--by',
      'Kim',
      '--no-rehearse',
    );
    expect(added.status, added.stdout + added.stderr).toBe(0);
    await prod.host.destroy();
    const listObjects = (): Promise<string> =>
      staging.kubectl([
        'get',
        'namespaces,crds,clusterroles,clusterrolebindings,ingressclasses,priorityclasses',
        '-o',
        'name',
      ]);
    const before = await listObjects();

    const argv = ['rehearse', 'git', '--answers', laptop.write('none.yaml', '{}'), '--json-lines', ...UNLOCK];
    const child = spawn(BLACKSTART, [...argv, '--data-dir', laptop.data], {
      env: { ...prod.env, ...OPERATOR_ENV },
      cwd: laptop.folder,
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    await new Promise((resolve, reject) => {
      let output = '';
      for (const stream of [child.stdout, child.stderr])
        stream.on('data', (chunk: Buffer) => {
          output += chunk.toString();
          // Gitea is the third system to be compared. While the process is stopped, the sandbox stays.
          if ((output.match(/"step\.intent".*"step":"compare"/gu) ?? []).length >= 3) resolve(child.kill('SIGSTOP'));
        });
      child.once('exit', () => reject(new Error(output.slice(-3000))));
    });
    await expectIsolation(staging, ownDatabase);
    child.kill('SIGKILL');
    await vi.waitFor(async () => expect(await listObjects()).toBe(before), PATIENCE);
  },
);
