/**
 * Reads SLIP-0039 mnemonic shares, which are organised in groups. An RS1024 checksum detects altered words, and a
 * 4-byte digest detects shares from different sets. Neither covers the passphrase, and any passphrase yields a
 * well-formed secret, so the secret must be checked against its commitment.
 * https://github.com/satoshilabs/slips/blob/master/slip-0039.md
 */
import { createHmac, pbkdf2Sync, timingSafeEqual } from 'node:crypto';
import type { ShareFault } from '../../../contract/recovery-keys.ts';
import { compareShares } from './agreement.ts';
import { BYTE_FIELD } from './field.ts';
import { weightedSum, lagrangeWeights } from './polynomial.ts';
import {
  type ShareComparison,
  type ShareSchemeReader,
  type Share,
  inconclusiveComparison,
  shareFault,
  faultsWithDuplicates,
  isShareFault,
  findOutliers,
} from './share.ts';
import { SLIP39_WORDS } from '../../../contract/slip39-words.ts';
import { shareCandidates, readTypedText } from './typed-text.ts';

const MAX_BYTES = 4096;
const HEAD_WORDS = 4; // These encode the ID, flag, exponent, group and member fields.
const CHECKSUM_WORDS = 3;
const MIN_WORDS = 20;
const WORD_BITS = 10;
const DIGEST_BYTES = 4;
const DIGEST_POINT = 254;
const SECRET_POINT = 255;
const ITERATIONS = 10_000;
const ROUNDS = 4;

const WORD_VALUE = new Map(SLIP39_WORDS.map((word, value) => [word, value]));

export interface Slip39Share extends Share {
  id: number;
  /** If 1, the passphrase salt does not depend on the ID. */
  extendable: number;
  exponent: number;
  group: number;
  groupThreshold: number;
  groups: number;
  member: number;
  memberThreshold: number;
  value: Buffer;
}

/** Uses the checksum to tell a title from the first words, and to decide whether a table reads by column or by row. */
function parse(bytes: Buffer): readonly Slip39Share[] | ShareFault {
  const text = readTypedText(bytes, MAX_BYTES);
  if (typeof text !== 'string') return text;
  const texts = shareCandidates(text).flatMap((one) => [one, ...withoutOneLine(one)]);
  const found = [...new Set(texts)]
    .map(typedWords)
    .flatMap(([across, numbered]) => [readWords(across), ...(numbered === null ? [] : [readWords(numbered)])]);
  return (
    found.find((one) => !isShareFault(one)) ??
    found.filter(isShareFault).find(({ code }) => code === 'checksum') ??
    found[0] ??
    shareFault('empty', 'the share is empty')
  );
}

/** Returns variants without the first or last line, which may be a name or location. */
function withoutOneLine(text: string): string[] {
  const lines = text.split('\n');
  return lines.length < 2 ? [] : [lines.slice(1).join('\n'), lines.slice(0, -1).join('\n')];
}

/** Returns the words in input order, and also in numeric order if they are all numbered but out of sequence. */
function typedWords(text: string): [string[], string[] | null] {
  const words: { word: string; number: number }[] = [];
  let number = 0;
  for (const token of text.toLowerCase().split(/[^\p{L}\p{N}]+/u)) {
    if (/^\d{1,2}$/u.test(token)) number = Number(token);
    else if (token !== '') {
      // The digit in "0cean" is a mistyped letter, whereas in "3ocean" it is the word's number.
      const split = /^(\d{1,2})(\D.*)$/u.exec(token);
      const isGlued =
        split !== null &&
        (valueOf(token) < 0 || (split[1] !== '0' && words.length === 0 && valueOf(split[2] ?? '') >= 0));
      const [, glued, rest = token] = isGlued ? split : [];
      words.push({ word: rest, number: glued === undefined ? number : Number(glued) });
      number = 0;
    }
  }
  const byNumber = [...words].sort((one, other) => one.number - other.number);
  const isNumbered =
    byNumber.every((one, at) => one.number === at + 1) && byNumber.some((one, at) => one !== words[at]);
  return [words.map(({ word }) => word), isNumbered ? byNumber.map(({ word }) => word) : null];
}

