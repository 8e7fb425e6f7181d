/** Applies a snapshot's objects, in the order of a rebuild. */
import { isIP } from 'node:net';
import { pluralize } from '../../../../contract/wording.ts';
import { textAt, listAt } from '../../../base/files/foreign-yaml.ts';
import { pausedServices } from '../../../rebuild/paused-workloads.ts';
import { claimTarget, describeTakeover } from '../../target-mark.ts';
import { readLimits } from './admission.ts';
import { apply, remove } from './apply.ts';
import { quietDatabases } from './archiving.ts';
import { Cluster } from './cluster.ts';
import { databasePodObjects, listDatabasePods } from './database-pods.ts';
import { holdDns, withoutDns } from './external-dns.ts';
import { findLaterRevisions, releaseSecrets } from './helm-records.ts';
import { isStoredImage, nameInCluster, listDatabaseWorkloads } from './images.ts';
import { keepReplacedObjects } from './kept-objects.ts';
import { type Fields, fieldsAt, idOf, nameOf, statusesOf, recordsAt } from './objects.ts';
import { captureProviderRestores } from './outside-servers.ts';
import { prepareOperatorDatabases } from './operator-databases.ts';
import { asStopped, heldSecrets, withoutAcme } from './paused.ts';
import { inPhase, LOGIN_SECRET, planObjects, pullsWithLogin } from './planned-objects.ts';
import { POD_SIZES, withResources } from './pod-resources.ts';
import { podsOf, waitForPods, waitUntilGone } from './wait-for-pods.ts';
import { podTemplateOf, podSpecOf } from '../pod-spec.ts';
import { withoutDefaultClass } from './classes.ts';
import { waitForDefinitions, withoutExisting } from './cluster-wide.ts';
import { holdBackUnserved, withHeldBack } from './held-back.ts';
import { asUnenforced, listToEnforce, waitForWebhooks } from './webhooks.ts';
import { planSandboxRoutes } from './sandbox-routes.ts';
import type { PlannedObject } from './phases.ts';
import { listMissingHistory } from './history.ts';
import { renamedNamespaces } from './neighbours.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { failWith, RebuildProblem } from '../../../rebuild/host.ts';

/** Returns the objects with WAL archiving off. */
async function planQuietly(context: RebuildContext, hasCluster = true): Promise<PlannedObject[]> {
  const planned = await planObjects(context, hasCluster);
  const replacements = new Map(quietDatabases(context, planned).flatMap((one) => [...one.replacements]));
  return planned.map((one) => ({ ...one, content: replacements.get(one.id) ?? one.content }));
}

/** Most of an existing claim cannot be changed. */
async function listNewClaims(context: RebuildContext, claims: readonly PlannedObject[]): Promise<Fields[]> {
  if (claims.length === 0) return [];
  const cluster = new Cluster(context);
  const [existing, classes] = await Promise.all([
    cluster.get(claims.map(({ id }) => id)),
    cluster.tryGet(['storageclasses']),
  ]);
  return claims
    .filter(({ id }) => !existing.some((one) => idOf(one) === id))
    .map(({ content }) => withoutDefaultClass(content, classes ?? []));
}

async function applyAndList(context: RebuildContext, objects: readonly Fields[], ...options: string[]): Promise<void> {
  if (objects.length === 0) return;
  const held = context.isLive ? await holdDns(new Cluster(context), objects) : objects.map(withoutDns);
  await apply(context, held, ...options);
  const kinds = [...Map.groupBy(objects, (one) => textAt(one, 'kind'))].map(
    ([kind, { length }]) => `${kind}: ${length}`,
  );
  context.print(`Applied ${pluralize(objects.length, 'object', 'objects')}. ${kinds.join(', ')}`.trim());
}

const contentsOf = (objects: readonly PlannedObject[]): Fields[] => objects.map(({ content }) => content);

async function applyWhenAdmitted(context: RebuildContext, objects: readonly Fields[]): Promise<void> {
  await waitForWebhooks(context, objects);
  await applyAndList(context, objects);
}

