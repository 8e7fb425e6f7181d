/**
 * Reads shares from Debian's `ssss-split`, in the form `[token-]index-hex`. The secret is an element of
 * GF(2^(4·digits)). The polynomial is monic of degree t, so reconstruction needs exactly t shares. Secrets of 64 bits
 * or more pass through a diffusion layer unless they were split with -D. The format has no integrity check for the
 * shares or the key.
 */
import type { ShareFault } from '../../../contract/recovery-keys.ts';
import { compareShares } from './agreement.ts';
import { undiffuse } from './diffusion.ts';
import { type FiniteField, binaryField } from './field.ts';
import { weightedSum, lagrangeWeights } from './polynomial.ts';
import {
  type ShareSchemeReader,
  type Share,
  shareFault,
  faultsWithDuplicates,
  isShareFault,
  findOutliers,
} from './share.ts';
import { fromHex } from './share-text.ts';
import { correctHexDigits, shareCandidates, readTypedText, removeGrouping, removeNumbering } from './typed-text.ts';

/** Fits a 128-character token, an index and 256 digits, plus whitespace. */
const MAX_BYTES = 4096;
const LARGEST_DEGREE = 1024;
const DIFFUSED_FROM = 64;
/** Matches a complete share on one line. A shorter line may be part of a wrapped share. */
const WHOLE_LINE = /^(?:.*-)?\s*(\d{1,5}\s*-\s*[0-9a-f]{8,})$/iu;

export interface SsssShare extends Share {
  /** The set name from -w. It does not affect reconstruction. */
  token: string | null;
}

function parse(bytes: Buffer): readonly SsssShare[] | ShareFault {
  const text = readTypedText(bytes, MAX_BYTES);
  if (typeof text !== 'string') return text;
  const texts = shareCandidates(text).map(removeNumbering);
  if (new Set(texts.flatMap((one) => one.split('\n')).flatMap((line) => WHOLE_LINE.exec(line)?.[1] ?? [])).size > 1)
    return shareFault('encoding', 'the input contains multiple shares: save each in a separate file');
  const found = texts.flatMap((one) => [readShare(one), readGroups(one)]).filter((one) => one !== null);
  const readings = found.flatMap((one) => (isShareFault(one) ? [] : [one]));
  return readings.length > 0
    ? readings
    : (found.find(isShareFault) ?? shareFault('empty', 'found a title but no share'));
}

/** The hex digits follow the last hyphen. */
function readShare(text: string): SsssShare | ShareFault {
  const [, before = '', digits = ''] = /^([^]*)-([^-]*)$/u.exec(text) ?? [];
  const [, token, index = ''] = /^(?:([^]*)-)?([^-]*)$/u.exec(before) ?? [];
  const number = correctHexDigits(index.split('\n').at(-1)?.trim() ?? ''); // Use only the last line, because a title may precede the index.
  if (!/^\d{1,5}$/u.test(number)) return shareFault('structure', 'expected the format INDEX-HEX or TOKEN-INDEX-HEX');
  return readDigits(token, number, digits);
}

/** Parses a share whose digits are grouped with hyphens. Returns null for any other form. */
function readGroups(text: string): SsssShare | ShareFault | null {
  const [, token, index, digits] =
    /^(?:([^]*?)-)?\s*([\doli]{1,5})\s*-((?:[\s\da-foil]+-)+[\s\da-foil]+)$/iu.exec(text) ?? [];
  const read = index === undefined || digits === undefined ? null : readDigits(token, correctHexDigits(index), digits);
  return read === null || isShareFault(read) ? null : read;
}

function readDigits(token: string | undefined, number: string, text: string): SsssShare | ShareFault {
  const digits = correctHexDigits(removeGrouping(text));
  const canonical = fromHex(Buffer.from(digits));
  if (canonical === null)
    return /[^0-9a-f]/iu.test(digits)
      ? shareFault('alphabet', 'the share contains non-hex characters after its number')
      : shareFault('length', 'the share has an odd number of hex digits');
  return shareOf(Number(number), canonical, token?.split('\n').at(-1)?.trim() ?? null);
}

