/** Tests a key against AES-GCM and ChaCha20-Poly1305 samples using the authentication tag. */
import { createDecipheriv, type DecipherChaCha20Poly1305, type DecipherGCM } from 'node:crypto';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { decodeStrictly, layoutProblem, splitLayout } from './decode.ts';
import { deriveKey } from './derive-key.ts';
import { type SampleVerdict, judgePlaintext, sampleOpened, sampleRefused, sampleUndecided } from './judge-plain.ts';
import type { EncryptedSample } from './sample.ts';

export type Aead = Extract<KnownAnswer, { kind: 'aead' }>;

export const KEY_BYTES = { 'aes-128-gcm': 16, 'aes-192-gcm': 24, 'aes-256-gcm': 32, 'chacha20-poly1305': 32 } as const;
/** NIST SP 800-38D requires at least 96 bits for general use. */
const STRONG_TAG_BYTES = 12;

/** Succeeds only if the authentication tag is valid and the plaintext matches its recorded digest, if any. */
export function testAead(answer: Aead, secret: Buffer, sample: EncryptedSample): SampleVerdict {
  const problem = layoutProblem(answer.layout, ['nonce', 'ct', 'tag']) ?? weakTag(answer.layout);
  if (problem !== null) return sampleUndecided(problem);
  const plain = openAeadSample(answer, secret, sample.head);
  if (typeof plain === 'string') return sampleRefused(plain);
  if (answer.plain_sha256 === undefined)
    return sampleOpened('authenticated', 'the key decrypts the sample and the authentication tag matches');
  return judgePlaintext(plain, { plain_sha256: answer.plain_sha256 }, true, 0);
}

/** Returns the plaintext of one encrypted value, or an error message. */
export function openAeadSample(answer: Aead, secret: Buffer, stored: Buffer): Buffer | string {
  const parts = aeadParts(answer, stored);
  if (typeof parts === 'string') return parts;
  const key = deriveKey(secret, answer.key, KEY_BYTES[answer.alg], parts.salt);
  if (typeof key === 'string') return key;
  const plain = openAead(answer, key, parts);
  key.fill(0);
  return plain ?? 'the key does not decrypt the sample: authentication tag mismatch';
}

function weakTag(layout: string): string | null {
  const bytes = Number(/(?:^|,)\s*tag:(\d+)/u.exec(layout)?.[1] ?? 0);
  return bytes < STRONG_TAG_BYTES ? `a ${bytes}-byte tag is too short to verify the key` : null;
}

interface AeadParts {
  nonce: Buffer;
  ct: Buffer;
  tag: Buffer;
  salt: Buffer | undefined;
}

/** Splits the sample into its fields, or returns an error message. */
export function aeadParts(answer: Aead, stored: Buffer): AeadParts | string {
  let value = stored;
  if (answer.prefix !== undefined) {
    const prefix = Buffer.from(answer.prefix, 'utf8');
    const start =
      answer.encoding === undefined || answer.encoding === 'raw' ? 0 : stored.findIndex((byte) => byte > 0x20);
    if (start < 0 || !stored.subarray(start, start + prefix.length).equals(prefix))
      return `the sample does not start with "${answer.prefix}"`;
    value = stored.subarray(start + prefix.length);
  }
  const bytes = decodeStrictly(value, answer.encoding ?? 'raw');
  if (bytes === null) return `the sample is not valid ${answer.encoding ?? 'raw'}`;
  const parts = splitLayout(bytes, answer.layout);
  const nonce = parts?.get('nonce');
  const ct = parts?.get('ct');
  const tag = parts?.get('tag');
  if (nonce === undefined || ct === undefined || tag === undefined)
    return `the sample (${bytes.length} bytes) is too short for layout ${answer.layout}`;
  return { nonce, ct, tag, salt: parts?.get('salt') };
}

export function createAeadDecipher(
  answer: Aead,
  key: Buffer,
  parts: AeadParts,
): DecipherGCM | DecipherChaCha20Poly1305 {
  const decipher =
    answer.alg === 'chacha20-poly1305'
      ? createDecipheriv(answer.alg, key, parts.nonce, { authTagLength: parts.tag.length })
      : createDecipheriv(answer.alg, key, parts.nonce, { authTagLength: parts.tag.length });
  if (answer.aad !== undefined) decipher.setAAD(Buffer.from(answer.aad, 'utf8'), { plaintextLength: parts.ct.length });
  return decipher;
}

/** Returns null if the tag does not match. */
function openAead(answer: Aead, key: Buffer, parts: AeadParts): Buffer | null {
  try {
    const decipher = createAeadDecipher(answer, key, parts);
    decipher.setAuthTag(parts.tag);
    return Buffer.concat([decipher.update(parts.ct), decipher.final()]);
  } catch {
    return null; // node:crypto only reports a tag mismatch by throwing.
  }
}
