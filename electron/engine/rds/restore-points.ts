/** Lists what one region can restore of an RDS database, and selects the point for a restore. */
import { EngineError } from '../../contract/errors.ts';
import { formatUtcDateTime, iso } from '../../contract/wording.ts';
import { type AwsOptions, type Cluster, type Instance, keyOf, type RdsApi } from './rds-api.ts';

const DAY_MS = 86_400_000;

/** A snapshot, or a period of point-in-time recovery. */
export interface RestorePoint {
  from: number;
  to: number;
  key: string | undefined;
  /** Set for a cluster. */
  clusterEngine: string | undefined;
  snapshot?: string;
  /** Names the source of a point-in-time restore. */
  origin?: AwsOptions;
}

export interface RegionContent {
  api: RdsApi;
  cluster: Cluster | undefined;
  /** The source, or a member of its cluster. */
  instance: Instance | undefined;
  /** The latest first. */
  points: RestorePoint[];
}

async function listPeriods(api: RdsApi, source: string, cluster?: Cluster, own?: Instance): Promise<RestorePoint[]> {
  const live = cluster ?? own;
  const days = live?.BackupRetentionPeriod ?? 0;
  if (live?.LatestRestorableTime !== undefined && days > 0) {
    const to = live.LatestRestorableTime;
    const from = cluster?.EarliestRestorableTime ?? to - days * DAY_MS;
    const origin = { [`source-db-${cluster === undefined ? 'instance' : 'cluster'}-identifier`]: source };
    return [{ from, to, key: keyOf(live), clusterEngine: cluster?.Engine, origin }];
  }
  if (cluster !== undefined) return [];
  return (await api.listAutomatedBackups(source)).flatMap((backup) => {
    const { EarliestTime: from, LatestTime: to } = backup.RestoreWindow ?? {};
    const origin = { 'source-db-instance-automated-backups-arn': backup.DBInstanceAutomatedBackupsArn };
    return from === undefined || to === undefined
      ? []
      : { from, to, key: keyOf(backup), clusterEngine: undefined, origin };
  });
}

/** @throws AwsFailed */
export async function readRegion(api: RdsApi, source: string): Promise<RegionContent> {
  const [cluster, snapshots] = await Promise.all([api.findCluster(source), api.listSnapshots(source)]);
  const instance = await api.findInstance(cluster?.DBClusterMembers[0]?.DBInstanceIdentifier ?? source);
  if (cluster === undefined && instance?.DBClusterIdentifier !== undefined)
    throw new EngineError('usage', `${source} is a member of the cluster ${instance.DBClusterIdentifier}.`, {
      hint: 'Name the cluster instead.',
    });
  const available = snapshots.flatMap((one): RestorePoint[] => {
    const at = one.OriginalSnapshotCreateTime ?? one.SnapshotCreateTime;
    const snapshot = one.DBClusterSnapshotIdentifier ?? one.DBSnapshotIdentifier;
    if (one.Status !== 'available' || at === undefined || snapshot === undefined) return [];
    const clusterEngine = one.DBClusterSnapshotIdentifier === undefined ? undefined : one.Engine;
    return [{ from: at, to: at, key: keyOf(one), clusterEngine, snapshot }];
  });
  const points = [...(await listPeriods(api, source, cluster, instance)), ...available];
  return { api, cluster, instance, points: points.toSorted((a, b) => b.to - a.to) };
}

/**
 * Returns the point with the latest data that is not after `time`.
 * @throws EngineError `not-found`
 */
export function selectPoint(points: readonly RestorePoint[], region: string, time = Infinity, copy = ''): RestorePoint {
  const fitting = points.filter(({ from, snapshot }) => (copy === '' ? from <= time : snapshot === copy));
  const [point] = fitting.toSorted((a, b) => Math.min(b.to, time) - Math.min(a.to, time));
  if (point !== undefined) return point;
  const before = time === Infinity ? '' : ` before ${formatUtcDateTime(iso(time))}`;
  const wanted = copy === '' ? `restore point${before}` : `snapshot ${copy}`;
  throw new EngineError('not-found', `RDS in ${region} has no available ${wanted} of this database.`, {
    hint: 'Check the identifier and the region, or choose another time.',
  });
}
