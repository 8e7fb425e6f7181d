/** Moves the images of a rebuilt namespace from this laptop to a permanent registry. It can be repeated. */
import { EngineError } from '../../../../contract/errors.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { entriesAt, textAt } from '../../../base/files/foreign-yaml.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { askLocally } from '../../../snapshots/store/kubectl.ts';
import { containersOf, podSpecOf } from '../pod-spec.ts';
import { Cluster } from './cluster.ts';
import { findImageId, renameImageReferences } from './image-references.ts';
import { type ImageContext, nameInCluster, pushAll, registryOf, renamedRegistries } from './images.ts';
import { describePod, type Fields, fieldsAt, hasEnded, idOf, listOf, recordsAt } from './objects.ts';
import { LOGIN_SECRET, pullsWithLogin } from './planned-objects.ts';
import { checkRegistry } from './registry.ts';
import { findPullNames } from './test-pulls.ts';
import { toSentence } from '../../../../contract/wording.ts';
import { isStuck, podsOf } from './wait-for-pods.ts';
import { stopFieldOf } from '../finished-jobs.ts';
import { Host } from '../../../rebuild/host.ts';
import { waitUntil } from '../../../rebuild/wait-until.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';
import { controllersOf } from '../controllers.ts';
import { TEMPORARY_LABEL } from '../own-marks.ts';

const WORKLOADS = 'deployments,statefulsets,daemonsets,cronjobs';
const ROUTES = ['ingresses', 'ingressroutes.traefik.io', 'httproutes.gateway.networking.k8s.io'];
const COMMAND_MS = 4 * 3_600_000;
const ROLLOUT_SECONDS = 900;
/** A pod that a rollout has replaced can take this long to be marked for deletion. */
const SETTLE_SECONDS = 10;
/** This annotation holds a Deployment's own strategy during a move, so that a later attempt can restore it too. */
const OWN_STRATEGY = 'blackstart/strategy';

type MoveContext = Omit<ImageContext, 'host'>;

const refuse = (text: string, hint = 'Fix the cause, then move the images again.'): EngineError =>
  new EngineError('bad', text, { hint });

function hostOf(cluster: Cluster): Host {
  return new Host(async ({ argv: [program = '', ...args], input: stdin }) => {
    const argv = program === 'kubectl' ? cluster.argv(args) : [program, ...args];
    const input = stdin !== undefined && 'bytes' in stdin ? Buffer.from(stdin.bytes).toString() : '';
    const { stdout, stderr, problem } = await askLocally(cluster.laptop, argv, { input, timeoutMs: COMMAND_MS });
    return {
      ok: problem === null,
      isStarted: true,
      stdout,
      stderr,
      error: toSentence(`The command failed: ${problem}`),
    };
  });
}

/** Edits the object, and returns true if it still depended on this laptop. An image that was deployed since is kept. */
function pointAtRegistry(context: Pick<MoveContext, 'values' | 'snapshot'>, object: Fields): boolean {
  const before = JSON.stringify(object);
  const spec = podSpecOf(object);
  renameImageReferences(context, object);
  for (const container of containersOf(object)) {
    const name = textAt(container, 'image') ?? '';
    const id = findImageId(context.snapshot(), name);
    if (id === undefined) continue;
    container['image'] = nameInCluster(context, name, id);
    const secrets = recordsAt(spec, 'imagePullSecrets');
    if (pullsWithLogin(context) && !secrets.some((one) => one['name'] === LOGIN_SECRET))
      spec['imagePullSecrets'] = [...secrets, { name: LOGIN_SECRET }];
  }
  return JSON.stringify(object) !== before;
}

