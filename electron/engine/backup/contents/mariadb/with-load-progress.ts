/** The client says nothing while it loads a dump, but the server counts the bytes that it has received. */
import { statSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { BackupContext } from '../../core/context.ts';
import type { ScratchMariaDb } from './scratch-mariadb.ts';

const EVERY_MS = 2_000;

export async function withLoadProgress<T>(
  scratch: ScratchMariaDb,
  dump: string,
  context: BackupContext,
  loading: Promise<T>,
): Promise<T> {
  const loaded = new AbortController();
  const watch = async (): Promise<void> => {
    for (const { size } = statSync(dump); ;) {
      await pause(EVERY_MS, null, { signal: loaded.signal });
      const [, received = 0] = (await scratch.query("SHOW GLOBAL STATUS LIKE 'Bytes_received'", 'mysql')).split('\t');
      context.progress('restoring into a scratch server', Math.min(size, Number(received)), size, 'bytes');
    }
  };
  // a server that does not answer this costs the progress, not the restore
  const watching = watch().catch(() => {});
  try {
    return await loading;
  } finally {
    loaded.abort();
    await watching;
  }
}
