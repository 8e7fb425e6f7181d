/** Answers questions about the state of the register. No side effects. */
import { cannotCheckEachOther, isWholeKeyFormat } from '../../../contract/escrow.ts';
import type {
  EscrowRegisterState,
  KeyVersion,
  RegisteredKey,
  RegisteredShare,
  ShareGeneration,
} from './register-state.ts';

export function findVersion(register: EscrowRegisterState, key: string, version: number): KeyVersion | null {
  return register.keys.get(key)?.versions.find((one) => one.version === version) ?? null;
}

export function findGeneration(
  register: EscrowRegisterState,
  key: string,
  version: number,
  generation: number,
): ShareGeneration | null {
  return findVersion(register, key, version)?.generations.find((one) => one.generation === generation) ?? null;
}

/** Returns true if there is a commitment to verify the share against. */
export function hasCommitment({ enrolled }: ShareGeneration, share: RegisteredShare): boolean {
  return share.commitment !== null || (isWholeKeyFormat(enrolled.scheme) && enrolled.commitment !== null);
}

export function hasOpenedBackup({ openedAt, rehearsed, used }: KeyVersion): boolean {
  return openedAt !== null || rehearsed.size > 0 || [...used.values()].some(({ opens }) => opens);
}

/**
 * Returns true if the current shares were too few to cross-check at enrollment and have not been confirmed since, so
 * one may have a typo.
 */
export function isUnchecked(version: KeyVersion): boolean {
  const { enrolled, shares, shownToBe } = currentGeneration(version);
  const committed = [...shares.values()].filter(({ commitment }) => commitment !== null).length;
  if (shownToBe === 'right' || hasOpenedBackup(version)) return false;
  return cannotCheckEachOther(enrolled.scheme, enrolled.threshold, committed);
}

export function currentGeneration(version: KeyVersion): ShareGeneration {
  const last = version.generations.at(-1);
  if (last === undefined) throw new Error(`version ${version.version} has no shares`);
  return last;
}

/** Returns the latest version that is not retired, or the latest version if all are retired. */
export function currentVersion(key: RegisteredKey): KeyVersion {
  const current = key.versions.findLast(({ retired }) => retired === null) ?? key.versions.at(-1);
  if (current === undefined) throw new Error(`key ${key.key} has no versions`);
  return current;
}

export const isOutstanding = ({ destroyed, lostAt }: RegisteredShare): boolean =>
  destroyed === null && lostAt === undefined;
