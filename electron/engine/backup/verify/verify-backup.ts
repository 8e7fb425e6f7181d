/** A copy is proven, and then held against the one before. `prove`, a runbook's checks and the night begin here. */
import type { Comparison } from '../../../contract/comparison.ts';
import { isProven } from '../../../contract/nightly.ts';
import type { BackupContext } from '../core/context.ts';
import { compareCopies } from '../comparison/compare-copies.ts';
import type { CountedCopy } from '../comparison/counts.ts';
import {
  describeChanges,
  holdAgainstBefore,
  identifyBackup,
  markChangedParts,
  nameOfCopy,
} from '../comparison/hold-against-before.ts';
import { KeptCounts } from '../comparison/kept-counts.ts';
import { Tally } from '../comparison/tally.ts';
import { type BackupResult, type Counting, proveBackup } from '../open/open-backup.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { isRestoredLevel } from '../core/ladder.ts';
import type { BackupSpec } from '../core/spec.ts';

export interface Comparing {
  /** Finds all copies of the backup: its pattern or its repository. Default: `at` of the check. */
  pattern?: string | undefined;
  /** Default: the last copy before it that was proven here. With any other, its counts are not kept. */
  against?: CountedCopy | 'nothing' | undefined;
  onCounted?: ((copy: CountedCopy) => void) | undefined;
}

export async function proveAndCompare(
  spec: BackupSpec,
  context: BackupContext,
  counting: Counting | null,
  { pattern, against, onCounted }: Comparing = {},
): Promise<BackupResult & { comparison?: Comparison }> {
  const kept = new KeptCounts(context.dataDir);
  // Where the data folder cannot be written, the copy is proven all the same.
  const key = against !== 'nothing' && isRestoredLevel(spec.level) ? attempt(() => kept.key()) : null;
  const tally = key === null ? undefined : new Tally(key);
  const result = await proveBackup(spec, context, counting, { depth: 1, opened: { count: 0 }, tally });
  const { outcome, evidence } = result;
  // An increment holds only what has changed, so it is no measure and has none.
  const counts = evidence['is_increment'] === true ? undefined : tally?.counts;
  if (counts === undefined || (counts.database ?? counts.files) === undefined || !isProven(outcome)) return result;
  if (
    counting === null &&
    spec.assert === undefined &&
    counts.database?.tables.every(({ rows }) => rows === 0) === true
  )
    return {
      ...result,
      outcome: 'warn',
      summary: `${result.summary} But it is empty. Check what the backup job reads.`,
    };
  const { made_at: madeAt, age_s: age = 0, size = 0 } = evidence;
  const madeMs =
    typeof madeAt === 'string' ? Date.parse(madeAt) : (counting?.madeMs ?? context.clock.now() - Number(age) * 1000);
  const copy = { name: nameOfCopy(evidence), madeMs, size: Number(size), counts };
  onCounted?.(copy);
  const at = pattern ?? (spec.at.includes('://') ? spec.at : context.resolve(spec.at));
  const comparison =
    typeof against === 'object'
      ? { ...compareCopies(against, copy), id: null, is_accepted: false }
      : holdAgainstBefore(kept, identifyBackup(at, spec.stanza, evidence), copy, madeAt);
  return comparison === null ? result : withComparison(result, comparison);
}

function withComparison(result: BackupResult, comparison: Comparison): BackupResult & { comparison: Comparison } {
  const warning = describeChanges(comparison);
  if (warning === null) return { ...result, comparison };
  return {
    ...result,
    comparison,
    outcome: 'warn',
    summary: `${result.summary} ${warning}`,
    evidence: { ...result.evidence, changes: comparison.changes.length },
    parts: markChangedParts(result.parts, comparison.changes),
  };
}
