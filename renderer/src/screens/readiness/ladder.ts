/** Derives a backup's verification levels from the evidence of its check. */
import type { CheckResult } from '../../../../electron/contract/readiness.ts';
import { isRestoredLevel, VerificationLevel } from '../../../../electron/contract/vocabulary.ts';
import { BACKUP, LEVEL_MEANINGS } from './texts.ts';
import { capitalize } from '../../../../electron/contract/wording.ts';
import { describeRead, factsOf } from '../../../../electron/contract/backup-facts.ts';

export interface LadderLevel {
  level: VerificationLevel;
  /** Replaces the usual name of the level. */
  name?: string;
  /** `counts` means verified at a level high enough to count as a backup. */
  state: 'proven' | 'counts' | 'failed' | 'open' | 'running';
  /** The evidence for this level, or the reason why it failed. */
  detail: string;
}

export function verifiedLevel(check: Pick<CheckResult, 'evidence'>): VerificationLevel | null {
  return factsOf(check.evidence).level ?? null;
}

/** Returns the number of verified levels, from 0 to 6. */
function countVerifiedLevels(check: Pick<CheckResult, 'evidence'>): number {
  const level = verifiedLevel(check);
  return level === null ? 0 : VerificationLevel.options.indexOf(level) + 1;
}

/** Returns the backup check with the highest verification level. */
export function findBestVerified(checks: readonly CheckResult[]): CheckResult | undefined {
  const backups = checks.filter((check) => check.kind === 'backup');
  return backups.sort((a, b) => countVerifiedLevels(b) - countVerifiedLevels(a))[0];
}

export function ladderLevels(check: Pick<CheckResult, 'evidence' | 'outcome'>): LadderLevel[] {
  const tried = new Map(factsOf(check.evidence).rungs?.map((one) => [one.level, one]));
  const reached = countVerifiedLevels(check);
  return VerificationLevel.options.map((level, index) => {
    const trial = tried.get(level);
    if (
      trial?.ok === false ||
      (trial === undefined && tried.size === 0 && check.outcome === 'fail' && index === reached)
    )
      return { level, state: 'failed', detail: trial?.detail ?? BACKUP.failed };
    // Passing a higher level does not verify a level that could not be tested.
    if (trial?.ok === null) return { level, state: 'open', detail: trial.detail };
    if (index >= reached)
      return { level, state: 'open', detail: check.outcome === 'pass' ? BACKUP.notAsked : BACKUP.notVerified };
    return {
      level,
      ...(level === 'restored' && factsOf(check.evidence).streamed === true
        ? { name: capitalize(describeRead(factsOf(check.evidence))) }
        : {}),
      state: isRestoredLevel(level) ? 'counts' : 'proven',
      detail: trial?.detail ?? LEVEL_MEANINGS[level],
    };
  });
}
