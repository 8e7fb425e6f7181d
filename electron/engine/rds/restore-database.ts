/** Restores an RDS database under a new name, and removes such a copy. A tag tells a copy from anything else of that name. */
import { EngineError } from '../../contract/errors.ts';
import type { RdsSettings } from '../../contract/rds.ts';
import { formatUtcDateTime, iso } from '../../contract/wording.ts';
import type { AwsOptions, Cluster, Instance, RdsApi } from './rds-api.ts';
import type { RestorePoint } from './restore-points.ts';

const TAG = 'blackstart';
const POLL_MS = 15_000;
const SECOND_MS = 1000;
/** An Aurora snapshot does not record the class of its instances. */
const USUAL_CLASS = 'db.r6g.large';
const HOPELESS = /failed|incompatible|inaccessible|restore-error|insufficient-capacity|delet|stopp|storage-full/u;
/** A restored instance takes its first backup while it accepts connections. */
const USABLE = /^(?:available|backing-up|storage-optimization|storage-initialization)$/u;

export interface Copy {
  name: string;
  /** The value of its tag. */
  token: string;
}

export interface RestoreOrder extends Copy {
  point: RestorePoint;
  /** Undefined for the latest data. */
  time: number | undefined;
  settings: RdsSettings;
  print(line: string): void;
}

const memberOf = (name: string): string => `${name}-1`;
const hasTag = ({ TagList }: Cluster | Instance, { token }: Copy): boolean =>
  TagList.some(({ Key, Value }) => Key === TAG && Value === token);

/** Lets a restore continue after an interruption, but never take over a database of someone else. */
function isCreated(found: Cluster | Instance | undefined, copy: Copy): boolean {
  if (found === undefined || hasTag(found, copy)) return found !== undefined;
  throw new EngineError(
    'refused',
    `RDS already has a database named ${copy.name}, which this run did not create from this restore point.`,
    {
      hint: 'Choose another name, or delete it.',
    },
  );
}

const listOption = (values: readonly string[]): string | undefined =>
  values.length === 0 ? undefined : JSON.stringify(values);

const tagOption = ({ token }: Copy): AwsOptions => ({ tags: `Key=${TAG},Value=${token}` });

/** For an instance on its own, or for a cluster. */
function databaseOptions(order: RestoreOrder): AwsOptions {
  const { settings } = order;
  return {
    ...tagOption(order),
    'db-subnet-group-name': settings.subnet_group,
    'vpc-security-group-ids': listOption(settings.security_groups),
    port: settings.port,
    'enable-iam-database-authentication': settings.has_iam_login,
    'deletion-protection': settings.has_deletion_protection,
    'enable-cloudwatch-logs-exports': listOption(settings.log_exports),
  };
}

function instanceOptions({ settings }: RestoreOrder): AwsOptions {
  return {
    'db-instance-class': settings.class,
    'db-parameter-group-name': settings.parameter_group,
    'publicly-accessible': settings.is_public,
  };
}

/** RDS refuses a time that is not before the latest restorable one. In an open window, that one could move past `time`. */
function timeOptions(name: string, { point, time }: RestoreOrder): AwsOptions {
  if (time === undefined || (time >= point.to && point.isOpen !== true)) return { 'use-latest-restorable-time': true };
  return { [name]: iso(time < point.to ? time : point.to - SECOND_MS) };
}

async function restoreInstance(api: RdsApi, order: RestoreOrder): Promise<void> {
  const { name, point, settings } = order;
  const options = { ...databaseOptions(order), ...instanceOptions(order), 'multi-az': settings.is_multi_az };
  if (point.snapshot === undefined) {
    const own = { ...point.origin, 'target-db-instance-identifier': name, ...timeOptions('restore-time', order) };
    await api.call('restore-db-instance-to-point-in-time', { ...own, ...options });
  } else {
    const own = { 'db-snapshot-identifier': point.snapshot, 'db-instance-identifier': name };
    await api.call('restore-db-instance-from-db-snapshot', { ...own, ...options });
  }
}

