/** Tells each rebuild of an incident the new addresses and host keys of the other servers, which its config may name. */
import { isIP, isIPv4 } from 'node:net';
import { EngineError } from '../../../contract/errors.ts';
import { isRebuild } from '../../../contract/step.ts';
import { readStoreAddresses } from '../../backups/sources/store-addresses.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import {
  type AddressMap,
  formatAddressMap,
  mapMovedHost,
  parseHostMap,
  reachedAddresses,
} from '../../rebuild/addresses.ts';
import { parseHostAddress } from '../../../contract/host-address.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import type { RestorePointListings } from '../../recovery/point-selection/offer-restore-points.ts';
import { checkRebuildTarget } from '../test-targets/check-rebuild-target.ts';
import type { IncidentPlan, PlannedSystem } from './plan-incident.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { resolveHost } from '../../rebuild/inspect-host.ts';
import { hostSpecOf, rebuildsNamespace } from './select-systems.ts';
import { isFailover } from '../../../contract/failover.ts';
import { addressesAfterFailover } from './failover/failover-runbook.ts';
import { withRenamedNamespaces } from './cluster-neighbours.ts';
import type { Deployment, Snapshot } from '../../../contract/snapshot.ts';
import { isPrivate } from '../../base/platform/socket-address.ts';
import { outsideDatabaseNeedsOf } from '../../snapshots/links/outside-databases.ts';
import { isOnHostOf } from '../../snapshots/links/provides.ts';
import { needsOf, servicesUsedBy } from '../../../contract/links.ts';

type Move = Pick<PlannedSystem, 'system' | 'site' | 'target' | 'locator' | 'params' | 'runbook'>;

interface NewHost {
  map: AddressMap;
  hostKey?: string | undefined;
  /** The last one of the old server. */
  snapshot?: Deployment;
  /** The host name or IP address of the target. */
  name?: string | undefined;
}

const movesServer = ({ runbook, target }: Move): boolean =>
  target !== null && isRebuild(runbook) && modelOf(runbook.system?.definition.snapshot)?.site === 'server';

/** It needs two whole servers. On one server's own addresses, nothing else depends. */
export function withRehearsalAddresses(dataDir: string, systems: readonly PlannedSystem[]): PlannedSystem[] {
  const catalog = new SnapshotCatalog(dataDir);
  const hosted = systems.filter(({ runbook }) => hostSpecOf(runbook) !== undefined);
  const servers = hosted
    .flatMap(({ system }) => catalog.latest(system) ?? [])
    .filter((one) => modelOf(one).isWholeServer);
  if (servers.length < 2 || hosted.some(({ params }) => params['addresses'] !== undefined)) return [...systems];
  const addresses = formatAddressMap(chooseRehearsalAddresses(servers, readStoreAddresses(dataDir).values()));
  return systems.map((one) => (hosted.includes(one) ? { ...one, params: { ...one.params, addresses } } : one));
}

/** The server of a promoted standby takes the place of the primary's. */
function withPromotedHosts(plan: IncidentPlan): IncidentPlan {
  const failovers = plan.systems.filter(({ runbook }) => isFailover(runbook.front));
  const promoted = parseHostMap(failovers.map(({ runbook }) => addressesAfterFailover(runbook)).join(','));
  const systems = plan.systems.map((one) => {
    const given = parseHostMap(one.params['addresses'] ?? '');
    if (failovers.length === 0 || !(movesServer(one) || rebuildsNamespace(one.runbook)) || given === null) return one;
    return { ...one, params: { ...one.params, addresses: formatAddressMap({ ...promoted, ...given }) } };
  });
  return { ...plan, systems };
}

/** It only connects to the targets if another system needs their addresses. The operator's own pairs take precedence. */
export async function withMovedHosts(
  folder: DataFolder,
  planned: IncidentPlan,
  listings: RestorePointListings,
): Promise<IncidentPlan> {
  const plan = withPromotedHosts(withRenamedNamespaces(folder.dataDir, planned));
  const moving = plan.systems.filter((one) => one.problem === null && movesServer(one));
  const all = [...listEarlierMoves(folder, plan), ...moving];
  const moves = new Map(all.map((move) => [move.site, move]));
  const used = (one: PlannedSystem): Move[] =>
    rebuildsNamespace(one.runbook) ? all.filter(({ system }) => one.after.includes(system)) : [];
  const movesSeveral = moving.length > 0 && moves.size > 1;
  if (!movesSeveral && !plan.systems.some((one) => used(one).length > 0)) return plan;
  const hosts = await Promise.all(
    [...moves].map(async ([site, move]) => ({ site, ...(await readMove(folder, plan, move, listings)) })),
  );
  const catalog = new SnapshotCatalog(folder.dataDir);
  const systems = plan.systems.map((one) => {
    const given = parseHostMap(one.params['addresses'] ?? '');
    if (given === null) return one;
    if (used(one).length > 0) {
      const found = hosts.filter(({ site }) => used(one).some((move) => move.site === site));
      const addresses = formatAddressMap({ ...mapHostsOfNamespace(catalog.latest(one.system), found), ...given });
      return { ...one, params: { ...one.params, addresses } };
    }
    if (!movesSeveral || !moving.includes(one)) return one;
    const own = catalog.latest(one.system)?.host?.ip_addresses ?? [];
    const addresses = formatAddressMap({ ...mapOtherHosts(hosts, one.site, own), ...given });
    const hostKey = hosts.find(({ site }) => site === one.site)?.hostKey;
    return { ...one, hostKey, params: addresses === '' ? one.params : { ...one.params, addresses } };
  });
  return { ...plan, systems };
}