/** Releasing a paused job applies the objects in such a Secret, which would bring the old names back. */
function pointHeldAtRegistry(context: MoveContext, secret: Fields): boolean {
  const before = JSON.stringify(secret);
  for (const [key, encoded] of entriesAt(secret, 'data')) {
    const objects = recordsAt(parseJson(Buffer.from(String(encoded), 'base64').toString()), 'items');
    const changed = objects.filter((one) => pointAtRegistry(context, one));
    if (changed.length > 0)
      fieldsAt(secret, 'data')[key] = Buffer.from(JSON.stringify(listOf(objects), null, 2)).toString('base64');
  }
  return JSON.stringify(secret) !== before;
}

/** In a rolling update, the old pod can hold what the new one needs: a lock in a claim, a host port or the quota. */
function stopOldPodsFirst(deployment: Fields): void {
  const spec = fieldsAt(deployment, 'spec');
  fieldsAt(deployment, 'metadata', 'annotations')[OWN_STRATEGY] ??= JSON.stringify(spec['strategy']);
  spec['strategy'] = { type: 'Recreate' };
}

/** A change of the strategy restarts nothing. */
async function restoreStrategies(cluster: Cluster): Promise<void> {
  for (const deployment of await cluster.get(['deployments'])) {
    const strategy = parseJson(textAt(deployment, 'metadata', 'annotations', OWN_STRATEGY) ?? '');
    if (strategy === undefined) continue;
    const id = idOf(deployment);
    const patch = JSON.stringify({ metadata: { annotations: { [OWN_STRATEGY]: null } }, spec: { strategy } });
    const { problem } = await cluster.ask([
      'patch',
      id,
      '--type=merge',
      '--field-manager=blackstart',
      `--patch=${patch}`,
    ]);
    if (problem !== null) throw refuse(`The update strategy of ${id} could not be restored (${problem}).`);
  }
}

async function changeWorkloads(context: MoveContext, cluster: Cluster): Promise<void> {
  const held = await cluster.get(['secrets'], [`--selector=${TEMPORARY_LABEL}=held`]);
  // An operator would undo a change of its own workloads.
  const own = (await cluster.get([WORKLOADS])).filter(
    (one) => recordsAt(one, 'metadata', 'ownerReferences').length === 0,
  );
  const changed = [
    ...held.filter((one) => pointHeldAtRegistry(context, one)),
    ...own.filter((one) => pointAtRegistry(context, one)),
  ];
  if (changed.length === 0) return;
  for (const one of changed) if (one['kind'] === 'Deployment') stopOldPodsFirst(one);
  context.print(`Changing the image names in ${listSome(changed.map(idOf))}…`);
  // Each object has its resourceVersion, so a concurrent change is refused instead of lost.
  const replace = ['replace', '--field-manager=blackstart', '--filename=-'];
  const { problem } = await cluster.ask(replace, JSON.stringify(listOf(changed)));
  if (problem !== null) throw refuse(`The workloads could not be changed (${problem}).`);
}

async function waitForRollouts(context: MoveContext, cluster: Cluster, workloads: readonly Fields[]): Promise<void> {
  const rolling = workloads.filter(
    (one) => one['kind'] !== 'CronJob' && textAt(one, 'spec', 'updateStrategy', 'type') !== 'OnDelete',
  );
  for (const id of rolling.map(idOf)) {
    let stuck: Fields[] = [];
    const look = async (): Promise<string | null> => {
      const { problem } = await cluster.ask(['rollout', 'status', '--timeout=10s', '--', id]);
      if (problem === null) return null;
      stuck = podsOf(await cluster.get(['pods']), id).filter(isStuck);
      return [`The rollout of ${id} has not finished.`, ...stuck.slice(0, 1).map(describePod)].join(' ');
    };
    const reason = await waitUntil(context, ROLLOUT_SECONDS, look, async () => stuck.length > 0);
    if (reason !== null) throw refuse(reason);
  }
}

