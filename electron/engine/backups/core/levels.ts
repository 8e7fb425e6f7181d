/**
 * The levels of a restore test. A level that cannot be verified (`ok: null`) does not block the higher ones: an uncompressed
 * dump has no checksum, but it can still be restored. A level that failed (`ok: false`) ends the test.
 */
import type { BackupFault } from '../../../contract/readiness.ts';
import { VerificationLevel } from '../../../contract/vocabulary.ts';
import { type Caveats, joinCaveats } from './caveats.ts';
import type { FoundFault } from './fault.ts';

export { isRestoredLevel } from '../../../contract/vocabulary.ts';

export const VERIFICATION_LEVELS = VerificationLevel.options;

export const isAtLeast = (level: VerificationLevel, other: VerificationLevel): boolean =>
  VERIFICATION_LEVELS.indexOf(level) >= VERIFICATION_LEVELS.indexOf(other);

export type LevelResult = Caveats & {
  /** Verification method, such as "sha256 in SHA256SUMS" or "pg_restore --list". */
  by: string;
  detail: string;
} & ({ ok: true | null } | { ok: false; fault: BackupFault; detailWithData?: string });

export type FailedLevel = LevelResult & { ok: false };

/** `ms` is the time elapsed since the previous level. */
export type Levels = Partial<Record<VerificationLevel, LevelResult & { ms: number }>>;

export const levelVerified = (by: string, detail: string): LevelResult => ({ ok: true, by, detail });
export const levelFailed = (by: string, found: FoundFault): FailedLevel => ({ ...found, ok: false, by });
export const levelUnverified = (by: string, detail: string): LevelResult => ({ ok: null, by, detail });

/** Returns false for a check that could not run and has nothing to report. */
export const isEvidence = ({ ok, warning, loss }: LevelResult): boolean =>
  ok === true || (warning ?? loss) !== undefined;

export function levelsBelow(levels: Levels, limit: VerificationLevel): Levels {
  return Object.fromEntries(VERIFICATION_LEVELS.flatMap((one) => (isAtLeast(one, limit) ? [] : [[one, levels[one]]])));
}

export function findLoss(levels: Levels): string | undefined {
  return joinCaveats(VERIFICATION_LEVELS.flatMap((one) => levels[one] ?? [])).loss;
}

export function firstFailed(levels: Levels): FailedLevel | undefined {
  return VERIFICATION_LEVELS.map((one) => levels[one]).find((result) => result?.ok === false);
}
