/** Checks CA path length and name constraints (RFC 5280, 4.2.1.9 and 4.2.1.10). */
import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { AltName, BasicConstraints, Certificate, NameConstraints, type GeneralName, type GeneralSubtree } from 'pkijs';
import { z } from 'zod';

/** The name types that are checked. Email and directory names are irrelevant for a server. */
const DNS = 2;
const IP = 7;
const OctetString = z.object({ valueBlock: z.object({ valueHexView: z.instanceof(Uint8Array) }) });

/**
 * @param path Ordered leaf first.
 * @returns A description of the first violated constraint, or null.
 */
export function brokenPathRule(path: readonly X509Certificate[]): string | null {
  const [leaf, ...issuers] = path.map((one) => Certificate.fromBER(new Uint8Array(one.raw).buffer));
  if (leaf === undefined) return null;
  const names = extensionsOf(leaf, AltName).flatMap(({ altNames }) => altNames);
  for (const [below, issuer] of issuers.entries()) {
    const who = `Issuer "${(path[below + 1]?.subject ?? '').replaceAll('\n', ', ')}"`;
    const most = extensionsOf(issuer, BasicConstraints)
      .map(({ pathLenConstraint }) => pathLenConstraint)
      .find((length) => typeof length === 'number');
    const between = issuers.slice(0, below).filter((one) => !one.subject.isEqual(one.issuer)).length;
    if (most !== undefined && between > most)
      return `${who} has more intermediate CAs below it than its path length constraint allows`;
    for (const { permittedSubtrees = [], excludedSubtrees = [] } of extensionsOf(issuer, NameConstraints)) {
      const refused = names.find(
        (name) => excludedSubtrees.some(({ base }) => isInSubtree(name, base)) || !isPermitted(name, permittedSubtrees),
      );
      if (refused !== undefined)
        return `${who} is not permitted to issue certificates for ${formatGeneralName(refused)}`;
    }
  }
  return null;
}

/** OIDs of the RSA, ECDSA and DSA signature algorithms that use MD5 or SHA-1. */
const FORGEABLE: ReadonlySet<string> = new Set([
  '1.2.840.113549.1.1.4',
  '1.2.840.113549.1.1.5',
  '1.2.840.10045.4.1',
  '1.2.840.10040.4.3',
]);
const MIN_RSA_BITS = 2048;

/**
 * Returns the reason why modern clients reject a formerly valid path, or null. A root's own signature is ignored,
 * because the root is trusted directly.
 */
export function outdatedAlgorithm(path: readonly X509Certificate[]): string | null {
  for (const one of path) {
    const name = one === path[0] ? 'The certificate' : `Issuer "${one.subject.replaceAll('\n', ', ')}"`;
    const bits =
      one.publicKey.asymmetricKeyType === 'rsa'
        ? (one.publicKey.asymmetricKeyDetails?.modulusLength ?? MIN_RSA_BITS)
        : MIN_RSA_BITS;
    if (bits < MIN_RSA_BITS) return `${name} has a ${bits}-bit key`;
    if (
      !one.checkIssued(one) &&
      FORGEABLE.has(Certificate.fromBER(new Uint8Array(one.raw).buffer).signatureAlgorithm.algorithmId)
    )
      return `${name} is signed with SHA-1 or MD5`;
  }
  return null;
}

function extensionsOf<T>(certificate: Certificate, kind: abstract new (...parts: never[]) => T): T[] {
  return (certificate.extensions ?? [])
    .map(({ parsedValue }: { parsedValue?: unknown }) => parsedValue)
    .filter((value): value is T => value instanceof kind);
}

/** A name type without constraints is always permitted. */
function isPermitted(name: GeneralName, subtrees: readonly GeneralSubtree[]): boolean {
  const ofKind = subtrees.filter(({ base }) => base.type === name.type);
  return ofKind.length === 0 || ![DNS, IP].includes(name.type) || ofKind.some(({ base }) => isInSubtree(name, base));
}

function isInSubtree(name: GeneralName, base: GeneralName): boolean {
  if (name.type !== base.type) return false;
  if (name.type === IP) return inRange(bytesOf(name), bytesOf(base));
  if (name.type !== DNS) return false;
  const own = String(name.value).toLowerCase();
  const suffix = String(base.value).toLowerCase();
  return suffix === '' || own === suffix || own.endsWith(suffix.startsWith('.') ? suffix : `.${suffix}`);
}

/** `range` is an address followed by a mask of the same length. */
function inRange(address: Uint8Array, range: Uint8Array): boolean {
  return (
    range.length === address.length * 2 &&
    address.every(
      (byte, index) =>
        (byte & (range[address.length + index] ?? 0)) === ((range[index] ?? 0) & (range[address.length + index] ?? 0)),
    )
  );
}

function bytesOf({ value }: GeneralName): Uint8Array {
  const read = OctetString.safeParse(value);
  return read.success ? read.data.valueBlock.valueHexView : new Uint8Array();
}

function formatGeneralName(name: GeneralName): string {
  const address = [...bytesOf(name)].join('.');
  return name.type === IP ? (isIP(address) === 0 ? "the certificate's IP address" : address) : String(name.value);
}