function shareOf(x: number, canonical: Buffer, token: string | null): SsssShare | ShareFault {
  const degree = 8 * canonical.length;
  if (degree > LARGEST_DEGREE)
    return shareFault('length', `the share has ${degree} bits, but the scheme allows at most ${LARGEST_DEGREE}`);
  if (x === 0) return shareFault('index', 'share number 0 is invalid');
  if (x >= 2 ** Math.min(degree, 16)) return shareFault('index', 'the share number is too large for this scheme');
  return { x, slot: `share ${x}`, canonical, token };
}

const toNumber = (bytes: Buffer): bigint => BigInt(`0x${bytes.toString('hex')}`);

function fieldOf(shares: readonly Share[]): FiniteField<bigint> {
  const degree = 8 * (shares[0]?.canonical.length ?? 1);
  return binaryField(degree, pentanomial(degree));
}

function power(field: FiniteField<bigint>, x: bigint, exponent: number): bigint {
  return Array.from({ length: exponent }).reduce<bigint>((value) => field.mul(value, x), field.one);
}

/** Subtracts the leading term xᵗ, which leaves points on a polynomial of degree t − 1. */
function reduced(
  field: FiniteField<bigint>,
  shares: readonly Share[],
  threshold: number,
): { points: bigint[]; values: bigint[] } {
  const points = shares.map((share) => BigInt(share.x));
  return {
    points,
    values: shares.map((share, at) => field.add(toNumber(share.canonical), power(field, points[at] ?? 0n, threshold))),
  };
}

function fit(shares: readonly Share[], threshold: number): ReturnType<ShareSchemeReader<Share>['fit']> {
  const field = fieldOf(shares);
  const { points, values } = reduced(field, shares, threshold);
  return compareShares(field, points, [values], threshold);
}

function secretOf(shares: readonly Share[], diffusion: boolean): Buffer {
  const field = fieldOf(shares);
  const { points, values } = reduced(field, shares, shares.length);
  const length = shares[0]?.canonical.length ?? 1;
  const secret = Buffer.from(
    weightedSum(field, lagrangeWeights(field, points, 0n), values)
      .toString(16)
      .padStart(2 * length, '0'),
    'hex',
  );
  if (diffusion && 8 * length >= DIFFUSED_FROM) undiffuse(secret);
  return withoutPadding(secret);
}

/**
 * ssss left-pads text that is shorter than the field (-s) with zeros. The zeros are stripped only if the rest is
 * printable ASCII and the field has at least 64 bits. A random key matches this pattern 1 in 200,000 times at 64 bits,
 * and 1 in a billion at 128 bits.
 */
function withoutPadding(secret: Buffer): Buffer {
  const start = secret.findIndex((byte) => byte !== 0);
  if (start <= 0 || 8 * secret.length < DIFFUSED_FROM) return secret;
  return secret.subarray(start).every((byte) => byte >= 0x20 && byte < 0x7f) ? secret.subarray(start) : secret;
}

/** Shorter random secrets look like text too often by chance. */
const TELLING_BYTES = 16;
const isText = (bytes: Buffer): boolean => bytes.every((byte) => byte >= 0x20 && byte < 0x7f);

/**
 * Detects a wrong diffusion setting by checking whether only the other setting yields text. The false positive rate is
 * 1 in 7 million.
 */
function doubtOf(shares: readonly Share[], diffusion: boolean): string | null {
  if ((shares[0]?.canonical.length ?? 0) < TELLING_BYTES) return null;
  const taken = secretOf(shares, diffusion);
  const other = secretOf(shares, !diffusion);
  const doubtful = !isText(taken) && isText(other);
  taken.fill(0);
  other.fill(0);
  if (!doubtful) return null;
  return diffusion
    ? 'the shares yield readable text only without the diffusion layer: they were split with -D'
    : 'the shares yield readable text only with the diffusion layer: they were split without -D';
}

