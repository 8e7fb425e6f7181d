/** Restores an RDS database under a new name, and removes such a copy. A tag tells a copy from anything else of that name. */
import { EngineError } from '../../contract/errors.ts';
import type { RdsPlacement } from '../../contract/rds.ts';
import { formatUtcDateTime, iso } from '../../contract/wording.ts';
import type { AwsOptions, Cluster, Instance, RdsApi } from './rds-api.ts';
import type { RegionContent, RestorePoint } from './restore-points.ts';

const TAG = 'blackstart';
const POLL_MS = 15_000;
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
  placement: RdsPlacement;
  /** A test needs no standby. */
  isTest: boolean;
  print(line: string): void;
}

const memberOf = (name: string): string => `${name}-1`;
const hasTag = ({ TagList }: Cluster | Instance, { token }: Copy): boolean =>
  TagList.some(({ Key, Value }) => Key === TAG && Value === token);

/** Lets a restore continue after an interruption, but never take over a database of someone else. */
function isCreated(found: Cluster | Instance | undefined, copy: Copy): boolean {
  if (found === undefined || hasTag(found, copy)) return found !== undefined;
  throw new EngineError('refused', `RDS already has a database named ${copy.name}, which this run did not create.`, {
    hint: 'Choose another name, or delete it.',
  });
}

function commonOptions({ cluster, instance }: RegionContent, { placement, token }: RestoreOrder): AwsOptions {
  const own = (cluster ?? instance)?.VpcSecurityGroups.map((one) => one.VpcSecurityGroupId) ?? [];
  const groups = placement.security_groups ? placement.security_groups.split(/[\s,]+/u) : own;
  return {
    'db-subnet-group-name':
      placement.subnet_group || (cluster?.DBSubnetGroup ?? instance?.DBSubnetGroup?.DBSubnetGroupName),
    'vpc-security-group-ids': groups.length === 0 ? undefined : JSON.stringify(groups),
    tags: `Key=${TAG},Value=${token}`,
  };
}

function instanceOptions({ instance }: RegionContent, { placement }: RestoreOrder): AwsOptions {
  return {
    'db-instance-class': placement.class || instance?.DBInstanceClass,
    'db-parameter-group-name': instance?.DBParameterGroups[0]?.DBParameterGroupName,
    'publicly-accessible': instance?.PubliclyAccessible ?? false,
  };
}

/** RDS refuses a time that is not before the latest restorable one. */
function timeOptions(name: string, { point, time = Infinity }: RestoreOrder): AwsOptions {
  return time < point.to ? { [name]: iso(time) } : { 'use-latest-restorable-time': true };
}

async function restoreInstance(region: RegionContent, order: RestoreOrder): Promise<void> {
  const { api, instance } = region;
  const { name, point, isTest } = order;
  if (isCreated(await api.findInstance(name), order)) return;
  const options = {
    ...commonOptions(region, order),
    ...instanceOptions(region, order),
    'multi-az': !isTest && instance?.MultiAZ === true,
  };
  if (point.snapshot === undefined) {
    const own = { ...point.origin, 'target-db-instance-identifier': name, ...timeOptions('restore-time', order) };
    await api.call('restore-db-instance-to-point-in-time', { ...own, ...options });
  } else {
    const own = { 'db-snapshot-identifier': point.snapshot, 'db-instance-identifier': name };
    await api.call('restore-db-instance-from-db-snapshot', { ...own, ...options });
  }
}

async function restoreCluster(region: RegionContent, order: RestoreOrder, engine: string): Promise<void> {
  const { api, cluster } = region;
  const { name, point } = order;
  if (isCreated(await api.findCluster(name), order)) return;
  const scaling = cluster?.ServerlessV2ScalingConfiguration;
  const options = {
    ...commonOptions(region, order),
    'db-cluster-identifier': name,
    'db-cluster-parameter-group-name': cluster?.DBClusterParameterGroup,
    'serverless-v2-scaling-configuration': scaling && JSON.stringify(scaling),
    // A point-in-time restore would use the engine's default.
    port: cluster?.Port,
  };
  if (point.snapshot === undefined) {
    const own = { ...point.origin, ...timeOptions('restore-to-time', order) };
    await api.call('restore-db-cluster-to-point-in-time', { ...own, ...options });
  } else
    await api.call('restore-db-cluster-from-snapshot', { 'snapshot-identifier': point.snapshot, engine, ...options });
}

/** A restored Aurora cluster has no instance. */
async function addMember(region: RegionContent, order: RestoreOrder, engine: string): Promise<void> {
  const member = { ...order, name: memberOf(order.name) };
  if (isCreated(await region.api.findInstance(member.name), member)) return;
  const options = instanceOptions(region, order);
  await region.api.call('create-db-instance', {
    ...options,
    'db-instance-identifier': member.name,
    'db-cluster-identifier': order.name,
    'db-instance-class': options['db-instance-class'] ?? USUAL_CLASS,
    engine,
    tags: commonOptions(region, order)['tags'],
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
export async function restoreDatabase(region: RegionContent, order: RestoreOrder): Promise<string> {
  const { api } = region;
  const { name, point, time = Infinity } = order;
  const engine = point.clusterEngine;
  if (engine?.startsWith('aurora') === false)
    throw new EngineError('refused', 'A Multi-AZ DB cluster is not supported.', { hint: 'Restore it in the console.' });
  const data = `as of ${formatUtcDateTime(iso(Math.min(time, point.to)))}`;
  order.print(`Restoring ${point.snapshot ?? 'the database'} ${data} to ${name} in ${api.region}.`);
  if (engine === undefined) {
    await restoreInstance(region, order);
    const { Endpoint } = await waitUntilUsable(api, order, () => api.findInstance(name));
    return Endpoint?.Address ?? '';
  }
  await restoreCluster(region, order, engine);
  const { Endpoint = '' } = await waitUntilUsable(api, order, () => api.findCluster(name));
  await addMember(region, order, engine);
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
