/** The health check of a rebuild that requests a page. */
import { rootCertificates } from 'node:tls';
import { needsOf, proxiedUrlsOf, formatHostPort } from '../../contract/links.ts';
import { durationSeconds } from '../../contract/scalars.ts';
import { type Snapshot, TLS_PORTS, type Workload } from '../../contract/snapshot.ts';
import { HEALTH_CERTIFICATE } from '../../contract/rebuild.ts';
import { toSentence } from '../../contract/wording.ts';
import { type ExpiredCertificate, findExpiredCertificates } from '../snapshots/checks/judge-tls.ts';
import { findProxyPort, portOfUrl } from '../snapshots/links/proxy-ports.ts';
import { findProxySnapshots } from '../snapshots/links/stored-links.ts';
import { isLoopback, isWildcard } from '../base/platform/socket-address.ts';
import type { SnapshotCatalog } from '../snapshots/store/catalog.ts';
import { addressesOf } from './addresses.ts';
import { describeRenewal, isOfHealthCheck } from './expired-certificates.ts';
import { serviceOnPort, ServiceWatch } from './service-watch.ts';
import { APPLICATIONS } from '../applications/catalogue.ts';
import type { PageRequest } from '../../contract/engine-work.ts';
import { tokenEnv } from '../runbooks/system-file/health-check-token.ts';
import { findValue } from '../runbooks/system-file/rebuild/rebuild-values.ts';
import type { RebuildContext } from './context.ts';
import { type CommandResult, RebuildProblem, textInput } from './host.ts';
import { waitUntil } from './wait-until.ts';
import { type PageAnswer, judgePageAnswer, readPageAnswer, pageCommand } from './page-request.ts';

export interface Endpoint {
  /** HOST:PORT, to which the request connects. */
  address: string;
  /** The check's URL, with the scheme of that port. */
  url: string;
  /** Wraps each request, if the address only exists meanwhile. */
  during?(request: () => Promise<CommandResult>): Promise<CommandResult>;
}

export function parsePageUrl({ url }: PageRequest): URL {
  const parsed = URL.parse(url);
  if (parsed !== null) return parsed;
  throw new RebuildProblem('The address of the health check is not a URL. Correct it in the system’s settings.');
}

const schemeOf = (page: PageRequest): string => parsePageUrl(page).protocol.slice(0, -1);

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

export function findHostEndpoint(context: RebuildContext, given: URL): Endpoint {
  const { values, snapshot, store, isLive, print } = context;
  const { address, port, wanted, url } = endpointOf(snapshot(), given);
  if (!isLive && findProxyPort(snapshot(), given) !== undefined && findProxySnapshots(store, snapshot()).length === 0)
    throw new RebuildProblem(
      `Port ${port} belongs to a proxy that no system protects. Add it as a system, then rehearse again.`,
    );
  // The address of a proxy is not in this system's files, so it may be missing from the map.
  const isOfProxy = !isLoopback(address) && proxiedUrlsOf(snapshot()).some((route) => route.address === address);
  const unmapped = isOfProxy && isLive ? findValue(values, 'target_address') || '127.0.0.1' : address;
  const bound = isWildcard(address) ? '127.0.0.1' : (addressesOf(context)[address] ?? unmapped);
  if (port !== wanted)
    print(
      `The system does not publish port ${wanted}, so the check uses ${url.protocol.slice(0, -1)} on port ${port}.`,
    );
  return { address: formatHostPort({ host: bound, port }), url: url.href };
}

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

interface PageVerdict {
  /** What is wrong with the response, or why there was none. */
  fault: string | null;
  /** Why curl rejected the certificate. */
  rejection: string | null;
  /** The snapshot's certificate, if its expiry explains the rejection. */
  expired?: ExpiredCertificate | undefined;
}

function findContentFault(context: RebuildContext, { status, contains }: PageRequest, answer: PageAnswer) {
  // The comparison with production's page tells an installer from the application.
  const sites = context.comparing?.baseline()?.baseline.measurement.sites ?? [];
  const comparesSites = sites.some(({ page }) => page?.status === 200);
  if (!comparesSites && isInstallerPage(answer.page))
    return 'The page is an installer, so the application does not see its data.';
  return judgePageAnswer(answer, [status], contains);
}

async function judgePage(context: RebuildContext, page: PageRequest, result: CommandResult): Promise<PageVerdict> {
  const answer = readPageAnswer(result.stdout, result.stderr);
  if (!result.ok && answer.certificate === undefined) return { fault: result.error, rejection: null };
  const fault = judgePageAnswer(answer, [page.status]) ?? findContentFault(context, page, answer);
  const rejection = answer.certificate === undefined ? null : (answer.error ?? 'no reason given');
  if (answer.certificate !== 'expired') return { fault, rejection };
  const holders = [context.snapshot(), ...findProxySnapshots(context.store, context.snapshot())];
  const expired = await Promise.all(holders.map((holder) => findExpiredCertificates(holder, context.clock.now())));
  return { fault, rejection, expired: expired.flat().find((one) => isOfHealthCheck(context, one)) };
}

/** A proxy may serve a placeholder certificate while it starts, but waiting does not help an expired one. */
async function waitForPage(
  context: RebuildContext,
  page: PageRequest,
  { address, url, during = (request) => request() }: Endpoint,
  watch: ServiceWatch,
): Promise<PageVerdict> {
  const options = ['--connect-to', `::${address}`, '--header', `X-Forwarded-Proto: ${schemeOf(page)}`];
  const argv = pageCommand(url, options, page.auth);
  const anchors = textInput(trustAnchorsOf(context.store, context.snapshot()));
  let last: PageVerdict = { fault: 'The page was not requested.', rejection: null };
  const look = async (): Promise<string | null> => {
    const result = await during(() => context.host.try(argv, anchors, { env: tokenEnv(page.auth) }));
    last = await judgePage(context, page, result);
    return last.fault ?? (last.expired === undefined ? last.rejection : null);
  };
  await waitUntil(context, durationSeconds(page.within), look, () => watch.isHopeless());
  return last;
}

export async function requestPage(context: RebuildContext, page: PageRequest, endpoint: Endpoint): Promise<void> {
  const { status, contains, within } = page;
  const { address, url } = endpoint;
  context.capture({ health_endpoint: address, health_scheme: schemeOf(page), health_url: url });
  const watch = new ServiceWatch(context, serviceOnPort(context, Number(address.split(':').at(-1))));
  const { fault, rejection, expired } = await waitForPage(context, page, endpoint, watch);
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
      ? `${url} answered at ${address} on the new site, with ${facts.join(', ')}.`
      : await watch.explain(`The health check ${outcome}. ${toSentence(fault)}${route}`);
  if (rejection === null) {
    if (fault !== null) throw new RebuildProblem(ofData);
    context.print(ofData);
    if (isVerified) context.capture({ [HEALTH_CERTIFICATE]: '' });
    return;
  }
  const ofCertificate = expired?.fault ?? `The certificate was rejected: ${toSentence(rejection)}`;
  if (!context.isLive) throw new RebuildProblem(`${ofData} ${ofCertificate} Replace it, then refresh the snapshot.`);
  const fix =
    expired === undefined
      ? 'Check the certificate and the clock of the new site.'
      : describeRenewal(context.snapshot(), expired);
  const warning = `${ofCertificate} ${fix}`;
  context.capture({ [HEALTH_CERTIFICATE]: warning });
  if (fault !== null || expired === undefined) throw new RebuildProblem(`${ofData} ${warning}`);
  // A renewal often needs the DNS change, which comes after this step.
  context.print(ofData);
  context.print(`Warning: ${warning}`);
}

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
