/** Verifies a backup against checksum files that its job wrote next to it, even if no check refers to them. */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { countOf } from '../../../contract/wording.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { BackupContext } from './context.ts';
import { findChecksum, formatAlgorithm, matchesChecksum, readChecksumFile } from './sums.ts';
import { isDated } from '../names/series.ts';
import { faultCorrupt } from './fault.ts';
import { levelFailed, levelVerified, levelUnverified, type LevelResult } from './ladder.ts';

const ENDING = /\.(?:sha(?:1|224|256|384|512)|md5|b2)(?:sums?)?(?:\.txt)?$/iu;
const LIST = /^(?:(?:sha\d+|md5|b2)sums?|checksums?)(?:\.(?:txt|sha\d+|md5))?$/iu;
/** A checksum file that is this much older than the backup may belong to the previous backup. */
const SAME_JOB_MS = 3_600_000;

export const isChecksumList = (path: string): boolean => LIST.test(basename(path));

/**
 * A sidecar checksum file has the backup's name, possibly minus some extensions. Unreadable files are ignored.
 * @returns null if there is no checksum
 */
export async function judgeSumsBeside(
  path: string,
  sha256: string,
  { signal }: BackupContext,
): Promise<LevelResult | null> {
  const folder = dirname(path);
  const own = basename(path);
  const names = namesInFolder(folder);
  const sidecars = names.filter((name) => ENDING.test(name) && `${own}.`.startsWith(`${name.replace(ENDING, '')}.`));
  for (const name of new Set([...sidecars, ...names.filter(isChecksumList)])) {
    const entries = attempt(() => readChecksumFile(join(folder, name))) ?? [];
    const listed = attempt(() => findChecksum(entries, path, sha256));
    if (listed === null) continue;
    const by = `sums ${name}`;
    const algorithm = formatAlgorithm(listed);
    if (await matchesChecksum(listed, path, { signal, known: sha256 })) {
      // Outside a dated folder, a list also includes backups that retention has since deleted.
      const absent = isDated(basename(folder))
        ? entries.filter((one) => !names.includes(basename(one.name)) && one.path !== null && !existsSync(one.path))
        : [];
      const warning = `${name} lists ${countOf(absent.length, 'file', 'files')} missing from this dated folder`;
      return {
        ...levelVerified(by, `the ${algorithm} checksum matches ${name}`),
        ...(absent.length === 0 ? {} : { warning }),
      };
    }
    const differs = `the ${algorithm} checksum does not match ${name}`;
    const isOlder = statSync(path).mtimeMs - statSync(join(folder, name)).mtimeMs > SAME_JOB_MS;
    // A checksum without a file name may refer to the dump before compression.
    if (!isOlder && listed.path !== null)
      return levelFailed(by, faultCorrupt(`the backup is corrupt or was modified: ${differs}`));
    return {
      ...levelUnverified(by, differs),
      warning: `The backup may be corrupt: ${differs}. If that checksum belongs to another file, remove it`,
    };
  }
  return null;
}
