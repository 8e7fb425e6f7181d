/** Verifies a backup against checksum files that its job wrote next to it, even if no check refers to them. */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { countOf } from '../../../contract/wording.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import {
  type ChecksumEntry,
  type FileDigests,
  findChecksum,
  formatAlgorithm,
  matchesDigests,
  readChecksumFile,
} from './sums.ts';
import { isDated } from '../names/series.ts';
import { withoutWrapping } from '../names/extensions.ts';
import { isLog } from '../names/transient-data.ts';
import { asLoss, asWarning } from './caveats.ts';
import { faultCorrupt } from './fault.ts';
import { levelFailed, levelVerified, levelUnverified, type LevelResult } from './levels.ts';

const ENDING = /\.(?:sha(?:1|224|256|384|512)|md5|b2)(?:sums?)?(?:\.txt)?$/iu;
const LIST = /^(?:(?:sha\d+|md5|b2)sums?|checksums?)(?:\.(?:txt|sha\d+|md5))?$/iu;
/** A checksum file that is this much older than the backup may belong to the previous backup, so the file can still be restored. */
const SAME_JOB_MS = 3_600_000;

export const isChecksumList = (path: string): boolean => LIST.test(basename(path));

export const isChecksumFile = (path: string): boolean => isChecksumList(path) || ENDING.test(path);

type SumsBeside = ReadonlyMap<string, readonly ChecksumEntry[]>;

/** A sidecar checksum file has the backup's name, possibly minus some extensions. Unreadable files are ignored. */
export function readSumsBeside(path: string): SumsBeside {
  const folder = dirname(path);
  const own = basename(path);
  const names = namesInFolder(folder);
  const sidecars = names.filter((name) => ENDING.test(name) && `${own}.`.startsWith(`${name.replace(ENDING, '')}.`));
  const files = [...sidecars, ...names.filter(isChecksumList)];
  return new Map(files.map((name) => [name, attempt(() => readChecksumFile(join(folder, name))) ?? []]));
}

/** Returns null if there is no checksum. */
export function judgeSumsBeside(
  sums: SumsBeside,
  { path, mtimeMs }: { path: string; mtimeMs: number },
  digests: FileDigests,
): LevelResult | null {
  const folder = dirname(path);
  const names = [basename(path), ...namesInFolder(folder)];
  for (const [name, entries] of sums) {
    const listed = attempt(() => findChecksum(entries, path, digests.get('sha256')));
    if (listed === null) continue;
    const by = `sums ${name}`;
    const algorithm = formatAlgorithm(listed);
    if (matchesDigests(listed, digests)) {
      // Outside a dated folder, a list also includes backups that retention has since deleted.
      const absent = isDated(basename(folder))
        ? entries.filter((one) => one.path !== null && !existsSync(one.path) && !isAccountedFor(one.name, names))
        : [];
      const loss = `${name} lists ${countOf(absent.length, 'file', 'files')} missing from this dated folder`;
      return {
        ...levelVerified(by, `the ${algorithm} checksum matches ${name}`),
        ...(absent.length === 0 ? {} : { loss }),
      };
    }
    const differs = `the ${algorithm} checksum does not match ${name}`;
    const isOlder = mtimeMs - statSync(join(folder, name)).mtimeMs > SAME_JOB_MS;
    if (!isOlder && listed.path !== null)
      return levelFailed(by, faultCorrupt(`the backup is corrupt or was modified: ${differs}`));
    const advice = 'If that checksum belongs to another file, remove it';
    // A checksum that is not named after the whole file may refer to the dump before compression.
    const isOfThisFile = listed.path !== null || name.replace(ENDING, '') === basename(path);
    const caveats = isOfThisFile
      ? asLoss(`The backup has changed since its checksum was written: ${differs}. ${advice}`)
      : asWarning(`The backup may be corrupt: ${differs}. ${advice}`);
    return { ...levelUnverified(by, differs), ...caveats };
  }
  return null;
}

/** A job may compress or encrypt a file after it has listed it, and logs are often deleted early. */
function isAccountedFor(listed: string, names: readonly string[]): boolean {
  return isLog(listed) || names.some((name) => withoutWrapping(name) === withoutWrapping(basename(listed)));
}
