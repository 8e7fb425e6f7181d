/** Verifies a single-file backup against the checksums specified in its check. */
import { basename } from 'node:path';
import type { ProbeOf } from '../../../contract/check.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { startHash } from '../../base/files/start-hash.ts';
import { attempt } from '../../base/platform/attempt.ts';
import {
  normalizeDigest,
  type ChecksumEntry,
  type FileDigests,
  matchesDigests,
  readChecksumFile,
  formatAlgorithm,
  findChecksum,
  describeWeakness,
} from '../../backups/core/sums.ts';
import type { StoredFile } from '../../backups/sources/stored-file.ts';
import { levelFailed, levelVerified, type LevelResult } from '../../backups/core/levels.ts';
import { faultCorrupt, faultNotVerified } from '../../backups/core/fault.ts';
import { judgeSumsBeside, readSumsBeside } from '../../backups/core/sums-beside.ts';

type Sums = Pick<ProbeOf<'backup'>, 'sums' | 'sha256'>;

export interface FileSums {
  /** The digests that `judge` needs besides SHA-256. */
  algorithms: readonly string[];
  /** Returns null if no checksum is specified or stored next to the file. */
  judge(digests: FileDigests): LevelResult | null;
}

/** Reads the checksum files before the backup, so that one pass can compute all digests. */
export function prepareFileSums(spec: Sums, file: StoredFile, context: BackupContext): FileSums {
  const path = file.listedAs ?? file.path;
  const algorithmsIn = (entries: readonly ChecksumEntry[]) =>
    attempt(() => findChecksum(entries, path))?.algorithms ?? [];
  if ((spec.sums ?? spec.sha256) === undefined) {
    const beside = readSumsBeside(path);
    return {
      algorithms: [...beside.values()].flatMap(algorithmsIn),
      judge: (digests) => judgeSumsBeside(beside, { path, mtimeMs: file.mtimeMs }, digests),
    };
  }
  const entries = spec.sums === undefined ? [] : readChecksumFile(context.resolve(spec.sums));
  return { algorithms: algorithmsIn(entries), judge: (digests) => judgeSpecified(spec, entries, path, digests) };
}

/** SHA-256 is always computed. */
export async function startHashes(
  algorithms: readonly string[],
): Promise<{ update(chunk: Buffer): void; end(): FileDigests }> {
  const names = [...new Set(['sha256', ...algorithms])];
  const hashes = await Promise.all(names.map(async (name) => ({ name, hash: await startHash(name) })));
  return {
    update(chunk) {
      for (const { hash } of hashes) hash.update(chunk);
    },
    end: () => new Map(hashes.map(({ name, hash }) => [name, Buffer.from(hash.digest()).toString('hex')])),
  };
}

function judgeSpecified(
  spec: Sums,
  entries: readonly ChecksumEntry[],
  path: string,
  digests: FileDigests,
): LevelResult {
  const sha256 = digests.get('sha256');
  if (spec.sha256 !== undefined && normalizeDigest(spec.sha256) !== sha256)
    return levelFailed(
      'sha256',
      faultCorrupt('the backup is corrupt or was modified: its SHA-256 does not match the recorded checksum'),
    );
  if (spec.sums === undefined) return levelVerified('sha256', 'the SHA-256 matches the recorded checksum');
  const sums = basename(spec.sums);
  const by = `sums ${sums}`;
  const listed = findChecksum(entries, path, sha256);
  if (listed === null) return levelFailed(by, faultNotVerified(`${sums} has no checksum for ${basename(path)}`)); // Fails; not merely unverified.
  const algorithm = formatAlgorithm(listed);
  if (!matchesDigests(listed, digests))
    return levelFailed(
      by,
      faultCorrupt(`the backup is corrupt or was modified: the ${algorithm} checksum does not match ${sums}`),
    );
  const weakness = spec.sha256 === undefined ? describeWeakness(listed) : null;
  return { ...levelVerified(by, `the ${algorithm} matches the recorded checksum`), warning: weakness ?? undefined };
}
