import { basename } from 'node:path';
import { hashFile } from '../../base/files/hash-file.ts';
import type { BackupContext } from './context.ts';

/** Returns the SHA-256 digest in hex. */
export async function hashWithProgress(path: string, context: BackupContext): Promise<string> {
  const doing = `reading ${basename(path)}`;
  const { sha256 } = await hashFile(path, {
    signal: context.signal,
    onProgress: (done, total) => context.progress(doing, done, total, 'bytes'),
  });
  return sha256;
}