/** The first four letters identify a word. Any digit in it must be a look-alike for a letter. */
function valueOf(typed: string): number {
  for (const word of [
    typed,
    typed.replace(/0/gu, 'o').replace(/1/gu, 'l'),
    typed.replace(/0/gu, 'o').replace(/1/gu, 'i'),
  ]) {
    const value =
      WORD_VALUE.get(word) ?? (word.length === 4 ? SLIP39_WORDS.findIndex((known) => known.startsWith(word)) : -1);
    if (value >= 0) return value;
  }
  return -1;
}

function readWords(words: readonly string[]): readonly Slip39Share[] | ShareFault {
  const values = words.map(valueOf);
  const unknown = values.indexOf(-1);
  if (unknown >= 0) return shareFault('alphabet', `word ${unknown + 1} is not in the SLIP-39 word list`);
  if (words.length < MIN_WORDS)
    return shareFault('too-short', `expected at least ${MIN_WORDS} words but found ${words.length}`);
  const padding = (WORD_BITS * (words.length - HEAD_WORDS - CHECKSUM_WORDS)) % 16;
  if (padding > 8) return shareFault('length', `${words.length} words is not a valid share length`);
  const extendable = ((values[1] ?? 0) >> 4) & 1;
  if (polymod([...Buffer.from(extendable === 1 ? 'shamir_extendable' : 'shamir'), ...values]) !== 1)
    return shareFault('checksum', 'invalid checksum: a word is incorrect, missing or out of order');
  const value = bytesOf(values.slice(HEAD_WORDS, -CHECKSUM_WORDS), padding);
  return value === null
    ? shareFault('structure', 'invalid padding')
    : shareOf(values, extendable, value, Buffer.from(values.map((at) => SLIP39_WORDS[at]).join(' ')));
}

function shareOf(
  values: readonly number[],
  extendable: number,
  value: Buffer,
  canonical: Buffer,
): readonly Slip39Share[] | ShareFault {
  const [first = 0, second = 0, third = 0, fourth = 0] = values;
  const group = third >> 6;
  const member = (fourth >> 4) & 15;
  const groupThreshold = ((third >> 2) & 15) + 1;
  const groups = (((third & 3) << 2) | (fourth >> 8)) + 1;
  if (groupThreshold > groups) return shareFault('structure', 'the group threshold exceeds the number of groups');
  const slot = groups === 1 ? `share ${member + 1}` : `group ${group + 1}, share ${member + 1}`;
  return [
    {
      x: 16 * group + member,
      slot,
      canonical,
      id: (first << 5) | (second >> 5),
      extendable,
      exponent: second & 15,
      group,
      groupThreshold,
      groups,
      member,
      memberThreshold: (fourth & 15) + 1,
      value,
    },
  ];
}

/** RS1024 is a Reed–Solomon code over GF(1024) that detects up to three wrong words. */
function polymod(values: readonly number[]): number {
  const generator = [
    0xe0e040, 0x1c1c080, 0x3838100, 0x7070200, 0xe0e0009, 0x1c0c2412, 0x38086c24, 0x3090fc48, 0x21b1f890, 0x3f3f120,
  ];
  let check = 1;
  for (const value of values) {
    const top = check >> 20;
    check = ((check & 0xfffff) << 10) ^ value;
    generator.forEach((term, bit) => {
      if ((top >> bit) & 1) check ^= term;
    });
  }
  return check;
}

/** Returns null unless the first `padding` bits are zero. */
function bytesOf(words: readonly number[], padding: number): Buffer | null {
  const value = Buffer.alloc((WORD_BITS * words.length - padding) / 8);
  let bits = 0;
  let held = -padding;
  let at = 0;
  for (const word of words) {
    if (held < 0 && word >> (WORD_BITS + held) !== 0) return null;
    bits = (bits << WORD_BITS) | word;
    held += WORD_BITS;
    while (held >= 8) {
      held -= 8;
      value[at++] = (bits >> held) & 0xff;
    }
    bits &= (1 << held) - 1;
  }
  return value;
}

