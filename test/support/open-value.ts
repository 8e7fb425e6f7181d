/** Decrypts what `sealValue` wrote, as the applications of the examples do. */
import { createDecipheriv, createHash } from 'node:crypto';

const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/** Throws if the key is wrong or the value was modified. */
export function openValue(sealed: string, masterKey: Uint8Array): Buffer {
  const body = Buffer.from(sealed.replace(/^enc:v1:/u, ''), 'base64url');
  const key = createHash('sha256').update(masterKey).digest();
  const decipher = createDecipheriv('aes-256-gcm', key, body.subarray(0, NONCE_BYTES));
  decipher.setAuthTag(body.subarray(-TAG_BYTES));
  return Buffer.concat([decipher.update(body.subarray(NONCE_BYTES, -TAG_BYTES)), decipher.final()]);
}
