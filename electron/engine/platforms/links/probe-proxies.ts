/** Finds a proxy whose routes are unknown, by requesting the system's pages through it. */

import { randomBytes } from 'node:crypto';
import { createNeed, type Need, type ProxiedUrl } from '../../../contract/links.ts';
import { TLS_PORTS } from '../../../contract/snapshot.ts';
import { findPageFault } from '../../comparison/sites/compare-pages.ts';
import { isServed, type MeasuredSite } from '../../comparison/sites/measured.ts';
import { measureSites } from '../../snapshots/sources/measure/sites/measure-sites.ts';
import { proxiedSite, requestSite, type SiteRequest } from '../../snapshots/sources/measure/sites/request-site.ts';
import type { ProductionHost } from '../../snapshots/sources/production-host.ts';
import { findSiteHints } from '../../snapshots/sources/site/site-address.ts';
import { isTls } from '../../snapshots/sources/site/web-ports.ts';
import { isLoopback } from '../../base/platform/socket-address.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import { PROXY_PROGRAM, type Neighbour, isTunnel } from './neighbours.ts';
import { boundAddress, selectUrls, type RoutedProxy } from './routed-proxy.ts';
import type { ServerMap } from './server-map.ts';

const WEB_PORTS = [80, ...TLS_PORTS];
const MAX_NAMES = 6;
const MAX_PORTS = 4;
const UNKNOWN_NAME = 'blackstart.invalid';

export const runsProxy = ({ processes }: Neighbour): boolean => processes.some(({ name }) => PROXY_PROGRAM.test(name));

/** Many applications run Apache or nginx in their container, so a program's name alone is no sign of a proxy. */
export function mayBeEntrance({ ports, processes }: Neighbour): boolean {
  const onlyForwards = processes.some(({ name }) => PROXY_PROGRAM.test(name) && !['apache2', 'nginx'].includes(name));
  return onlyForwards || ports.some(({ port }) => WEB_PORTS.includes(port));
}

/** @param proxies None of them has a known route to the system. */
export async function probeProxies(
  host: ProductionHost,
  server: ServerMap,
  reading: Reading,
  proxies: readonly RoutedProxy[],
): Promise<Need[]> {
  const isPublic = (workload: string, wanted: number): boolean =>
    server.own
      .filter(({ instance }) => instance?.status.name === workload)
      .some(({ ports }) => ports.some(({ address, inner_port: port }) => port === wanted && !isLoopback(address)));
  const isClosed = server.own.every(({ ports }) => ports.every(({ address }) => isLoopback(address)));
  // Users must reach a closed system somehow, so even a proxy that seems fully read is tried.
  const entrances = proxies.filter(({ proxy, routing }) => mayBeEntrance(proxy) && (isClosed || !routing.isComplete));
  if (entrances.length === 0) return [];
  const request: SiteRequest = {
    deployment: reading.deployment,
    key: randomBytes(32),
    site: 'production',
    references: [],
    siteHints: findSiteHints(reading),
    addresses: new Map(),
    now: 0,
  };
  const sites = await measureSites(
    host,
    request,
    server.own.flatMap(({ instance }) => instance ?? []),
  );
  if (sites.length === 0) return [];
  const isReachable = sites.some(({ service, inner_port: port }) => isPublic(service, port));
  const confirmed: Need[] = [];
  const possible: Need[] = [];
  for (const entrance of entrances) {
    const { name, at } = entrance.proxy;
    const ports = isTunnel(entrance.proxy) ? [] : entrance.proxy.ports;
    const routes = await findUrls(entrance, sites, isReachable, (url) =>
      requestSite(host, request, [], proxiedSite(url)),
    );
    if (routes.length > 0) confirmed.push(createNeed({ kind: 'proxy', name, at, found_by: 'request', routes }));
    else if (!isReachable && !entrance.routing.isComplete)
      possible.push(createNeed({ kind: 'proxy', name, at, found_by: 'port', ports: ports.map(({ port }) => port) }));
  }
  return confirmed.length > 0 ? confirmed : possible;
}

async function findUrls(
  entrance: RoutedProxy,
  sites: readonly MeasuredSite[],
  isReachable: boolean,
  request: (url: ProxiedUrl) => Promise<MeasuredSite>,
): Promise<ProxiedUrl[]> {
  const { proxy, routing } = entrance;
  const web = proxy.ports.filter(
    ({ port, inner_port: inner }) => WEB_PORTS.includes(port) || WEB_PORTS.includes(inner),
  );
  const ports = [...new Map(web.map((open) => [open.port, open])).values()].slice(0, MAX_PORTS);
  const found: ProxiedUrl[] = [];
  for (const open of ports) {
    const urlOf = (name: string): ProxiedUrl => ({
      url: URL.parse(`${isTls(open) ? 'https' : 'http'}://${name}:${open.port}/`)?.href ?? '',
      address: boundAddress(proxy, open.port),
      workload: '',
    });
    const fallback = await request(urlOf(UNKNOWN_NAME));
    // A second installation of the same application shows the same page, but under every name.
    if (findSameSite(sites, fallback) !== undefined && (routing.isComplete || (isReachable && !runsProxy(proxy))))
      continue;
    const certified = (fallback.certificate?.subject ?? '').split(', ').filter((name) => /^[\w.-]+$/u.test(name));
    const names = [...new Set([...entrance.listOpenNames(), ...(routing.isComplete ? [] : certified)])];
    for (const name of names.length === 0 ? ['localhost'] : names.slice(0, MAX_NAMES)) {
      const site = findSameSite(sites, await request(urlOf(name)));
      if (site !== undefined) found.push({ ...urlOf(name), workload: site.service });
    }
  }
  return selectUrls(found);
}

/** Error pages and empty pages look alike everywhere. */
function findSameSite(sites: readonly MeasuredSite[], { page: found }: MeasuredSite): MeasuredSite | undefined {
  if (found === null || found.status >= 300 || found.is_empty) return undefined;
  return sites.filter(isServed).find(({ page }) => {
    if (page === null || findPageFault(page, found) !== null) return false;
    return 2 * found.texts.filter((text) => page.texts.includes(text)).length >= found.texts.length;
  });
}