interface Point {
  x: number;
  value: Buffer;
}

const columnsOf = (points: readonly Point[]): number[][] =>
  Array.from(points[0]?.value ?? [], (_, at) => points.map((point) => point.value[at] ?? 0));

/** Recovers one layer's secret from exactly the threshold number of points. Returns null on a digest mismatch. */
function recover(points: readonly Point[]): Buffer | null {
  const [first] = points;
  if (points.length < 2) return first?.value ?? null; // A layer with a threshold of 1 has no digest.
  const columns = columnsOf(points);
  const at = (target: number): Buffer => {
    const factors = lagrangeWeights(
      BYTE_FIELD,
      points.map((point) => point.x),
      target,
    );
    return Buffer.from(columns.map((column) => weightedSum(BYTE_FIELD, factors, column)));
  };
  const secret = at(SECRET_POINT);
  const digest = at(DIGEST_POINT);
  const expected = createHmac('sha256', digest.subarray(DIGEST_BYTES))
    .update(secret)
    .digest()
    .subarray(0, DIGEST_BYTES);
  return timingSafeEqual(expected, digest.subarray(0, DIGEST_BYTES)) ? secret : null;
}

/** The points of one layer, each with the indexes of the input shares that it came from. */
interface Layer {
  points: (Point & { places: number[] })[];
  threshold: number;
}

/** Cross-checks the points if there are more than the threshold, and checks the digest if there are exactly enough. */
function fitOfLayer(layer: Layer): ShareComparison {
  const { points, threshold } = layer;
  if (points.length < threshold) return inconclusiveComparison('there are not enough shares');
  if (points.length === threshold) {
    if (threshold === 1) return inconclusiveComparison('a single share cannot be cross-checked');
    return recover(points) === null
      ? { state: 'disagree', bad: [], certain: true, detail: 'their digest is invalid' }
      : { state: 'agree', bad: [], certain: true, detail: 'their digest is valid' };
  }
  return compareShares(
    BYTE_FIELD,
    points.map((point) => point.x),
    columnsOf(points),
    threshold,
  );
}

const layersOf = (shares: readonly Slip39Share[]): Map<number, Layer> => {
  const layers = new Map<number, Layer>();
  shares.forEach((share, place) => {
    const layer = layers.get(share.group) ?? { points: [], threshold: share.memberThreshold };
    layer.points.push({ x: share.member, value: share.value, places: [place] });
    layers.set(share.group, layer);
  });
  return layers;
};

/** Checks the members within each group, then the groups against each other. */
function fit(shares: readonly Slip39Share[]): ShareComparison {
  const fits: ShareComparison[] = [];
  const upper: Layer = { points: [], threshold: shares[0]?.groupThreshold ?? 1 };
  for (const [group, layer] of layersOf(shares)) {
    const own = fitOfLayer(layer);
    fits.push({ ...own, bad: own.bad.flatMap((at) => layer.points[at]?.places ?? []) });
    const good = layer.points.filter((_, at) => !own.bad.includes(at));
    const secret =
      (own.state === 'disagree' && own.bad.length === 0) || good.length < layer.threshold
        ? null
        : recover(good.slice(0, layer.threshold));
    if (secret !== null)
      upper.points.push({ x: group, value: secret, places: layer.points.flatMap((point) => point.places) });
  }
  if (upper.threshold > 1 || upper.points.length > 1) {
    const among = fitOfLayer(upper);
    fits.push({ ...among, bad: among.bad.flatMap((at) => upper.points[at]?.places ?? []) });
  }
  return together(fits);
}

