/** Files that belong to a backup and lie beside it under its name, such as the journal of a database; each may be compressed as the backup is, or lie with it in a zip. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { BackupContext } from '../core/context.ts';
import { unpackBesideInZip } from '../layers/unpack-zip.ts';
import { readCompressed, type CompressionFacts } from '../layers/read-compressed.ts';
import { anyEnding } from '../names/endings.ts';

const COMPRESSED = new RegExp(`^(.+)(${anyEnding('compression', 'zip')})$`, 'iu');

/** Names under which one may lie, the likeliest first: `wiki.db.gz` and `-wal` give `wiki.db-wal.gz`, `wiki.db-wal`, `wiki.db.gz-wal`. */
export function companionNames(name: string, suffix: string): string[] {
  const [, stem, extension] = COMPRESSED.exec(name) ?? [];
  return stem === undefined || extension === undefined
    ? [`${name}${suffix}`]
    : [`${stem}${suffix}${extension}`, `${stem}${suffix}`, `${name}${suffix}`];
}

/** @param plain where the backup was unpacked to; what belongs to it is unpacked beside that @throws ContentFault as `readCompressed` */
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
