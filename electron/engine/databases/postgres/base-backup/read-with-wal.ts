/** Reads a pg_basebackup backup together with its separate WAL archive. */
import { readCoverage } from '../replay/read-coverage.ts';
import { factsOfPath, findRecoveryPath, plainPath } from '../replay/recovery-path.ts';
import { requireTarget, timeLimitOf } from '../replay/recovery-target.ts';
import { noteRecoverableTime } from '../replay/replay-archive.ts';
import { withStopPosition } from '../replay/stop-position.ts';
import { neededWal, openWalFolder, verifyWal, type WalPaths } from '../replay/wal-folder.ts';
import { findWalGap } from '../replay/wal-names.ts';
import { timeFacts } from '../../../backups/core/age.ts';
import { FaultError } from '../../../backups/core/fault.ts';
import { levelVerified } from '../../../backups/core/levels.ts';
import type { ReadTask } from '../../../backups/core/reading.ts';
import { findChainFiles } from './backup-pieces.ts';
import { type BaseChain, inspectChain } from './base-chain.ts';
import type { EarlierBase } from './find-increments.ts';
import { recoverWithWal } from './recover-with-wal.ts';
import { describeBaseBackup, withSeparateArchive } from './separate-archive.ts';

export const WITHOUT_ARCHIVE = 'the WAL archive does not reach back to this backup, so only its own WAL was replayed';

/** Returns a warning if the backup must be read without the archive. */
export async function readWithWal(
  task: ReadTask,
  path: string,
  earlier: readonly EarlierBase[],
): Promise<string | null> {
  const { spec, reading } = task;
  try {
    const read = await withSeparateArchive(spec, task.context, async (paths, context) =>
      readLevels(
        { ...task, context, use: (copy) => task.use({ ...copy, input: path }) },
        await findChainFiles(path, earlier, context),
        paths,
      ),
    );
    if (read === null || typeof read === 'string') return read;
    throw new FaultError(read.summary, read.evidence.fault);
  } catch (thrown) {
    if (!(thrown instanceof FaultError) || reading.holds('restored')) throw thrown;
    reading.fail('listed', 'reading to the end', thrown);
    return null;
  }
}

async function readLevels(task: ReadTask, chain: BaseChain, paths: WalPaths): Promise<string | null> {
  const { spec, context, reading } = task;
  const found = await inspectChain(chain, context);
  const { firstSegment: first, major } = found;
  const wal = openWalFolder(paths, context);
  const limit = timeLimitOf(spec);
  const base = first === null ? null : await describeBaseBackup(wal, reading.label, first);
  const bases = base === null ? [] : [base];
  const target =
    limit === undefined
      ? undefined
      : await withStopPosition(wal, requireTarget(await readCoverage(wal, bases), limit, undefined));
  // Old segments are removed on purpose, but never from the middle of an archive.
  if (first === null || first < (wal.segments[0] ?? '')) return WITHOUT_ARCHIVE;
  const recoveryPath = base === null ? plainPath(wal.segments, target) : await findRecoveryPath(wal, base, target);
  const gap = findWalGap(recoveryPath.segments, base?.wal ?? { first, last: first }, target === undefined);
  if (gap !== null || base === null)
    throw new FaultError(gap?.detail ?? `WAL segment ${first} in the archive is corrupt or not readable`);
  const { endedMs } = base;
  const needed = neededWal(paths, first);
  const newest = wal.segments.at(-1) ?? null;
  if (reading.wants('intact') && !reading.wants('restored')) await verifyWal(needed, context);
  reading.note({
    data_files: true,
    dumped_from: `PostgreSQL ${major}`,
    wal_max: newest,
    ...factsOfPath(recoveryPath, first, newest),
  });
  reading.note({ ...timeFacts(endedMs, context.clock.now()), dated_by: 'its WAL' });
  reading.set('listed', levelVerified('reading the data files', `${found.detail}, WAL up to ${newest ?? 'none'}`));
  if (reading.wants('intact')) reading.set('intact', found.intact);
  await noteRecoverableTime(task, {
    endedMs,
    copies: [endedMs, ...(reading.timing?.copies.slice(1) ?? [])],
    replayed: reading.wants('restored')
      ? await recoverWithWal(task, {
          ...found,
          bases: chain,
          wal: needed,
          newest,
          isNewest: true,
          endedMs,
          path: recoveryPath,
        })
      : null,
    findEnd: () => wal.findEnd(recoveryPath.segments.filter((segment) => segment >= base.wal.last)),
  });
  return null;
}
