/**
 * Reads horcrux files. Each has a text preamble, a JSON header with a key fragment in Vault's layout, and the secret
 * file encrypted with AES-256-OFB under the reconstructed key. If all parts are required, the ciphertext is striped
 * across them in 100-byte chunks. Otherwise every part contains all of it. Nothing is authenticated.
 */
import { createDecipheriv } from 'node:crypto';
import { z } from 'zod';
import type { ShareFault } from '../../../contract/recovery-keys.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { compareShares } from './agreement.ts';
import { BYTE_FIELD } from './field.ts';
import {
  type ShareComparison,
  type ShareSchemeReader,
  type Share,
  shareFault,
  faultsWithDuplicates,
  mostCommon,
  findOutliers,
} from './share.ts';
import { fromBase64 } from './share-text.ts';
import { combineVaultShares, splitVaultShares } from './hashicorp-vault.ts';

const MAX_BYTES = 1024 * 1024;
/** Fits the preamble and the header line. */
const HEADER_BYTES = 8192;
const STRIPE = 100;
const KEY_BYTES = 32;

const Header = z.object({
  originalFilename: z.string().max(4096),
  timestamp: z.int(),
  index: z.int().min(1).max(255),
  total: z.int().min(2).max(255),
  threshold: z.int().min(2).max(255),
  keyFragment: z.string(),
});

export interface HorcruxShare extends Share {
  index: number;
  total: number;
  needed: number;
  /** Identifies the split by its timestamp, file name and part counts. */
  splitting: string;
  fragment: Buffer;
  body: Buffer;
}

function parse(bytes: Buffer): readonly HorcruxShare[] | ShareFault {
  if (bytes.length > MAX_BYTES)
    return shareFault('too-large', `the part is ${bytes.length} bytes long, but the limit is ${MAX_BYTES}`);
  if (bytes.length === 0) return shareFault('empty', 'the file is empty');
  const start = bytes.subarray(0, HEADER_BYTES);
  if (start.includes('-- HEADER --\r'))
    return shareFault(
      'encoding',
      'the file was corrupted by conversion to Windows line endings: copy the original file again',
    );
  const opening = '\n-- HEADER --\n';
  const middle = '\n-- BODY --\n';
  const from = start.indexOf(opening);
  const to = start.indexOf(middle, from + opening.length);
  if (from < 0 || to < 0) return shareFault('structure', 'not a horcrux file, or its header is corrupt');
  const header = headerOf(bytes.subarray(from + opening.length, to));
  const fragment = header === null ? null : fromBase64(Buffer.from(header.keyFragment, 'latin1'));
  if (header === null || fragment?.length !== KEY_BYTES + 1) return shareFault('structure', 'the header is corrupt');
  return shareOf(header, fragment, bytes.subarray(to + middle.length));
}

function headerOf(line: Buffer): z.output<typeof Header> | null {
  return Header.safeParse(parseJson(line.toString('utf8'))).data ?? null; // Discard the parser's error message, which would quote the line.
}

function shareOf(
  header: z.output<typeof Header>,
  fragment: Buffer,
  body: Buffer,
): readonly HorcruxShare[] | ShareFault {
  const { index, total, threshold: needed } = header;
  const x = fragment.at(-1) ?? 0;
  if (index > total || needed > total)
    return shareFault('structure', 'the part numbers in the header are inconsistent');
  if (x === 0) return shareFault('index', 'fragment number 0 is invalid');
  const canonical = Buffer.concat([Buffer.from([index, total, needed]), fragment, body]);
  return [
    {
      x,
      slot: `horcrux ${index} of ${total}`,
      canonical,
      index,
      total,
      needed,
      splitting: JSON.stringify([header.timestamp, header.originalFilename, total, needed]),
      fragment,
      body,
    },
  ];
}

/** Checks the key fragments for consistency, and also compares the bodies where they should be identical. */
function fit(shares: readonly HorcruxShare[]): ShareComparison {
  const { points, columns } = splitVaultShares(shares.map((share) => share.fragment));
  const [first] = shares;
  const keys = compareShares(BYTE_FIELD, points, columns, first?.needed ?? shares.length);
  if (first === undefined || first.needed === first.total) return keys;
  const bodies = shares.map((share) => share.body.toString('base64'));
  if (new Set(bodies).size < 2) return keys;
  const common = mostCommon(bodies);
  const odd = common === null ? [] : bodies.flatMap((body, at) => (body === common ? [] : [at]));
  const named = odd.length > 0 && odd.length <= (shares.length - 1) / 2;
  return {
    state: 'disagree',
    bad: named ? [...new Set([...keys.bad, ...odd])].sort((a, b) => a - b) : keys.bad,
    certain: keys.certain,
    detail: named
      ? 'the parts contain different encrypted files'
      : 'the parts contain different encrypted files, and the correct one cannot be determined',
  };
}

/** Reassembles the ciphertext, or returns null if the part lengths are inconsistent. */
function unstripe(shares: readonly HorcruxShare[]): Buffer | null {
  const parts = [...shares].sort((a, b) => a.index - b.index).map((share) => share.body);
  const whole: Buffer[] = [];
  const most = Math.max(...parts.map((part) => part.length));
  for (let at = 0; at < most; at += STRIPE) whole.push(...parts.map((part) => part.subarray(at, at + STRIPE)));
  const lastShort = whole.findIndex((stripe) => stripe.length < STRIPE);
  return lastShort >= 0 && whole.slice(lastShort + 1).some((stripe) => stripe.length > 0) ? null : Buffer.concat(whole);
}

export const horcrux: ShareSchemeReader<HorcruxShare> = {
  parse,
  faultsOfSet(shares) {
    const sets = findOutliers(
      shares.map((share) => share?.splitting ?? null),
      (known) =>
        shareFault(
          'mixed-set',
          known
            ? 'it was split from a different file, or at a different time, than the other parts'
            : 'the parts come from different splits',
        ),
    );
    return faultsWithDuplicates(shares, sets);
  },
  threshold: (shares) => shares[0]?.needed ?? 0,
  fit,
  quorum: (shares, threshold) => (shares.length < threshold ? null : shares.slice(0, threshold).map((_, at) => at)),
  async combine(shares) {
    const [first] = shares;
    if (first === undefined || shares.length < 2) return 'at least two parts are required';
    const sealed = first.needed === first.total ? unstripe(shares) : first.body;
    if (sealed === null) return 'the parts have different lengths: one is truncated';
    const key = await combineVaultShares(shares.map((share) => share.fragment));
    const decipher = createDecipheriv('aes-256-ofb', key, Buffer.alloc(16));
    key.fill(0);
    const secret = Buffer.concat([decipher.update(sealed), decipher.final()]);
    return secret.length === 0 ? 'the parts contain an empty file' : secret;
  },
};