/**
 * An address that two servers had, such as that of a bridge, identifies neither.
 * @param own All addresses of the site's old server. Its map lacks the gateways of one system's networks.
 */
export function mapOtherHosts(
  hosts: readonly { site: string | null; map: AddressMap }[],
  site: string | null,
  own: readonly string[],
): AddressMap {
  const pairs = hosts.filter((host) => host.site !== site).flatMap(({ map }) => Object.entries(map));
  const isUnique = (old: string): boolean => !own.includes(old) && hosts.filter(({ map }) => old in map).length === 1;
  return Object.fromEntries(pairs.filter(([old]) => isUnique(old)));
}

/**
 * The name of a database's host is replaced too, because the pods need it before any DNS change. A name without a dot
 * stays, because it may be an ordinary word in the config.
 */
export function mapHostsOfNamespace(
  client: Deployment | null,
  hosts: readonly (NewHost & Pick<Move, 'site'>)[],
): AddressMap {
  const needs = client === null ? [] : outsideDatabaseNeedsOf(client);
  const names = needs.flatMap((need) => {
    const { host } = need.at;
    const server = hosts.find(({ snapshot }) => client && snapshot && isOnHostOf(need, client, snapshot));
    if (server === undefined || server.name === host || isIP(host) !== 0 || !host.includes('.')) return [];
    const addresses = Object.values(server.map);
    const now = addresses.find(isPrivate) ?? addresses[0];
    return now === undefined ? [] : [[host, now] as const];
  });
  return { ...mapOtherHosts(hosts, null, []), ...Object.fromEntries(names) };
}

function listEarlierMoves({ library }: DataFolder, { joined }: IncidentPlan): Move[] {
  const moves = [...(joined?.plans.values() ?? [])].flatMap(({ path, runbook: id, site, target, params }) => {
    const locator = path ?? id;
    const runbook = attempt(() => library.find(locator).runbook);
    return runbook === null ? [] : [{ system: runbook.front.system, runbook, locator, site, target, params }];
  });
  return moves.filter(movesServer);
}

async function readMove(
  folder: DataFolder,
  { joined }: IncidentPlan,
  move: Move,
  listings: RestorePointListings,
): Promise<NewHost> {
  const { system, locator, params, target } = move;
  // A later snapshot may already be of the new server.
  const before = joined === undefined ? Infinity : Date.parse(joined.opened.at);
  const snapshots = new SnapshotCatalog(folder.dataDir).list(system);
  const snapshot = snapshots.findLast(({ taken_at }) => Date.parse(taken_at) <= before);
  if (snapshot === undefined) return { map: {} };
  const check = await checkRebuildTarget(folder, locator, params, listings).catch((thrown: unknown) => {
    if (thrown instanceof EngineError) return null;
    throw thrown;
  });
  const reached = check?.target_address ?? (await resolveHost(parseHostAddress(target ?? '')?.host ?? null));
  const found = mapMovedHost(reachedAddresses(snapshot), check?.host_addresses ?? [], reached);
  const chosen = parseHostMap(params['addresses'] ?? '');
  const map = Object.fromEntries(Object.entries(found).map(([old, now]) => [old, chosen?.[old] ?? now]));
  return { map, hostKey: check?.public_key, snapshot, name: parseHostAddress(target ?? '')?.host };
}

const LAST_OCTETS = 256;

const listUsedAddresses = (snapshot: Snapshot): string[] => [
  ...reachedAddresses(snapshot),
  ...[...needsOf(snapshot), ...servicesUsedBy(snapshot)].flatMap(({ at }) => ('host' in at ? at.addresses : [])),
];

/** The nearest free address stays in the subnets that a firewall admits, and in the same reverse zone. */
function findNearby(address: string, taken: ReadonlySet<string>): string | undefined {
  const prefix = address.slice(0, address.lastIndexOf('.') + 1);
  const last = Number(address.slice(prefix.length));
  const octets = Array.from({ length: LAST_OCTETS }, (_, bits) => last ^ bits);
  const candidates = octets.filter((octet) => octet > 1 && octet < LAST_OCTETS - 1).map((octet) => `${prefix}${octet}`);
  return candidates.find((candidate) => !taken.has(candidate));
}

/**
 * A site comes back under new addresses, so its rehearsal gets other addresses than production too. An address that two
 * servers share, such as a floating one, stays.
 * @param others The known addresses of other machines.
 */
export function chooseRehearsalAddresses(servers: readonly Snapshot[], others: Iterable<string> = []): AddressMap {
  const taken = new Set([...servers.flatMap(listUsedAddresses), ...others]);
  const all = servers.flatMap(reachedAddresses).filter((address) => isIPv4(address));
  const map: AddressMap = {};
  for (const old of all.filter((address) => all.indexOf(address) === all.lastIndexOf(address))) {
    const now = findNearby(old, taken);
    if (now === undefined) continue;
    taken.add(now);
    map[old] = now;
  }
  return map;
}
