/**
 * Builds the paths from a certificate to a trusted CA. There can be several if a CA was renewed with the same key or is
 * cross-signed. One valid path is enough, regardless of file order, as in all clients since OpenSSL 1.1.
 */
import type { X509Certificate } from 'node:crypto';
import { attempt } from '../../base/platform/attempt.ts';

/** These limits exceed any real chain, and bound the work that a malicious bundle can cause. */
const MAX_LENGTH = 10;
const MAX_PATHS = 200;

/**
 * Yields paths from the leaf to the trust anchor. Without anchors, a path ends at a self-signed certificate or at the
 * last available one.
 */
export function* certificatePaths(
  leaf: X509Certificate,
  others: readonly X509Certificate[],
  anchors: readonly X509Certificate[],
): Generator<readonly X509Certificate[]> {
  const pool = [...new Map([...anchors, ...others].map((one) => [one.fingerprint256, one])).values()];
  const trusted = new Set(anchors.map((one) => one.fingerprint256));
  let found = 0;
  function* extend(path: readonly X509Certificate[]): Generator<readonly X509Certificate[]> {
    const last = path.at(-1) ?? leaf;
    const isTrusted = trusted.has(last.fingerprint256);
    // Above a trusted certificate, only follow trusted ones. An untrusted issuer must not invalidate the path.
    const issuers = isSelfIssued(last)
      ? []
      : pool.filter(
          (one) =>
            (!isTrusted || trusted.has(one.fingerprint256)) &&
            !path.includes(one) &&
            one.fingerprint256 !== leaf.fingerprint256 &&
            issued(one, last),
        );
    if (issuers.length === 0 && (isTrusted || (trusted.size === 0 && path.length > 1))) {
      found += 1;
      yield path;
    }
    if (path.length < MAX_LENGTH) for (const issuer of issuers) if (found < MAX_PATHS) yield* extend([...path, issuer]);
  }
  yield* extend([leaf]);
}

function issued(issuer: X509Certificate, subject: X509Certificate): boolean {
  return subject.checkIssued(issuer) && (issuer.ca || isOldRoot(issuer)) && hasSigned(issuer, subject);
}

function hasSigned(issuer: X509Certificate, subject: X509Certificate): boolean {
  // `verify` throws if the key type does not match the signature algorithm.
  return attempt(() => subject.verify(issuer.publicKey)) ?? false;
}

export function isSelfIssued(one: X509Certificate): boolean {
  return one.checkIssued(one);
}

/** X.509 v1 certificates have no CA flag. Roots from the 1990s use v1 and are still accepted. */
function isOldRoot(one: X509Certificate): boolean {
  return isSelfIssued(one) && contentOf(contentOf(one.raw))[0] !== 0xa0; // Only the version field has this tag, and v1 omits it.
}

/** Returns the bytes after a DER element's tag and length. */
function contentOf(der: Buffer): Buffer {
  const first = der[1] ?? 0;
  return der.subarray(2 + (first < 0x80 ? 0 : first & 0x7f));
}
