/** Verifies a folder backup against a checksum file that lists every file in it. */
import { basename, relative } from 'node:path';
import type { ProbeOf } from '../../../contract/check.ts';
import { listFiles } from '../../base/files/file-access.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { matchesChecksum, readChecksumFile, formatAlgorithm, reportChecking } from '../../backups/core/sums.ts';
import { levelFailed, levelVerified, type LevelResult } from '../../backups/core/levels.ts';
import { pathBelow } from '../../base/platform/paths.ts';
import { faultCorrupt, faultNotVerified } from '../../backups/core/fault.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';

/**
 * Returns null if no checksum is specified. The checksum file can be in the folder or next to it. An unlisted file is a
 * fault.
 */
export async function judgeFolderSums(
  spec: Pick<ProbeOf<'backup'>, 'sums' | 'sha256'>,
  folder: string,
  context: BackupContext,
): Promise<LevelResult | null> {
  if (spec.sha256 !== undefined)
    throw new InconclusiveError(
      'refused',
      'A single SHA-256 cannot be used for a folder. Set `sums` in the check to a file with one checksum per file.',
    );
  if (spec.sums === undefined) return null;
  const sums = context.resolve(spec.sums);
  const by = `sums ${basename(sums)}`;
  const entries = readChecksumFile(sums);
  const listed = new Map(entries.flatMap((entry) => (entry.path === null ? [] : [[entry.path, entry] as const])));
  const files = listFiles(folder).filter((file) => file.path !== sums);
  for (const [index, file] of files.entries()) {
    const name = relative(folder, file.path);
    reportChecking(context, { name, size: file.size }, index, files.length);
    const wanted = listed.get(file.path);
    if (wanted === undefined) return levelFailed(by, faultNotVerified(`${basename(sums)} has no checksum for ${name}`));
    if (!(await matchesChecksum(wanted, file.path, { signal: context.signal, size: file.size })))
      return levelFailed(
        by,
        faultCorrupt(
          `${name} is corrupt or was modified: the ${formatAlgorithm(wanted)} checksum does not match ${basename(sums)}`,
        ),
      );
    listed.delete(file.path);
  }
  const missing = [...listed.keys()].find((path) => pathBelow(folder, path) !== null);
  if (missing !== undefined)
    return levelFailed(by, faultCorrupt(`${relative(folder, missing)} is listed in ${basename(sums)} but is missing`));
  return levelVerified(by, `all ${files.length} files match their recorded SHA-256 checksums`);
}
