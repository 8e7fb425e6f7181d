/** Tells from the recorded checks whether the backups that a rebuilt system has written are verified. */
import { backupComparisonOf } from '../../../contract/backup-comparison.ts';
import { factsOf, findOldestPart } from '../../../contract/backup-facts.ts';
import { SNAPSHOT_CHECK_PREFIX } from '../../../contract/prerequisites.ts';
import type { CheckResult } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isRestoredLevel } from '../../backups/core/levels.ts';
import type { ReadinessChecks } from '../../checks/readiness/readiness.ts';
import { madeAtOfMark, timeOfMark, toMark } from '../../recovery/point-selection/test-results.ts';

export interface FirstNewBackup {
  state: 'verified' | 'failed' | 'waiting' | 'not-needed';
  text: string;
}

type RecordedResult = Pick<CheckResult, 'outcome' | 'summary' | 'evidence' | 'checked_at'>;
type NamedResult = RecordedResult & Pick<CheckResult, 'id' | 'kind'>;

const NOT_TESTED: FirstNewBackup = { state: 'waiting', text: 'No backup of the new site has been tested yet.' };
const VERIFIED: FirstNewBackup = { state: 'verified', text: 'A backup of the new site is verified.' };
/** Many backups are dated to the second. */
const PRECISION_MS = 1000;

/**
 * @param runbooks Those of one system.
 * @param sinceMs The end of its live rebuild.
 */
export function findFirstNewBackup(
  { readiness }: { readiness: Pick<ReadinessChecks, 'view'> },
  runbooks: readonly Runbook[],
  sinceMs: number,
): FirstNewBackup {
  const checks = runbooks.flatMap((runbook) => readiness.view(runbook).checks);
  return judgeNewBackups(checks, sinceMs);
}

export function judgeNewBackups(checks: readonly NamedResult[], sinceMs: number): FirstNewBackup {
  const tests = checks.filter(({ kind }) => kind === 'backup');
  if (tests.length === 0) return { state: 'not-needed', text: 'The system has no backups.' };
  const ofTests = tests.map((check) => judgeNewBackup(check, sinceMs));
  const ofContents = checks.filter(isContentCheck).map((check) => judgeNewContent(check, sinceMs));
  return findOpen(ofTests) ?? findOpen(ofContents) ?? VERIFIED;
}

const findOpen = (results: readonly FirstNewBackup[]): FirstNewBackup | undefined =>
  results.find(({ state }) => state === 'failed') ?? results.find(({ state }) => state === 'waiting');

/** This check compares what the backups contain with production. */
export const isContentCheck = ({ id }: Pick<CheckResult, 'id'>): boolean => id === `${SNAPSHOT_CHECK_PREFIX}backups`;

function judgeNewContent(check: RecordedResult, sinceMs: number): FirstNewBackup {
  const { outcome, summary, checked_at: at } = check;
  const madeAt = backupComparisonOf([check])?.backup_at ?? at;
  if (madeAt === null || Date.parse(madeAt) < sinceMs - PRECISION_MS)
    return { state: 'waiting', text: 'The new backup has not been compared with production yet.' };
  return outcome === 'fail' ? { state: 'failed', text: summary } : VERIFIED;
}

export function judgeNewBackup(
  { outcome, summary, evidence, checked_at: at }: RecordedResult,
  sinceMs: number,
): FirstNewBackup {
  if (at === null || Date.parse(at) < sinceMs || outcome === 'overridden') return NOT_TESTED;
  const { level, path, earlier_host: earlierHost } = factsOf(evidence);
  if (outcome === 'unknown' || earlierHost !== undefined) return { state: 'waiting', text: summary };
  const mark = toMark(evidence, { at, outcome, summary, check: null });
  if (timeOfMark(mark) < sinceMs - PRECISION_MS)
    return {
      state: 'waiting',
      text: `The latest backup${path === undefined ? '' : ` (${path})`} is from before the rebuild. Run the backup job on the new site.`,
    };
  if (outcome === 'fail') return { state: 'failed', text: summary };
  // New WAL only shows that archiving works. The backup job is separate, and may still name the lost host.
  const madeMs = madeAtOfMark(mark);
  if (madeMs < sinceMs - PRECISION_MS)
    return {
      state: 'waiting',
      text: 'The new site archives WAL, but the latest base backup is from before the rebuild. Take a base backup of the new site.',
    };
  const dump = findOldestPart(evidence);
  if (dump !== undefined && Date.parse(dump.made_at) < sinceMs - PRECISION_MS)
    return {
      state: 'waiting',
      text: `${dump.path} in the latest backup is from before the rebuild. Run its dump job.`,
    };
  return isRestoredLevel(level) && !Number.isNaN(madeMs) ? { state: 'verified', text: summary } : NOT_TESTED;
}
