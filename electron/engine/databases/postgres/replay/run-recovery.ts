/** Replays the WAL on a temporary copy of the data files, to the end of the archive or to a point in time. */
import { EngineError } from '../../../../contract/errors.ts';
import { iso } from '../../../../contract/wording.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';
import { type PostgresCluster, startPostgresServer } from '../server/server.ts';
import { readServerLog } from '../../../backups/contents/temp-server.ts';
import { writePrivateFile } from './cluster-programs.ts';
import { asPostgresTime, cannotReach, notCovered, type RecoveryTarget } from './recovery-target.ts';
import { type WalArchive, writeRestoreCommand } from './wal-archive.ts';
import { formatLsn, historyFileOf, parseLsn } from './wal-names.ts';

/** Replaying a day of WAL can take hours on a laptop. */
const RECOVERY_MS = 6 * 3_600_000;
export const RESTART_MS = 10 * 60_000;

type Settings = Readonly<Record<string, string>>;

/**
 * Leaves the server shut down.
 * @returns the position at which recovery was stopped, if it could not be stopped by time
 */
export async function runRecovery(
  context: BackupContext,
  cluster: PostgresCluster,
  settings: Settings,
  archive: WalArchive | undefined,
): Promise<string | null> {
  const command = archive === undefined ? '' : writeRestoreCommand(cluster, archive);
  const replay = async (until: Settings): Promise<void> => {
    if (archive !== undefined) askForRecovery(cluster, archive, { restore_command: command, ...until });
    const alone = archive?.needsNetwork !== true;
    await (await startPostgresServer(context, cluster, { withinMs: RECOVERY_MS, settings, alone })).close(RESTART_MS);
  };
  const target = archive?.target;
  if (target === undefined) return replay({}).then(() => null);
  const stopLsn = target.stop === undefined || cluster.programs.major < 10 ? null : formatLsn(target.stop.lsn);
  const stop: Settings =
    stopLsn === null ? { recovery_target_time: asPostgresTime(iso(target.at)) } : { recovery_target_lsn: stopLsn };
  const hasStarted = await replay(stop).then(
    () => true,
    (thrown: unknown) => {
      const log = thrown instanceof EngineError ? readServerLog(cluster.folder.log) : '';
      if (log.includes('recovery ended before configured recovery target was reached')) return false;
      if (!log.includes('requested recovery stop point is before consistent recovery point')) throw thrown;
      throw notCovered(`${cannotReach(target)}: the base backup was not complete yet. Specify a later time.`);
    },
  );
  const log = readServerLog(cluster.folder.log);
  if (/recovery stopping (?:before (?:commit|abort)|after WAL (?:location|position))/u.test(log)) return stopLsn;
  // PostgreSQL only stops at a later commit. Without one it fails, or before version 13 ignores the target.
  const lsn = requireEndOfRange(log, target);
  if (!hasStarted) await replay({ recovery_target_lsn: lsn });
  return lsn;
}

/** The data is only that of the target time if recovery got as far as the record that proves a later time. */
function requireEndOfRange(log: string, target: RecoveryTarget): string {
  const end = target.range?.end_lsn ?? null;
  if (end === null)
    throw notCovered(`${cannotReach(target)}: the WAL archive has no commit after that time. Specify an earlier time.`);
  const reached = /redo done at ([0-9A-F]+\/[0-9A-F]+)/u.exec(log)?.[1];
  if (reached !== undefined && parseLsn(reached) >= end) return reached;
  throw new RestoreFailed(
    `the WAL is corrupt or incomplete after position ${reached ?? '0/0'}, so recovery ended before the target time`,
  );
}

function askForRecovery(cluster: PostgresCluster, archive: WalArchive, settings: Settings): void {
  const { dataDir } = cluster.folder;
  const isOld = cluster.programs.major < 12;
  const timeline = timelineSetting(archive);
  const text = Object.entries({
    ...settings,
    // Before version 12, `current` is the default and cannot be written.
    ...(isOld && timeline === 'current' ? {} : { recovery_target_timeline: timeline }),
    ...(archive.target === undefined ? {} : { recovery_target_action: 'promote' }),
  })
    .map(([name, value]) => `${name} = '${value.replace(/['\\]/gu, '$&$&').replace(/\s/gu, ' ')}'\n`)
    .join('');
  writePrivateFile(cluster, isOld ? 'recovery.conf' : 'postgresql.auto.conf', text, dataDir);
  if (!isOld) writePrivateFile(cluster, 'recovery.signal', '', dataDir);
}

/** A timeline can only be named if its history file is in the archive. Without one, it is the backup's own. */
function timelineSetting({ timeline, names }: WalArchive): string {
  if (timeline === null) return 'latest';
  return names.includes(historyFileOf(timeline)) ? String(timeline) : 'current';
}
