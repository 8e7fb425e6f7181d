/** Maps object store errors to messages. Only faults of the object itself are left to the check. */
import { z } from 'zod';
import { InconclusiveError } from '../../core/outcome.ts';

/** The shape of S3 client errors. Network errors have a `code` instead of `$metadata`. */
const Fault = z.looseObject({
  name: z.string().default('Error'),
  message: z.string().default(''),
  code: z.unknown().optional(),
  $metadata: z.looseObject({ httpStatusCode: z.number().optional() }).optional(),
});

const UNREACHABLE =
  /^(?:ECONNREFUSED|ECONNRESET|ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|ENETUNREACH|ETIMEDOUT|EPIPE|EHOSTDOWN|ENETDOWN|EADDRNOTAVAIL|ECONNABORTED|ERR_PROXY_TUNNEL|UND_ERR_.*)$/u;
export const UNTRUSTED = /CERT|SSL|TLS|SELF_SIGNED|UNABLE_TO|ALTNAME|DEPTH_ZERO/u;
const CREDENTIALS =
  /^(?:InvalidAccessKeyId|SignatureDoesNotMatch|ExpiredToken|InvalidToken|TokenRefreshRequired|AuthFailure|InvalidSecurity|ExpiredTokenException)$/u;

/** A missing bucket is a result about the backup, not an access error. */
export class NoSuchBucket extends Error {
  override readonly name = 'NoSuchBucket';
}

/** Extracts the store's error name and HTTP status, if present. */
export function toS3Fault(thrown: unknown): { name: string; status: number | null; code: string; message: string } {
  const inner: unknown = thrown instanceof AggregateError ? thrown.errors[0] : thrown;
  const parsed = Fault.safeParse(inner);
  const fault = parsed.success ? parsed.data : { name: 'Error', message: String(thrown) };
  const cause =
    inner instanceof Error && inner.cause !== undefined && inner.cause !== inner ? toS3Fault(inner.cause).code : '';
  const code = 'code' in fault && typeof fault.code === 'string' ? fault.code : cause;
  return {
    name: inner instanceof Error ? inner.name : fault.name,
    status: ('$metadata' in fault ? fault.$metadata?.httpStatusCode : undefined) ?? null,
    code,
    message: inner instanceof Error ? inner.message : fault.message,
  };
}

/** Returns true if the connection failed or was dropped, so the state of the service is unknown. */
export function isUnreachable(code: string): boolean {
  return UNREACHABLE.test(code);
}

/** Returns true if there was no response, so a retry may succeed. */
export function isBrokenConnection(thrown: unknown): boolean {
  const { name, code, status } = toS3Fault(thrown);
  return (
    UNREACHABLE.test(code) ||
    /^(?:TimeoutError|RequestTimeout)$/u.test(name) ||
    (status === null &&
      /socket hang up|aborted|premature close|ERR_STREAM_PREMATURE_CLOSE/iu.test(
        `${code} ${thrown instanceof Error ? thrown.message : ''}`,
      )) ||
    (status !== null && status >= 500)
  );
}

function describeTlsFault(where: string, code: string, message: string): string {
  // Node appends advice about its own command line, which does not apply to Blackstart.
  const cause = message.replace(/;.*--use-system-ca.*$/su, '').trim();
  return /SELF_SIGNED|UNABLE_TO|UNTRUSTED/u.test(code)
    ? `${where} has a TLS certificate that this laptop does not trust (${cause}). If a private CA issued it, specify the CA certificate with --ca FILE, the field ca of the backup, or AWS_CA_BUNDLE.`
    : `${where} could not be reached over TLS: ${cause}. Check the endpoint, and the host name and expiry date of its certificate.`;
}

/**
 * Rethrows an S3 error with a user-facing message.
 * @param where Display name of the store.
 * @param what Description of the request.
 */
export function throwS3Fault(thrown: unknown, where: string, what: string): never {
  if (thrown instanceof InconclusiveError || thrown instanceof NoSuchBucket) throw thrown;
  const { name, status, code, message } = toS3Fault(thrown);
  if (name === 'NoSuchBucket') throw new NoSuchBucket(message);
  if (UNTRUSTED.test(code)) throw new InconclusiveError('tls', describeTlsFault(where, code, message), { code });
  if (UNREACHABLE.test(code))
    throw new InconclusiveError('unreachable', `${where} is unreachable (${code}).`, { code });
  const fault = (reason: string, summary: string) => new InconclusiveError(reason, summary, { code: name });
  if (name === 'TimeoutError' || (status === null && /socket hang up|premature close/iu.test(message)))
    throw fault('unreachable', `${where} timed out.`);
  if (CREDENTIALS.test(name))
    throw fault('credentials', `${where} rejected the credentials (${name}). Check or renew them.`);
  if (name === 'AuthorizationHeaderMalformed')
    throw fault(
      'region',
      `${where} expects a different region (${message.slice(0, 200)}). Set it with --region, \`region\` in the check, or AWS_REGION.`,
    );
  if (name === 'RequestTimeTooSkewed')
    throw fault('clock', `${where} rejected the request because this laptop's clock is wrong.`);
  if (name === 'InvalidObjectState')
    throw fault(
      'archived',
      `The object is in archive storage (${what}). It must be retrieved first, which takes hours.`,
    );
  if (status === 403 || status === 401 || name === 'AccessDenied')
    throw fault('denied', `${where} denied access: ${what} (${name}). The credentials lack a required permission.`);
  if (status !== null && status >= 500)
    throw fault('server-error', `${where} returned a server error (${status} ${name}). Try again later.`);
  const answer = `${status === null ? '' : `${status} `}${name}: ${message.slice(0, 200)}`;
  throw fault('not-understood', `${where} returned an unexpected response to "${what}" (${answer}).`);
}
