/** A separate WAL archive is only replayed on a base backup that is named directly. */
import type { BackupContext } from '../../../backups/core/context.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import type { OpenBackupFile } from '../../../backups/core/reading.ts';
import type { BackupSpec } from '../../../backups/core/spec.ts';

const DATA_FILES = /(?:^|\/)(?:global\/pg_control|(?:base|pg_wal)\.tar(?:\.\w+)*)$/u;

/** Returns the context for reading this backup and the backups inside it. */
export function withUnusedArchive({ engine, wal }: BackupSpec, context: BackupContext): BackupContext {
  return wal === undefined || engine === 'postgres-files' ? context : { ...context, unusedWal: wal };
}

/**
 * Without this, the data files would pass as recovered although they end at the base backup.
 * @throws InconclusiveError `refused`
 */
export function refuseUnusedArchive({ restored }: OpenBackupFile, { unusedWal }: BackupContext): void {
  if (unusedWal === undefined || restored?.files?.list.some(({ name }) => DATA_FILES.test(name)) !== true) return;
  throw new InconclusiveError(
    'refused',
    `The WAL archive ${unusedWal} cannot be replayed, because the PostgreSQL data files are inside another archive or folder. Extract them and specify their own folder, or omit the WAL archive.`,
  );
}
