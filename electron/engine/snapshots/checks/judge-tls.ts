/** Checks the certificates that a system serves. A snapshot also contains CA bundles and replaced certificates. */
import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { RestoredTarget } from '../../../contract/check.ts';
import { type Snapshot, type SnapshotCertificate, TLS_PORTS } from '../../../contract/snapshot.ts';
import { DAY_S, formatRoughDuration, formatUtcDateTime, iso } from '../../../contract/wording.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { isSelfIssued } from '../../checks/readiness/certificate-paths.ts';
import { readCertificates, validityFault, validityOf } from '../../checks/readiness/certificates.ts';
import {
  covers,
  isForServers,
  judgeChain,
  requireKnownKeys,
  serverCertificate,
} from '../../checks/readiness/judge-certificate.ts';
import { failed, type Statement, notChecked, passed, rankOf, warned } from './statement.ts';
import { isRestored } from '../../runbooks/system-file/rebuild/restored-items.ts';
import { modelOf, runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import { isIngressController } from '../links/cluster-links.ts';

const NOT_NEEDED =
  'If TLS ends elsewhere, give the reason in the system’s settings (blackstart system set SYSTEM --not-needed tls=REASON).';

const HOST_IN_SUBJECT = /(?<=^CN=)[\w*-]+(?:\.[\w-]+)+$/gmu;

type Stored = SnapshotCertificate & { leaf: X509Certificate; all: X509Certificate[]; names: string[] };
type Subject = Pick<Snapshot, 'runtime' | 'certificates' | 'workloads' | 'data' | 'database_servers'>;

export interface TlsRequest {
  snapshot: Subject;
  targets: readonly RestoredTarget[];
  now: number;
}

/** @param requested The host names of the health check. Without any, every certificate that has a private key counts. */
export async function judgeTls(request: TlsRequest, requested: readonly string[]): Promise<Statement[]> {
  const stored = await readStored(request.snapshot);
  const servers = stored.filter((one) => isForServers(one.leaf) && one.names.length > 0);
  const own = servers.filter((one) => one.key_path !== null && !isInternal(one, request.snapshot));
  // A server's address only says how the health check reaches it. Users ask for the names in its certificates.
  const names = requested.filter((name) => isIP(name) === 0 || servers.some(({ leaf }) => covers(leaf, name)));
  const judgeName = async (name: string): Promise<Statement> => {
    const valid = servers.filter(({ leaf }) => covers(leaf, name));
    if (valid.length > 0) return judgeLatest(valid, name, stored, request);
    if (own.length === 0) return noCertificate(` for ${name}`, request.snapshot);
    const others = listSome([...new Set(own.flatMap((one) => one.names))]);
    return failed(`No stored certificate is valid for ${name}, only for ${others}. ${NOT_NEEDED}`);
  };
  // An Ingress says which hosts are served, so their certificates count as much as that of the health check.
  const { routes = [] } = runtimeFacts(request.snapshot);
  const served = routes
    .filter(
      ({ name, has_tls: hasTls }) =>
        hasTls && /^[\w.-]+$/u.test(name) && servers.some(({ leaf }) => covers(leaf, name)),
    )
    .map(({ name }) => name);
  if (names.length + served.length > 0) return Promise.all([...new Set([...names, ...served])].map(judgeName));
  if (own.length === 0) return [noCertificate('', request.snapshot)];
  const findings: Statement[] = [];
  for (const name of new Set(own.map((one) => one.names[0] ?? '')))
    findings.push(
      await judgeLatest(
        own.filter((one) => one.names.includes(name)),
        name,
        stored,
        request,
      ),
    );
  if (!findings.some(({ outcome }) => outcome === 'pass')) return findings;
  // Without a host name, a bad certificate next to a good one may be left over from another site.
  return findings.map((one) => (one.outcome === 'fail' ? { ...one, outcome: 'warn' } : one));
}

/** Returns true if the system has a certificate for its users, or publishes a port that is meant for HTTPS. */
export async function mayTerminateTls(snapshot: Subject): Promise<boolean> {
  const ports = snapshot.workloads.flatMap((workload) => (workload.is_running ? workload.ports : []));
  const hasPort = ports.some(({ port, inner_port: inner }) => TLS_PORTS.includes(port) || TLS_PORTS.includes(inner));
  // An ingress controller reads its certificates from the namespaces that it serves.
  if (hasPort && !isIngressController(snapshot)) return true;
  const stored = await readStored(snapshot);
  return stored.some((found) => isForServers(found.leaf) && found.key_path !== null && !isInternal(found, snapshot));
}

export type ExpiredCertificate = Stored & { fault: string };

/** Lists the served certificates that have expired, unless later ones have all their names. */
export async function findExpiredCertificates(snapshot: Subject, now: number): Promise<ExpiredCertificate[]> {
  const expired = (await findDueCertificates(snapshot, now)).filter(({ leaf }) => validityOf(leaf, now).left_s < 0);
  return expired.map((one) => {
    const date = formatUtcDateTime(iso(validityOf(one.leaf, now).to * 1000));
    return { ...one, fault: `The certificate for ${listSome(one.names)} expired on ${date}.` };
  });
}

export function isDueForRenewal(leaf: X509Certificate, now: number): boolean {
  const validity = validityOf(leaf, now);
  return validity.left_s < marginsOf(validity).warn;
}

/** Lists the served certificates that are due for renewal or have expired, unless later ones have all their names. */
export async function findDueCertificates(snapshot: Subject, now: number): Promise<Stored[]> {
  const own = (await readStored(snapshot)).filter(
    (one) => isForServers(one.leaf) && one.key_path !== null && !isInternal(one, snapshot),
  );
  return own.flatMap((one) => {
    const validity = validityOf(one.leaf, now);
    const later = own.filter(({ leaf }) => validityOf(leaf, now).to > validity.to);
    const names = one.names.filter(
      (name) => !later.some((other) => other.names.includes(name) || covers(other.leaf, name)),
    );
    return isDueForRenewal(one.leaf, now) && names.length > 0 ? { ...one, names } : [];
  });
}

function noCertificate(which: string, snapshot: Subject): Statement {
  const fix = modelOf(snapshot).texts.addCertificate;
  return notChecked('no-proof', `The snapshot has no certificate${which}. ${fix} ${NOT_NEEDED}`);
}

async function readStored({ certificates }: Subject): Promise<Stored[]> {
  const stored: Stored[] = [];
  for (const certificate of certificates) {
    const all = await readCertificates(Buffer.from(certificate.chain)).catch(() => []);
    const leaf = serverCertificate(all);
    const names = [...(leaf?.subjectAltName ?? '').matchAll(/(?:DNS|IP Address):([^,]+)/gu)].map(
      ([, name = '']) => name,
    );
    if (leaf !== undefined) stored.push({ ...certificate, leaf, all, names });
  }
  if (stored.some(({ names }) => names.length > 0)) return stored;
  // Samba and other services generate a certificate that only has a common name.
  return stored.map((one) => ({ ...one, names: one.leaf.subject.match(HOST_IN_SUBJECT) ?? [] }));
}

/** Debian's placeholder and a database's own certificate are never shown to users. */
function isInternal({ path }: Stored, { workloads }: Subject): boolean {
  const users = workloads.filter(({ mounts }) => mounts.some(({ source }) => `${path}/`.startsWith(`${source}/`)));
  return path.includes('snakeoil') || (users.length > 0 && users.every(({ role }) => role === 'database'));
}

/** A renewal replaces the earlier certificates. The latest one may be stored several times, with and without its chain. */
async function judgeLatest(
  candidates: readonly Stored[],
  name: string,
  stored: readonly Stored[],
  request: TlsRequest,
): Promise<Statement> {
  const withKey = candidates.filter(({ key_path }) => key_path !== null);
  const usable = withKey.length > 0 ? withKey : candidates;
  const issued = ({ leaf }: Stored): number => validityOf(leaf, request.now).from;
  const latest = Math.max(...usable.map(issued));
  const findings = await Promise.all(
    usable.filter((one) => issued(one) === latest).map((one) => judgeCertificate(one, name, stored, request)),
  );
  return findings.reduce((best, one) => (rankOf([one]) > rankOf([best]) ? one : best));
}

/** Returns the seconds before the expiry at which the check fails and warns. A renewal is usually due in the last third. */
function marginsOf({ from, to }: { from: number; to: number }): { fail: number; warn: number } {
  const lifetime = to - from;
  return { fail: Math.min(14 * DAY_S, Math.ceil(lifetime / 6)), warn: Math.min(30 * DAY_S, Math.ceil(lifetime / 3)) };
}

async function judgeCertificate(
  { leaf, all, path, key_path: keyPath, key_matches: keyMatches, in_data: inData }: Stored,
  name: string,
  stored: readonly Stored[],
  { snapshot, targets, now }: TlsRequest,
): Promise<Statement> {
  const what = `The certificate for ${name}`;
  const validity = validityOf(leaf, now);
  const evidence = { cert: path, not_after: iso(validity.to * 1000), left_s: validity.left_s };
  const margin = marginsOf(validity);
  const until = (seconds: number) => ({ ...evidence, holds_until: iso((validity.to - seconds) * 1000) });
  const expiry = `${what} expires in ${formatRoughDuration(validity.left_s)}, on ${evidence.not_after.slice(0, 10)}. Renew it, then refresh the snapshot.`;
  const dates = validityFault(what, validity, now);
  if (dates !== null) return failed(`${dates}. Renew it, then refresh the snapshot.`, evidence);
  if (validity.left_s < margin.fail) return failed(expiry, evidence);
  if (keyPath === null)
    return failed(
      `${what} has no private key in the snapshot. ${modelOf(snapshot).texts.addPrivateKey}, then refresh the snapshot.`,
      evidence,
    );
  if (!keyMatches)
    return failed(
      `The private key ${keyPath === path ? 'in ' : ''}${keyPath} does not match ${keyPath === path ? 'its certificate' : `the certificate ${path}`}. Fix it in production, then refresh the snapshot.`,
      evidence,
    );
  const holder = snapshot.data.find(({ id }) => id === inData);
  if (holder !== undefined && !isRestored(snapshot, targets, holder))
    return failed(`${what} is in the ${holder.kind} ${holder.name}, which has no backup. Add a backup for it.`, {
      ...evidence,
      uncovered: [holder.id],
    });
  const sent =
    all.length > 1 ? all : [leaf, ...stored.flatMap((one) => one.all).filter((one) => one.ca && leaf.checkIssued(one))];
  if (sent.length > 1) requireKnownKeys(sent);
  const { fault, note } = await judgeChain(leaf, sent, [], { min_validity: `${margin.fail}s` }, now);
  if (fault !== null) return failed(`The chain in ${path} is invalid. ${fault}`, evidence);
  if (validity.left_s < margin.warn) return warned(expiry, until(margin.fail));
  if (note !== null) return warned(note, until(margin.fail));
  // A private root may sign directly, but a public CA never does, and it publishes the address of its intermediate.
  if (sent.length === 1 && !isSelfIssued(leaf) && leaf.infoAccess?.includes('CA Issuers') === true)
    return warned(
      `${what} is stored without its intermediate certificate. Use the full chain in production, then refresh the snapshot.`,
      until(margin.fail),
    );
  const checked = sent.length > 1 ? 'key and chain match' : 'the key matches';
  return passed(`${name}: valid until ${evidence.not_after.slice(0, 10)}; ${checked}.`, until(margin.warn));
}
