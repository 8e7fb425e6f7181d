/** Checks a cluster as the target of a rebuild. */
import type { RebuildFinding } from '../../../../contract/rebuild.ts';
import { listDirectChecks } from '../../../../contract/health-checks.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import type { ApiResource } from '../../../snapshots/store/kubectl.ts';
import { entriesOf, groupOf, readNamespace } from '../../../snapshots/store/kubernetes-files.ts';
import { parseHostMap } from '../../../rebuild/addresses.ts';
import { failed, orPassed, passed, warning } from '../../../rebuild/findings.ts';
import type { CheckRequest, SnapshotFiles, TargetReport } from '../../../rebuild/platform.ts';
import { checkAdmission } from './check-admission.ts';
import { chooseClasses, ingressClassOf, listStorageClasses } from './classes.ts';
import { Cluster, findResource, namespaceOf } from './cluster.ts';
import { checkVelero } from '../velero/locations.ts';
import { findClaimImage, hasClaims, NO_TOOL_IMAGE } from './images.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { processorOfPlatform } from '../../../snapshots/store/processors.ts';
import { type Fields, listOf, nameOf, recordsAt } from './objects.ts';
import { checkServer, outsideDatabasesOf } from './outside-servers.ts';
import { listHoldBack, type PhasedEntry, phaseOf } from './phases.ts';
import { checkImageSource, requestedAddress } from './serve-images.ts';
import { nameOfId, typeOfId } from '../../../../contract/cluster-needs.ts';
import { findProviders } from '../../../snapshots/links/cluster-providers.ts';
import { findPresence, idsIn } from './cluster-wide.ts';
import { judgeApis, judgeHoldBack, judgeMissingObject, judgePresence, judgeUnread } from './judge-cluster-wide.ts';
import { hasApi } from './held-back.ts';
import { listActive } from './old-cluster.ts';
import { checkIdentities } from './workload-identities.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

/** Other kinds, such as the service account `default`, also exist in an empty namespace. */
const SIGNS_OF_SYSTEM =
  'deployments,statefulsets,daemonsets,cronjobs,jobs,pods,persistentvolumeclaims,secrets,configmaps,services';

/** A rebuild applies policies and quotas that affect everything in the namespace. */
const WORKLOAD = /^(?:deployment|statefulset|daemonset|cronjob)\//u;

const minorOf = (version: string): number => Number(/^v?1\.(\d+)/u.exec(version)?.[1]);

/** An older cluster may still serve all APIs, which are checked one by one. */
function judgeVersion(snapshot: Snapshot, version: string): RebuildFinding {
  const old = namespaceOf(snapshot).version;
  return minorOf(version) < minorOf(old)
    ? warning(
        'version',
        `The cluster runs Kubernetes ${version}, and production ran ${old}. It may refuse newer fields.`,
        'Use the same or a later version.',
      )
    : passed('version', `The cluster runs Kubernetes ${version}.`, version);
}

export function judgeNodes({ images }: Snapshot, nodes: readonly Fields[] | null): RebuildFinding {
  const needed = [...new Set(images.map(({ platform }) => processorOfPlatform(platform)))].filter((one) => one !== '');
  if (nodes === null)
    return {
      about: 'processor',
      outcome: 'unknown',
      text: 'The nodes may not be read.',
      fix: `Check that they have ${needed.join(' and ')} processors.`,
    };
  const ready = nodes.filter(
    (node) =>
      textAt(node, 'spec', 'unschedulable') !== 'true' &&
      recordsAt(node, 'status', 'conditions').some(({ type, status }) => type === 'Ready' && status === 'True'),
  );
  if (ready.length === 0)
    return failed('processor', 'The cluster has no node that is ready.', 'Add a node, and install a network plugin.');
  const own = [...new Set(ready.map((node) => textAt(node, 'status', 'nodeInfo', 'architecture') ?? ''))];
  const text = `The nodes have ${own.join(' and ')} processors`;
  if (needed.some((one) => !own.includes(one)))
    return failed(
      'processor',
      `${text}, but production ran ${needed.join(' and ')} images.`,
      `Add ${needed.join(' and ')} nodes.`,
    );
  return needed.length > 0 && own.some((one) => !needed.includes(one))
    ? warning(
        'processor',
        `${text}, but production only ran ${needed.join(' and ')} images.`,
        'Keep the pods off the other nodes.',
      )
    : passed('processor', `${text}.`, own.join(', '));
}

