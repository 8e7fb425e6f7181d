/** The tasks of `health-check` for a URL. */
import { rootCertificates } from 'node:tls';
import { needsOf, proxiedUrlsOf } from '../../contract/links.ts';
import { durationSeconds } from '../../contract/scalars.ts';
import { type Snapshot, TLS_PORTS, type Workload } from '../../contract/snapshot.ts';
import { HEALTH_CERTIFICATE } from '../../contract/rebuild.ts';
import { toSentence } from '../../contract/wording.ts';
import { nonEmptyLines } from '../base/files/characters.ts';
import { type ExpiredCertificate, findExpiredCertificates } from '../snapshots/checks/judge-tls.ts';
import { UNVERIFIED_MARK } from '../runbooks/system-file/rebuild/health-actions.ts';
import { findProxyPort, portOfUrl } from '../snapshots/links/proxy-ports.ts';
import { findProxySnapshots } from '../snapshots/links/stored-links.ts';
import { isLoopback } from '../base/platform/socket-address.ts';
import type { SnapshotCatalog } from '../snapshots/store/catalog.ts';
import { parseAddressMap } from './addresses.ts';
import { describeRenewal, isOfHealthCheck } from './expired-certificates.ts';
import { isWildcard } from '../base/platform/socket-address.ts';
import { serviceOnPort, ServiceWatch } from './service-watch.ts';
import { type CommandResult, type ContextOf, type Runner, waitUntil } from './task.ts';
import { findValue, readValue } from '../runbooks/system-file/rebuild/task-values.ts';
import { APPLICATIONS } from '../applications/catalogue.ts';

const SERVES_PAGES: readonly Workload['role'][] = ['proxy', 'application'];
/** Ports that an application publishes for something other than HTTP. */
const OTHER_PORTS = [22, 25, 465, 587, 2222];

/** Returns the port on which another system's proxy serves the URL's host name. The inner port gives its scheme. */
function findOtherRoute(snapshot: Pick<Snapshot, 'links'>, { hostname }: URL) {
  const route = proxiedUrlsOf(snapshot).find(({ url }) => URL.parse(url)?.hostname === hostname);
  if (route === undefined) return undefined;
  const url = new URL(route.url);
  return { address: route.address, port: portOfUrl(url), inner_port: url.protocol === 'https:' ? 443 : 80 };
}

/** Returns the published port that serves the URL, and the URL with the scheme of that port. */
export function endpointOf({ workloads, links }: Snapshot, given: URL) {
  const wanted = portOfUrl(given);
  const ports = SERVES_PAGES.flatMap((role) => workloads.filter((one) => one.role === role && one.is_running))
    .flatMap((one) => one.ports)
    .filter(({ protocol, inner_port }) => protocol === 'tcp' && !OTHER_PORTS.includes(inner_port))
    .toSorted((a, b) => Number(a.address.includes(':')) - Number(b.address.includes(':')));
  const isOnHostNetwork = workloads.some(({ privileges }) => privileges.includes('network_mode: host'));
  const same = findProxyPort({ links }, given) ?? ports.find(({ port }) => port === wanted);
  // Otherwise the URL belongs to a load balancer in front of the server.
  const other =
    same !== undefined || isOnHostNetwork
      ? undefined
      : (findOtherRoute({ links }, given) ?? ports.find(({ inner_port }) => inner_port === wanted) ?? ports[0]);
  const { address = '', port = wanted } = same ?? other ?? {};
  const url = new URL(given);
  if (other !== undefined) url.protocol = TLS_PORTS.includes(other.inner_port) ? 'https:' : 'http:';
  return { address, port, wanted, url };
}

export const findEndpoint: Runner<'health-endpoint'> = async ({ args, values, snapshot, store, isLive, print }) => {
  const given = URL.parse(args.url);
  if (given === null)
    return { problem: 'The address of the health check is not a URL. Correct it in the system’s settings.' };
  const { address, port, wanted, url } = endpointOf(snapshot(), given);
  if (!isLive && findProxyPort(snapshot(), given) !== undefined && findProxySnapshots(store, snapshot()).length === 0)
    return {
      problem: `Port ${port} belongs to a proxy that no system protects. Add it as a system, then rehearse again.`,
    };
  // The address of a proxy is not in this system's files, so it may be missing from the map.
  const isOfProxy = !isLoopback(address) && proxiedUrlsOf(snapshot()).some((route) => route.address === address);
  const unmapped = isOfProxy && isLive ? findValue(values, 'target_address') || '127.0.0.1' : address;
  const bound = isWildcard(address)
    ? '127.0.0.1'
    : (parseAddressMap(readValue(values, 'address_map'))?.[address] ?? unmapped);
  const scheme = given.protocol.slice(0, -1);
  if (port !== wanted)
    print(
      `The system does not publish port ${wanted}, so the check uses ${url.protocol.slice(0, -1)} on port ${port}.`,
    );
  const endpoint = `${bound.includes(':') ? `[${bound}]` : bound}:${port}`;
  return { captures: { health_endpoint: endpoint, health_scheme: scheme, health_url: url.href } };
};

/** The chains of the snapshot and its proxies are trust anchors for a private CA. The name and the dates are still verified. */
export function trustAnchorsOf(catalog: SnapshotCatalog, snapshot: Snapshot): string {
  // A proxy may be rebuilt from an earlier snapshot, with an earlier certificate.
  const proxies = findProxySnapshots(catalog, snapshot).flatMap(({ system }) => catalog.list(system));
  const stored = [snapshot, ...proxies].flatMap(({ certificates, links }) => [
    ...certificates,
    ...(links?.proxies ?? []).flatMap(({ authority }) => authority ?? []),
  ]);
  return [...new Set(stored.map(({ chain }) => chain)), ...rootCertificates].join('\n');
}

