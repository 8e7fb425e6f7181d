/** Builds the reading of a namespace from what the API server lists. */
import { isIP } from 'node:net';
import { formatClusterAddress } from '../../../../contract/cluster-address.ts';
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { KubernetesSettings } from '../../../../contract/system.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { filesOfRelease, storeObject } from '../../../snapshots/store/kubernetes-files.ts';
import type { PrivateValues, Reading } from '../../../snapshots/store/source.ts';
import { sortGaps } from '../../../snapshots/sources/gaps.ts';
import { withNamedDatabaseFiles } from '../../../snapshots/sources/database-files.ts';
import { withDataDirectories } from '../../../snapshots/sources/data-directories.ts';
import { engineOfServer, needsDumps } from '../../../databases/registry.ts';
import { withDeclaredDatabases } from '../../../snapshots/store/declared-databases.ts';
import { endOfSecond, type StartTimes } from '../../../snapshots/store/upgrades.ts';
import { withOutsideAddresses } from '../../links/outside-addresses.ts';
import { actsByItself } from '../../../snapshots/store/acting-controllers.ts';
import { describeRefused, findMissingReferences } from './access-gaps.ts';
import { withoutClusterParts } from './cluster-parts.ts';
import { findLinks, surroundingsOf } from './other-namespaces.ts';
import { findDatabases } from './databases.ts';
import { findGitRevisions } from './git-revisions.ts';
import { readReleases } from './helm-releases.ts';
import type { LiveObject } from './kubectl.ts';
import type { NamespaceListing } from './list-namespace.ts';
import { dataOf, idOf, isCustom, isKind, LiveObjects } from './live-objects.ts';
import { listCertificates, listSecrets } from './namespace-secrets.ts';
import { findOperatorClaims, findOperatorDatabases } from './operator-databases.ts';
import { addressesOf, distinct, findGitOps, findHosts, findNeeds } from './references.ts';
import type { ResolvedImages, WantedImage } from './registry-images.ts';
import { findRunningImages, type RunningImages } from './running-images.ts';
import { isNeeded, selectClusterWide } from './select-objects.ts';
import type { RegistryAccess } from './skopeo.ts';
import { stripObject } from './strip-object.ts';
import { describeClaims, findOutsideMounts } from './volumes.ts';
import { describeWorkload, type LiveWorkload, readWorkload } from './workloads.ts';
import { describeClusterWide, type ClusterWideReading } from './describe-cluster-wide.ts';
import { readHistory } from './read-history.ts';
import { type ReadInPod, readRunningValues, readWriteTime } from './running-values.ts';
import { runningExclusion, settleStaleValues } from './stale-values.ts';
import { hasVersion } from '../../../snapshots/store/image-name.ts';
import type { Container } from './pod-settings.ts';
import type { WorkloadIdentity } from '../../../../contract/snapshot.ts';
import { volumesOf } from '../pod-spec.ts';

export type ResolveImages = (
  wanted: readonly WantedImage[],
  access: Pick<RegistryAccess, 'pullSecrets' | 'platform'>,
) => Promise<ResolvedImages>;

const byId = (objects: readonly LiveObject[]): LiveObject[] =>
  objects.toSorted((a, b) => compareCodeUnits(idOf(a), idOf(b)));

/** Corrects the role of a controller, which looks like a worker because it has no port for users. */
function withControllerRole(workload: LiveWorkload, found: ClusterWideReading | undefined): LiveWorkload {
  const { id, role, containers } = workload;
  if (containers.some(({ image }) => actsByItself(image))) return { ...workload, role: 'job' };
  if (found?.summary.controllers.includes(id) !== true || role === 'database') return workload;
  return { ...workload, role: role === 'proxy' || found.proxies.includes(id) ? 'proxy' : 'application' };
}

