/** Lists the namespaces of a cluster, and enough of their objects to account for each. */
import { EngineError } from '../../../../contract/errors.ts';
import { listAt, textAt } from '../../../base/files/foreign-yaml.ts';
import { nonEmptyLines } from '../../../base/files/characters.ts';
import type { Candidate } from '../../../snapshots/sources/candidate.ts';
import { isBuiltInGroup } from '../../../snapshots/store/kubernetes-files.ts';
import type { ServerInventory } from '../../server/read-inventory.ts';
import { ITEM_ID, type ServerItem } from '../../server/server-item.ts';
import { definesPods } from '../pod-spec.ts';
import { isSystemNamespace } from './cluster-parts.ts';
import { groupOfResource } from './cluster-resources.ts';
import { candidateOf, itemsOfNamespace, listContents, type ListedNamespace } from './judge-namespaces.ts';
import { type ClusterAccess, type Listing, ProductionCluster } from './kubectl.ts';
import { NOT_LISTED } from './list-namespace.ts';
import { namespaceOf } from './live-objects.ts';

export interface ClusterDiscovery {
  candidates: Candidate[];
  /** Null if the login may not list the namespaces. */
  inventory: ServerInventory | null;
}

/** Every cluster has these, so only their contents show that something is new. */
export const SHARED_NAMESPACES = ['default', 'kube-system'];
/** What is listed in every namespace. */
export const INVENTORY_RESOURCES = [
  'deployments.apps',
  'statefulsets.apps',
  'daemonsets.apps',
  'cronjobs.batch',
  'pods',
  'persistentvolumeclaims',
];
/** With these objects in kube-system, users configure the charts that k3s and RKE2 install. */
export const CHART_CONFIGS = 'helmchartconfigs.helm.cattle.io';
const OTHER_RESOURCES = ['secrets', 'configmaps', 'services', 'jobs.batch', 'ingresses.networking.k8s.io'];

/** An operator that is down, or an answer that is too large, must not prevent adding the other namespaces. */
async function tryListing(kubectl: ProductionCluster, scope: string[], resources: string[]): Promise<Listing> {
  try {
    return await kubectl.list([...scope, resources.join(',')]);
  } catch (thrown) {
    if (!(thrown instanceof EngineError) || kubectl.laptop.signal.aborted) throw thrown;
    return { items: [], refused: resources };
  }
}

async function listOtherObjects(kubectl: ProductionCluster, scope: string[]): Promise<Listing> {
  const { stdout } = await kubectl.ask(['api-resources', '--namespaced', '--verbs=list,create', '--output=name']);
  const custom = nonEmptyLines(stdout).filter(
    (name) => /^\w[\w.-]*$/u.test(name) && !isBuiltInGroup(groupOfResource(name)) && !NOT_LISTED.test(name),
  );
  return tryListing(kubectl, scope, [...OTHER_RESOURCES, ...custom]);
}

/** Secrets and custom resources are only fetched from the namespaces that have no workload. */
async function listObjects(kubectl: ProductionCluster, scope: string, known: string[]): Promise<ListedNamespace[]> {
  const main = await tryListing(kubectl, [scope], INVENTORY_RESOURCES);
  const groups = Map.groupBy(main.items, namespaceOf);
  const names = known.length > 0 ? known : [...groups.keys()];
  const all = names
    .toSorted()
    .map((name) => ({ name, objects: groups.get(name) ?? [], isComplete: main.refused.length === 0 }));
  const settled = all.filter((one) => isSystemNamespace(one.name) || listContents(one).some(definesPods));
  if (settled.length === all.length || main.refused.length > 0) return all;
  const selector = settled.map(({ name }) => `metadata.namespace!=${name}`).join(',');
  const rest = await listOtherObjects(kubectl, [scope, `--field-selector=${selector}`]);
  const others = Map.groupBy(rest.items, namespaceOf);
  return all.map((one) => {
    if (settled.includes(one)) return one;
    const objects = [...one.objects, ...(others.get(one.name) ?? [])];
    return { ...one, objects, isComplete: rest.refused.length === 0 };
  });
}

