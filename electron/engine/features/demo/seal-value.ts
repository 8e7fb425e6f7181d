/**
 * The shop encrypts stored values with AES-256-GCM, using the SHA-256 of the master key text as the key. The format is
 * `enc:v1:` followed by the base64url encoding of nonce (12 bytes), ciphertext and tag (16 bytes).
 */
import { createCipheriv, createDecipheriv, createHash, randomBytes } from 'node:crypto';
import { EngineError } from '../../../contract/errors.ts';

const PREFIX = 'enc:v1:';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

function dataKey(masterKey: Uint8Array): Buffer {
  return createHash('sha256').update(masterKey).digest();
}

export function sealValue(plain: string, masterKey: Uint8Array): string {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv('aes-256-gcm', dataKey(masterKey), nonce);
  const body = Buffer.concat([nonce, cipher.update(plain, 'utf8'), cipher.final(), cipher.getAuthTag()]);
  return PREFIX + body.toString('base64url');
}

/**
 * Returns the plaintext.
 * @throws EngineError `bad` if the key is wrong or the value was modified.
 */
export function openValue(sealed: string, masterKey: Uint8Array): Buffer {
  const body = sealed.startsWith(PREFIX) ? Buffer.from(sealed.slice(PREFIX.length), 'base64url') : Buffer.alloc(0);
  if (body.length < NONCE_BYTES + TAG_BYTES)
    throw new EngineError(
      'refused',
      'The stored value is not encrypted: expected the prefix enc:v1: and at least 28 bytes.',
      { hint: 'Check that the value comes from the correct column.' },
    );
  const decipher = createDecipheriv('aes-256-gcm', dataKey(masterKey), body.subarray(0, NONCE_BYTES));
  decipher.setAuthTag(body.subarray(body.length - TAG_BYTES));
  try {
    return Buffer.concat([decipher.update(body.subarray(NONCE_BYTES, body.length - TAG_BYTES)), decipher.final()]);
  } catch (cause) {
    throw new EngineError('bad', 'The master key does not decrypt the stored value.', {
      hint: 'Use the key that encrypted the value. The key may have been rotated since then.',
      cause,
    });
  }
}
