/**
 * The ways from a certificate to an authority that is trusted. There may be several: an authority was renewed with the same key, or another
 * one vouches for it as well. One that holds is enough, whatever the order of the files, as for every client since OpenSSL 1.1.
 */
import type { X509Certificate } from 'node:crypto';
import { attempt } from '../../base/platform/attempt.ts';

/** More than any chain in use; a bundle made to keep us busy ends here. */
const LONGEST = 10;
const MOST_PATHS = 200;

/** Leaf first, trusted one last. Without anchors every certificate that signed itself is one, or else the last that is there. */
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
    // above a trusted one only trusted ones count: a stranger's certificate cannot take the trust away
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
    if (path.length < LONGEST) for (const issuer of issuers) if (found < MOST_PATHS) yield* extend([...path, issuer]);
  }
  yield* extend([leaf]);
}

function issued(issuer: X509Certificate, subject: X509Certificate): boolean {
  return subject.checkIssued(issuer) && (issuer.ca || isOldRoot(issuer)) && hasSigned(issuer, subject);
}

function hasSigned(issuer: X509Certificate, subject: X509Certificate): boolean {
  // throws for keys of another kind than the signature
  return attempt(() => subject.verify(issuer.publicKey)) ?? false;
}

export function isSelfIssued(one: X509Certificate): boolean {
  return one.checkIssued(one);
}

/** Version 1 has no field that says "authority"; roots of the nineties are of it, and are accepted. */
function isOldRoot(one: X509Certificate): boolean {
  return isSelfIssued(one) && contentOf(contentOf(one.raw))[0] !== 0xa0; // the version is the only field with this tag, and version 1 leaves it out
}

/** What stands behind the tag and the length of a DER element. */
function contentOf(der: Buffer): Buffer {
  const first = der[1] ?? 0;
  return der.subarray(2 + (first < 0x80 ? 0 : first & 0x7f));
}
