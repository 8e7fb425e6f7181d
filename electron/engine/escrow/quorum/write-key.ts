/** The rebuilt key as a file. Runs only in the escrow child. */
import { closeSync, constants, fsyncSync, openSync, rmSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { syncFolder } from '../../base/files/durable-file.ts';
import { errorCode } from '../../base/platform/attempt.ts';

/** Never over a file or through a link; mode 0600; synced with its folder. @returns why nothing was written, or null */
export function writeKeyFile(path: string, key: Uint8Array): string | null {
  let file: number;
  try {
    file = openSync(path, constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW, 0o600);
  } catch (thrown) {
    return errorCode(thrown) || 'fault';
  }
  try {
    for (let at = 0; at < key.length;) at += writeSync(file, key, at);
    fsyncSync(file);
    syncFolder(dirname(path));
    return null;
  } catch (thrown) {
    rmSync(path, { force: true });
    return errorCode(thrown) || 'fault';
  } finally {
    closeSync(file);
  }
}