async function listCluster(kubectl: ProductionCluster, earlier: readonly ServerItem[]) {
  const { items, refused } = await kubectl.list(['namespaces']);
  const active = items.filter((one) => textAt(one, 'status', 'phase') !== 'Terminating');
  const names = active.map(({ metadata }) => metadata.name);
  const namespaces: ListedNamespace[] = [];
  for (const listed of await listObjects(kubectl, '--all-namespaces', names)) {
    const isRetried = !listed.isComplete && SHARED_NAMESPACES.includes(listed.name);
    namespaces.push(
      ...(isRetried ? await listObjects(kubectl, `--namespace=${listed.name}`, [listed.name]) : [listed]),
    );
  }
  const configs = await tryListing(kubectl, ['--namespace=kube-system'], [CHART_CONFIGS]);
  for (const one of namespaces) if (one.name === 'kube-system') one.objects = [...one.objects, ...configs.items];
  const found = namespaces.flatMap((one) => itemsOfNamespace(one, earlier));
  // A login may not be allowed to list them, which does not mean that they are gone.
  const prefix = ITEM_ID.object('kube-system', 'helmchartconfig.');
  const unread = earlier.filter(({ id }) => configs.refused.length > 0 && id.startsWith(prefix));
  const inventory = { items: [...new Set([...found, ...unread])], problems: [] };
  return { namespaces, inventory: refused.length > 0 ? null : inventory };
}

export async function readClusterInventory(
  access: ClusterAccess,
  earlier: readonly ServerItem[],
  signal: AbortSignal,
): Promise<ServerInventory | null> {
  const kubectl = await ProductionCluster.open(access, signal);
  return (await listCluster(kubectl, earlier)).inventory;
}

async function markControllers(kubectl: ProductionCluster, candidates: Candidate[]): Promise<Candidate[]> {
  if (candidates.length === 1) return candidates;
  const { items } = await kubectl.list(['clusterrolebindings']);
  const bound = new Set(items.flatMap((one) => listAt(one, 'subjects')).map((one) => textAt(one, 'namespace')));
  return candidates.map((candidate) => ({ ...candidate, mayBeController: bound.has(candidate.name) }));
}

/**
 * Returns at least one candidate.
 * @param wanted A namespace that must be among the candidates. It is enough if the login can read that one.
 */
export async function discoverNamespaces(
  access: ClusterAccess,
  wanted: string | undefined,
  signal: AbortSignal,
): Promise<ClusterDiscovery> {
  const kubectl = await ProductionCluster.open(access, signal);
  const { namespaces: listed, inventory } = await listCluster(kubectl, []);
  const isListed = wanted === undefined || listed.some(({ name, isComplete }) => name === wanted && isComplete);
  const own = isListed ? [] : await listObjects(kubectl, `--namespace=${wanted}`, [wanted]);
  const namespaces = [...own, ...listed.filter(({ name }) => isListed || name !== wanted)];
  const candidates = namespaces.flatMap((namespace) => candidateOf(namespace) ?? []);
  const isWanted = ({ name }: { name: string }): boolean => name === (wanted ?? name);
  if (candidates.some(isWanted)) return { candidates: await markControllers(kubectl, candidates), inventory };
  const where = wanted === undefined ? 'all namespaces' : `the namespace ${wanted}`;
  if (!namespaces.filter(isWanted).some(({ isComplete }) => isComplete))
    throw new EngineError('refused', `The context ${kubectl.context} could not list the objects of ${where}.`, {
      hint: 'Name a namespace that it can read, as kubernetes://CONTEXT/NAMESPACE, or use another context.',
    });
  const subject = wanted === undefined ? kubectl.context : `${where} of ${kubectl.context}`;
  throw new EngineError('not-found', `No workload, claim or Secret was found in ${subject}.`, {
    reason: 'nothing-deployed',
    hint: 'Check the context and the namespace.',
  });
}