async function restoreCluster(api: RdsApi, order: RestoreOrder): Promise<void> {
  const { name, point, settings } = order;
  const options = {
    ...databaseOptions(order),
    'db-cluster-identifier': name,
    'db-cluster-parameter-group-name': settings.cluster_parameter_group,
    'serverless-v2-scaling-configuration': settings.scaling && JSON.stringify(settings.scaling),
  };
  if (point.snapshot === undefined) {
    const own = { ...point.origin, ...timeOptions('restore-to-time', order) };
    await api.call('restore-db-cluster-to-point-in-time', { ...own, ...options });
  } else {
    // Without a version, the cluster would get the region's default one.
    const { Engine, EngineVersion } = point.content;
    const own = { 'snapshot-identifier': point.snapshot, engine: Engine, 'engine-version': EngineVersion };
    await api.call('restore-db-cluster-from-snapshot', { ...own, ...options });
  }
}

/** A restored Aurora cluster has no instance. */
async function addMember(api: RdsApi, order: RestoreOrder): Promise<void> {
  const member = { ...order, name: memberOf(order.name) };
  if (isCreated(await api.findInstance(member.name), member)) return;
  await api.call('create-db-instance', {
    ...instanceOptions(order),
    ...tagOption(order),
    'db-instance-identifier': member.name,
    'db-cluster-identifier': order.name,
    'db-instance-class': order.settings.class ?? USUAL_CLASS,
    engine: order.point.content.Engine,
  });
}

const stateOf = (found: Cluster | Instance): string => ('Status' in found ? found.Status : found.DBInstanceStatus);

/** There is no time limit, because a large restore takes hours. The user can stop it. */
async function waitUntilUsable<Found extends Cluster | Instance>(
  { host }: RdsApi,
  { name, print }: RestoreOrder,
  find: () => Promise<Found | undefined>,
): Promise<Found> {
  let shown = '';
  for (let pause = 500; ; pause = Math.min(2 * pause, POLL_MS)) {
    const found = await find();
    const state = found === undefined ? 'deleted' : stateOf(found);
    if (found !== undefined && USABLE.test(state)) return found;
    if (HOPELESS.test(state))
      throw new EngineError('bad', `The restore of ${name} has ended in the state ${state}.`, {
        hint: 'Its events in the RDS console give the reason.',
      });
    if (state !== shown) print(`${name} is in the state ${state}.`);
    shown = state;
    await host.clock.sleep(pause, host.signal);
  }
}

/**
 * Can be repeated.
 * @returns The host name of the new database.
 */
export async function restoreDatabase(api: RdsApi, order: RestoreOrder): Promise<string> {
  const { name, point, time = Infinity } = order;
  const isCluster = point.kind === 'cluster';
  if (isCluster && !point.content.Engine.startsWith('aurora'))
    throw new EngineError('refused', 'A Multi-AZ DB cluster is not supported.', { hint: 'Restore it in the console.' });
  if (isCreated(await (isCluster ? api.findCluster(name) : api.findInstance(name)), order)) {
    order.print(`Continuing with ${name} in ${api.region}, which this run has already created.`);
  } else {
    const data = `as of ${formatUtcDateTime(iso(Math.min(time, point.to)))}`;
    order.print(`Restoring ${point.snapshot ?? 'the database'} ${data} to ${name} in ${api.region}.`);
    await (isCluster ? restoreCluster(api, order) : restoreInstance(api, order));
  }
  if (!isCluster) {
    const { Endpoint } = await waitUntilUsable(api, order, () => api.findInstance(name));
    return Endpoint?.Address ?? '';
  }
  const { Endpoint = '' } = await waitUntilUsable(api, order, () => api.findCluster(name));
  await addMember(api, order);
  await waitUntilUsable(api, order, () => api.findInstance(memberOf(name)));
  return Endpoint;
}

/** Deletes only what has both the name and the tag of the copy. */
export async function removeCopy(api: RdsApi, copy: Copy): Promise<void> {
  for (const name of [copy.name, memberOf(copy.name)]) {
    const instance = await api.findInstance(name);
    if (instance === undefined || !hasTag(instance, copy) || instance.DBInstanceStatus === 'deleting') continue;
    await api.call('delete-db-instance', { 'db-instance-identifier': name, 'skip-final-snapshot': true });
  }
  const cluster = await api.findCluster(copy.name);
  if (cluster === undefined || !hasTag(cluster, copy) || cluster.Status === 'deleting') return;
  await api.call('delete-db-cluster', { 'db-cluster-identifier': copy.name, 'skip-final-snapshot': true });
}
