/** Guesses how a value was encrypted from the way that it is written. */
import type { z } from 'zod';
import type { KnownAnswer } from '../../../../contract/known-answer.ts';

export function likelyCiphers(stored: string, key: Uint8Array): z.input<typeof KnownAnswer>[] {
  if (stored.startsWith('gAAAA')) return [{ kind: 'fernet' }];
  if (stored.startsWith('U2FsdGVkX1')) {
    const openssl = { kind: 'openssl-enc', encoding: 'base64' } as const;
    return [{ ...openssl, kdf: 'bytes-to-key', digest: 'md5' }, openssl, { ...openssl, kdf: 'bytes-to-key' }];
  }
  const prefix = /^(?:0x(?=[\dA-F]+$)|(?:[a-z]{1,8}\d?:){1,2})/u.exec(stored)?.[0];
  const body = stored.slice(prefix?.length);
  const encoding = /^(?:\\x)?[\da-f]+$/iu.test(body) ? 'hex' : /[-_]/u.test(body) ? 'base64url' : 'base64';
  const written = key.length === 64 ? 'hex' : key.length === 44 ? 'base64' : 'raw';
  return (['aes-256-gcm', 'chacha20-poly1305'] as const).flatMap((alg) =>
    ['nonce:12,ct,tag:16', 'nonce:12,tag:16,ct'].flatMap((layout) =>
      ([{ encoding: written }, { kdf: 'sha256' }] as const).map((derived) => ({
        kind: 'aead' as const,
        alg,
        encoding,
        prefix,
        layout,
        key: derived,
      })),
    ),
  );
}
