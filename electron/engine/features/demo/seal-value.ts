/**
 * The sample data encrypts stored values with AES-256-GCM, using the SHA-256 of the master key text as the key. The format is
 * `enc:v1:` followed by the base64url encoding of nonce (12 bytes), ciphertext and tag (16 bytes).
 */
import { createCipheriv, createHash, randomBytes } from 'node:crypto';

const PREFIX = 'enc:v1:';
const NONCE_BYTES = 12;

function dataKey(masterKey: Uint8Array): Buffer {
  return createHash('sha256').update(masterKey).digest();
}

export function sealValue(plain: string, masterKey: Uint8Array): string {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv('aes-256-gcm', dataKey(masterKey), nonce);
  const body = Buffer.concat([nonce, cipher.update(plain, 'utf8'), cipher.final(), cipher.getAuthTag()]);
  return PREFIX + body.toString('base64url');
}