async function findDependents(context: MoveContext, cluster: Cluster): Promise<string | null> {
  const isOver = (one: Fields): boolean =>
    hasEnded(one) ||
    stopFieldOf(one) !== null ||
    textAt(one, 'metadata', 'deletionTimestamp') !== undefined ||
    (one['kind'] === 'Job' &&
      recordsAt(one, 'status', 'conditions').some(({ type }) => type === 'Complete' || type === 'Failed'));
  const all = await cluster.get([`${WORKLOADS},jobs,pods`]);
  const left = all.filter((one) => !isOver(one) && pointAtRegistry(context, one));
  return left.length === 0 ? null : `These objects still pull from this laptop: ${listSome(left.map(idOf))}.`;
}

/** A new pod could never pull its image from a registry that needs the old pod. */
async function refuseDependentRegistry(context: MoveContext, cluster: Cluster): Promise<void> {
  const host = registryOf(context).host.replace(/:\d+$/u, '');
  const isOfSystem = context.store
    .listAll()
    .some(({ runtime }) => runtime.kind === 'kubernetes' && runtime.hosts.some(({ name }) => name === host));
  const isProxy = context
    .snapshot()
    .workloads.some(({ name, role }) => role === 'proxy' && controllersOf(context.snapshot()).includes(name));
  if (!isOfSystem && !isProxy) return;
  const routes = await Promise.all(ROUTES.map((kind) => cluster.tryGet([kind], ['--all-namespaces'])));
  const specs = routes.flatMap((found) => found ?? []).map(({ spec }) => spec);
  if (JSON.stringify(specs).split(/["`]/u).includes(host))
    throw refuse(
      `This cluster serves the registry ${host}, which may be down while the workloads restart. No workload of this system was changed.`,
      'Use a registry outside the cluster.',
    );
}

/**
 * Gives the workloads the image names that the pull test has found.
 * @throws EngineError `bad`
 */
export async function switchWorkloads(context: MoveContext, workloads: readonly Fields[]): Promise<void> {
  const cluster = new Cluster(context);
  if (renamedRegistries(context).length > 0) await refuseDependentRegistry(context, cluster);
  try {
    await changeWorkloads(context, cluster);
    await waitForRollouts(context, cluster, workloads);
  } finally {
    // This must also run after the move was interrupted.
    await restoreStrategies(new Cluster({ ...context, signal: new AbortController().signal }));
  }
}

/**
 * @param given Its value `registry` is the permanent one.
 * @returns The evidence, and what remains to be done.
 * @throws EngineError `bad`
 */
export async function moveImages(given: MoveContext): Promise<string> {
  const cluster = new Cluster(given);
  const { text, fix } = await checkRegistry(given, readValue(given.values, 'registry'));
  if (fix !== null) throw refuse(text, fix);
  const { address } = registryOf(given);
  const workloads = await cluster.get([WORKLOADS]);
  const sending = { ...given, host: hostOf(cluster) };
  const pinned = await pushAll(sending, given.snapshot().images);
  const specs = workloads.map(podSpecOf);
  const secrets = specs.flatMap((spec) => recordsAt(spec, 'imagePullSecrets')).map(({ name }) => String(name));
  const names = await findPullNames(
    sending,
    [...new Set(secrets)].filter((name) => name !== LOGIN_SECRET),
    specs.flatMap((spec) => recordsAt(spec, 'tolerations')),
  );
  const context = { ...given, values: { ...given.values, ...names, pinned_others: pinned.join(' ') } };
  await switchWorkloads(context, workloads);
  const left = await waitUntil(context, SETTLE_SECONDS, () => findDependents(context, cluster));
  if (left !== null)
    throw refuse(
      left,
      `Let them finish, change their images to ${address}/PATH, or make that registry the nodes' mirror. Then move the images again.`,
    );
  const renamed = renamedRegistries(context);
  return [
    `The cluster pulls from ${address}.`,
    ...(renamed.length === 0 ? [] : ['The images were renamed, so point your next deployment at that registry.']),
    ...(pullsWithLogin(context)
      ? [`Replace this laptop's login in the Secret ${LOGIN_SECRET} with a read-only one.`]
      : []),
  ].join(' ');
}
