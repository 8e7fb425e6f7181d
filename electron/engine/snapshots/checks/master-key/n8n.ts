/** n8n encrypts the JSON of a credential as `openssl enc -aes-256-cbc -md md5 -base64` does. */
import { createDecipheriv, hash, hkdfSync } from 'node:crypto';
import { attempt, parseJson } from '../../../base/platform/attempt.ts';
import { isRecord } from '../../../base/files/plain-data.ts';
import { deriveOpensslKey, SALT_HEADER_BYTES } from '../../../keys/verify/test-cbc.ts';
import type { Scheme } from './scheme.ts';

const CIPHER = { kind: 'openssl-enc', cipher: 'aes-256-cbc', kdf: 'bytes-to-key', digest: 'md5' } as const;

export const N8N: Scheme = {
  name: 'n8n',
  needsColumn: true,
  shape: /^U2FsdGVkX1[A-Za-z\d+/]+={0,2}$/u,
  isCertain: () => true,
  prepare: (secret) => (value) => {
    const bytes = Buffer.from(value, 'base64');
    const { key, iv } = deriveOpensslKey(CIPHER, Buffer.from(secret.value), bytes.subarray(8, SALT_HEADER_BYTES));
    const decipher = createDecipheriv(CIPHER.cipher, key, iv);
    const plain = attempt(() => Buffer.concat([decipher.update(bytes.subarray(SALT_HEADER_BYTES)), decipher.final()]));
    return isRecord(parseJson(plain?.toString('utf8') ?? ''));
  },
};

/**
 * With key rotation, a credential starts with the id of a data key, and the master key only encrypts those keys. Each is
 * stored as a version byte, 32 bytes of salt, the GCM tag and 64 bytes of ciphertext.
 */
export const N8N_DATA_KEY: Scheme = {
  name: 'n8n',
  needsColumn: true,
  sharesColumn: true,
  shape: /^A[Q-Za-f][A-Za-z\d+/]{149}=$/u,
  isCertain: () => true,
  prepare: (secret) => (value) => {
    const bytes = Buffer.from(value, 'base64');
    const wrappingKey = hash('sha256', secret.value, 'buffer');
    const derived = Buffer.from(hkdfSync('sha256', wrappingKey, bytes.subarray(1, 33), 'n8n-encryption-v1', 44));
    const decipher = createDecipheriv('aes-256-gcm', derived.subarray(0, 32), derived.subarray(32));
    decipher.setAuthTag(bytes.subarray(33, 49));
    decipher.update(bytes.subarray(49)).fill(0);
    return attempt(() => decipher.final()) !== null;
  },
};
