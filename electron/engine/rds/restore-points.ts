/** Lists what one region can restore of an RDS database, and selects the point for a restore. */
import { EngineError } from '../../contract/errors.ts';
import { formatUtcDateTime, iso } from '../../contract/wording.ts';
import {
  asAwsFailure,
  type AutomatedBackup,
  AwsFailed,
  type AwsOptions,
  type Cluster,
  type Content,
  type DatabaseKind,
  type Instance,
  type RdsApi,
  resourceIdOf,
  type Snapshot,
} from './rds-api.ts';

/** A snapshot, or a window of point-in-time recovery. */
export interface RestorePoint {
  from: number;
  to: number;
  kind: DatabaseKind;
  content: Content;
  snapshot?: string;
  /** Names the source of a point-in-time restore. */
  origin?: AwsOptions;
  /** Its database still exists, so the window grows. */
  isOpen?: boolean;
}

interface Failure {
  kind: DatabaseKind;
  reason: string;
}

export interface RegionContent {
  api: RdsApi;
  cluster: Cluster | undefined;
  /** The source, or a member of its cluster. */
  instance: Instance | undefined;
  /** Of every database that has had the identifier. The latest is first. */
  points: RestorePoint[];
  /** Set if windows may be missing from `points`. */
  unlisted: Failure | undefined;
}

const KINDS: readonly DatabaseKind[] = ['instance', 'cluster'];

function snapshotPoints(snapshot: Snapshot): RestorePoint[] {
  const at = snapshot.OriginalSnapshotCreateTime ?? snapshot.SnapshotCreateTime;
  const name = snapshot.DBClusterSnapshotIdentifier ?? snapshot.DBSnapshotIdentifier;
  if (snapshot.Status !== 'available' || at === undefined || name === undefined) return [];
  const kind = snapshot.DBClusterSnapshotIdentifier === undefined ? 'instance' : 'cluster';
  return [{ from: at, to: at, kind, content: snapshot, snapshot: name }];
}

function originOf(backup: AutomatedBackup, region: string): AwsOptions {
  if (backup.DBClusterIdentifier !== undefined) return { 'source-db-cluster-resource-id': backup.DbClusterResourceId };
  return backup.Region === region
    ? { 'source-dbi-resource-id': backup.DbiResourceId }
    : { 'source-db-instance-automated-backups-arn': backup.DBInstanceAutomatedBackupsArn };
}

function backupPoints(backup: AutomatedBackup, region: string): RestorePoint[] {
  const { EarliestTime: from, LatestTime: to } = backup.RestoreWindow ?? {};
  if (from === undefined || to === undefined) return [];
  const kind = backup.DBClusterIdentifier === undefined ? 'instance' : 'cluster';
  return [{ from, to, kind, content: backup, origin: originOf(backup, region), isOpen: backup.Status !== 'retained' }];
}

/** An instance does not say when its window begins. Unless its backups do, only the latest time is known. */
function livePoints(source: string, live: Cluster | Instance, own: RestorePoint | undefined): RestorePoint[] {
  const to = live.LatestRestorableTime;
  if (to === undefined || (live.BackupRetentionPeriod ?? 0) === 0) return [];
  const isCluster = 'Status' in live;
  const from = (isCluster ? live.EarliestRestorableTime : own?.from) ?? to;
  const kind = isCluster ? 'cluster' : 'instance';
  return [{ from, to, kind, content: live, origin: { [`source-db-${kind}-identifier`]: source }, isOpen: true }];
}

/** A policy or an older `aws` command may refuse one listing. That must not withhold the other restore points. */
async function listWindows(
  api: RdsApi,
  source: string,
): Promise<Pick<RegionContent, 'points'> & { failures: Failure[] }> {
  const answers = await Promise.all(
    KINDS.map(async (kind) => ({ kind, answer: await api.listAutomatedBackups(source, kind).catch(asAwsFailure) })),
  );
  const backups = answers.flatMap(({ answer }) => (answer instanceof AwsFailed ? [] : answer));
  return {
    points: backups.flatMap((backup) => backupPoints(backup, api.region)),
    failures: answers.flatMap(({ kind, answer }) =>
      answer instanceof AwsFailed ? { kind, reason: answer.message } : [],
    ),
  };
}

/** @throws AwsFailed */
export async function readRegion(api: RdsApi, source: string): Promise<RegionContent> {
  const [cluster, snapshots, windows] = await Promise.all([
    api.findCluster(source),
    api.listSnapshots(source),
    listWindows(api, source),
  ]);
  const instance = await api.findInstance(cluster?.DBClusterMembers[0]?.DBInstanceIdentifier ?? source);
  if (cluster === undefined && instance?.DBClusterIdentifier !== undefined)
    throw new EngineError('usage', `${source} is a member of the cluster ${instance.DBClusterIdentifier}.`, {
      hint: 'Name the cluster instead.',
    });
  const live = cluster ?? instance;
  const own = live && windows.points.find(({ content }) => resourceIdOf(content) === resourceIdOf(live));
  const current = live === undefined ? [] : livePoints(source, live, own);
  const others = windows.points.filter((point) => point !== own || current.length === 0);
  const points = [...current, ...others, ...snapshots.flatMap(snapshotPoints)];
  const unlisted = windows.failures.find(({ kind }) => points.length === 0 || points.some((one) => one.kind === kind));
  return { api, cluster, instance, points: points.toSorted((a, b) => b.to - a.to), unlisted };
}

/** Returns the snapshot `copy`, or else the point with the latest data that is not after `time`. */
export function findPoint(points: readonly RestorePoint[], time = Infinity, copy = ''): RestorePoint | undefined {
  const fitting = points.filter(({ from, snapshot }) => (copy === '' ? from <= time : snapshot === copy));
  return fitting.toSorted((a, b) => Math.min(b.to, time) - Math.min(a.to, time))[0];
}

/** @throws EngineError `not-found` */
export function selectPoint(points: readonly RestorePoint[], region: string, time = Infinity, copy = ''): RestorePoint {
  const point = findPoint(points, time, copy);
  if (point !== undefined) return point;
  const before = time === Infinity ? '' : ` before ${formatUtcDateTime(iso(time))}`;
  const wanted = copy === '' ? `restore point${before}` : `RDS snapshot ${copy}`;
  throw new EngineError('not-found', `RDS in ${region} has no available ${wanted} of this database.`, {
    hint: 'Check the identifier and the region, or choose another time.',
  });
}