/** @param diffusion false for shares created with -D */
export function ssss(diffusion: boolean): ShareSchemeReader<SsssShare> {
  return {
    parse,
    faultsOfSet(shares) {
      const lengths = findOutliers(
        shares.map((share) => (share === null ? null : String(share.canonical.length))),
        (known) =>
          shareFault(
            'length',
            known ? 'its length differs from that of the other shares' : 'the shares have different lengths',
          ),
      );
      const tokens = findOutliers(
        shares.map((share) => share?.token ?? null),
        (known) =>
          shareFault(
            'mixed-set',
            known ? 'its token differs from that of the other shares' : 'the shares have different tokens',
          ),
      );
      return faultsWithDuplicates(shares, lengths, tokens);
    },
    threshold(shares, asked) {
      if (asked !== null) return asked;
      for (let fewer = 2; fewer < shares.length; fewer++) if (fit(shares, fewer).state === 'agree') return fewer;
      return Math.max(2, shares.length);
    },
    fit,
    quorum: (shares, threshold) => (shares.length < threshold ? null : shares.slice(0, threshold).map((_, at) => at)),
    doubt: (shares) => doubtOf(shares, diffusion),
    combine: async (shares) => secretOf(shares, diffusion),
  };
}

/**
 * For each degree 8, 16, … 1024, the lexicographically first irreducible x^degree + x^a + x^b + x^c + 1 over GF(2) with
 * a > b > c > 0, written as "a b c". The table was computed with Rabin's test. A unit test recomputes some entries, and
 * all of them match ssss.
 */
const EXPONENTS = `
4 3 1, 5 3 1, 4 3 1, 7 3 2, 5 4 3, 5 3 2, 7 4 2, 4 3 1, 10 9 3, 9 4 2, 7 6 2, 10 9 6, 4 3 1, 5 4 3, 4 3 1, 7 2 1,
5 3 2, 7 4 2, 6 3 2, 5 3 2, 15 3 2, 11 3 2, 9 8 7, 7 2 1, 5 3 2, 9 3 1, 7 3 1, 9 8 3, 9 4 2, 8 5 3, 15 14 10, 10 5 2,
9 6 2, 9 3 2, 9 5 2, 11 10 1, 7 3 2, 11 2 1, 9 7 4, 4 3 1, 8 3 1, 7 4 1, 7 2 1, 13 11 6, 5 3 2, 7 3 2, 8 7 5, 12 3 2,
13 10 6, 5 3 2, 5 3 2, 9 5 2, 9 7 2, 13 4 3, 4 3 1, 11 6 4, 18 9 6, 19 18 13, 11 3 2, 15 9 6, 4 3 1, 16 5 2, 15 14 6, 8 5 2,
15 11 2, 11 6 2, 7 5 3, 8 3 1, 19 16 9, 11 9 6, 15 7 6, 13 4 3, 14 13 3, 13 6 3, 9 5 2, 19 13 6, 19 10 3, 11 6 5, 9 2 1, 14 3 2,
13 3 1, 7 5 4, 11 9 8, 11 6 5, 23 16 9, 19 14 6, 23 10 2, 8 3 2, 5 4 3, 9 6 4, 4 3 2, 13 8 6, 13 11 1, 13 10 3, 11 6 5, 19 17 4,
15 14 7, 13 9 6, 9 7 3, 9 7 1, 14 3 2, 11 8 2, 11 6 4, 13 5 2, 11 5 1, 11 4 1, 19 10 3, 21 10 6, 13 3 1, 15 7 5, 19 18 10, 7 5 3,
12 7 2, 7 5 1, 14 9 6, 10 3 2, 15 13 12, 12 11 9, 16 9 7, 12 9 3, 9 5 2, 17 10 6, 24 9 3, 17 15 13, 5 4 3, 19 17 8, 15 6 3, 19 6 1
`;

const TABLE: readonly bigint[] = EXPONENTS.split(',').map((cell) =>
  cell
    .trim()
    .split(' ')
    .reduce((sum, exponent) => sum | (1n << BigInt(exponent)), 1n),
);

/**
 * Returns the modulus of GF(2^degree) without its highest term.
 * @param degree a multiple of 8 from 8 to 1024
 */
export function pentanomial(degree: number): bigint {
  const low = TABLE[degree / 8 - 1];
  if (low === undefined) throw new RangeError(`unsupported field size: ${degree} bits`);
  return low;
}
