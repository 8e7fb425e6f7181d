/** Reads backup_label, which pg_basebackup writes as the first member of base.tar. */
import type { BackupContext } from '../../core/context.ts';
import { readCompressed } from '../../layers/read-compressed.ts';

const LABEL_BYTES = 4096;

/** @param head the first bytes of a decompressed tar archive */
export const isBaseTar = (head: string): boolean => head.startsWith('backup_label\0');

/** Returns the first decompressed bytes of a label or an archive, or an empty string if the file is unreadable. */
export async function readLabelText(path: string, context: BackupContext): Promise<string> {
  let text = '';
  const take = (chunk: Buffer): void => {
    text += chunk.toString('latin1', 0, LABEL_BYTES);
    if (text.length >= LABEL_BYTES) throw new Error('The label has been read.');
  };
  // The file may be only the beginning of an archive, so errors are expected.
  await readCompressed(path, { take }, context).catch(() => context.signal.throwIfAborted());
  return text;
}
