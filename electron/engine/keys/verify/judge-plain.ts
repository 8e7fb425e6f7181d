/** Checks whether decrypted bytes are the original plaintext, for ciphers that do not authenticate. */
import { createHash } from 'node:crypto';
import type { VaultSeal } from '../../../contract/vault.ts';
import type { KeyTestStrength, KeyTestResult } from '../../../contract/known-answer.ts';

/** The result for one sample. `opens` is null if the test could not tell. */
export interface SampleVerdict {
  opens: boolean | null;
  strength: KeyTestStrength;
  detail: string;
  /** Set for a Vault snapshot. */
  seal?: VaultSeal;
}

export function verdictCodeOf(opens: SampleVerdict['opens']): KeyTestResult['verdict'] {
  if (opens === null) return 'cannot-tell';
  return opens ? 'opens' : 'refused';
}

export const sampleOpened = (strength: KeyTestStrength, detail: string): SampleVerdict => ({
  opens: true,
  strength,
  detail,
});
export const sampleRefused = (detail: string): SampleVerdict => ({ opens: false, strength: 'none', detail });
export const sampleUndecided = (detail: string): SampleVerdict => ({ opens: null, strength: 'none', detail });

const MAGIC: Readonly<Record<string, { at: number; bytes: Buffer }>> = {
  gzip: { at: 0, bytes: Buffer.from('1f8b08', 'hex') },
  zstd: { at: 0, bytes: Buffer.from('28b52ffd', 'hex') },
  PGDMP: { at: 0, bytes: Buffer.from('PGDMP') },
  ustar: { at: 257, bytes: Buffer.from('ustar') },
  sqlite: { at: 0, bytes: Buffer.from('SQLite format 3\0') },
  bzip2: { at: 0, bytes: Buffer.from('BZh') },
  xz: { at: 0, bytes: Buffer.from('fd377a585a00', 'hex') },
};
/** Minimum evidence for a match. At 24 bits, 1 in 16 million wrong keys passes by chance. */
const ENOUGH_BITS = 24;
const TEXT_BYTES = 24;

/**
 * @param head start of the plaintext, without padding if it is the complete plaintext
 * @param paddingBits bits of evidence from valid padding: about 8, or 0 for stream modes
 */
export function judgePlaintext(
  head: Buffer,
  wanted: { magic?: string | undefined; plain_sha256?: string | undefined },
  whole: boolean,
  paddingBits: number,
): SampleVerdict {
  if (head.length === 0) return sampleRefused('the sample contains no data');
  if (wanted.plain_sha256 !== undefined) return judgeDigest(head, wanted.plain_sha256, whole);
  if (wanted.magic !== undefined) return judgeMagic(head, wanted.magic, paddingBits);
  const known = Object.keys(MAGIC).find((name) => startsWith(head, name));
  if (known !== undefined) return sampleOpened('structural', `the plaintext has a ${known} header`);
  if (isText(head)) return sampleOpened('structural', 'the plaintext is readable text');
  return sampleUndecided(
    'the plaintext has no recognisable format, so 1 in 200 wrong keys would pass: set `magic` or `plain_sha256`',
  );
}

function judgeDigest(plain: Buffer, sha256: string, whole: boolean): SampleVerdict {
  if (!whole) return sampleUndecided('the sample is too large for a digest comparison');
  const digest = createHash('sha256').update(plain).digest('hex');
  return digest === sha256.replace(/^sha256:/u, '')
    ? sampleOpened('authenticated', 'the plaintext matches the recorded digest')
    : sampleRefused('the plaintext does not match the recorded digest');
}

function judgeMagic(head: Buffer, magic: string, paddingBits: number): SampleVerdict {
  const bits = magicBytes(magic).bytes.length * 8 + paddingBits;
  if (!startsWith(head, magic)) return sampleRefused(`the plaintext does not have a ${magic} header`);
  return bits >= ENOUGH_BITS
    ? sampleOpened('structural', `the plaintext has a ${magic} header`)
    : sampleUndecided(`${magic} is too short to detect a wrong key`);
}

function startsWith(head: Buffer, magic: string): boolean {
  const { at, bytes } = magicBytes(magic);
  return head.subarray(at, at + bytes.length).equals(bytes);
}

function magicBytes(magic: string): { at: number; bytes: Buffer } {
  return MAGIC[magic] ?? { at: 0, bytes: Buffer.from(magic.replace(/^hex:/u, ''), 'hex') };
}

/** Requires at least 24 leading bytes of printable ASCII, which happens by chance 1 in 10 billion times. */
function isText(head: Buffer): boolean {
  return (
    head.length >= TEXT_BYTES &&
    head
      .subarray(0, 256)
      .every((byte) => (byte >= 0x20 && byte < 0x7f) || byte === 0x0a || byte === 0x0d || byte === 0x09)
  );
}

const STRENGTHS: readonly KeyTestStrength[] = ['none', 'structural', 'authenticated'];

/** Every sample must decrypt, and an empty list fails. The overall strength is that of the weakest sample. */
export function toKeyTestResult(verdicts: readonly SampleVerdict[]): Omit<KeyTestResult, 'sample_sha256'> {
  const samples = verdicts.length;
  const opened = verdicts.filter(({ opens }) => opens === true).length;
  if (samples === 0)
    return {
      verdict: 'refused',
      strength: 'none',
      detail: 'no sample is available to test the key against',
      samples,
      opened,
    };
  const worst = verdicts.find(({ opens }) => opens === false) ?? verdicts.find(({ opens }) => opens === null);
  if (worst !== undefined) {
    const detail =
      samples === 1 ? worst.detail : `${samples - opened} of ${samples} samples were not decrypted: ${worst.detail}`;
    return { verdict: worst.opens === false ? 'refused' : 'cannot-tell', strength: 'none', detail, samples, opened };
  }
  const strength = STRENGTHS.find((one) => verdicts.some((verdict) => verdict.strength === one)) ?? 'none';
  return { verdict: 'opens', strength, detail: verdicts[0]?.detail ?? '', samples, opened };
}
