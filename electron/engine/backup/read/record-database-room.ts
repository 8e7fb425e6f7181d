/** The room that a restored database takes. The size of a dump does not say that. */
import type { RestoredBackup } from '../core/restored.ts';
import type { ReadTask } from '../core/reading.ts';

/** @param bytes of the backup without its compression and encryption */
export async function recordDatabaseRoom(
  { spec: { engine }, reading }: ReadTask,
  restored: RestoredBackup,
  bytes: number,
): Promise<void> {
  if (engine === 'sqlite') reading.note({ database_bytes: bytes });
  if (!engine.startsWith('postgres-')) return;
  // A server that does not say it leaves the room unknown, and the proof as it is.
  const size = await restored
    .query('SELECT pg_catalog.pg_database_size(pg_catalog.current_database())')
    .catch(() => '');
  if (/^\d{1,15}$/u.test(size)) reading.note({ database_bytes: Number(size) });
}
