/**
 * Reads HashiCorp Vault and OpenBao shares: the bytes y₀…y₍L₋₁₎ ‖ x over GF(2⁸), in base64 or hex. The format has no
 * integrity check for the shares or the key.
 */
import { combine } from 'shamir-secret-sharing';
import type { ShareFault } from '../../../contract/recovery-keys.ts';
import { compareShares, inferThreshold } from './agreement.ts';
import { BYTE_FIELD } from './field.ts';
import {
  type ShareSchemeReader,
  type Share,
  inconclusiveComparison,
  shareFault,
  faultsWithDuplicates,
  isShareFault,
  findOutliers,
} from './share.ts';
import { encryptedShareFault } from './sealed-share.ts';
import { fromBase64, fromHex, isBase64Text } from './share-text.ts';
import { correctHexDigits, shareCandidates, readTypedText, removeGrouping, removeNumbering } from './typed-text.ts';

/** Fits a 16 KiB key in hex, plus line breaks. */
const MAX_BYTES = 64 * 1024;
/** Vault only splits keys of 16 bytes or more, so anything shorter than this may be a fragment of a share. */
const WHOLE_BYTES = 17;

/**
 * Input can be ambiguous: hex is also valid base64, and a line above the share may be a title or its first half. All
 * interpretations are kept until the other shares or a commitment select one.
 */
function parseWith(shareOf: (bytes: Buffer) => Share | ShareFault, bytes: Buffer): readonly Share[] | ShareFault {
  const text = readTypedText(bytes, MAX_BYTES);
  if (typeof text !== 'string') return text;
  if (shareCandidates(text).length === 0) return shareFault('empty', 'found a title but no share');
  const readings = shareCandidates(text).flatMap(decoded);
  const sealed = readings.map(encryptedShareFault).find((one) => one !== null);
  if (sealed !== undefined) return sealed;
  if (countWhole(text) > 1)
    return shareFault('encoding', 'the input contains multiple shares: save each in a separate file');
  if (readings.length === 0 && isProse(text)) return shareFault('alphabet', 'expected base64 or hex but found words');
  if (readings.length === 0)
    return isBase64Text(Buffer.from(removeGrouping(shareCandidates(text)[0] ?? text)))
      ? shareFault('structure', 'invalid base64 or hex: characters are missing or extra')
      : shareFault('alphabet', 'the input contains characters that are not valid in base64 or hex');
  const shares = readings.map(shareOf);
  const good = shares.flatMap((share) => (isShareFault(share) ? [] : [share]));
  return good.length > 0 ? good : (shares.find(isShareFault) ?? []);
}

/** Detects ordinary words that were pasted by mistake. Their letters would otherwise pass as base64. */
function isProse(text: string): boolean {
  const groups = text.split(/[^\p{L}\p{N}+/=]+/u).filter((group) => group !== '');
  return groups.length > 1 && groups.every((group) => /^\p{L}\p{Ll}*$/u.test(group));
}

function decoded(text: string): Buffer[] {
  if (isProse(text)) return [];
  const plain = removeGrouping(removeNumbering(text));
  return [fromHex(Buffer.from(correctHexDigits(plain.replace(/^0x/iu, '')))), fromBase64(Buffer.from(plain))].filter(
    (reading) => reading !== null,
  );
}

/** Counts equal-length lines that are each a complete share, to detect a file with several shares. */
function countWhole(text: string): number {
  const shares = new Set(
    shareCandidates(text)
      .flatMap((one) => one.split('\n'))
      .flatMap((line) => decoded(line)[0]?.toString('hex') ?? []),
  );
  const longest = Math.max(0, ...[...shares].map(({ length }) => length));
  return longest < 2 * WHOLE_BYTES ? 0 : [...shares].filter(({ length }) => length === longest).length;
}

function pointOf(bytes: Buffer): Share | ShareFault {
  const x = bytes.at(-1) ?? 0;
  if (bytes.length < 2) return shareFault('too-short', 'the share is too short: expected at least two bytes');
  return x === 0 ? shareFault('index', 'share number 0 is invalid') : { x, slot: `share ${x}`, canonical: bytes };
}

/** Splits shares in Vault's layout into x coordinates and columns of y values. */
export function splitVaultShares(shares: readonly Buffer[]): { points: number[]; columns: number[][] } {
  const length = (shares[0]?.length ?? 1) - 1;
  return {
    points: shares.map((share) => share.at(-1) ?? 0),
    columns: Array.from({ length }, (_, at) => shares.map((share) => share[at] ?? 0)),
  };
}

/** The library requires plain Uint8Arrays, so the shares are copied and the copies zeroed afterwards. */
export async function combineVaultShares(shares: readonly Buffer[]): Promise<Buffer> {
  const copies = shares.map((share) => new Uint8Array(share));
  const secret = await combine(copies);
  for (const copy of copies) copy.fill(0);
  return Buffer.from(secret.buffer, secret.byteOffset, secret.byteLength);
}

export const hashicorpVault: ShareSchemeReader<Share> = {
  parse: (bytes) => parseWith(pointOf, bytes),
  faultsOfSet(shares) {
    const lengths = findOutliers(
      shares.map((share) => (share === null ? null : String(share.canonical.length))),
      (known) =>
        shareFault(
          'length',
          known ? 'its length differs from that of the other shares' : 'the shares have different lengths',
        ),
    );
    return faultsWithDuplicates(shares, lengths);
  },
  threshold(shares, asked) {
    if (asked !== null) return asked;
    const { points, columns } = splitVaultShares(shares.map((share) => share.canonical));
    return Math.max(2, (shares.length > 2 ? inferThreshold(BYTE_FIELD, points, columns) : null) ?? shares.length);
  },
  fit(shares, threshold) {
    const { points, columns } = splitVaultShares(shares.map((share) => share.canonical));
    return compareShares(BYTE_FIELD, points, columns, threshold);
  },
  quorum: (shares, threshold) => (shares.length < threshold ? null : shares.slice(0, threshold).map((_, at) => at)),
  combine: (shares) =>
    shares.length < 2
      ? Promise.resolve('a single share cannot reconstruct a key unless the threshold is 1')
      : combineVaultShares(shares.map((share) => share.canonical)),
};

/**
 * `vault operator init -key-shares=1 -key-threshold=1` does not split the key, so the single share is the key itself.
 */
export const undividedHashicorpVault: ShareSchemeReader<Share> = {
  ...hashicorpVault,
  parse: (bytes) => parseWith((canonical) => ({ x: 1, slot: 'share 1', canonical }), bytes),
  threshold: () => 1,
  fit: () => inconclusiveComparison('the only share is the key itself'),
  async combine([share]) {
    return share === undefined ? 'no share was provided' : Buffer.from(share.canonical);
  },
};
