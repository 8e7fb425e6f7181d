/** Tracks the state of one share through the steps of a ceremony. */
import type { CeremonyShare, VerifiedShare, ShareResult } from '../../../contract/key-register.ts';
import { pluralize, capitalize } from '../../../contract/wording.ts';
import { type KeyVersion, currentGeneration } from './register-state.ts';

export type ShareStep = Pick<
  CeremonyShare,
  'state' | 'bag_found' | 'seal' | 'photo' | 'result' | 'detail' | 'tries' | 'new_bag' | 'new_seal' | 'out_at' | 'in_at'
> & {
  /** Another custodian's share was entered last, which says nothing about this one. */
  isMixedUp?: boolean;
};
export const UNTOUCHED: ShareStep = {
  state: 'waiting',
  bag_found: null,
  seal: null,
  photo: null,
  result: null,
  detail: null,
  tries: 0,
  new_bag: null,
  new_seal: null,
  out_at: null,
  in_at: null,
};

export function slotOf(version: KeyVersion, x: number): string {
  return currentGeneration(version).shares.get(x)?.slot ?? `share ${x}`;
}

/** The results of a share that matches a fingerprint, so that its number is certain. */
const IDENTIFIED: ReadonlySet<ShareResult> = new Set(['match', 'superseded', 'destroyed']);

export function judgeEnteredShare(
  version: KeyVersion,
  x: number,
  found: VerifiedShare | undefined,
): { result: ShareResult; detail: string; isOther: boolean } {
  if (found === undefined) return { result: 'unreadable', detail: '', isOther: false };
  const isOther = found.x !== null && found.x !== x && IDENTIFIED.has(found.result);
  if (!isOther) return { result: found.result, detail: found.detail, isOther };
  return {
    result: 'no-match',
    detail: `Expected ${slotOf(version, x)} but found ${found.slot ?? 'another share'}.`,
    isOther,
  };
}

export function listMixUps(version: KeyVersion, steps: ReadonlyMap<number, ShareStep>): string[] {
  return [...steps]
    .filter(([, { isMixedUp }]) => isMixedUp === true)
    .map(([x]) => `${capitalize(slotOf(version, x))} was not verified, because another share was entered in its place`);
}

export function nameAttempt(count: number): string {
  const ordinal = ['first', 'second', 'third', 'fourth', 'fifth'][count - 1];
  return ordinal === undefined ? `attempt ${count}` : `the ${ordinal} attempt`;
}

/** @param isWhole true if the key is not split */
export function toVerifiedShare(version: KeyVersion, isWhole: boolean, x: number, step: ShareStep): VerifiedShare {
  const { generation, shares } = currentGeneration(version);
  const share = shares.get(x);
  const { bag_found, photo, new_bag, new_seal, out_at, in_at } = step;
  return {
    x,
    slot: share?.slot ?? null,
    label: share?.custody?.custodian ?? slotOf(version, x),
    generation,
    commitment: share?.commitment?.digest ?? null,
    result: step.isMixedUp === true ? 'not-entered' : (step.result ?? 'not-entered'),
    level: step.result === 'match' ? (isWhole ? 'L3' : 'L1') : step.seal === null ? null : 'L0',
    detail: step.detail ?? '',
    custody: share?.custody ?? null,
    bag_found,
    seal: step.seal ?? 'not-looked',
    photo,
    new_bag,
    new_seal,
    out_at,
    in_at,
  };
}

/**
 * Summarises the results of shares that were verified individually.
 * @param name the key ID and version
 */
export function describeShareResults(name: string, given: readonly Pick<VerifiedShare, 'result' | 'slot'>[]): string {
  const bad = given.filter(({ result }) => result !== 'match');
  if (given.length === 0) return `${name}: only bags and seals were checked. No shares were entered.`;
  return bad.length === 0
    ? `${pluralize(given.length, 'share', 'shares')} of ${name} ${given.length === 1 ? 'is' : 'are'} unchanged.`
    : `${name}: ${bad.map(({ slot }) => slot ?? 'a share').join(', ')} did not match.`;
}
