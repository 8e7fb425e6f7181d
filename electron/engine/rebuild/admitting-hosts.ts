/** Lists the surviving machines that a system connects to, because each may admit only the old server's address. */
import { isIP } from 'node:net';
import { type HostNeed, type Need, needsOf } from '../../contract/links.ts';
import { isOverSsh, parseRepositoryAddress } from '../../contract/repository-address.ts';
import type { Snapshot } from '../../contract/snapshot.ts';
import { joinWithAnd } from '../../contract/wording.ts';
import { readStoreAddresses } from '../backups/sources/store-addresses.ts';
import { readJumpHosts } from '../backups/sources/store-jump-hosts.ts';
import { isLoopback, isPrivate } from '../base/platform/socket-address.ts';
import { runtimeFacts } from '../runbooks/system-file/platforms/models.ts';
import { type AddressMap, mapMovedHost, reachedAddresses } from './addresses.ts';
import type { RebuildContext } from './context.ts';

interface Request extends Pick<RebuildContext, 'store' | 'system' | 'hosts'> {
  snapshot: Snapshot;
  /** The other systems of the recovery. */
  otherSystems: readonly string[];
  addresses: AddressMap;
  target: string;
}

interface Peer {
  host: string;
  addresses: readonly string[];
  role: string;
  /** Where it may name the old address, apart from its firewall. */
  rules: string;
}

const SSH_PORT = 22;
const SSH_RULES = 'from= in authorized_keys';
const OTHER_RULES = 'its access rules';

/** Returns the addresses of the server that is replaced, if the system has moved there since the snapshot. */
function listLaterAddresses({ snapshot, store, system, hosts }: Request): string[] {
  const login = hosts?.old.host ?? '';
  const latest = store.latest(system.system);
  const stored = latest === null || latest.id === snapshot.id ? [] : reachedAddresses(latest);
  const current = isIP(login) === 0 || isLoopback(login) || stored.includes(login) ? stored : [login];
  const own = reachedAddresses(snapshot);
  return current.some((address) => own.includes(address)) ? [] : current;
}

/** The map of a container system only has the addresses in its config. */
function listOwnMoves(request: Request): [old: string, now: string][] {
  const { snapshot, addresses, target } = request;
  const later = listLaterAddresses(request);
  if (later.length > 0) {
    const moved = mapMovedHost(later, [target, ...Object.values(addresses)], target);
    return Object.entries(moved).filter(([old, now]) => old !== now);
  }
  const own = reachedAddresses(snapshot);
  const moves = Object.entries(addresses).filter(([old]) => own.includes(old));
  if (own.includes(target) || moves.some(([, now]) => now === target)) return moves;
  const family = own.filter((one) => isIP(one) === isIP(target) && !(one in addresses));
  const main = family.find((one) => isPrivate(one) === isPrivate(target)) ?? family[0];
  return main === undefined ? moves : [...moves, [main, target]];
}

const isOnHost = (need: Need): need is HostNeed => 'host' in need.at && need.at.host !== '';

/** A bucket or a public service knows its clients by their keys. */
function listUsedHosts(snapshot: Snapshot): Peer[] {
  const needs = [...needsOf(snapshot), ...(snapshot.links?.addresses ?? [])].filter(isOnHost);
  return needs.flatMap(({ kind, at: { host, port, addresses } }) => {
    const holdsData = ['database', 'store', 'share'].includes(kind);
    if (!holdsData && ![host, ...addresses].some((one) => isIP(one) !== 0 && isPrivate(one))) return [];
    const role = kind === 'database' || kind === 'share' || port === null ? kind : `port ${port}`;
    return { host, addresses, role, rules: port === SSH_PORT ? SSH_RULES : OTHER_RULES };
  });
}

function findStore(location: string): Pick<Peer, 'host' | 'rules'> | null {
  const repository = parseRepositoryAddress(location);
  if (repository?.backend === 'rest') return { host: repository.host, rules: OTHER_RULES };
  if (repository !== null) return isOverSsh(repository) ? { host: repository.host, rules: SSH_RULES } : null;
  const url = URL.parse(location);
  return url?.protocol === 'sftp:' ? { host: url.hostname, rules: SSH_RULES } : null;
}

const namesOf = ({ host }: Snapshot): string[] =>
  host === null ? [] : [host.name, host.address.replace(/^.*@|:\d+$/gu, ''), ...host.ip_addresses];

/** A store behind a jump host sees that host's address, also if the host has no backup there. */
function listBackupStores({ snapshot, system, store }: Request): Peer[] {
  const known = readStoreAddresses(store.dataDir);
  const addressesOf = (host: string): string[] => [known.get(host) ?? host];
  const ofJobs = (runtimeFacts(snapshot).jobs ?? []).flatMap(({ backup }) => backup?.destinations ?? []);
  const ofSystem = Object.values(system.backups ?? {}).flatMap(({ at }) => at ?? []);
  const behind = [...readJumpHosts(store.dataDir)].flatMap(([host, jumpHosts]) => {
    const last = jumpHosts.at(-1) ?? '';
    return [last, ...addressesOf(last)].some((one) => namesOf(snapshot).includes(one))
      ? { host, rules: SSH_RULES }
      : [];
  });
  const stores = [...[...ofJobs, ...ofSystem].flatMap((location) => findStore(location) ?? []), ...behind];
  return stores.map((one) => ({ ...one, addresses: addressesOf(one.host), role: 'backup store' }));
}

export function listAdmittingHosts(request: Request): string[] {
  const { snapshot, store, otherSystems, addresses } = request;
  const moves = listOwnMoves(request);
  if (moves.length === 0) return [];
  const replaced = [snapshot, ...otherSystems.flatMap((system) => store.latest(system) ?? [])].flatMap(namesOf);
  const isReplaced = (name: string): boolean =>
    replaced.includes(name) || Object.hasOwn(addresses, name) || isLoopback(name) || name === 'localhost';
  const peers = [...listBackupStores(request), ...listUsedHosts(snapshot)];
  const survivors = peers.filter((peer) => ![peer.host, ...peer.addresses].some(isReplaced));
  const change = joinWithAnd(moves.map(([old, now]) => `${now} in place of ${old}`));
  return Array.from(
    Map.groupBy(survivors, ({ host }) => host),
    ([host, uses]) => {
      const roles = [...new Set(uses.map(({ role }) => role))].join(', ');
      const places = joinWithAnd(['its firewall', ...new Set(uses.map(({ rules }) => rules))]);
      return `If ${host} (${roles}) admits clients by address, allow ${change}. Check ${places}`;
    },
  );
}
