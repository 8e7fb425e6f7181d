/** Where a ceremony stands and what comes next. Pure. Nothing here ever passes over a custodian: that takes a person's reason. */
import type { CeremonyShare, CeremonyView } from '../../../../../electron/contract/escrow-register.ts';
import { STAGES } from './texts.ts';

/** What is on screen: one custodian's share, or the end. */
export type CeremonyPosition = { kind: 'share'; x: number } | { kind: 'end' };
export type ShareStage = 'seal' | 'share' | 'verdict' | 'new-bag' | 'over';

/** @param whole a key that is held in one piece */
export const stagesOf = (whole: boolean): readonly { stage: ShareStage; word: string }[] => [
  STAGES.seal,
  { stage: 'share', word: STAGES.enter(whole) },
  STAGES.verdict,
  STAGES.newBag,
];

/** @param wish what a person chose since the verdict: to enter it again, or to seal it */
export function stageOf({ state }: CeremonyShare, wish: 'again' | 'seal' | null): ShareStage {
  switch (state) {
    case 'waiting':
      return 'seal';
    case 'bag':
    case 'share':
      return 'share';
    case 'verdict':
      return wish === 'again' ? 'share' : wish === 'seal' ? 'new-bag' : 'verdict';
    case 'sealed':
    case 'left-out':
      return 'over';
  }
}

/** The expected number on an intact seal. */
export function isBagInOrder({
  custody,
  bag_found,
  seal,
}: Pick<CeremonyShare, 'custody' | 'bag_found' | 'seal'>): boolean {
  const expected = custody?.bag ?? null;
  return seal === 'whole' && (expected === null || bag_found === expected);
}

export const isShareDone = ({ state }: CeremonyShare): boolean => state === 'sealed' || state === 'left-out';

/** One that somebody has begun with, else the next in line; the end when there is none. */
export function initialPosition({ shares, state }: Pick<CeremonyView, 'shares' | 'state'>): CeremonyPosition {
  if (state === 'signing' || state === 'finished' || state === 'aborted') return { kind: 'end' };
  const begun = shares.find((share) => share.state === 'bag' || share.state === 'share' || share.state === 'verdict');
  const next = begun ?? (state === 'proven' ? undefined : shares.find((share) => share.state === 'waiting'));
  return next === undefined ? { kind: 'end' } : { kind: 'share', x: next.x };
}

/** The next custodian in line after this one, from the beginning again. */
export function nextShare(shares: readonly CeremonyShare[], x: number): CeremonyShare | null {
  const at = shares.findIndex((share) => share.x === x);
  return [...shares.slice(at + 1), ...shares.slice(0, at)].find(({ state }) => state === 'waiting') ?? null;
}

/** Enough shares matched for the key to be rebuilt. */
export function canProve({ goal, entered, threshold, state }: CeremonyView): boolean {
  return goal !== 'L1' && state === 'open' && entered >= threshold;
}

/** Whom nobody has come to yet: the record wants a reason for each. */
export function unvisitedShares({ shares }: Pick<CeremonyView, 'shares'>): CeremonyShare[] {
  return shares.filter(({ state }) => state === 'waiting');
}

/** Whose bag is open. */
export function sharesToSeal({ shares }: Pick<CeremonyView, 'shares'>): CeremonyShare[] {
  return shares.filter(({ state }) => state === 'bag' || state === 'share' || state === 'verdict');
}

/** Shares that were entered and are not the enrolled ones. */
export function failedShares({ shares }: CeremonyView): CeremonyShare[] {
  return shares.filter(({ result }) => result !== null && result !== 'match' && result !== 'not-entered');
}
