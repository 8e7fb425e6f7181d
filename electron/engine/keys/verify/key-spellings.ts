/** Alternative encodings in which a key may have been passed to the encrypting program. */
import { isUtf8 } from 'node:buffer';

/**
 * `ssss-split -x` treats a hex passphrase as a number, so its shares yield the raw bytes. Returns null if the secret is
 * text.
 */
export function hexOfBinaryKey(secret: Uint8Array): Buffer | null {
  const isText = isUtf8(secret) && secret.every((byte) => byte >= 0x20 || [0x09, 0x0a, 0x0d].includes(byte));
  return isText ? null : Buffer.from(Buffer.from(secret.buffer, secret.byteOffset, secret.length).toString('hex'));
}
