/** Decides what the result of a nightly run alerts about. */
import type { NightlySystem } from '../../../contract/nightly.ts';
import { listComparisons, listDifferences } from '../../../contract/comparison-view.ts';
import { isOpenDifference } from '../../../contract/production-comparison.ts';

/** For a system without snapshots, only the restore tests and the disk space decide the outcome of a nightly run. */
export function alarmOf({
  verdict,
  prerequisites,
  refresh,
  rehearsal,
  problems,
  comparisons,
  disk_space: disk,
}: NightlySystem): 'fail' | 'warn' | 'pass' {
  if (disk?.fits_recovery === false) return 'fail';
  if (refresh === null) return problems.length > 0 ? 'warn' : 'pass';
  const states = Object.values(prerequisites).map(({ state }) => state);
  if (verdict === 'not-ready' || states.includes('failed') || rehearsal?.outcome === 'fail') return 'fail';
  if (listDifferences(listComparisons(comparisons)).some(isOpenDifference)) return 'warn';
  // Without a new baseline, data that production has gained would go unnoticed.
  if (refresh.baseline_error !== undefined) return 'warn';
  const isUnrehearsed = verdict === 'at-risk' && rehearsal?.outcome === 'unknown';
  // A prerequisite that cannot be checked may be gone, such as a lost snapshot key.
  const isInDoubt = states.includes('warning') || states.includes('not-checked');
  return isUnrehearsed || isInDoubt || refresh.error !== null || problems.length > 0 ? 'warn' : 'pass';
}