export async function inspectCluster(request: CheckRequest, files: SnapshotFiles): Promise<TargetReport> {
  const { snapshot, system, values, env, isLive } = request;
  const pushers = requestedAddress(request) === null ? ['skopeo'] : [];
  const programs = [
    'kubectl',
    ...pushers,
    ...(listDirectChecks(system).some((check) => 'http' in check) ? ['curl'] : []),
  ];
  const lacking = programs.filter((name) => findProgramPath(name, env) === null);
  const map = parseHostMap(readValue(values, 'addresses'));
  const [cluster, registry, servers, tool] = await Promise.all([
    lacking.includes('kubectl') ? null : checkCluster(request, files),
    lacking.includes('skopeo') ? [] : checkImageSource(request),
    Promise.all((isLive ? outsideDatabasesOf(request) : []).map((one) => checkServer(request, one, map ?? {}))),
    hasClaims(system) ? findClaimImage(request.store, snapshot) : undefined,
  ]);
  const contents = [cluster, ...servers].map((one) => one?.present ?? null);
  const pods = isLive && (cluster?.present ?? []).length > 0 ? await new Cluster(request).tryGet(['pods']) : null;
  const running = listActive(request, pods ?? []);
  const host_key = servers.find((one) => one.host_key !== undefined)?.host_key;
  const database_hosts = snapshot.database_servers.flatMap(({ id, placement }) => (placement === 'outside' ? id : []));
  return {
    findings: [
      ...lacking.map((name) =>
        failed(
          'software',
          `${name} is not installed on this laptop.`,
          `Install ${name}, or add it to the kit's toolbox.`,
        ),
      ),
      ...(tool === null ? [failed('images', NO_TOOL_IMAGE.text, NO_TOOL_IMAGE.fix)] : []),
      ...(cluster?.findings ?? []),
      ...[registry].flat(),
      ...servers.flatMap(({ findings }) => findings),
      ...(map === null
        ? [
            failed(
              'address',
              'The parameter addresses is invalid.',
              'Use the form db.example.com=db2.example.com, with commas.',
            ),
          ]
        : []),
      ...Object.entries(map ?? {}).flatMap(([old, now]) =>
        old === now ? [] : passed('address', `${old} will be replaced with ${now}.`),
      ),
    ],
    content: contents.includes(null)
      ? null
      : { present: contents.flatMap((one) => one ?? []), foreign: cluster?.foreign ?? [], running, remote: [] },
    ...(host_key === undefined ? {} : { host_key }),
    target_address: null,
    addresses: map ?? {},
    cluster: { storage_classes: [], ingress_classes: [], ...cluster?.classes, database_hosts },
  };
}

