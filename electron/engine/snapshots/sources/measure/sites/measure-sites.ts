/** Finds the sites of production, or requests the same ones on a rebuilt host. */
import { proxiedUrlsOf } from '../../../../../contract/links.ts';
import { isSameSite } from '../../../../comparison/sites/compare.ts';
import {
  type MeasuredSite,
  type MeasuredSites,
  SITE_LIMITS,
  withinSiteLimit,
} from '../../../../comparison/sites/measured.ts';
import { portOfUrl } from '../../../links/proxy-ports.ts';
import type { ProductionHost } from '../../production-host.ts';
import { hostAddressOf } from '../../site/site-address.ts';
import { isTls, rankWebPorts } from '../../site/web-ports.ts';
import { FIRST_EPHEMERAL } from '../../../../base/platform/socket-address.ts';
import type { Instance, Instances } from '../services/instance.ts';
import {
  asUrlHost,
  portsInContainer,
  portsOnHost,
  proxiedSite,
  requestSite,
  unanswered,
  type SiteAddress,
  type SiteRequest,
} from './request-site.ts';

type WebPort = ReturnType<typeof rankWebPorts>[number];

/** A port that is not HTTP can take two timeouts. */
const MAX_PORTS = 10;
const VALID_NAME = /^[\w[][\w.:\]-]{0,252}$/u;

export async function measureSites(
  host: ProductionHost,
  request: SiteRequest,
  instances: Instances,
): Promise<MeasuredSites> {
  const known = request.references.flatMap(({ sites }) => sites);
  const wanted = withinSiteLimit(
    known.filter((site, index) => known.findIndex((other) => isSameSite(site, other)) === index),
  );
  if ('unmeasured' in instances) return wanted.map((site) => ({ ...unanswered(site), ...instances }));
  if (request.site !== 'production')
    return Promise.all(wanted.map((site) => requestSite(host, request, instances, site)));
  const routed = await Promise.all(
    listRoutedSites(request, instances).map(async (site) => {
      const first = await requestSite(host, request, instances, site);
      // A route is known to be a site, and an idle application can be too slow for the first request.
      return first.page === null && first.unmeasured === undefined
        ? requestSite(host, request, instances, site)
        : first;
    }),
  );
  // A login page of the proxy can hide the application, so its own ports are measured too.
  const published = await discoverSites(host, request, instances, true);
  const inner = published.some(({ page }) => page !== null) ? [] : await discoverSites(host, request, instances, false);
  const others = published.filter((site) => !inner.some((other) => isSameSite(site, other)));
  const direct = [...inner, ...others].filter((site) => !routed.some((other) => isSameSite(site, other)));
  return withinSiteLimit([...routed, ...direct]);
}

/** Returns the system's pages at other systems' proxies, and the pages that its own shared proxies serve by themselves. */
function listRoutedSites({ deployment }: SiteRequest, instances: readonly Instance[]): SiteAddress[] {
  const own = (deployment.links?.proxies ?? []).flatMap(({ workload: service, own_urls: urls }) => {
    const ports = instances.filter(({ status }) => status.name === service).flatMap(portsOnHost);
    return (urls ?? []).flatMap((url) => {
      const inner = ports.find(({ port }) => port === portOfUrl(new URL(url)))?.inner_port;
      return inner === undefined ? [] : { url, service, inner_port: inner, is_published: true, aliases: [] };
    });
  });
  return [...proxiedUrlsOf(deployment).map(proxiedSite), ...own];
}

