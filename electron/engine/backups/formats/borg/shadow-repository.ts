/**
 * Borg writes to a repository even during read operations: a lock, its config during a check, and a new index after a
 * crash. It therefore runs on a shadow directory with copies of the small files and symlinks to the segments.
 */
import { mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { chmod, copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isFolder } from '../../../base/files/file-access.ts';

const COPIED = /^(?:README|config|nonce|(?:index|hints|integrity)\.\d+)$/u;

export async function makeShadowRepository(
  source: string,
  shadow: string,
  hasSegment: (segment: number) => boolean = () => true,
): Promise<void> {
  mkdirSync(join(shadow, 'data'), { recursive: true, mode: 0o700 });
  // Copy the index first, because a concurrent backup only adds segments.
  for (const name of readdirSync(source).filter((one) => COPIED.test(one))) {
    await copyFile(join(source, name), join(shadow, name));
    await chmod(join(shadow, name), 0o600);
  }
  const data = join(source, 'data');
  for (const folder of isFolder(data) ? numbered(data) : []) {
    mkdirSync(join(shadow, 'data', folder));
    for (const segment of numbered(join(data, folder)).filter((name) => hasSegment(Number(name))))
      symlinkSync(join(data, folder, segment), join(shadow, 'data', folder, segment));
  }
}

/** Returns the last transaction ID in the index, or -1 if there is no index. */
export function lastTransaction(repository: string): number {
  return Math.max(-1, ...readdirSync(repository).map((name) => Number(/^index\.(\d+)$/u.exec(name)?.[1] ?? -1)));
}

const numbered = (folder: string): string[] => readdirSync(folder).filter((name) => /^\d+$/u.test(name));