async function checkCluster(request: CheckRequest, files: SnapshotFiles) {
  const { snapshot, values, isLive } = request;
  const cluster = new Cluster(request);
  const runtime = namespaceOf(snapshot);
  // Anyone may read the version, so only the second request tests the login.
  const [version, versions] = await Promise.all([
    cluster.ask(['get', '--raw=/version']),
    cluster.ask(['api-versions']),
  ]);
  const problem = version.problem ?? versions.problem;
  if (problem !== null) {
    const fix =
      'Check the context and its login with: kubectl config get-contexts. For another kubeconfig, use --kubeconfig.';
    return {
      findings: [failed('login', `The cluster could not be read (${problem}).`, fix)],
      present: null,
      foreign: [],
      classes: {},
    };
  }
  const entries = entriesOf(runtime)
    .map((entry) => ({ ...entry, phase: phaseOf(entry, request) }))
    .filter(({ phase }) => phase !== 'never');
  const outside = entries.filter((one) => one.is_cluster_wide && one.kind !== 'Namespace' && one.phase !== 'held');
  const coming = [...outside.map(({ id }) => id), ...(request.provided ?? [])];
  // A rehearsal removes every other reference.
  const referenced = runtime.needs.objects
    .filter((id) => !coming.includes(id) && (isLive || typeOfId(id) === 'runtimeclass'))
    .map((id) => ({ id }));
  const [resources, nodes, storage, ingress, namespace, content, ofOwn, ofReferenced] = await Promise.all([
    cluster.resources(),
    cluster.tryGet(['nodes']),
    cluster.tryGet(['storageclasses']),
    cluster.tryGet(['ingressclasses']),
    cluster.tryGet([`namespace/${cluster.namespace}`]),
    findPresent(cluster, request, entries),
    findPresence(cluster, outside),
    findPresence(cluster, referenced),
  ]);
  const opened = await files;
  const objects =
    opened === null
      ? null
      : readNamespace(runtime, { files: opened })
          .objects.filter(({ id }) =>
            entries.some((one) => one.id === id && (one.phase !== 'held' || one.kind !== 'Ingress')),
          )
          .map(({ content }): Fields => content);
  const needed = {
    storage:
      objects === null
        ? runtime.needs.storage_classes
        : listStorageClasses(objects, storage, readValue(values, 'storage_classes')),
    ingress:
      objects?.filter(({ kind }) => kind === 'Ingress').map(ingressClassOf) ??
      (isLive ? runtime.needs.ingress_classes : []),
  };
  const providers = findProviders(request.store, snapshot);
  const choose = (what: 'storage' | 'ingress', offered: readonly Fields[] | null) =>
    chooseClasses(
      what,
      needed[what],
      withComing(`${what}class`, offered, coming),
      readValue(values, `${what}_classes`),
      providers,
    );
  const ofStorage = choose('storage', storage);
  const ofIngress = choose('ingress', ingress);
  const apis = { resources, coming, versions: versions.stdout.split('\n') };
  const applicable = ofOwn.filter(({ entry }) => hasApi(entry, apis));
  const written = [
    ...entries.filter(({ phase, is_cluster_wide }) => !is_cluster_wide && phase !== 'held' && phase !== 'database'),
    ...applicable.flatMap(({ entry, state }) => (state === 'missing' ? entry : [])),
  ];
  const isTerminating = textAt(namespace?.[0], 'status', 'phase') === 'Terminating';
  const synced = runtime.gitops.filter(({ id }) => isLive && id === null).map(({ name }) => name);
  const permissions = await checkPermissions(cluster, written, resources, isLive && namespace?.length === 0);
  const mayCreatePods = !isTerminating && permissions.every(({ outcome }) => outcome !== 'fail');
  const findings = [
    passed('login', 'Connected and authenticated.'),
    ...permissions,
    ...(mayCreatePods ? await checkAdmission(cluster, request, objects) : []),
    judgeVersion(snapshot, textAt(parseJson(version.stdout), 'gitVersion') ?? ''),
    judgeNodes(snapshot, nodes),
    ...(isLive ? await checkIdentities(cluster, runtime) : []),
    ...(await checkVelero(cluster, request)),
    ...judgeApis(entries, apis, providers),
    ...judgePresence(applicable, cluster.namespace),
    ...idsIn(ofReferenced, 'missing').map((id) => judgeMissingObject(id, providers.get(id), cluster.commandLine)),
    ...judgeUnread([...ofOwn, ...ofReferenced]),
    ...(isLive ? judgeHoldBack(entries, listHoldBack(request)) : []),
    ...ofStorage.findings,
    ...ofIngress.findings,
    ...(isTerminating
      ? [failed('content', `The namespace ${cluster.namespace} is being deleted.`, 'Wait until it is gone.')]
      : []),
    ...(synced.length === 0
      ? []
      : [
          warning(
            'software',
            `In production, ${listSome(synced)} synced this namespace from Git.`,
            'If it exists in the new cluster, suspend it until the hand-over.',
          ),
        ]),
  ];
  return {
    findings,
    present: content?.present ?? null,
    foreign: content?.foreign ?? [],
    classes: { storage_classes: ofStorage.choices, ingress_classes: ofIngress.choices },
  };
}

/** Adds the classes that the cluster will have when they are needed. */
function withComing(type: string, offered: readonly Fields[] | null, coming: readonly string[]): Fields[] | null {
  if (offered === null) return null;
  const names = new Set(coming.filter((id) => typeOfId(id) === type).map(nameOfId));
  const added = [...names].filter((name) => !offered.some((one) => nameOf(one) === name));
  return [...offered, ...added.map((name) => ({ metadata: { name } }))];
}