function listWebPorts(
  { deployment, siteHints }: SiteRequest,
  instances: readonly Instance[],
  isPublished: boolean,
): WebPort[] {
  const workloads = deployment.workloads.flatMap((workload) => {
    const instance = instances.find(({ status }) => status.name === workload.name && status.state === 'running');
    // The other pages of a shared proxy belong to the systems behind it, which are rebuilt later.
    const isShared = deployment.links?.proxies.some(
      (proxy) => proxy.workload === workload.name && proxy.own_urls !== null,
    );
    if (instance === undefined || isShared === true) return [];
    const server = deployment.database_servers.find(({ id }) => id === workload.name);
    const isFixed = (port: number): boolean =>
      port < FIRST_EPHEMERAL ||
      (isPublished && instance.addresses !== null) ||
      siteHints?.ports.includes(port) === true;
    const ports = (isPublished ? portsOnHost(instance) : portsInContainer(instance))
      .filter(({ inner_port }) => inner_port !== server?.port && isFixed(inner_port))
      .map((port) => ({ ...port, protocol: 'tcp' as const }));
    // The real ports are known, so none has to be assumed for the host's network.
    return [{ ...workload, ports, privileges: [] }];
  });
  const ranked = rankWebPorts(workloads, siteHints?.ports ?? []);
  const isSame = (a: WebPort, b: WebPort): boolean => a.port === b.port && (isPublished || a.service === b.service);
  return ranked.filter((port) => ranked.find((other) => isSame(port, other)) === port).slice(0, MAX_PORTS);
}

async function discoverSites(
  host: ProductionHost,
  request: SiteRequest,
  instances: readonly Instance[],
  isPublished: boolean,
): Promise<MeasuredSite[]> {
  const { deployment, siteHints, references } = request;
  const validNames = (names: readonly string[]): string[] =>
    [...new Set(names.map(asUrlHost))].filter((name) => VALID_NAME.test(name));
  const configured = validNames([...(siteHints?.names ?? []), ...instances.flatMap(({ hostNames }) => hostNames)]);
  const aliases = validNames([...configured, hostAddressOf(deployment), 'localhost', '127.0.0.1']).slice(
    0,
    SITE_LIMITS.aliases,
  );
  const earlier = references.flatMap(({ sites }) => sites);
  const ports = listWebPorts(request, instances, isPublished);
  const sites: MeasuredSite[] = [];
  const ofOtherNames: SiteAddress[] = [];
  for (const webPort of ports) {
    const { service, port, inner_port } = webPort;
    const addressOf = (name: string, hasTls: boolean): SiteAddress => {
      const url = URL.parse(`${hasTls ? 'https' : 'http'}://${name}:${port}/`)?.href ?? '';
      return { url, service, inner_port, is_published: isPublished, aliases };
    };
    const labelled = instances.flatMap(({ status, hostNames }) => (status.name === service ? hostNames : []));
    const [name = 'localhost'] = validNames([...labelled, ...aliases]);
    const site = await detectScheme(isTls(webPort), (hasTls) =>
      requestSite(host, request, instances, addressOf(name, hasTls)),
    );
    const isWeb = [80, 443].includes(inner_port) || earlier.some((other) => isSameSite(site, other));
    if (site.page === null && site.unmeasured === undefined && !isWeb) continue;
    const isBehindHttps = siteHints?.httpsNames?.includes(name) === true && site.url !== `https://${name}/`;
    sites.push(isBehindHttps ? { ...site, is_behind_https: true } : site);
    const isProxy = deployment.workloads.some((workload) => workload.name === service && workload.role === 'proxy');
    const otherNames = isProxy || service === ports[0]?.service ? configured.filter((other) => other !== name) : [];
    ofOtherNames.push(...otherNames.map((other) => addressOf(other, site.url.startsWith('https:'))));
  }
  const further = ofOtherNames.slice(0, SITE_LIMITS.sites);
  const answers = await Promise.all(further.map((site) => requestSite(host, request, instances, site)));
  const served = answers.filter((site) => site.page !== null || earlier.some((other) => isSameSite(site, other)));
  const unmeasured = `Only ${SITE_LIMITS.sites} host names are requested. Test the others with a health check.`;
  const unasked = ofOtherNames.slice(further.length).map((site) => ({ ...unanswered(site), unmeasured }));
  return [...sites, ...served, ...unasked];
}

/** A TLS port answers plain HTTP with status 400, or not at all. */
async function detectScheme(
  expectsTls: boolean,
  request: (hasTls: boolean) => Promise<MeasuredSite>,
): Promise<MeasuredSite> {
  const isUnderstood = ({ page }: MeasuredSite): boolean => page !== null && page.status !== 400;
  const guessed = await request(expectsTls);
  if (isUnderstood(guessed)) return guessed;
  const other = await request(!expectsTls);
  return isUnderstood(other) ? other : guessed;
}
