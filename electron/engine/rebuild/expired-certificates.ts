/** Reports the certificates that have expired since the snapshot. Production is lost, so they are renewed on the new site. */
import { HEALTH_CERTIFICATE, type RebuildFinding } from '../../contract/rebuild.ts';
import type { Snapshot } from '../../contract/snapshot.ts';
import { covers } from '../checks/readiness/judge-certificate.ts';
import { type ExpiredCertificate, findExpiredCertificates } from '../snapshots/checks/judge-tls.ts';
import { warning } from './findings.ts';
import { runtimeFacts } from '../runbooks/system-file/platforms/models.ts';
import { findValue, readValue } from '../runbooks/system-file/rebuild/rebuild-values.ts';
import type { RebuildContext } from './context.ts';

const MAX_CERTIFICATES = 5;
const TITLE_CHARACTERS = 200;

const locationOf = (snapshot: Snapshot, { path }: ExpiredCertificate): string =>
  runtimeFacts(snapshot).objects?.find((object) => object.path === path)?.id ?? path;

/** An earlier stage would install the expired certificate over a new one. */
export function describeRenewal(snapshot: Snapshot, certificate: ExpiredCertificate): string {
  const { path, key_path: keyPath } = certificate;
  const location = locationOf(snapshot, certificate);
  const files = keyPath === path ? `and its key in ${location}` : `in ${location} and its key in ${keyPath ?? ''}`;
  return `Once the application runs on the new site, put a new certificate ${files} there, and reload the service that uses it. An ACME client can renew it after the DNS change.`;
}

export async function checkCertificates(snapshot: Snapshot, now: number): Promise<RebuildFinding[]> {
  const expired = await findExpiredCertificates(snapshot, now);
  return expired.slice(0, MAX_CERTIFICATES).map((one) => {
    const text = one.in_data === null ? one.fault : `${one.fault} The backup may have a newer one.`;
    return warning('certificate', text, describeRenewal(snapshot, one));
  });
}

const checkedHostOf = ({ values }: RebuildContext): string =>
  URL.parse(readValue(values, 'health_url'))?.hostname.replace(/[[\]]/gu, '') ?? '';

export const isOfHealthCheck = (context: RebuildContext, { leaf }: ExpiredCertificate): boolean =>
  covers(leaf, checkedHostOf(context));

/** Returns action items. What the health check saw counts for more than the snapshot. */
export async function listRenewals(context: RebuildContext): Promise<string[]> {
  const snapshot = context.snapshot();
  const seen = findValue(context.values, HEALTH_CERTIFICATE);
  const expired = await findExpiredCertificates(snapshot, context.clock.now());
  const renewed = readValue(context.values, 'renewed_certificates').split('\n');
  const titles = expired
    .filter(({ path }) => !renewed.includes(path))
    .filter((one) => seen !== '' || !isOfHealthCheck(context, one))
    .slice(0, MAX_CERTIFICATES)
    .map((one) => `Renew the expired certificate for ${one.names[0] ?? ''} in ${locationOf(snapshot, one)}`);
  if (seen !== undefined && seen !== '' && !expired.some((one) => isOfHealthCheck(context, one)))
    titles.push(`Replace the certificate for ${checkedHostOf(context)}, which failed the health check`);
  return titles.map((title) => title.slice(0, TITLE_CHARACTERS));
}
