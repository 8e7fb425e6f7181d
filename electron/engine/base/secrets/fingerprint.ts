/** Verifies a secret against the fingerprint in a runbook. */
import { createHash, timingSafeEqual } from 'node:crypto';
import { EngineError } from '../../../contract/errors.ts';
import type { SecretHandle } from './secret.ts';

/**
 * Returns `sha256:` followed by the 64-digit hex SHA-256 of the exact bytes that tools receive.
 *
 * Put a fingerprint in a runbook only for generated keys. A user-chosen password can be brute-forced from its
 * fingerprint.
 */
export function secretFingerprint(secret: SecretHandle): string {
  return `sha256:${createHash('sha256').update(secret.bytes()).digest('hex')}`;
}

/** @param expected the fingerprint, with or without the `sha256:` prefix */
export function matchesFingerprint(secret: SecretHandle, expected: string): boolean {
  const wanted = Buffer.from(expected.replace(/^sha256:/u, '').toLowerCase());
  const actual = Buffer.from(secretFingerprint(secret).slice('sha256:'.length));
  return wanted.length === actual.length && timingSafeEqual(wanted, actual);
}

/**
 * @throws EngineError `bad` on a mismatch. The error omits the actual fingerprint, which would help to brute-force a
 * weak secret.
 */
export function requireFingerprint(secret: SecretHandle, expected: string): void {
  if (matchesFingerprint(secret, expected)) return;
  throw new EngineError(
    'bad',
    `The secret ${secret.name} from ${secret.source} does not match the SHA-256 fingerprint in the runbook.`,
    {
      hint: 'Use another source for the key, or check whether it was rotated after the runbook was written.',
    },
  );
}
