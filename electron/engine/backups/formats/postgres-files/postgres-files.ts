/**
 * The `postgres-files` format: a pg_basebackup backup (plain or tar) or a copied data directory. It includes its own
 * WAL, unless `wal` names an archive.
 */
import { POSTGRES_TABLES } from '../../contents/content.ts';
import { startDataFiles, RECOVERED_FOLDER } from '../../contents/postgres-files/start-data-files.ts';
import { FaultError, faultCorrupt } from '../../core/fault.ts';
import { type BackupInspection, type FileFormat, notListed } from '../format.ts';
import { levelVerified } from '../../core/ladder.ts';
import { findPieces, manifestIn } from './backup-pieces.ts';
import { inspectDataFiles } from './inspect-data-files.ts';
import { restoreDataFiles } from './restore-data-files.ts';
import { postgresFilesCommands } from './postgres-files-commands.ts';
import { readWithWal } from './read-with-wal.ts';
import { LIVE_POSTGRES_COPY } from '../copied-directory.ts';

/** There are several markers, so a backup that is missing one is still detected and then fails the test. */
const MARK = /\/(?:global\/pg_(?:control|filenode\.map)|backup_manifest|pg_wal\.tar(?:\.\w+)*)$/u;

export const postgresFiles: FileFormat = {
  title: ({ major }) => `PostgreSQL ${major} data files`,
  marks: { folder: MARK },
  content: POSTGRES_TABLES,
  stockCommands: postgresFilesCommands,
  ...RECOVERED_FOLDER,
  mayHoldDatabases: true,
  readWithWal,

  async inspect(path, context): Promise<BackupInspection> {
    try {
      const found = await inspectDataFiles(await findPieces(path, context), manifestIn(path), context);
      const { firstSegment, madeMs } = found;
      if (firstSegment !== null && !found.ownSegments.includes(firstSegment))
        return notListed(
          faultCorrupt(
            `PostgreSQL cannot start from the backup: WAL segment ${firstSegment} is missing. If pg_wal.tar is next to the backup, specify the folder that contains both. Otherwise, specify the WAL archive with --wal, or run pg_basebackup with -X stream`,
          ),
        );
      return {
        listed: levelVerified('reading the data files', found.detail),
        intact: found.intact,
        restoredSize: found.size,
        facts: { data_files: true, ...(found.isUnannounced && { is_live_copy: true }) },
        dumpedFrom: { name: 'PostgreSQL', series: String(found.major) },
        ...(madeMs === null ? {} : { madeAt: { at: madeMs, by: 'pg_control' } }),
      };
    } catch (thrown) {
      if (thrown instanceof FaultError) return notListed(thrown);
      throw thrown;
    }
  },

  restore: (path, context, { database, dumpedFrom }) =>
    startDataFiles(context, {
      major: Number(dumpedFrom?.series),
      database,
      async write(cluster) {
        const { isUnannounced } = await restoreDataFiles(await findPieces(path, context), cluster, context);
        return { warning: isUnannounced ? LIVE_POSTGRES_COPY : undefined };
      },
    }),
};