/** Returns the problem, or null. */
async function prepareCluster(context: RebuildContext, planned: readonly PlannedObject[]): Promise<string | null> {
  const first = inPhase(planned, 'cluster-first');
  const { namespace } = new Cluster(context);
  const missing = contentsOf(await withoutExisting(context, first));
  await applyAndList(
    context,
    missing.map((one) => asUnenforced(one, namespace)),
  );
  return waitForDefinitions(context, first);
}

export async function applySystemRoles(context: RebuildContext): Promise<void> {
  const roles = await withoutExisting(context, inPhase(await planObjects(context, false), 'kube-system'));
  await applyAndList(context, contentsOf(roles), '--namespace=kube-system');
}

export async function applyConfig(context: RebuildContext): Promise<void> {
  const planned = await planQuietly(context);
  const problem = await prepareCluster(context, planned);
  failWith(problem);
  const config = inPhase(planned, 'config');
  const cluster = new Cluster(context);
  // A role that may not read namespaces has none in its snapshot, and a login that may not has one already.
  const isMissing = context.isLive && (await cluster.tryGet([`namespace/${cluster.namespace}`]))?.length === 0;
  const namespace = config.find(({ kind }) => kind === 'Namespace')?.content ?? {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: cluster.namespace },
  };
  if (isMissing) await applyAndList(context, [namespace]);
  // Two runs that have started together could not mark a missing namespace.
  const owner = context.records && (await claimTarget(context, context.records));
  if (owner !== null && owner.run !== context.records?.run) throw new RebuildProblem(describeTakeover(owner));
  const others = await withoutExisting(
    context,
    config.filter(({ kind }) => kind !== 'Namespace'),
  );
  const releases = await releaseSecrets(context);
  await keepReplacedObjects(context, [...contentsOf(others), ...releases]);
  // An immutable or cluster-wide object could not get the images' new names later.
  const settled = contentsOf(others.filter(({ namesImages }) => namesImages !== true));
  await applyAndList(context, [...settled, ...releases]);
}

