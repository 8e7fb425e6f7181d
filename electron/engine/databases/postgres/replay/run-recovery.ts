/** Replays the WAL on a temporary copy of the data files, to the end of the archive or to a point in time. */
import { EngineError } from '../../../../contract/errors.ts';
import { iso } from '../../../../contract/wording.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';
import { type PostgresCluster, startPostgresServer } from '../server/server.ts';
import { readServerLog } from '../../../backups/contents/temp-server.ts';
import { writePrivateFile, serverProgram } from './cluster-programs.ts';
import { asPostgresTime, cannotReach, notCovered, type RecoveryTarget } from './recovery-target.ts';
import { dirname, join } from 'node:path';
import { formatLsn, parseLsn } from './wal-names.ts';
import { shellText } from '../../../../contract/quoting.ts';
import { makeFolderFor } from '../../../backups/contents/account.ts';
import { runProgram, lastErrorLine } from '../../../backups/core/run-program.ts';
import { printedIn } from '../../../backups/target-restore/target-commands.ts';
import { type ReplayReport, REPLAY_WAL, readReplayReport } from './replay-report.ts';

/** Replaying a day of WAL can take hours on a laptop. */
const RECOVERY_MS = 6 * 3_600_000;
export const RESTART_MS = 10 * 60_000;

export interface WalArchive {
  /** Command that takes a file name and a destination path. It exits with 1 if the file does not exist. */
  fetch: readonly string[];
  /** The segment that recovery must reach. */
  newest: string | null;
  /** Null for the latest one. */
  timeline: number | null;
  /** Point-in-time recovery target, used instead of the last segment. */
  target?: RecoveryTarget | undefined;
  /** True if `fetch` may need network access. */
  needsNetwork?: boolean;
}

type Settings = Readonly<Record<string, string>>;

export interface Recovery extends ReplayReport {
  /** Set if recovery could not be stopped by time. */
  stoppedAtLsn: string | null;
}

/** Leaves the server shut down. */
export async function runRecovery(
  context: BackupContext,
  cluster: PostgresCluster,
  settings: Settings,
  archive: WalArchive | undefined,
): Promise<Recovery> {
  const replay = async (stop: string): Promise<void> => {
    const wrapper = archive === undefined ? [] : prepareReplay(cluster, archive, stop);
    const alone = archive?.needsNetwork !== true;
    const server = await startPostgresServer(context, cluster, { withinMs: RECOVERY_MS, settings, alone, wrapper });
    await server.close(RESTART_MS);
  };
  const target = archive?.target;
  if (target === undefined) {
    await replay('');
    return { ...(await report(context, cluster, archive?.newest ?? null)), stoppedAtLsn: null };
  }
  const stopLsn = target.stop === undefined ? null : formatLsn(target.stop.lsn);
  const stop = stopLsn === null ? `recovery_target_time=${asPostgresTime(iso(target.at))}` : atLsn(stopLsn);
  const hasStarted = await replay(stop).then(
    () => true,
    (thrown: unknown) => {
      const log = thrown instanceof EngineError ? readServerLog(cluster.folder.log) : '';
      if (log.includes('recovery ended before configured recovery target was reached')) return false;
      if (!log.includes('requested recovery stop point is before consistent recovery point')) throw thrown;
      throw notCovered(`${cannotReach(target)}: the base backup was not complete yet. Specify a later time.`);
    },
  );
  const first = await report(context, cluster, null);
  if (first.hasStopped) return { ...first, stoppedAtLsn: stopLsn };
  // PostgreSQL only stops at a later commit. Without one it fails, or before version 13 ignores the target.
  const lsn = requireEndOfRange(first.reachedLsn, target);
  if (!hasStarted) await replay(atLsn(lsn));
  return { ...first, stoppedAtLsn: lsn };
}

const atLsn = (lsn: string): string => `recovery_target_lsn=${lsn}`;

/** Writes the scripts, and returns the command that precedes the server's. */
function prepareReplay(cluster: PostgresCluster, { fetch, timeline }: WalArchive, stop: string): string[] {
  const { dataDir } = cluster.folder;
  const fetched = makeFolderFor(cluster.account, join(dirname(dataDir), 'fetched-wal'));
  writePrivateFile(cluster, 'fetch-wal.sh', `exec ${fetch.map(shellText).join(' ')} "$@"\n`);
  const script = writePrivateFile(cluster, 'replay-wal.sh', REPLAY_WAL);
  const waldump = serverProgram(cluster, 'pg_waldump');
  return ['/bin/sh', script, 'start', dataDir, fetched, waldump, String(timeline ?? 'latest'), stop];
}

/** The server may have changed its own copy of the script. */
async function report(context: BackupContext, { folder }: PostgresCluster, newest: string | null) {
  const argv = ['/bin/sh', '-c', REPLAY_WAL, 'replay-wal', 'report'];
  const stdin = { bytes: Buffer.from(readServerLog(folder.log)) };
  const outcome = await runProgram(context, { argv, stdin, env: { LC_ALL: 'C' }, cwd: context.scratchDir });
  if (!outcome.ok) throw new Error(`the log of the replay was not read: ${lastErrorLine(outcome)}`);
  return readReplayReport(printedIn(outcome.stdout.text.split('\n')), newest);
}

/** The data is only that of the target time if recovery got as far as the record that proves a later time. */
function requireEndOfRange(reached: string | undefined, target: RecoveryTarget): string {
  const end = target.range?.end_lsn ?? null;
  if (end === null)
    throw notCovered(`${cannotReach(target)}: the WAL archive has no commit after that time. Specify an earlier time.`);
  if (reached !== undefined && parseLsn(reached) >= end) return reached;
  throw new RestoreFailed(
    `the WAL is corrupt or incomplete after position ${reached ?? '0/0'}, so recovery ended before the target time`,
  );
}
