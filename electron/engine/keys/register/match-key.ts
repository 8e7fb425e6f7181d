/** Identifies the enrolled version of a key that was not obtained from its custodians. */
import { testKey } from '../quorum/ask-quorum.ts';
import type { KeyToTry } from './backup-access.ts';
import { type RegisteredKey, currentGeneration } from './register-state.ts';
import { wholeFormat } from './verify.ts';

/** Checks the latest versions first, because each comparison costs about 0.5 s of scrypt. */
export async function findEnrolledVersion(
  keys: Iterable<RegisteredKey>,
  { secret, passphrase }: KeyToTry,
  options: { nodePath: string; signal: AbortSignal },
): Promise<{ key: string; version: number } | null> {
  const spellings = rawVariants(Buffer.from(secret));
  try {
    for (const { key, versions } of keys)
      for (const version of versions.filter(({ retired }) => retired === null).toReversed()) {
        const { scheme, commitment, secret_bytes: length } = currentGeneration(version).enrolled;
        const format = wholeFormat(scheme);
        const ways = format === 'raw' ? spellings.filter((one) => length === null || one.length === length) : [secret];
        for (const bytes of commitment === null ? [] : ways) {
          const verdict = await testKey({ format, bytes, passphrase }, { keyCommitment: commitment }, options);
          if (verdict.key.state === 'match') return { key, version: version.version };
        }
      }
    return null;
  } finally {
    for (const bytes of spellings) bytes.fill(0);
  }
}

/**
 * The secret that was split may have had a trailing newline, been decoded from hex or base64, or been just the identity line of an age
 * file.
 */
function rawVariants(secret: Buffer): Buffer[] {
  const text = secret.toString('latin1');
  const identity = /^AGE-SECRET-KEY-\S+/mu.exec(text)?.[0] ?? text;
  return [
    secret,
    Buffer.concat([secret, Buffer.from('\n')]),
    ...(/^(?:[\da-f]{2})+$/u.test(text) ? [Buffer.from(text, 'hex')] : []),
    ...(/^[\w+/-]{22,}={0,2}$/u.test(text) ? [Buffer.from(text, 'base64')] : []),
    ...(identity === text ? [] : [Buffer.from(identity), Buffer.from(`${identity}\n`)]),
  ];
}
