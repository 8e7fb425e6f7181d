/** Describes a rebuilt system and its neighbours as a client finds them before the cutover. */
import { isIP } from 'node:net';
import { isLoopback } from '../base/platform/socket-address.ts';
import { listServedZones } from '../comparison/host/served-zones.ts';
import { type AddressMap, parseAddressMap, reachedAddresses } from '../rebuild/addresses.ts';
import { trustAnchorsOf } from '../rebuild/health-tasks.ts';
import type { RunClients } from '../rebuild/run-clients.ts';
import type { TaskContext } from '../rebuild/task.ts';
import { findValue } from '../runbooks/system-file/rebuild/task-values.ts';
import { isSameHost } from '../snapshots/links/provides.ts';
import type { CheckedSite } from './checked-site.ts';
import { createLaptopClient, createSandboxClient } from './client.ts';
import { mainAddressOf, planSiteNames, type SiteServer } from './site-names.ts';

type Values = TaskContext['values'];

function listMoves(values: Values): [string, string][] {
  const pairs = Object.entries(parseAddressMap(findValue(values, 'address_map') ?? '') ?? {});
  return pairs.filter(([old, now]) => old !== now && !isLoopback(now));
}

function listServers(context: TaskContext, runs: ReadonlyMap<string, Values>, moves: AddressMap): SiteServer[] {
  const { store, isLive } = context;
  const recovered = [...runs].flatMap(([system, values]) => {
    const snapshot = store.find(system, findValue(values, 'snapshot_id') ?? '');
    if (snapshot === null) return [];
    const old = mainAddressOf(snapshot) ?? '';
    const address = isLive ? (findValue(values, 'target_address') ?? '') : (moves[old] ?? old);
    return { snapshot, address: isIP(address) === 0 ? null : address };
  });
  const others = isLive ? store.systems().flatMap((system) => store.latest(system) ?? []) : [];
  const survivors = others.filter(({ host }) => !recovered.some(({ snapshot }) => isSameHost(snapshot.host, host)));
  return [...recovered, ...survivors.map((snapshot) => ({ snapshot, address: null }))];
}

/** Only the addresses that a system's files contain are in its map. */
function completeMoves(known: AddressMap, servers: readonly SiteServer[]): AddressMap {
  const moves = { ...known };
  for (const { snapshot, address } of servers) {
    const old = mainAddressOf(snapshot);
    if (old !== undefined && address !== null && !reachedAddresses(snapshot).includes(address)) moves[old] ??= address;
  }
  return moves;
}

/** Returns null if the rehearsal has no position for a client. */
export function describeRebuiltSite(context: TaskContext, clients: RunClients): CheckedSite | null {
  const { system, store, isLive, comparing } = context;
  const { sandbox, run } = clients;
  if (!isLive && sandbox === null) return null;
  const company = clients.listCompany().map((other) => [other.system, other.values] as const);
  const runs = new Map([[system.system, context.values], ...company]);
  const known = Object.fromEntries([...runs.values()].flatMap(listMoves));
  const servers = listServers(context, runs, known);
  const moves = completeMoves(known, servers);
  const names = planSiteNames(servers, moves, store.dataDir);
  return {
    client: sandbox === null ? createLaptopClient(run, names) : createSandboxClient(sandbox, run, names),
    address: servers[0]?.address ?? '',
    moves,
    serverAddresses: servers.flatMap(({ snapshot }) => reachedAddresses(snapshot)),
    zones: listServedZones(comparing?.baseline()?.baseline.measurement),
    trustAnchors: trustAnchorsOf(store, context.snapshot()),
    usesRealDns: false,
    readSecret: (name) => clients.readSecret(name),
  };
}
