/**
 * Writes a database backup in a form that standard tools accept: decrypted, decompressed, and with any server log
 * replayed.
 */
import { mkdirSync } from 'node:fs';
import type { BackupContext } from '../core/context.ts';
import { copyTree } from '../contents/copy-tree.ts';
import { readCompressed } from '../layers/read-compressed.ts';
import { type BackupInput, folderOfInput } from '../core/backup-input.ts';

/** @param input an already decrypted file or folder */
export async function writePlainCopy(input: BackupInput, copy: string, context: BackupContext): Promise<void> {
  const folder = folderOfInput(input);
  if (folder === null) return void (await readCompressed(input, { unpackTo: copy }, context));
  mkdirSync(copy, { mode: 0o700 });
  await copyTree(folder, copy, context.signal);
}
