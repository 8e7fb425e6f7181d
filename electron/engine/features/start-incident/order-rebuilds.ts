/** Finds what orders the rebuilds of one start, apart from their dependencies. */
import { isIP } from 'node:net';
import { DNS_PORT, type Need, needsOf, servicesUsedBy } from '../../../contract/links.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { isProvidedBy } from '../../snapshots/links/provides.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import type { IncidentPlan, PlannedSystem } from './plan-incident.ts';
import { modelOf, runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import { siteOfHost } from '../../runbooks/system-file/site-of.ts';
import { parseHostMap } from '../../rebuild/addresses.ts';
import { outsideDatabaseNeedsOf } from '../../snapshots/links/outside-databases.ts';

/**
 * Returns the dependencies that the system reaches without a DNS change: on its own site, by an address that the
 * rebuild replaces, or by a name whose DNS server is rebuilt too. Users cannot be switched to such a proxy or database before the application runs.
 */
export function listReachedBeforeCutover(
  dataDir: string,
  { systems, joined }: IncidentPlan,
  { site, after, params }: PlannedSystem,
  snapshot: Snapshot,
): string[] {
  const catalog = new SnapshotCatalog(dataDir);
  const earlier = (joined?.members ?? []).map(({ system, runbook }) => ({
    system,
    site: joined?.plans.get(runbook.id)?.site,
  }));
  const used = [...needsOf(snapshot), ...outsideDatabaseNeedsOf(snapshot), ...servicesUsedBy(snapshot)];
  const replaced = parseHostMap(params['addresses'] ?? '') ?? {};
  const isReplaced = (host: string): boolean => isIP(host) !== 0 || (replaced[host] ?? host) !== host;
  const needsFrom = (name: string): Need[] => {
    const provider = catalog.latest(name);
    return used.filter((need) => provider !== null && isProvidedBy(need, snapshot, provider));
  };
  const hasRebuiltDns = after.flatMap(needsFrom).some(({ at }) => 'host' in at && at.port === DNS_PORT);
  return after.filter((name) => {
    if (site !== null && [...systems, ...earlier].some((one) => one.system === name && one.site === site)) return true;
    const needs = needsFrom(name);
    return needs.length > 0 && needs.every(({ at }) => hasRebuiltDns || !('host' in at) || isReplaced(at.host));
  });
}

/**
 * A whole server needs nothing from other hosts until its services start.
 * @param reached The dependencies that it can use before their cutover.
 */
export function listPeers(dataDir: string, snapshot: Snapshot, reached: readonly string[]): string[] {
  const catalog = new SnapshotCatalog(dataDir);
  const isWholeServer = (one: Snapshot | null): boolean => one !== null && modelOf(one).isWholeServer === true;
  return isWholeServer(snapshot) ? reached.filter((name) => isWholeServer(catalog.latest(name))) : [];
}

/** Returns the packages that the target will have from the server system. The run checks them again. */
export function listServerPackages(
  dataDir: string,
  all: readonly PlannedSystem[],
  { server }: PlannedSystem,
): string[] {
  const snapshot = server === undefined ? null : new SnapshotCatalog(dataDir).latest(server);
  if (snapshot === null) return [];
  const { storedPackages = [] } = runtimeFacts(snapshot);
  const names = storedPackages.map(({ name }) => name.replace(/:.*|(?<=^docker-compose)-.*/u, ''));
  const isSnap = snapshot.gaps.some(({ exclusion }) => exclusion === 'snap:docker');
  if (isSnap) return names;
  const tenants = all.filter((one) => one.server === server);
  return [...new Set([...names, ...tenants.flatMap(listUsedPrograms)])];
}

/** Production ran the system with these, so they are stored even if no package owns them. */
function listUsedPrograms({ runbook }: PlannedSystem): string[] {
  const settings = runbook.system?.definition.snapshot;
  if (settings === undefined || !('compose' in settings)) return [];
  const { engine = 'docker', container } = settings;
  return container === undefined ? [engine, `${engine}-compose`] : [engine];
}

/** Returns the volumes and folders that another system of the site has too. Two restores into one must take turns. */
export function listSharedData(
  dataDir: string,
  { systems }: IncidentPlan,
  { system, site }: PlannedSystem,
  snapshot: Snapshot,
): string[] {
  const catalog = new SnapshotCatalog(dataDir);
  const neighbours = systems.filter((one) => one.site === site && one.system !== system);
  const used = new Set(neighbours.flatMap((one) => catalog.latest(one.system)?.data ?? []).map(({ path }) => path));
  return snapshot.data.flatMap(({ path }) => (path !== null && used.has(path) ? [path] : []));
}

/** Rebuilds that have one of these in common take turns. */
export function listServices(
  dataDir: string,
  plan: IncidentPlan,
  planned: PlannedSystem,
  snapshot: Snapshot,
): string[] {
  const { sharedServices = [] } = runtimeFacts(snapshot);
  const host = planned.target === null ? planned.site : siteOfHost(planned.target);
  return [...sharedServices, ...listSharedData(dataDir, plan, planned, snapshot)].map((name) => `${name} on ${host}`);
}
