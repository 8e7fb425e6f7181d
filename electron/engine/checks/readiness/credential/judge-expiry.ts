/** Checks that a credential with an expiry time stays valid for long enough. */
import type { ProbeOf } from '../../../../contract/check.ts';
import type { Evidence, ProbeResult } from '../../../../contract/readiness.ts';
import { z } from 'zod';
import { durationSeconds } from '../../../../contract/scalars.ts';
import { formatDuration } from '../../../../contract/wording.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { readCertificates, validityOf, validityFault } from '../certificates.ts';
import { fail, warn, pass } from '../../../backups/core/outcome.ts';
import type { ProbeContext } from '../probe.ts';

/** A credential check and the evidence collected so far. */
export interface CredentialCheck {
  probe: ProbeOf<'credential'>;
  context: ProbeContext;
  /** Absolute path of the credential file. */
  path: string;
  evidence: Evidence;
}

export interface ExpiringCredential {
  /** The subject of the message, for example "The token". */
  what: string;
  /** Unix time in milliseconds, or null if the expiry is unknown. */
  expiresMs: number | null;
  /** How to renew the credential, as a sentence without the final full stop. */
  advice?: string;
}

export function judgeExpiry(
  { what, expiresMs, advice }: ExpiringCredential,
  { probe, evidence, context }: CredentialCheck,
): ProbeResult {
  if (expiresMs === null) return warn(`${what} exists, but its expiry time is unknown.`, evidence);
  const left = Math.floor((expiresMs - context.clock.now()) / 1000);
  const found = { ...evidence, left_s: left };
  const renew = advice === undefined ? '' : ` ${advice}.`;
  if (left < 0) return fail(`${what} expired ${formatDuration(-left)} ago.${renew}`, found);
  const least = probe.min_validity === undefined ? 0 : durationSeconds(probe.min_validity);
  if (left < least)
    return fail(
      `${what} expires in ${formatDuration(left)}; at least ${formatDuration(least)} of validity is required.${renew}`,
      found,
    );
  return pass(`${what} is valid for another ${formatDuration(left)}.`, found);
}

/** Returns a JWT's `exp` claim as Unix time in milliseconds, or null if the token has none. */
export function tokenExpiry(token: string): number | null {
  const body = parseJson(Buffer.from(token.trim().split('.')[1] ?? '', 'base64url').toString('utf8'));
  const claims = z.looseObject({ exp: z.number() }).safeParse(body);
  return claims.success ? claims.data.exp * 1000 : null;
}

/** Checks only the first certificate in the file. The rest is its chain. */
export async function judgeCertificate(bytes: Buffer, check: CredentialCheck): Promise<ProbeResult> {
  const { probe, path, context } = check;
  const [certificate] = await readCertificates(bytes).catch(() => []);
  if (certificate === undefined) return fail(`${path} does not contain a certificate.`, check.evidence);
  const now = context.clock.now();
  const validity = validityOf(certificate, now);
  const evidence = { ...check.evidence, subject: certificate.subject, left_s: validity.left_s };
  const fault = validityFault('The certificate', validity, now, probe.min_validity);
  return fault === null
    ? pass(`The certificate is valid for another ${formatDuration(validity.left_s)}.`, evidence)
    : fail(`${fault}.`, evidence);
}
