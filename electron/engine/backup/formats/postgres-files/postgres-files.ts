/**
 * The `postgres-files` format: a pg_basebackup backup (plain or tar) or a copied data directory. It includes its own
 * WAL.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isFile, namesInFolder } from '../../../base/files/file-access.ts';
import { pathBelow } from '../../../base/platform/paths.ts';
import type { BackupContext } from '../../core/context.ts';
import { POSTGRES_TABLES } from '../../contents/content.ts';
import { makeScratchWorkspace, withPrograms } from '../../contents/postgres-files/cluster-programs.ts';
import { startDataFiles, RECOVERED_FOLDER } from '../../contents/postgres-files/start-data-files.ts';
import { FaultError, faultCorrupt } from '../../core/fault.ts';
import { type BackupInspection, type FileFormat, notListed } from '../format.ts';
import { levelVerified } from '../../core/ladder.ts';
import { type DataPiece, findLinkedPieces, findTarPieces } from './data-files.ts';
import { inspectDataFiles } from './inspect-data-files.ts';
import { restoreDataFiles } from './restore-data-files.ts';
import { postgresFilesCommands } from './postgres-files-commands.ts';
import { InconclusiveError } from '../../core/outcome.ts';

/** There are several markers, so a backup that is missing one is still detected and then fails the test. */
const MARK = /\/(?:global\/pg_(?:control|filenode\.map)|backup_manifest|pg_wal\.tar(?:\.\w+)*)$/u;

const LIVE_COPY_WARNING =
  'this data directory was copied while the server was running, which is only safe with an atomic snapshot. Rows may be missing even though the server starts. Use pg_basebackup or pg_dump';

export const postgresFiles: FileFormat = {
  title: ({ major }) => `PostgreSQL ${major} data files`,
  marks: { folder: MARK },
  content: POSTGRES_TABLES,
  stockCommands: postgresFilesCommands,
  ...RECOVERED_FOLDER,
  mayHoldDatabases: true,

  async inspect(path, context): Promise<BackupInspection> {
    try {
      const found = await inspectDataFiles(findPieces(path, context), manifestIn(path), context);
      const { firstSegment, madeMs } = found;
      if (firstSegment !== null && !found.ownSegments.includes(firstSegment))
        return notListed(
          faultCorrupt(
            `PostgreSQL cannot start from the backup: WAL segment ${firstSegment} is missing. If pg_wal.tar is next to the backup, specify the folder that contains both. Otherwise, run pg_basebackup with -X stream`,
          ),
        );
      return {
        listed: levelVerified('reading the data files', found.detail),
        intact: found.intact,
        restoredSize: found.size,
        facts: { data_files: true },
        dumpedFrom: { name: 'PostgreSQL', series: String(found.major) },
        ...(madeMs === null ? {} : { madeAt: { at: madeMs, by: 'pg_control' } }),
      };
    } catch (thrown) {
      if (thrown instanceof FaultError) return notListed(thrown);
      throw thrown;
    }
  },

  async restore(path, context, { database, dumpedFrom }) {
    const place = makeScratchWorkspace(context);
    try {
      const cluster = withPrograms(place, Number(dumpedFrom?.series), context);
      const { isUnannounced } = await restoreDataFiles(findPieces(path, context), place, context);
      const started = await startDataFiles(context, cluster, { database });
      return isUnannounced ? { ...started, warning: started.warning ?? LIVE_COPY_WARNING } : started;
    } catch (thrown) {
      place.folder.remove();
      throw thrown;
    }
  },
};

function manifestIn(folder: string): string | null {
  return isFile(join(folder, 'backup_manifest')) ? join(folder, 'backup_manifest') : null;
}

/** Throws FaultError if the main archive is missing. */
function findPieces(folder: string, { scratchDir }: BackupContext): DataPiece[] {
  if (isFile(folder))
    throw new InconclusiveError(
      'refused',
      'PostgreSQL data files must be tested as a folder. Specify the folder that contains this file.',
    );
  if (['global', 'PG_VERSION'].some((name) => existsSync(join(folder, name)))) {
    // Links extracted from an archive must not be followed to local files.
    const mayFollow = manifestIn(folder) !== null && pathBelow(scratchDir, folder) === null;
    return [{ path: folder, into: '', isTar: false }, ...findLinkedPieces(folder, mayFollow)];
  }
  const pieces = findTarPieces(folder);
  if (pieces.some(({ into }) => into === '')) return pieces;
  const renamed = namesInFolder(folder).find(
    (name) => /\.t(?:ar|gz)\b/u.test(name) && !/^(?:pg_wal|\d+)\.tar/u.test(name),
  );
  if (renamed === undefined) throw new FaultError('the backup data is missing: base.tar was not found');
  throw new InconclusiveError(
    'unsupported',
    `No base.tar was found next to ${renamed}. Keep the original pg_basebackup file names, and use one folder per backup.`,
  );
}
