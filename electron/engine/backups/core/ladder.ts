/**
 * The levels of a restore test. A level that cannot be verified (`ok: null`) does not block the higher ones: an uncompressed
 * dump has no checksum, but it can still be restored. A level that failed (`ok: false`) ends the test.
 */
import type { BackupFault } from '../../../contract/readiness.ts';
import { ProofLevel } from '../../../contract/vocabulary.ts';
import { type Caveats, joinCaveats } from './caveats.ts';
import type { FoundFault } from './fault.ts';

export const PROOF_LEVELS = ProofLevel.options;

export const isAtLeast = (level: ProofLevel, other: ProofLevel): boolean =>
  PROOF_LEVELS.indexOf(level) >= PROOF_LEVELS.indexOf(other);

/** Returns true if the level involves a restore. Lower levels only read the backup. */
export function isRestoredLevel(level: unknown): boolean {
  return level === 'restored' || level === 'asserted' || level === 'key-proven';
}

export type LevelResult = Caveats & {
  /** Verification method, such as "sha256 in SHA256SUMS" or "pg_restore --list". */
  by: string;
  detail: string;
} & ({ ok: true | null } | { ok: false; fault: BackupFault; detailWithData?: string });

export type FailedLevel = LevelResult & { ok: false };

/** `ms` is the time elapsed since the previous level. */
export type Levels = Partial<Record<ProofLevel, LevelResult & { ms: number }>>;

export const levelVerified = (by: string, detail: string): LevelResult => ({ ok: true, by, detail });
export const levelFailed = (by: string, found: FoundFault): FailedLevel => ({ ...found, ok: false, by });
export const levelUnverified = (by: string, detail: string): LevelResult => ({ ok: null, by, detail });

/** Returns false for a check that could not run and has nothing to report. */
export const isEvidence = ({ ok, warning, loss }: LevelResult): boolean =>
  ok === true || (warning ?? loss) !== undefined;

export function levelsBelow(levels: Levels, limit: ProofLevel): Levels {
  return Object.fromEntries(PROOF_LEVELS.flatMap((one) => (isAtLeast(one, limit) ? [] : [[one, levels[one]]])));
}

export function findLoss(levels: Levels): string | undefined {
  return joinCaveats(PROOF_LEVELS.flatMap((one) => levels[one] ?? [])).loss;
}

export function firstFailed(levels: Levels): FailedLevel | undefined {
  return PROOF_LEVELS.map((one) => levels[one]).find((result) => result?.ok === false);
}