/** @throws EngineError `not-found` if the namespace runs nothing, so that it cannot replace a good snapshot */
export async function describeNamespace(
  listing: NamespaceListing,
  settings: KubernetesSettings,
  resolveImages: ResolveImages,
  readInPod?: ReadInPod,
): Promise<Reading> {
  const { kubernetes: namespace, exclude = {} } = settings;
  const { context, server, version, refused } = listing;
  const isExcluded = (id: string): boolean => Object.hasOwn(exclude, id);
  const { live, stale } = await readAsRunning(withoutClusterParts(namespace, listing.items), isExcluded, readInPod);
  const needed = live.all.filter((one) => isNeeded(one, live) && !isExcluded(idOf(one)));
  const operated = findOperatorDatabases(needed, live);
  const isOperated = (object: LiveObject): boolean => operated.some((one) => one.object === live.rootOf(object));
  const objects = needed.filter(
    (one) =>
      !isKind(one, 'PersistentVolumeClaim') || !operated.some(({ claims }) => claims.includes(one.metadata.name)),
  );
  const wide =
    listing.clusterWide &&
    describeClusterWide(listing.clusterWide, listing.outside, { namespace, live, objects, isExcluded });
  const workloads = objects
    .flatMap((one) => (isOperated(one) ? [] : (readWorkload(one, live) ?? [])))
    .map((one) => withControllerRole(one, wide));
  const managing = objects.filter((one) => isCustom(one) && !workloads.some(({ object }) => object === one));
  const isIdle = settings.without_workloads === true && objects.length > 0;
  if (workloads.length === 0 && managing.length === 0 && !isIdle) throw nothingDeployed(listing, namespace);

  const stores = findOperatorClaims(
    managing.filter((one) => !isOperated(one)),
    live,
  ).filter(({ claim }) => !isExcluded(`persistentvolumeclaim/${claim}`));

  const helm = readReleases(live.all, namespace, isExcluded, wide?.summary.objects);
  const history = readHistory(live, helm.releases).filter((one) => !isExcluded(idOf(one)));
  const platforms = platformsOf(listing, live);
  const [platform = listing.platform] = platforms;
  const ofHooks = helm.releases.flatMap((one) => one.images).filter((name) => !isExcluded(name));
  const idle = [...ofHooks, ...(settings.images ?? [])];
  const controllers = workloads.filter(({ id }) => wide?.summary.controllers.includes(id));
  const named = findNamedImages(controllers, managing).filter((name) => !isExcluded(name));
  const running = findRunningImages(workloads, managing, { idle, named }, live);
  const images = await resolveImages(running.wanted, { platform, pullSecrets: pullSecretsOf(live) });

  const clusterId = listing.outside.find((one) => idOf(one) === 'namespace/kube-system')?.metadata.uid ?? null;
  const scope = { namespace, services: listing.services, workloads };
  const databases = findDatabases({ ...scope, seed: clusterId ?? server, live, operated, isExcluded });
  const servers = databases.servers.map((one) => one.server);
  const claims = describeClaims(
    objects.filter((one) => isKind(one, 'PersistentVolumeClaim')),
    workloads,
    servers.flatMap((one) => (needsDumps(engineOfServer(one).family) ? one.id : [])),
  );
  // An operator's certificates only secure the connections to its database.
  const tls = listCertificates(objects.filter((one) => !isOperated(one)));
  const clusterWide = byId(selectClusterWide(listing.outside, namespace, objects));
  const stored = [...clusterWide.filter((one) => !isExcluded(idOf(one))), ...objects, ...byId(stale.spares)].map(
    (object) => {
      const release = helm.releases.find(({ summary }) => isOfRelease(object, summary.name, namespace));
      const more = { release: release?.summary.name ?? null, is_cluster_wide: clusterWide.includes(object) };
      return { ...storeObject(stripObject(object, live), more), changedAt: readChangeTime(object) };
    },
  );
  const reading: Reading = {
    deployment: {
      runtime: {
        kind: 'kubernetes',
        context,
        namespace,
        server,
        cluster_id: clusterId,
        version,
        platforms,
        releases: helm.releases.map(({ summary }) => summary),
        objects: stored.map(({ entry }) => entry),
        needs: findNeeds(objects, listing.resources),
        ...(wide === undefined ? {} : { cluster_wide: wide.summary }),
        hosts: findHosts(objects),
        operator_databases: operated.map(({ id, operator }) => ({ id, operator })),
        ...(stores.length === 0 ? {} : { operator_claims: stores }),
        ...describeOutsideTies(objects, live, namespace),
        ...(history.length === 0 ? {} : { history: history.map(idOf) }),
        ...(stale.replacements.size === 0 ? {} : { running_values: [...stale.replacements.keys()].sort() }),
      },
      host: {
        address: formatClusterAddress(context, namespace),
        name: context,
        platform,
        os: 'Kubernetes',
        host_keys: [],
        ip_addresses: distinct(objects.flatMap(addressesOf)).filter((one) => isIP(one) !== 0),
      },
      workloads: workloads.map((one) =>
        describeWorkload(one, stripObject(one.object, live), digestOf(running, images)),
      ),
      images: images.images,
      certificates: tls.certificates,
      data: [...databases.data, ...claims].sort((a, b) => compareCodeUnits(a.id, b.id)),
      database_servers: servers,
      links: findLinks({ ...scope, objects, databases: databases.needs, excluded: Object.keys(exclude) }),
      gaps: sortGaps([
        ...describeRefused(refused),
        ...(wide?.gaps ?? []),
        ...workloads.flatMap((one) => [
          ...findMissingReferences(one, live, refused),
          ...findOutsideMounts(one, isExcluded),
        ]),
        ...[helm, running, images, databases, tls, stale].flatMap(({ gaps }) => gaps),
      ]),
    },
    files: [
      ...stored.map(({ file }) => file),
      ...(wide?.files ?? []),
      ...helm.releases.flatMap(({ record }) => filesOfRelease(record)),
    ],
    values: {
      secrets: listSecrets(
        objects.filter((one) => one['type'] !== 'kubernetes.io/service-account-token'),
        workloads,
        tls.certificates,
      ),
      workloads: Object.fromEntries(workloads.map((workload) => [workload.id, startOf(workload)])),
      database_accounts: Object.fromEntries(databases.servers.map((one) => [one.server.id, one.accounts])),
      history,
    },
    fileTimes: new Map(stored.map(({ file, changedAt }) => [file.path, changedAt])),
    started: readStartTimes(workloads, live),
  };
  const surroundings = surroundingsOf({ ...scope, objects, excluded: Object.keys(exclude) });
  const complete = withOutsideAddresses(withNamedDatabaseFiles(withDataDirectories(reading)), surroundings);
  return { ...complete, deployment: withDeclaredDatabases(complete.deployment, settings.databases) };
}