/** @param comparesSites The comparison with production then tells an installer from the application. */
export function findFault(
  { ok, stdout, stderr, error }: CommandResult,
  status: string,
  contains: string,
  comparesSites = false,
): string | null {
  if (!ok) return error;
  // Before version 7.63, which RHEL 8 does not have, curl appends the status to the page.
  const [, found = ''] = /HTTP (\d+)$/u.exec(stderr.trim()) ?? /HTTP (\d{3})$/u.exec(stdout.slice(-8)) ?? [];
  if (found !== status) return `The HTTP status is ${found}, not ${status}.`;
  if (!comparesSites && isInstallerPage(stdout))
    return 'The page is an installer, so the application does not see its data.';
  return stdout.includes(contains) ? null : `The page does not contain “${contains}”.`;
}

interface PageVerdict {
  /** What is wrong with the response, or why there was none. */
  fault: string | null;
  /** Why curl rejected the certificate. */
  rejection: string | null;
  /** The snapshot's certificate, if its expiry explains the rejection. */
  expired?: ExpiredCertificate | undefined;
}

async function judgePage(context: ContextOf<'health-request'>, result: CommandResult): Promise<PageVerdict> {
  const { status, contains } = context.args;
  const sites = context.comparing?.baseline()?.baseline.measurement.sites ?? [];
  const comparesSites = sites.some(({ page }) => page?.status === 200);
  const lines = nonEmptyLines(result.stderr);
  const mark = lines.indexOf(UNVERIFIED_MARK);
  if (mark < 0) return { fault: findFault(result, status, contains, comparesSites), rejection: null };
  const fault = findFault(
    { ...result, ok: true, stderr: lines.slice(0, mark).join('\n') },
    status,
    contains,
    comparesSites,
  );
  const rejection = /curl: \(\d+\) (.{1,300})/u.exec(result.stderr)?.[1] ?? 'no reason given';
  if (!/certificate (?:has )?expired/iu.test(rejection)) return { fault, rejection };
  const holders = [context.snapshot(), ...findProxySnapshots(context.store, context.snapshot())];
  const expired = await Promise.all(holders.map((holder) => findExpiredCertificates(holder, context.clock.now())));
  return { fault, rejection, expired: expired.flat().find((one) => isOfHealthCheck(context, one)) };
}

/** A proxy may serve a placeholder certificate while it starts, but waiting does not help an expired one. */
async function waitForPage(context: ContextOf<'health-request'>, watch: ServiceWatch): Promise<PageVerdict> {
  const bytes = Buffer.from(trustAnchorsOf(context.store, context.snapshot()));
  let last: PageVerdict = { fault: 'The page was not requested.', rejection: null };
  const look = async (): Promise<string | null> => {
    last = await judgePage(context, await context.run({ bytes }));
    return last.fault ?? (last.expired === undefined ? last.rejection : null);
  };
  await waitUntil(context, durationSeconds(context.args.within), look, () => watch.isHopeless());
  return last;
}

export const requestPage: Runner<'health-request'> = async (context) => {
  const { status, contains, within } = context.args;
  const url = readValue(context.values, 'health_url');
  const endpoint = readValue(context.values, 'health_endpoint');
  const watch = new ServiceWatch(context, serviceOnPort(context, Number(endpoint.split(':').at(-1))));
  const { fault, rejection, expired } = await waitForPage(context, watch);
  const outcome = watch.hasGivenUp ? 'failed' : `did not pass within ${within}`;
  const isVerified = url.startsWith('https:') && rejection === null;
  const facts = [
    `status ${status}`,
    ...(isVerified ? ['a verified certificate'] : []),
    ...(contains === '' ? [] : ['the expected text']),
  ];
  const proxy = needsOf(context.snapshot()).find(({ kind }) => kind === 'proxy');
  const route = proxy === undefined ? '' : ` The site is behind the proxy ${proxy.name}.`;
  const ofData =
    fault === null
      ? `${url} answered at ${endpoint} on the new site, with ${facts.join(', ')}.`
      : await watch.explain(`The health check ${outcome}. ${toSentence(fault)}${route}`);
  if (rejection === null) {
    if (fault !== null) return { problem: ofData };
    context.print(ofData);
    return isVerified ? { captures: { [HEALTH_CERTIFICATE]: '' } } : {};
  }
  const ofCertificate = expired?.fault ?? `The certificate was rejected: ${toSentence(rejection)}`;
  if (!context.isLive) return { problem: `${ofData} ${ofCertificate} Replace it, then refresh the snapshot.` };
  const fix =
    expired === undefined
      ? 'Check the certificate and the clock of the new site.'
      : describeRenewal(context.snapshot(), expired);
  const warning = `${ofCertificate} ${fix}`;
  const captures = { [HEALTH_CERTIFICATE]: warning };
  if (fault !== null || expired === undefined) return { captures, problem: `${ofData} ${warning}` };
  // A renewal often needs the DNS change, which comes after this step.
  context.print(ofData);
  context.print(`Warning: ${warning}`);
  return { captures };
};

/** A title such as "Installation - Gitea" or "WordPress › Installation", but not "Installation guide". */
const TITLE =
  /(?:^|[›»|:–—-] |&rsaquo; )(?:install(?:ation|er)?|setup|setup wizard|initial (?:setup|configuration))(?: [›»|:–—-]|$)/iu;

/**
 * Recognises the setup pages that applications show when their database is empty. A baseline makes this unnecessary.
 */
export function isInstallerPage(html: string): boolean {
  const heading = /<title[^>]*>([^<]{1,300})</iu.exec(html)?.[1]?.trim() ?? '';
  return TITLE.test(heading) || APPLICATIONS.some(({ installer_page: sign }) => sign?.test(html));
}
