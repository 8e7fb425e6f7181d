import type { ProbeResult } from '../../../contract/readiness.ts';
import type { Keychain } from '../../base/secrets/keychain.ts';

const LACKS_CREDENTIALS = /^(?:secret-missing|credentials(?:-missing)?|login|denied)$/u;

/** Returns a sentence about the locked credential store, if that explains why a check has no result. */
export function findStoreLock({ outcome, evidence }: ProbeResult, keychain: Keychain | undefined): string | null {
  const { reason } = evidence;
  const lacksCredentials = outcome === 'unknown' && typeof reason === 'string' && LACKS_CREDENTIALS.test(reason);
  return (lacksCredentials ? keychain?.describeLock?.() : null) ?? null;
}
