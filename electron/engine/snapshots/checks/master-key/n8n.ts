/** n8n encrypts the JSON of a credential as `openssl enc -aes-256-cbc -md md5 -base64` does. */
import { createDecipheriv } from 'node:crypto';
import { attempt, parseJson } from '../../../base/platform/attempt.ts';
import { isRecord } from '../../../base/files/plain-data.ts';
import { deriveOpensslKey, SALT_HEADER_BYTES } from '../../../keys/verify/prove-cbc.ts';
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
