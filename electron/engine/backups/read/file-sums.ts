/** Verifies a single-file backup against the checksums specified in its check. */
import { basename } from 'node:path';
import type { ProbeOf } from '../../../contract/check.ts';
import type { BackupContext } from '../core/context.ts';
import { hashWithProgress } from '../core/hash-with-progress.ts';
import {
  normalizeDigest,
  matchesChecksum,
  readChecksumFile,
  formatAlgorithm,
  findChecksum,
  describeWeakness,
} from '../core/sums.ts';
import type { FetchedBackup } from './taken-copy.ts';
import { levelFailed, levelVerified, type LevelResult } from '../core/ladder.ts';
import { faultCorrupt, faultUnproven } from '../core/fault.ts';
import { judgeSumsBeside } from '../core/sums-beside.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

type Sums = Pick<ProbeOf<'backup'>, 'sums' | 'sha256'>;

/**
 * Returns null if no checksum is specified or stored next to the file. The file's SHA-256 is added to `facts` either
 * way.
 */
export async function judgeFileSums(
  spec: Sums,
  fetched: FetchedBackup,
  facts: BackupFacts,
  context: BackupContext,
): Promise<LevelResult | null> {
  const sha256 = fetched.sha256 ?? (await hashWithProgress(fetched.path, context));
  facts.sha256 = sha256;
  if (spec.sha256 !== undefined && normalizeDigest(spec.sha256) !== sha256)
    return levelFailed(
      'sha256',
      faultCorrupt('the backup is corrupt or was modified: its SHA-256 does not match the recorded checksum'),
    );
  if (spec.sums === undefined)
    return spec.sha256 === undefined
      ? judgeSumsBeside(fetched.path, sha256, context)
      : levelVerified('sha256', 'the SHA-256 matches the recorded checksum');
  const sums = basename(spec.sums);
  const by = `sums ${sums}`;
  const listed = findChecksum(readChecksumFile(context.resolve(spec.sums)), fetched.path, sha256);
  if (listed === null) return levelFailed(by, faultUnproven(`${sums} has no checksum for ${basename(fetched.path)}`)); // Fails; not merely unverified.
  const algorithm = formatAlgorithm(listed);
  if (!(await matchesChecksum(listed, fetched.path, { signal: context.signal, known: sha256 })))
    return levelFailed(
      by,
      faultCorrupt(`the backup is corrupt or was modified: the ${algorithm} checksum does not match ${sums}`),
    );
  const weakness = spec.sha256 === undefined ? describeWeakness(listed) : null;
  return { ...levelVerified(by, `the ${algorithm} matches the recorded checksum`), warning: weakness ?? undefined };
}
