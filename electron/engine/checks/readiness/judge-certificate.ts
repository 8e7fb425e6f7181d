/** Checks the names, the purpose and the chain of a server certificate. */
import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { basename } from 'node:path';
import type { ProbeOf } from '../../../contract/check.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { certificatePaths, isSelfIssued } from './certificate-paths.ts';
import { validityFault, validityOf } from './certificates.ts';

/**
 * Electron's BoringSSL cannot read RSA-PSS, Ed448, Brainpool or secp256k1 keys, but that does not make them invalid.
 */
export function requireKnownKeys(certificates: readonly X509Certificate[]): void {
  const unknown = certificates.find((one) => attempt(() => one.publicKey) === null);
  if (unknown !== undefined)
    throw new InconclusiveError(
      'unsupported',
      `The key of certificate "${nameOf(unknown)}" cannot be read here, so it was not checked. The command line supports more key types than the window. To check it there, run: blackstart ready`,
    );
}

/** Returns the first certificate, unless it is a CA and the file contains exactly one non-CA certificate. */
export function serverCertificate(own: readonly X509Certificate[]): X509Certificate | undefined {
  const servers = own.filter((one) => !one.ca);
  return own[0]?.ca === true && servers.length === 1 ? servers[0] : own[0];
}

/** Matches only subject alternative names, as modern clients do. The common name is ignored. */
export function covers(leaf: X509Certificate, name: string): boolean {
  return isIP(name) === 0 ? leaf.checkHost(name, { subject: 'never' }) !== undefined : leaf.checkIP(name) !== undefined;
}

/** A certificate without extended key usage is valid for all purposes. The last OID is anyExtendedKeyUsage. */
export function isForServers({ keyUsage }: X509Certificate): boolean {
  const purposes: readonly string[] | undefined = keyUsage;
  return (
    purposes === undefined ||
    purposes.length === 0 ||
    ['1.3.6.1.5.5.7.3.1', '2.5.29.37.0'].some((purpose) => purposes.includes(purpose))
  );
}

interface ChainVerdict {
  fault: string | null;
  /** A warning for a valid chain that some clients reject. */
  note: string | null;
}

/**
 * One valid path is enough. Every certificate in it must be current, because an expired intermediate also breaks the
 * service.
 */
export async function judgeChain(
  leaf: X509Certificate,
  others: X509Certificate[],
  anchors: X509Certificate[],
  probe: Pick<ProbeOf<'tls'>, 'ca' | 'min_validity'>,
  now: number,
): Promise<ChainVerdict> {
  if (anchors.length === 0 && others.every((one) => one === leaf)) return { fault: null, note: null };
  const { brokenPathRule: brokenRule, outdatedAlgorithm: outdatedPart } = await import('./certificate-rules.ts');
  const faults: string[] = [];
  let note: string | null = null;
  for (const path of certificatePaths(leaf, others, anchors)) {
    const late = path
      .slice(1)
      .map((issuer) => validityFault(`Issuer "${nameOf(issuer)}"`, validityOf(issuer, now), now, probe.min_validity))
      .find((one) => one !== null);
    const fault = late ?? brokenRule(path);
    const end = path.at(-1) ?? leaf;
    if (fault !== null) faults.push(`${fault}.`);
    else if (anchors.length === 0 || isSelfIssued(end)) {
      const outdated = outdatedPart(path);
      if (outdated === null) return { fault: null, note: null };
      note ??= `${outdated}, which modern browsers and libraries reject.`;
    } else
      note ??= `${basename(probe.ca ?? '')} contains no root certificate, only "${nameOf(end)}". Programs that use OpenSSL, such as Python and Node, also require the root.`;
  }
  if (note !== null) return { fault: null, note };
  return {
    note,
    fault:
      faults[0] ??
      `The certificate was not issued by ${probe.ca === undefined ? 'the given chain' : basename(probe.ca)}: no valid certificate path was found.`,
  };
}

const nameOf = (one: X509Certificate): string => one.subject.replaceAll('\n', ', ');