function digestOf(running: RunningImages, images: ResolvedImages): Parameters<typeof describeWorkload>[2] {
  return (name, container) => {
    const wanted = container === undefined ? running.byName(name) : running.ofContainer.get(container);
    return images.idOf(name, wanted?.imageId ?? null);
  };
}

/** Returns what ties the namespace to Git and to a cloud. */
function describeOutsideTies(objects: readonly LiveObject[], live: LiveObjects, namespace: string) {
  const revisions = findGitRevisions(objects, live);
  const identities = findWorkloadIdentities(objects, live);
  return {
    gitops: findGitOps(objects, namespace),
    ...(revisions.length === 0 ? {} : { git_revisions: revisions }),
    ...(identities.length === 0 ? {} : { workload_identities: identities }),
  };
}

/** Gives the Secrets and ConfigMaps the values that the pods run with. */
async function readAsRunning(items: readonly LiveObject[], isExcluded: (id: string) => boolean, readInPod?: ReadInPod) {
  const listed = new LiveObjects(byId(items));
  const isCompared = (one: LiveObject): boolean =>
    isNeeded(one, listed) && ![idOf(one), runningExclusion(idOf(one))].some(isExcluded);
  const stale = settleStaleValues(await readRunningValues(listed, isCompared, readInPod));
  return { stale, live: new LiveObjects(listed.all.map((one) => stale.replacements.get(idOf(one)) ?? one)) };
}

/** The oldest pod counts. While a rollout is stuck, that one still serves the data with the earlier image. */
function readStartTimes(workloads: readonly LiveWorkload[], live: LiveObjects): StartTimes {
  const times = workloads.flatMap(({ id, object }) => {
    const oldest = live.podsAmong(live.partsOf(object)).at(-1);
    const created = Date.parse(textAt(oldest, 'metadata', 'creationTimestamp') ?? '');
    return Number.isNaN(created) ? [] : [[id, endOfSecond(created)] as const];
  });
  return Object.fromEntries(times);
}

/** Controllers update the status all the time, and a snapshot does not store it. */
function readChangeTime(object: LiveObject): number {
  return endOfSecond(readWriteTime(object, (one) => textAt(one, 'subresource') !== 'status'));
}

function nothingDeployed({ context, refused }: NamespaceListing, namespace: string): EngineError {
  if (refused.includes('pods'))
    return new EngineError('refused', `The context ${context} may not list ${listSome(refused)} in ${namespace}.`, {
      hint: 'Use a context that can read the namespace.',
    });
  return new EngineError('not-found', `The namespace ${namespace} of ${context} does not exist, or has no workloads.`, {
    reason: 'nothing-deployed',
    hint: 'Check the context and the namespace.',
  });
}