function together(fits: readonly ShareComparison[]): ShareComparison {
  const wrong = fits.filter((one) => one.state === 'disagree');
  const bad = [...new Set(wrong.flatMap((one) => one.bad))].sort((a, b) => a - b);
  if (wrong.length > 0)
    return {
      state: 'disagree',
      bad,
      certain: wrong.every((one) => one.certain),
      detail:
        bad.length > 0
          ? `${bad.length === 1 ? '1 share is' : `${bad.length} shares are`} inconsistent with the others`
          : 'the shares are inconsistent: digest mismatch',
    };
  return fits.some((one) => one.state === 'agree')
    ? {
        state: 'agree',
        bad: [],
        certain: true,
        detail: 'the shares are consistent: the digest matches',
      }
    : inconclusiveComparison('there are not enough shares for a cross-check');
}

/** Returns the members of the first complete groups, or null if too few groups are complete. */
function quorum(shares: readonly Slip39Share[]): number[] | null {
  const complete = [...layersOf(shares).values()].filter((layer) => layer.points.length >= layer.threshold);
  const needed = shares[0]?.groupThreshold ?? 1;
  if (complete.length < needed) return null;
  return complete
    .slice(0, needed)
    .flatMap((layer) => layer.points.slice(0, layer.threshold).flatMap((point) => point.places))
    .sort((a, b) => a - b);
}

/** Runs the four PBKDF2-based Feistel rounds in reverse. */
function decrypt(sealed: Buffer, passphrase: Buffer, share: Slip39Share): Buffer {
  const half = sealed.length / 2;
  const id = Buffer.from([share.id >> 8, share.id & 0xff]);
  const salt = share.extendable === 1 ? Buffer.alloc(0) : Buffer.concat([Buffer.from('shamir'), id]);
  let left = Buffer.from(sealed.subarray(0, half));
  let right = Buffer.from(sealed.subarray(half));
  for (let round = ROUNDS - 1; round >= 0; round--) {
    const mask = pbkdf2Sync(
      Buffer.concat([Buffer.from([round]), passphrase]),
      Buffer.concat([salt, right]),
      (ITERATIONS * 2 ** share.exponent) / ROUNDS,
      half,
      'sha256',
    );
    [left, right] = [right, Buffer.from(left.map((byte, at) => byte ^ (mask[at] ?? 0)))];
    mask.fill(0);
  }
  return Buffer.concat([right, left]);
}

export const slip39: ShareSchemeReader<Slip39Share> = {
  parse,
  faultsOfSet(shares) {
    const mixed = (known: boolean): ShareFault =>
      shareFault(
        'mixed-set',
        known ? 'it belongs to a different set of shares' : 'the shares belong to different sets',
      );
    const sets = findOutliers(
      shares.map((share) =>
        share === null
          ? null
          : [share.id, share.extendable, share.exponent, share.groupThreshold, share.groups, share.value.length].join(),
      ),
      mixed,
    );
    const members = shares.map((share) =>
      findOutliers(
        shares.map((other) => (share !== null && other?.group === share.group ? String(other.memberThreshold) : null)),
        mixed,
      ),
    );
    return faultsWithDuplicates(shares, sets, ...members);
  },
  threshold(shares) {
    const layers = [...layersOf(shares).values()];
    const needed = shares[0]?.groupThreshold ?? 1;
    const known = layers
      .map((layer) => layer.threshold)
      .sort((a, b) => a - b)
      .slice(0, needed);
    return known.reduce((total, one) => total + one, needed - known.length);
  },
  fit,
  quorum,
  async combine(shares, { passphrase }) {
    const [first] = shares;
    if (first === undefined) return 'no shares were provided';
    const groups = [...layersOf(shares)].map(([x, layer]) => ({ x, value: recover(layer.points) }));
    const points = groups.flatMap(({ x, value }) => (value === null ? [] : [{ x, value }]));
    const sealed = points.length < groups.length ? null : recover(points);
    return sealed === null
      ? 'the shares are inconsistent: digest mismatch'
      : decrypt(sealed, passphrase ?? Buffer.alloc(0), first);
  },
};