/** Returns null if the namespace may not be read. */
async function findPresent(
  cluster: Cluster,
  { snapshot }: CheckRequest,
  entries: readonly PhasedEntry[],
): Promise<{ present: string[]; foreign: string[] } | null> {
  const { stdout, problem } = await cluster.ask(['get', SIGNS_OF_SYSTEM, '--output=name']);
  if (problem !== null) return null;
  const ids = stdout.split('\n').map((line) => line.replace(/^(\w+)[\w.]*\//u, '$1/'));
  const releases = namespaceOf(snapshot).releases.filter(({ name }) =>
    ids.some((id) => id.startsWith(`secret/sh.helm.release.v1.${name}.v`)),
  );
  const databases = await Promise.all(
    entries
      .filter(({ phase }) => phase === 'database')
      .map(async ({ id }) => ((await cluster.tryGet([id]))?.length === 1 ? [id] : [])),
  );
  const isOwn = (id: string): boolean => entries.some((one) => one.id === id);
  // Every cluster has workloads of its own in kube-system.
  const workloads = cluster.namespace === 'kube-system' ? [] : ids.filter((id) => WORKLOAD.test(id));
  return {
    present: [...releases.map(({ name }) => `the release ${name}`), ...databases.flat(), ...ids.filter(isOwn)],
    foreign: workloads.filter((id) => !isOwn(id)),
  };
}

async function checkPermissions(
  cluster: Cluster,
  entries: readonly PhasedEntry[],
  resources: readonly ApiResource[],
  needsNamespace: boolean,
): Promise<RebuildFinding[]> {
  const { namespace } = cluster;
  const kinds = new Map(entries.map((one) => [`${typeOfId(one.id)} ${one.is_cluster_wide}`, one]));
  const core = (resource: string, ...verbs: string[]) =>
    verbs.map((verb) => ({ namespace, group: '', resource, verb, subresource: '' }));
  const all = [
    ...(needsNamespace ? [{ namespace: '', group: '', resource: 'namespaces', verb: 'create', subresource: '' }] : []),
    ...[...kinds.values()].flatMap((entry) => {
      const resource = findResource(resources, entry.api_version, entry.kind);
      if (resource === undefined) return [];
      const scope = entry.is_cluster_wide ? (entry.namespace ?? '') : namespace;
      const group = groupOf(resource.apiVersion);
      return core(resource.plural, 'create', 'patch', 'list').map((one) => ({ ...one, group, namespace: scope }));
    }),
    ...core('secrets', 'create', 'patch', 'list'),
    ...core('pods', 'create', 'patch', 'list', 'delete'),
    ...core('pods', 'create').map((one) => ({ ...one, subresource: 'exec' })),
  ];
  // A review is only answered, and never stored.
  const reviews = all.map((resourceAttributes) => ({
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SelfSubjectAccessReview',
    spec: { resourceAttributes },
  }));
  const create = ['create', '--validate=false', '--filename=-', String.raw`--output=jsonpath={.status.allowed}{"\n"}`];
  const answers = (await cluster.ask(create, JSON.stringify(listOf(reviews)))).stdout.split('\n');
  if (answers.length !== all.length)
    return [{ about: 'permissions', outcome: 'unknown', text: 'The permissions could not be checked.', fix: null }];
  const denied = all
    .filter((_, index) => answers[index] !== 'true')
    .map(({ verb, resource, subresource }) => `${verb} ${[resource, subresource].filter(Boolean).join('/')}`);
  const fix = entries.some((one) => one.is_cluster_wide)
    ? 'Use a context with the role cluster-admin, because this system has cluster-wide objects.'
    : `Use a context with the role admin in the namespace ${namespace}${needsNamespace ? ', and create that namespace first' : ''}.`;
  return orPassed(
    denied.length === 0 ? [] : [failed('permissions', `This login may not ${listSome([...new Set(denied)])}.`, fix)],
    'permissions',
    'This login has the required permissions.',
    'Sufficient',
  );
}
