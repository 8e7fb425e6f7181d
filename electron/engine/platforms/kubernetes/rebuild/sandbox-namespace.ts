/** Creates the namespace of a rehearsal on a cluster that is not production, and removes it afterwards. */
import { EngineError } from '../../../../contract/errors.ts';
import type { SandboxSpec } from '../../../../contract/front-matter.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { startHeld } from '../../../base/tool/start-attached.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import { askLocally, type Laptop } from '../../../snapshots/store/kubectl.ts';
import { Cluster } from './cluster.ts';
import { nameOf } from './objects.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { releaseSandboxImages } from '../../../snapshots/image-server/sandbox-server.ts';

export type NamespaceSpec = Extract<SandboxSpec, { kind: 'namespace' }>;

export interface SandboxNamespace {
  /** @throws Error if data remains in the cluster */
  stop(): Promise<void>;
}

/** Only an object with this label is ever deleted. Its value is the system. */
export const REHEARSAL_LABEL = 'blackstart/rehearsal';
const REMOVE = scriptFile(new URL('./remove-sandbox.sh', import.meta.url));

export const refuseSandbox = (why: string, hint: string): EngineError =>
  new EngineError('refused', `The cluster cannot be used as a sandbox. ${why}`, { hint });

/** @throws EngineError `refused` unless the cluster's id shows that it is not production */
export async function refuseProduction(cluster: Cluster, catalog: SnapshotCatalog, system: string): Promise<void> {
  const known = catalog.productionClusters(system);
  if (known === null)
    throw refuseSandbox(
      "No snapshot has the id of production's cluster, so it may be the same.",
      'Let the role in production get the namespace kube-system, and refresh the snapshot.',
    );
  const id = await cluster.id();
  if (id === null)
    throw refuseSandbox(
      'Its id cannot be read, so it may be production.',
      `Check that this works: ${cluster.commandLine} get namespace kube-system`,
    );
  if (known.includes(id))
    throw refuseSandbox("It has production's cluster id.", 'Name another cluster under "rehearsal.places".');
}

/** @throws EngineError `refused` */
export async function startSandboxNamespace(
  { system, context, kubeconfig = '', namespace }: NamespaceSpec,
  { dataDir, env }: Pick<Laptop, 'env'> & { dataDir: string },
): Promise<SandboxNamespace> {
  const kube = { context, namespace, kubeconfig, kubeconfigs: kubeconfig };
  // The removal must also run after the rehearsal was aborted.
  const cluster = new Cluster({ kube, env, signal: new AbortController().signal });
  await refuseProduction(cluster, new SnapshotCatalog(dataDir), system);
  const id = `namespace/${namespace}`;
  const remove = ['sh', '-c', REMOVE, 'sh', REHEARSAL_LABEL, system, namespace, ...cluster.argv([])];
  const [existing] = await cluster.get([id]);
  if (existing !== undefined && textAt(existing, 'metadata', 'labels', REHEARSAL_LABEL) !== system)
    throw refuseSandbox(
      `The namespace ${namespace} exists, and no rehearsal created it.`,
      'Name another namespace under "rehearsal.places". A rehearsal deletes its namespace.',
    );
  if (existing !== undefined) await askLocally(cluster.laptop, remove);
  // A pod on the host's network, or a privileged one, would escape the NetworkPolicy.
  const labels = { [REHEARSAL_LABEL]: system, 'pod-security.kubernetes.io/enforce': 'baseline' };
  const content = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels } };
  const { problem } = await cluster.ask(['create', '--filename=-'], JSON.stringify(content));
  if (problem !== null)
    throw refuseSandbox(`The namespace ${namespace} was not created (${problem}).`, 'Fix the cause, then try again.');
  const remover = startHeld(remove, cluster.laptop.env, () => {});
  return {
    async stop() {
      remover.release();
      releaseSandboxImages(system);
      await remover.ended;
      const left = [...(await cluster.get([id])).map(() => id), ...(await retainedVolumes(cluster))];
      if (left.length > 0)
        throw new Error(`Data remains. Run: ${cluster.commandLine} delete ${left.map(shellWord).join(' ')}`);
    },
  };
}

async function retainedVolumes(cluster: Cluster): Promise<string[]> {
  return ((await cluster.tryGet(['persistentvolumes'])) ?? [])
    .filter((volume) => textAt(volume, 'spec', 'claimRef', 'namespace') === cluster.namespace)
    .filter((volume) => textAt(volume, 'spec', 'persistentVolumeReclaimPolicy') === 'Retain')
    .map((volume) => `persistentvolume/${nameOf(volume)}`);
}
