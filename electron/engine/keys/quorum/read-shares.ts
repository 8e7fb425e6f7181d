/** Parses user input into shares and verifies each one (L1). Runs only in the quorum child. */
import type { ShareCommitment, ShareFault, ShareScheme, ShareVerdict } from '../../../contract/recovery-keys.ts';
import { gfsplit } from '../share/gfsplit.ts';
import { horcrux } from '../share/horcrux.ts';
import { type ShareSchemeReader, type Share, shareFault, isShareFault, mostCommon } from '../share/share.ts';
import { slip39 } from '../share/slip39.ts';
import { ssss } from '../share/ssss.ts';
import { undividedHashicorpVault, hashicorpVault } from '../share/hashicorp-vault.ts';
import { shareMatches } from './commitment.ts';
import { type GivenSheets, withSheets } from '../sheet/with-sheets.ts';

/**
 * Passes the scheme's reader to a callback, because each scheme has its own share type.
 * @param threshold for Vault, 1 means that the key was never split
 */
export function withScheme<R>(
  {
    scheme,
    diffusion,
    threshold,
    programs,
    ...sheets
  }: GivenSheets & { scheme: ShareScheme; diffusion: boolean; threshold: number | null; programs?: string },
  use: <S extends Share>(scheme: ShareSchemeReader<S>) => R,
): R {
  switch (scheme) {
    case 'vault':
      return use(threshold === 1 ? undividedHashicorpVault : hashicorpVault);
    case 'ssss':
      return use(withSheets(ssss(diffusion), sheets));
    case 'slip39':
      return use(slip39);
    case 'horcrux':
      return use(horcrux);
    case 'gfsplit':
      return use(gfsplit(programs ?? ''));
  }
}

export interface ParsedShare<S extends Share> {
  /** Null if the share is invalid. */
  share: S | null;
  verdict: ShareVerdict;
}

/** Parses each share and checks it against the commitments, if there are any. */
export function parseShares<S extends Share>(
  scheme: ShareSchemeReader<S>,
  name: ShareScheme,
  given: readonly Buffer[],
  commitments: readonly ShareCommitment[],
): ParsedShare<S>[] {
  const parsed = given.map((bytes) => scheme.parse(bytes));
  const length = mostCommon(
    parsed.flatMap((readings) =>
      isShareFault(readings) ? [] : readings.map((share) => String(share.canonical.length)),
    ),
  );
  const byNumber = new Map<number, number[]>();
  commitments.forEach((commitment, at) => {
    if (commitment.scheme === name) byNumber.set(commitment.x, [...(byNumber.get(commitment.x) ?? []), at]);
  });
  const newest = Math.max(0, ...commitments.map((commitment) => commitment.generation ?? 0));
  const judge = (bytes: Buffer, index: number): ParsedShare<S> => {
    const readings = parsed[index] ?? [];
    const ofSheet = [...byNumber.keys()].flatMap((x) => scheme.parseAs?.(bytes, x) ?? []);
    if (ofSheet.length > 0)
      return identifySheet(index, isShareFault(readings) ? undefined : readings[0], ofSheet, commitments, byNumber);
    if (isShareFault(readings)) return withFault(index, readings);
    return commitments.length > 0 ? judged(index, readings, commitments, byNumber) : unjudged(index, readings, length);
  };
  return given.map((bytes, index) => {
    const entry = judge(bytes, index);
    const generation =
      entry.verdict.matched === null ? newest : (commitments[entry.verdict.matched]?.generation ?? newest);
    if (generation === newest) return entry;
    const detail = 'it was superseded when the key was re-split';
    return { ...entry, verdict: { ...entry.verdict, fault: shareFault('mixed-set', detail) } };
  });
}

function withFault<S extends Share>(index: number, found: ShareFault): ParsedShare<S> {
  return { share: null, verdict: { index, x: null, slot: null, fault: found, commitment: 'unchecked', matched: null } };
}

function entryOf<S extends Share>(
  index: number,
  share: S,
  commitment: ShareVerdict['commitment'],
  matched: number | null,
): ParsedShare<S> {
  return { share, verdict: { index, x: share.x, slot: share.slot, fault: null, commitment, matched } };
}

/** Resolves ambiguous input by choosing the interpretation with the same length as the other shares. */
function unjudged<S extends Share>(index: number, readings: readonly S[], length: string | null): ParsedShare<S> {
  const share = readings.find((reading) => String(reading.canonical.length) === length) ?? readings[0];
  return share === undefined
    ? withFault(index, shareFault('structure', 'it is unreadable'))
    : entryOf(index, share, 'unchecked', null);
}

/**
 * Finds a sheet's number from the commitments. A sheet that matches none gets no number, so that nobody is blamed.
 * @param stated the sheet with the number that was typed, which is tried first because a commitment can be slow
 */
function identifySheet<S extends Share>(
  index: number,
  stated: S | undefined,
  candidates: readonly S[],
  commitments: readonly ShareCommitment[],
  byNumber: ReadonlyMap<number, readonly number[]>,
): ParsedShare<S> {
  const ordered = candidates.toSorted((a, b) => Number(b.x === stated?.x) - Number(a.x === stated?.x));
  const entry = judged(index, ordered, commitments, byNumber);
  if (entry.verdict.matched !== null) return entry;
  if (stated !== undefined && !byNumber.has(stated.x)) return entryOf(index, stated, 'not-enrolled', null);
  return { share: null, verdict: { ...entry.verdict, x: null, slot: null } };
}

function judged<S extends Share>(
  index: number,
  readings: readonly S[],
  commitments: readonly ShareCommitment[],
  byNumber: ReadonlyMap<number, readonly number[]>,
): ParsedShare<S> {
  for (const share of readings) {
    const matched = (byNumber.get(share.x) ?? []).find((at) => {
      const commitment = commitments[at];
      return commitment !== undefined && shareMatches(share, commitment);
    });
    if (matched !== undefined) return entryOf(index, share, 'match', matched);
  }
  const share = readings.find((reading) => byNumber.has(reading.x)) ?? readings[0];
  if (share === undefined) return withFault(index, shareFault('structure', 'it is unreadable'));
  return entryOf(index, share, byNumber.has(share.x) ? 'mismatch' : 'not-enrolled', null);
}
