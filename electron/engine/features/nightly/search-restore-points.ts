/** Bisects a backup series to find the first bad backup. An unknown result counts as neither good nor bad. */
import { isVerified, type RestorePointSearch, type SearchedRestorePoint } from '../../../contract/nightly.ts';
import type { RestoreTest, DatedRestorePoint } from '../../../contract/restore-test.ts';
import { formatUtcDateTime, pluralize } from '../../../contract/wording.ts';

/** This many unknown results point to a problem on this laptop, so further restores will not help. */
const MAX_UNKNOWN = 8;
const CROSS_CHECKS = 2;
const REPLAYED =
  'Each backup was recovered to the end of the archive, so the checks ran against the latest data. This shows which backups can be restored, not when data was lost. To check earlier data, test the backup with --time.';

export interface SearchRequest {
  /** Latest first. */
  copies: readonly DatedRestorePoint[];
  engine?: RestoreTest['backup']['engine'];
  prove(copy: DatedRestorePoint): Promise<Pick<RestoreTest, 'id' | 'outcome' | 'summary'>>;
  /**
   * Number of extra backups to restore as a cross-check, because bisection alone cannot detect inconsistent results.
   */
  crossChecks?: number | undefined;
  onChecked?: (checked: SearchedRestorePoint) => void;
  signal?: AbortSignal | undefined;
}

/** Indexed by position, where 0 is the latest backup. */
type Outcomes = readonly (SearchedRestorePoint['outcome'] | undefined)[];

export async function searchRestorePoints(request: SearchRequest): Promise<RestorePointSearch> {
  const { copies, crossChecks = CROSS_CHECKS, signal } = request;
  const outcomes = copies.map((): Outcomes[number] => undefined);
  const checked: SearchedRestorePoint[] = [];
  while (signal?.aborted !== true) {
    const half = nextHalf(outcomes);
    const left = crossChecks - checked.filter(({ is_cross_check }) => is_cross_check).length;
    const position = half ?? (crossChecks === 0 ? undefined : nextCrossCheck(outcomes, left)) ?? -1;
    const copy = copies[position];
    if (copy === undefined) break;
    const { id, outcome, summary } = await request.prove(copy);
    const result = { copy, outcome, summary, proof: id, is_cross_check: half === undefined };
    outcomes[position] = outcome;
    checked.push(result);
    request.onChecked?.(result);
  }
  const found = conclude(copies, outcomes, checked);
  return request.engine === 'pgbackrest' || request.engine === 'barman'
    ? { ...found, summary: `${found.summary} ${REPLAYED}` }
    : found;
}

/**
 * Returns the latest good backup and the oldest bad one that is newer. If either is missing, its index is just outside
 * the list.
 */
function findBoundary(outcomes: Outcomes): { good: number; bad: number } {
  const found = outcomes.findIndex(isVerified);
  const good = found === -1 ? outcomes.length : found;
  return { good, bad: outcomes.slice(0, good).lastIndexOf('fail') };
}

function nextHalf(outcomes: Outcomes): number | undefined {
  if (outcomes.filter((outcome) => outcome === 'unknown').length >= MAX_UNKNOWN) return undefined;
  const { good, bad } = findBoundary(outcomes);
  return middleOfLongestGap(outcomes, bad + 1, good);
}

function nextCrossCheck(outcomes: Outcomes, left: number): number | undefined {
  if (outcomes[0] === undefined) return 0;
  const { good, bad } = findBoundary(outcomes);
  // Old backups can fail because they had less data. Try the likeliest candidates before reporting that none is good.
  if (good === outcomes.length && bad !== -1)
    for (let position = 1; position < good; position *= 2) if (outcomes[position] === undefined) return position;
  if (left <= 0) return undefined;
  // Check the bad side first, because a good backup there would change which one to restore.
  return middleOfLongestGap(outcomes, 0, good) ?? middleOfLongestGap(outcomes, good, outcomes.length);
}

function findGaps(outcomes: Outcomes, from: number, until: number): { start: number; count: number }[] {
  const gaps: { start: number; count: number }[] = [];
  for (let position = from; position < until; position += 1) {
    if (outcomes[position] !== undefined) continue;
    const last = gaps.at(-1);
    if (last !== undefined && last.start + last.count === position) last.count += 1;
    else gaps.push({ start: position, count: 1 });
  }
  return gaps;
}

function middleOfLongestGap(outcomes: Outcomes, from: number, until: number): number | undefined {
  const [longest] = findGaps(outcomes, from, until).sort((a, b) => b.count - a.count);
  return longest === undefined ? undefined : longest.start + Math.floor((longest.count - 1) / 2);
}

function conclude(
  copies: readonly DatedRestorePoint[],
  outcomes: Outcomes,
  checked: SearchedRestorePoint[],
): RestorePointSearch {
  const { good, bad } = findBoundary(outcomes);
  const olderBad = copies.filter((_, position) => position > good && outcomes[position] === 'fail');
  const sentences = [describeBoundary(copies[good], copies[bad], good - bad - 1)];
  if (bad !== -1 && outcomes[0] !== 'fail')
    sentences.push('The latest backup has no result, so the problem may already be fixed.');
  if (olderBad.length > 0)
    sentences.push(
      `Good and bad backups alternate, so there is no single point where the failures began. Failed backups older than the last good one: ${olderBad.map(({ name }) => name).join(', ')}.`,
    );
  return {
    answer: isVerified(outcomes[0]) ? 'not-broken' : bad === -1 ? 'unknown' : 'broken',
    summary: sentences.join(' '),
    last_good: copies[good] ?? null,
    first_bad: copies[bad] ?? null,
    is_monotonic: olderBad.length === 0,
    checked,
    not_checked: findGaps(outcomes, 0, outcomes.length)
      .map(({ start, count }) => ({
        from: copies[start + count - 1]?.name ?? '',
        to: copies[start]?.name ?? '',
        count,
      }))
      .reverse(),
  };
}

/** @param open The number of backups between the two that have no result. */
function describeBoundary(
  good: DatedRestorePoint | undefined,
  bad: DatedRestorePoint | undefined,
  open: number,
): string {
  const named = ({ name, made_at }: DatedRestorePoint): string => `${name} (${formatUtcDateTime(made_at)})`;
  if (good === undefined)
    return bad === undefined
      ? 'No backup could be verified.'
      : `No good backup was found. The oldest failed backup is ${named(bad)}.`;
  if (bad === undefined)
    return open === 0
      ? `Not currently failing: the latest backup, ${named(good)}, is good.`
      : `Not verified: ${named(good)} is good, but ${pluralize(open, 'newer backup has', 'newer backups have')} no result.`;
  return open === 0
    ? `Failing since ${named(bad)}. The last good backup is ${named(good)}.`
    : `Failing since ${named(bad)} or earlier. The last known good backup is ${named(good)}; ${pluralize(open, 'backup in between has', 'backups in between have')} no result.`;
}
