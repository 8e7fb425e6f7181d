/** Recovers a base backup with the WAL in a folder. Used for Barman and pg_basebackup. */
import { lastSegmentOf, type RecoveryPath } from '../replay/recovery-path.ts';
import { type Replay, replayArchive } from '../replay/replay-archive.ts';
import { startDataFiles, type StartedDataFiles } from '../replay/start-data-files.ts';
import { unpackWal, type WalPaths } from '../replay/wal-folder.ts';
import type { ReadTask } from '../../../backups/core/reading.ts';
import { withFreeSpace } from '../../../backups/core/with-free-space.ts';
import { type BaseChain, unpackChain } from './base-chain.ts';
import type { InspectedDataFiles } from './inspect-data-files.ts';

interface BackupWithWal extends Pick<InspectedDataFiles, 'size' | 'major'> {
  bases: BaseChain;
  wal: WalPaths;
  /** The last segment of the archive. */
  newest: string | null;
  isNewest: boolean;
  endedMs: number;
  path: RecoveryPath;
}

export function recoverWithWal(task: ReadTask, backup: BackupWithWal): Promise<Replay | null> {
  return withFreeSpace(task.context, backup.size, (context) => {
    const guarded = { ...task, context };
    return replayArchive(guarded, { ...backup, by: 'restore', start: () => recover(guarded, backup) });
  });
}

function recover({ spec, context }: ReadTask, backup: BackupWithWal): Promise<StartedDataFiles> {
  const { major, bases, wal, path } = backup;
  const { timeline, target } = path;
  const newest = lastSegmentOf(path, backup.newest);
  return startDataFiles(context, {
    major,
    database: spec.database,
    async write(cluster) {
      const { chain } = await unpackChain(bases, cluster, context);
      const fetch = await unpackWal(wal, cluster, context, target !== undefined);
      return { chain, archive: { fetch, names: [...wal.keys()], newest, timeline, target } };
    },
  });
}
