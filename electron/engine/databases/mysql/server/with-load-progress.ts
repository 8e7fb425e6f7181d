/**
 * The client reports no progress while loading a dump, so progress is taken from the server's count of received bytes.
 */
import { statSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { BackupContext } from '../../../backups/core/context.ts';
import type { TempMariaDb } from './temp-mariadb.ts';

const EVERY_MS = 2_000;

export async function withLoadProgress<T>(
  scratch: TempMariaDb,
  dump: string,
  context: BackupContext,
  loading: Promise<T>,
): Promise<T> {
  const loaded = new AbortController();
  const watch = async (): Promise<void> => {
    for (const { size } = statSync(dump); ;) {
      await pause(EVERY_MS, null, { signal: loaded.signal });
      const [, received = 0] = (await scratch.query("SHOW GLOBAL STATUS LIKE 'Bytes_received'", 'mysql')).split('\t');
      context.progress('restoring into a temporary server', Math.min(size, Number(received)), size, 'bytes');
    }
  };
  // If this query fails, only progress reporting is lost. The restore continues.
  const watching = watch().catch(() => {});
  try {
    return await loading;
  } finally {
    loaded.abort();
    await watching;
  }
}