export async function removeObstacles(context: RebuildContext): Promise<void> {
  const objects = inPhase(await planObjects(context), 'workload', 'expose', 'held');
  const named = (apiVersion: string, kind: string, name: string): Fields => ({ apiVersion, kind, metadata: { name } });
  await remove(context, [
    ...objects
      .filter(({ id }) => /^(?:job|pod|horizontalpodautoscaler)\//u.test(id))
      .map(({ api_version, kind, name }) => named(api_version, kind, name)),
    ...(await findLaterRevisions(context)).map((name) => named('v1', 'Secret', name)),
  ]);
}

/** A bare pod cannot exist without running, and the template of a Job cannot be changed later. */
export const canStop = ({ kind }: PlannedObject): boolean => kind !== 'Pod' && kind !== 'Job';

export async function applyStopped(context: RebuildContext): Promise<void> {
  const planned = await planQuietly(context);
  const workloads = inPhase(planned, 'workload');
  const { secrets, instructions } = prepareOperatorDatabases(context, planned);
  const claims = await listNewClaims(context, inPhase(planned, 'claim'));
  // These and Helm's records need the image names, which are only known after the pull test.
  const naming = inPhase(planned, 'config').filter(({ namesImages }) => namesImages === true);
  const config = contentsOf(await withoutExisting(context, naming));
  const history = [...(await releaseSecrets(context)), ...(await listMissingHistory(context))];
  await applyAndList(context, [
    ...config,
    ...secrets,
    ...history,
    ...claims,
    ...contentsOf(workloads.filter(canStop)).map(asStopped),
  ]);
  const problem = await waitUntilGone(
    context,
    workloads.map(({ id }) => id),
  );
  failWith(problem);
  context.capture({ operator_instructions: instructions, ...captureProviderRestores(context) });
}

/** Leaves out the pods of an earlier attempt, because their resources cannot be changed. */
async function sizeNewPods(context: RebuildContext, objects: readonly Fields[]): Promise<Fields[]> {
  if (objects.length === 0) return [];
  const cluster = new Cluster(context);
  const limits = await readLimits(cluster);
  const existing = (await cluster.get(['pods'])).map(idOf);
  return objects
    .filter((one) => !existing.includes(idOf(one)))
    .map((one) => (one['kind'] === 'Pod' ? withResources(one, POD_SIZES.database, limits) : one));
}

export async function startDatabase(context: RebuildContext): Promise<void> {
  const ids = listDatabaseWorkloads(context);
  const servers = inPhase(await planQuietly(context), 'workload').filter(({ id }) => ids.includes(id));
  // The restore must reach the primary, which is the first pod.
  for (const { kind, content } of servers)
    if (['StatefulSet', 'Deployment'].includes(kind)) fieldsAt(content, 'spec')['replicas'] = 1;
  const pods = listDatabasePods(context);
  const spec = { imagePullSecrets: pullsWithLogin(context) ? [{ name: LOGIN_SECRET }] : [] };
  const ofSandbox = pods.flatMap((pod) =>
    databasePodObjects(pod, context, nameInCluster(context, pod.image.names[0] ?? '', pod.image.id), spec),
  );
  const started = [...servers.map(({ id }) => id), ...pods.map(({ name }) => `pod/${name}`)];
  if (started.length === 0) return;
  await apply(context, [...contentsOf(servers), ...(await sizeNewPods(context, ofSandbox))]);
  const { problem } = await waitForPods(context, started, 'running');
  failWith(problem);
}

export async function startWorkloads(context: RebuildContext): Promise<void> {
  const original = await holdBackUnserved(context, await planObjects(context));
  const planned = await planQuietly(context);
  const paused = pausedServices(context.snapshot(), context.settings);
  const workloads = inPhase(planned, 'workload').map(({ id, content }) =>
    paused.includes(id) ? asStopped(content) : content,
  );
  await addHostAliases(context, workloads);
  const held = context.isLive ? heldSecrets(context, original, quietDatabases(context, original)) : [];
  const waiting = inPhase(original, 'held').map(({ id }) => id);
  const wanted = inPhase(planned, 'custom').filter(({ id }) => !waiting.includes(id));
  const custom = contentsOf(await withoutExisting(context, wanted));
  // A custom resource may need a webhook of its own namespace. Otherwise it comes first, because pods may need it.
  const hasWebhooks = planned.some((one) => one.served_by !== undefined);
  if (!hasWebhooks) await applyWhenAdmitted(context, custom);
  await applyAndList(context, [...held, ...workloads]);
  if (hasWebhooks) await applyWhenAdmitted(context, custom);
  for (const id of waiting) context.print(`Held back: ${id}`);
  context.print(`Paused: ${paused.join(', ') || 'nothing'}.`);
}

export async function verifyRunning(context: RebuildContext): Promise<void> {
  const snapshot = context.snapshot();
  const paused = pausedServices(snapshot, context.settings);
  const planned = await planObjects(context);
  // A Rollout may take its pod template from a Deployment.
  const services = planned.filter(
    ({ id, kind, content }) =>
      !paused.includes(id) && !kind.endsWith('Job') && (podTemplateOf(content) !== null || kind === 'Rollout'),
  );
  const started = inPhase(services, 'workload', 'custom');
  for (const { id } of inPhase(services, 'never', 'held'))
    context.print(`Warning: ${id} was not started, so it is not verified.`);
  const { problem, found } = await waitForPods(
    context,
    started.map(({ id }) => id),
    'ready',
  );
  failWith(problem);
  const containers = started.flatMap(({ id, images }) =>
    podsOf(found, id).flatMap((pod) =>
      statusesOf(pod).map((status) => ({
        id,
        pod: nameOf(pod),
        images,
        name: textAt(status, 'name') ?? '',
        reported: textAt(status, 'imageID') ?? '',
      })),
    ),
  );
  // A webhook of the new cluster may have injected other containers.
  const own = containers.filter(({ images, name }) => images.has(name));
  const problems = [
    ...paused
      .filter((id) => podsOf(found, id).length > 0)
      .map((id) => `${id} is running, although it is paused. Stop it.`),
    ...own.flatMap(({ id, pod, images, name, reported }) => {
      const wanted = images.get(name);
      if (wanted === undefined)
        return `The snapshot has no image for container ${name} of ${id}, so what runs there is not verified. Choose another snapshot, or override this step.`;
      return isStoredImage(snapshot, wanted, reported)
        ? []
        : `Container ${name} of pod ${pod} does not run the image in the snapshot. Remove that image from its node, delete the pod, and retry.`;
    }),
  ];
  if (problems.length > 0) throw new RebuildProblem([...new Set(problems)].join(' '));
  context.print(`The image digests of ${pluralize(own.length, 'container', 'containers')} match the snapshot.`);
}

export async function expose(context: RebuildContext): Promise<void> {
  const all = await planObjects(context);
  const webhooks = await listToEnforce(context, all);
  if (webhooks === null)
    throw new RebuildProblem('The webhook configurations could not be read. Check the connection, then retry.');
  await applyAndList(context, webhooks);
  const planned = await withHeldBack(context, inPhase(all, 'cluster-last', 'expose'));
  const objects = await withoutExisting(context, inPhase(planned, 'cluster-last', 'expose'));
  await applyWhenAdmitted(context, [...objects.map(withoutAcme), ...(await planSandboxRoutes(context, all))]);
}

/** A headless Service has the addresses of its pods, so it only has aliases if those already run. */
function listAliases(objects: readonly Fields[], namespace: string): Fields[] {
  const alias = (ip: unknown, ...names: string[]): Fields[] => {
    const hostnames = names.flatMap((name) =>
      ['.svc.cluster.local', '.svc', ''].map((end) => `${name}.${namespace}${end}`),
    );
    return isIP(String(ip)) === 0 ? [] : [{ ip, hostnames }];
  };
  return objects.flatMap((one) => {
    if (one['kind'] === 'Service') return alias(textAt(one, 'spec', 'clusterIP'), nameOf(one));
    if (textAt(one, 'metadata', 'labels', 'service.kubernetes.io/headless') === undefined) return [];
    const service = textAt(one, 'metadata', 'labels', 'kubernetes.io/service-name') ?? '';
    return recordsAt(one, 'endpoints').flatMap((endpoint) => {
      const ofPod = listAt(endpoint, 'hostname').map((name) => `${String(name)}.${service}`);
      return alias(listAt(endpoint, 'addresses')[0], service, ...ofPod);
    });
  });
}

/**
 * Points production's Service names at the rehearsal's Services, for the names that are in restored files and rows.
 * Changes the workloads in place. A database is left out, because it would restart with another address.
 */
async function addHostAliases(context: RebuildContext, workloads: readonly Fields[]): Promise<void> {
  const servers = context.snapshot().database_servers.map(({ id }) => id);
  // The template of a Job or a pod cannot change in a second attempt.
  const clients = workloads.filter((one) => !servers.includes(idOf(one)) && !/^(?:job|pod)\//u.test(idOf(one)));
  if (context.isLive || clients.length === 0) return;
  const aliases: Fields[] = [];
  for (const [old, now] of renamedNamespaces(context))
    aliases.push(
      ...listAliases(await new Cluster(context).get(['services,endpointslices'], [`--namespace=${now}`]), old),
    );
  for (const spec of clients.map(podSpecOf)) {
    const byAddress = Map.groupBy([...aliases, ...recordsAt(spec, 'hostAliases')], ({ ip }) => ip);
    spec['hostAliases'] = [...byAddress].map(([ip, same]) => ({
      ip,
      hostnames: same.flatMap((one) => listAt(one, 'hostnames')),
    }));
  }
}