function isOfRelease({ metadata: { annotations = {} } }: LiveObject, name: string, namespace: string): boolean {
  return (
    annotations['meta.helm.sh/release-name'] === name && annotations['meta.helm.sh/release-namespace'] === namespace
  );
}

function platformsOf({ outside }: NamespaceListing, live: LiveObjects): string[] {
  const nodes = outside.filter(({ kind }) => kind === 'Node');
  const names = new Set(live.podsAmong(live.all).map((pod) => textAt(pod, 'spec', 'nodeName')));
  const used = nodes.filter(({ metadata }) => names.has(metadata.name));
  return distinct(
    (used.length > 0 ? used : nodes).map((node) =>
      ['operatingSystem', 'architecture'].map((field) => textAt(node, 'status', 'nodeInfo', field)).join('/'),
    ),
  );
}

function pullSecretsOf(live: LiveObjects): string[] {
  const entries = live.ofKind('Secret').flatMap(dataOf);
  return entries.flatMap(([key, value]) => {
    if (key === '.dockercfg') return `{"auths": ${value.toString()}}`;
    return key === '.dockerconfigjson' ? value.toString() : [];
  });
}

/** The variables of the main container take precedence. */
function startOf({ containers }: LiveWorkload): PrivateValues['workloads'][string] {
  const variables = new Map(containers.toReversed().flatMap(({ environment }) => [...environment]));
  return {
    command: containers.flatMap(({ command }) => command),
    environment: Object.fromEntries([...variables].sort(([a], [b]) => compareCodeUnits(a, b))),
  };
}

/** The RELATED_IMAGE_ variables of OLM list every version that an operator supports, so they are left out. */
const IMAGE_VARIABLE = /^(?!RELATED_IMAGE_)(?:\w+_)?IMAGE(?:_NAME)?$/u;
const IMAGE_FLAG = /^--[\w.-]*image=(.+)$/u;

const namedBy = ({ environment, command }: Container): string[] => [
  ...[...environment].flatMap(([name, value]) => (IMAGE_VARIABLE.test(name) ? value : [])),
  ...command.flatMap((word) => IMAGE_FLAG.exec(word)?.[1] ?? []),
];

/**
 * Finds the images that an operator starts later, and that no pod of its own namespace has to run.
 * @param controllers The workloads that serve a CRD.
 * @param custom The objects from which operators make pods.
 */
export function findNamedImages(controllers: readonly LiveWorkload[], custom: readonly LiveObject[]): string[] {
  const ofControllers = controllers.flatMap(({ containers }) => containers).flatMap(namedBy);
  const ofObjects = custom.flatMap((one) => textAt(one, 'spec', 'imageName') ?? textAt(one, 'spec', 'image') ?? []);
  return distinct([...ofControllers, ...ofObjects]).filter(hasVersion);
}

const ANNOTATIONS = [
  ['aws-role', 'eks.amazonaws.com/role-arn'],
  ['azure', 'azure.workload.identity/client-id'],
  ['google', 'iam.gke.io/gcp-service-account'],
] as const;

/** An association of EKS Pod Identity is no Kubernetes object. It only shows in the volume that EKS adds to a pod. */
const POD_IDENTITY_VOLUME = 'eks-pod-identity-token';

/**
 * Finds the cloud roles of a namespace's service accounts. The cloud grants them to one cluster.
 * @param stored The objects that a rebuild creates.
 */
function findWorkloadIdentities(stored: readonly LiveObject[], live: LiveObjects): WorkloadIdentity[] {
  const annotated = stored
    .filter((one) => isKind(one, 'ServiceAccount'))
    .flatMap(({ metadata: { name: account, annotations = {} } }) =>
      ANNOTATIONS.flatMap(([kind, key]) => (annotations[key] ? { account, kind, role: annotations[key] } : [])),
    );
  const associated = live
    .podsAmong(live.all)
    .filter((pod) => volumesOf(pod).some(({ name }) => name === POD_IDENTITY_VOLUME))
    .map((pod) => textAt(pod, 'spec', 'serviceAccountName') ?? 'default');
  return [...annotated, ...distinct(associated).map((account) => ({ account, kind: 'aws-pod-identity' as const }))];
}
