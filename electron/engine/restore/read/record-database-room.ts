/** Records the disk usage of a restored database, which cannot be derived from the dump size. */
import type { RestoredBackup } from '../../backups/core/restored.ts';
import type { ReadTask } from '../../backups/core/reading.ts';

/** @param bytes size of the backup after decryption and decompression */
export async function recordDatabaseRoom(
  { spec: { engine }, reading }: ReadTask,
  restored: RestoredBackup,
  bytes: number,
): Promise<void> {
  if (engine === 'sqlite') reading.note({ database_bytes: bytes });
  if (!engine.startsWith('postgres-')) return;
  // If the query fails, the size remains unknown and the test result is unaffected.
  const size = await restored
    .query('SELECT pg_catalog.pg_database_size(pg_catalog.current_database())')
    .catch(() => '');
  if (/^\d{1,15}$/u.test(size)) reading.note({ database_bytes: Number(size) });
}
