/** Types and helpers shared by all schemes. Share bytes exist only in the quorum child. */
import type { ShareFault, ShareFaultCode } from '../../../contract/recovery-keys.ts';

export interface Share {
  /** The share's number within its set, as in `ShareCommitment.x`. */
  x: number;
  /** Display name, such as "share 3". */
  slot: string;
  /** The bytes covered by the commitment. They are identical for every representation of the share. */
  canonical: Buffer;
}

/** The result of cross-checking shares. Positions are indexes into the input list. */
export interface ShareComparison {
  state: 'agree' | 'disagree' | 'cannot-tell';
  bad: number[];
  /** True if at most ⌊(n − t) / 2⌋ shares are bad. Beyond that, forged shares could have produced the result. */
  certain: boolean;
  detail: string;
}

export interface CombineOptions {
  passphrase: Buffer | null;
}

/** A secret sharing scheme. `fit`, `quorum`, `doubt` and `combine` expect valid shares. */
export interface ShareSchemeReader<S extends Share> {
  /** Returns every interpretation of ambiguous input, most likely first. */
  parse(bytes: Buffer): readonly S[] | ShareFault;
  /**
   * Reads a typed share sheet as the share with this number, because no checksum covers the number that was typed.
   * Returns nothing for any other input.
   */
  parseAs?(bytes: Buffer, x: number): readonly S[];
  /**
   * Returns the errors that are only visible across the set (duplicates, different lengths, different splits), by
   * position. Null shares are skipped.
   */
  faultsOfSet(shares: readonly (S | null)[]): (ShareFault | null)[];
  /**
   * Returns the number of shares required to reconstruct the key.
   * @param asked the threshold from the register, or null if unknown
   */
  threshold(shares: readonly S[], asked: number | null): number;
  fit(shares: readonly S[], threshold: number): ShareComparison;
  /** Returns the positions of the first shares that form a quorum, or null if there are too few. */
  quorum(shares: readonly S[], threshold: number): number[] | null;
  /**
   * Describes a likely mistake in how the quorum was interpreted, or returns null. The message contains no secret data.
   * Only some schemes can detect this.
   */
  doubt?(shares: readonly S[]): string | null;
  /** Returns the secret, or an error message that contains no share data. */
  combine(shares: readonly S[], options: CombineOptions): Promise<Buffer | string>;
}

export const shareFault = (code: ShareFaultCode, detail: string): ShareFault => ({ code, detail });

export function isShareFault(value: object): value is ShareFault {
  return 'code' in value;
}

export const inconclusiveComparison = (detail: string): ShareComparison => ({
  state: 'cannot-tell',
  bad: [],
  certain: true,
  detail,
});

/** Returns the most frequent value, or null on a tie. */
export function mostCommon(values: readonly string[]): string | null {
  const counts = new Map<string, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  const [first, second] = [...counts.entries()].sort((a, b) => b[1] - a[1]);
  return first === undefined || first[1] === second?.[1] ? null : first[0];
}

/** Flags the values that differ from the most frequent one, or all values on a tie. */
export function findOutliers(
  values: readonly (string | null)[],
  make: (known: boolean) => ShareFault,
): (ShareFault | null)[] {
  const present = values.filter((value) => value !== null);
  if (new Set(present).size < 2) return values.map(() => null);
  const common = mostCommon(present);
  return values.map((value) => (value === null || value === common ? null : make(common !== null)));
}

/**
 * If the same share appears twice, the later one is dropped. If two different shares have the same number, both are
 * rejected.
 */
function duplicates(shares: readonly (Share | null)[]): (ShareFault | null)[] {
  return shares.map((share, at) => {
    if (share === null) return null;
    const twins = shares.flatMap((other, place) =>
      other !== null && place !== at && other.x === share.x
        ? [{ place, same: other.canonical.equals(share.canonical) }]
        : [],
    );
    if (twins.some(({ same }) => !same))
      return shareFault('duplicate', `another share has the same number (${share.slot}) but different content`);
    return twins.some(({ place }) => place < at) ? shareFault('duplicate', `${share.slot} was provided twice`) : null;
  });
}

/** Returns the first error for each position. Only shares without other errors are checked for duplicates. */
export function faultsWithDuplicates(
  shares: readonly (Share | null)[],
  ...lists: readonly (readonly (ShareFault | null)[])[]
): (ShareFault | null)[] {
  const found = shares.map((_, at) => lists.map((list) => list[at] ?? null).find((one) => one !== null) ?? null);
  const twins = duplicates(shares.map((share, at) => (found[at] === null ? share : null)));
  return found.map((one, at) => one ?? twins[at] ?? null);
}
