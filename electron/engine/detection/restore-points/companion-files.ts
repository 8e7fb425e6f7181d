/**
 * Handles companion files that share a backup's name, such as a database journal. They may be compressed like the
 * backup, or stored in the same zip.
 */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { BackupContext } from '../../backups/core/context.ts';
import { unpackBesideInZip } from '../../backups/layers/unpack-zip.ts';
import { readCompressed, type CompressionFacts } from '../../backups/layers/read-compressed.ts';
import { anyExtension } from '../../backups/names/extensions.ts';

const COMPRESSED = new RegExp(`^(.+)(${anyExtension('compression', 'zip')})$`, 'iu');

/**
 * Returns candidate names, most likely first. `wiki.db.gz` and `-wal` give `wiki.db-wal.gz`, `wiki.db-wal` and
 * `wiki.db.gz-wal`.
 */
export function companionNames(name: string, suffix: string): string[] {
  const [, stem, extension] = COMPRESSED.exec(name) ?? [];
  return stem === undefined || extension === undefined
    ? [`${name}${suffix}`]
    : [`${stem}${suffix}${extension}`, `${stem}${suffix}`, `${name}${suffix}`];
}

/**
 * @param plain the unpacked backup; companion files are unpacked next to it
 * @throws ContentFault in the same cases as `readCompressed`
 */
export async function unpackCompanions(
  path: string,
  plain: CompressionFacts & { path: string },
  suffixes: readonly string[],
  context: BackupContext,
): Promise<void> {
  if (path === plain.path) return;
  for (const suffix of suffixes) {
    const found = companionNames(basename(path), suffix)
      .map((name) => join(dirname(path), name))
      .find((one) => existsSync(one));
    const target = `${plain.path}${suffix}`;
    if (found !== undefined) await readCompressed(found, { unpackTo: target }, context);
    else if (plain.wrapping === 'zip') await unpackBesideInZip(path, suffix, target);
  }
}
