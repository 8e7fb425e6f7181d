/**
 * Writes a database backup in a form that standard tools accept: decrypted, decompressed, and with any server log
 * replayed.
 */
import { mkdirSync } from 'node:fs';
import { isFolder } from '../../base/files/file-access.ts';
import type { BackupContext } from '../core/context.ts';
import { copyTree } from '../contents/copy-tree.ts';
import { readCompressed } from '../layers/read-compressed.ts';

/** @param path an already decrypted file or folder */
export async function writePlainCopy(path: string, copy: string, context: BackupContext): Promise<void> {
  if (!isFolder(path)) return void (await readCompressed(path, { unpackTo: copy }, context));
  mkdirSync(copy, { mode: 0o700 });
  await copyTree(path, copy, context.signal);
}
