/** Finds the addresses of a system's sites, and the ports that serve them in a rehearsal. */
import { SANDBOX_ADDRESS } from '../../../contract/application.ts';
import { mainCheckOf } from '../../../contract/health-checks.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { firstSite, type MeasuredSites } from '../../comparison/sites/measured.ts';
import { BaselineStore } from '../../comparison/store.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { endpointOf } from '../../rebuild/request-page.ts';

export interface Endpoint {
  port: number;
  isTls: boolean;
  /** The Compose service, if only its container has the port. */
  service?: string;
}

export interface SiteRoute extends Endpoint {
  /** As in production. */
  url: URL;
}

export interface SiteRoutes {
  /** The first one is opened. */
  sites: [SiteRoute, ...SiteRoute[]];
  /** Where a port may be bound in the throwaway host. */
  addresses: string[];
}

export const isTls = ({ protocol }: URL): boolean => protocol === 'https:';
export const portOf = (url: URL): number => Number(url.port || (isTls(url) ? 443 : 80));

export function parseWebUrl(text: string): URL | null {
  return /^https?:\/\//u.test(text) ? URL.parse('/', text) : null;
}

/**
 * Returns null if the system has no known site.
 * @param captures Those of a rehearsal. Before one, the latest snapshot is used.
 */
export function findRoutes(
  dataDir: string,
  runbook: Runbook,
  captures: Readonly<Record<string, string>>,
): SiteRoutes | null {
  const { system } = runbook.front;
  const catalog = new SnapshotCatalog(dataDir);
  const snapshot =
    captures['snapshot_id'] === undefined ? catalog.latest(system) : catalog.find(system, captures['snapshot_id']);
  if (snapshot === null) return null;
  const baselines = new BaselineStore(dataDir);
  const baseline = baselines.around(system, Number.MAX_SAFE_INTEGER, snapshot.id)?.baseline ?? baselines.latest(system);
  const measured = routesOfBaseline(baseline?.measurement.sites ?? []);
  const [first, ...others] =
    measured.length > 0 ? measured : routesOfHealthCheck(runbook, snapshot, captures['health_url']);
  if (first === undefined) return null;
  const published = snapshot.workloads.flatMap(({ ports }) => ports.map(({ address }) => address));
  return { sites: [first, ...others], addresses: [...new Set(['127.0.0.1', SANDBOX_ADDRESS, '::1', ...published])] };
}

export function routesOfBaseline(sites: MeasuredSites): SiteRoute[] {
  const first = firstSite(sites);
  if (first === undefined) return [];
  const others = sites.filter((site) => site !== first && site.page !== null);
  const routes = [first, ...others].flatMap((site) => {
    const url = parseWebUrl(site.url);
    if (url === null) return [];
    const port = Number(/:(\d{1,5})$/u.exec(site.endpoint ?? '')?.[1] ?? site.inner_port);
    return { url, port, isTls: isTls(url), ...(site.is_published ? {} : { service: site.service }) };
  });
  const [main] = routes;
  if (main === undefined || first.is_behind_https !== true) return routes;
  // A login with secure cookies or an origin check only works at the public address.
  const url = new URL(`https://${main.url.hostname}/`);
  const measured = routes.find((route) => route.url.origin === url.origin);
  return [measured ?? { ...main, url }, ...routes.filter((route) => route !== measured)];
}

/** @param requested The URL with its parameters filled in, if the check has run. */
function routesOfHealthCheck({ system }: Runbook, snapshot: Snapshot, requested: string | undefined): SiteRoute[] {
  const works = mainCheckOf(system?.definition);
  if (works === undefined || !('http' in works)) return [];
  const url = parseWebUrl(works.http.includes('{{') ? (requested ?? 'http://localhost') : works.http);
  if (url === null) return [];
  const endpoint = endpointOf(snapshot, url);
  return [{ url, port: endpoint.port, isTls: isTls(endpoint.url) }];
}

/** Returns the endpoints to try, in order. */
export function listEndpoints({ sites }: SiteRoutes, origin: URL): Endpoint[] {
  const exact = sites.find(({ url }) => url.origin === origin.origin);
  if (exact !== undefined) return [exact];
  const literal = { port: portOf(origin), isTls: isTls(origin) };
  if (origin.port !== '') return [literal];
  // An application redirects to its public address, which may belong to a proxy that is not part of the system.
  return [literal, sites.find(({ url }) => url.hostname === origin.hostname) ?? sites[0]];
}
