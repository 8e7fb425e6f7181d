/**
 * Pure functions that compute the current and next step of a ceremony. They never skip a custodian, because that
 * requires a reason from the user.
 */
import { type CeremonyShare, type CeremonyView, isAwaited } from '../../../../../electron/contract/key-register.ts';
import { STAGES } from './texts.ts';

/** The current view: one custodian's share, or the final steps. */
export type CeremonyPosition = { kind: 'share'; x: number } | { kind: 'end' };
export type ShareStage = 'seal' | 'share' | 'verdict' | 'new-bag' | 'over';

/** @param whole true if the key is not split */
export function stagesOf(whole: boolean, hasBags: boolean): readonly { stage: ShareStage; word: string }[] {
  const entry = [{ stage: 'share', word: STAGES.enter(whole) }, STAGES.verdict] as const;
  return hasBags ? [STAGES.seal, ...entry, STAGES.newBag] : entry;
}

/** @param wish the user's choice after the result: enter the share again, or accept the result */
export function stageOf({ state, result }: CeremonyShare, wish: 'again' | 'seal' | null, hasBags: boolean): ShareStage {
  switch (state) {
    case 'waiting':
      return hasBags ? 'seal' : 'share';
    case 'bag':
    case 'share':
      return 'share';
    case 'verdict':
      if (wish === 'again') return 'share';
      if (hasBags) return wish === 'seal' ? 'new-bag' : 'verdict';
      return wish === 'seal' || result === 'match' ? 'over' : 'verdict';
    case 'sealed':
    case 'left-out':
      return 'over';
  }
}

/** Sheets that are not in bags are all entered on one panel, in any order. */
export const takesAnySheet = ({ sheets, uses_bags }: CeremonyView): boolean =>
  !uses_bags && sheets !== undefined && sheets.share_lines > 0;

/** Returns true if the bag has the expected number and an intact seal. */
export function isBagInOrder({
  custody,
  bag_found,
  seal,
}: Pick<CeremonyShare, 'custody' | 'bag_found' | 'seal'>): boolean {
  const expected = custody?.bag ?? null;
  return seal === 'whole' && (expected === null || bag_found === expected);
}

/** Returns the share in progress, otherwise the next waiting share, otherwise the end. */
export function initialPosition(ceremony: CeremonyView): CeremonyPosition {
  const { shares, state } = ceremony;
  if ((state !== 'open' && state !== 'proven') || takesAnySheet(ceremony)) return { kind: 'end' };
  const [begun] = sharesToSeal(ceremony);
  const next = begun ?? (state === 'proven' ? undefined : shares.find(isAwaited));
  return next === undefined ? { kind: 'end' } : { kind: 'share', x: next.x };
}

/** Returns the next waiting share after `x`, wrapping around. */
export function nextShare(shares: readonly CeremonyShare[], x: number): CeremonyShare | null {
  const at = shares.findIndex((share) => share.x === x);
  return [...shares.slice(at + 1), ...shares.slice(0, at)].find(isAwaited) ?? null;
}

/** Returns true if enough shares have matched to reconstruct the key. */
export function canDecrypt({ goal, entered, threshold, state }: CeremonyView): boolean {
  return goal !== 'L1' && state === 'open' && entered >= threshold;
}

/** Returns the shares that are expected and have not been started. */
export function unvisitedShares({ shares }: Pick<CeremonyView, 'shares'>): CeremonyShare[] {
  return shares.filter(isAwaited);
}

/** Returns the shares whose bags are open. */
export function sharesToSeal({ shares, uses_bags }: Pick<CeremonyView, 'shares' | 'uses_bags'>): CeremonyShare[] {
  if (!uses_bags) return [];
  return shares.filter(({ state }) => state === 'bag' || state === 'share' || state === 'verdict');
}

/** Returns the shares that were entered but did not match. */
export function failedShares({ shares }: CeremonyView): CeremonyShare[] {
  return shares.filter(({ result }) => result !== null && result !== 'match' && result !== 'not-entered');
}
