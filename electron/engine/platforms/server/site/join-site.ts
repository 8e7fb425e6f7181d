/** Points a rebuilt server at the rest of its site: its DNS servers, and the addresses and host keys of its logins. */
import { posix } from 'node:path';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { BaselineStore } from '../../../comparison/store.ts';
import {
  type AddressMap,
  reachedAddresses,
  replaceAddresses,
  hasAddress,
  textOf,
  addressesOf,
} from '../../../rebuild/addresses.ts';
import { isLoopback } from '../../../base/platform/socket-address.ts';
import { callMerge } from '../rebuild/call-merge.ts';
import { isJobsOnly } from '../rebuild/jobs-only.ts';
import { moveKnownHosts, type ReplacedServer, type SiteMoves } from './known-hosts.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';

/** sshd is one of the server's own units, so only the baseline has its ports. */
function listPorts(dataDir: string, system: string): number[] {
  const { ports } = new BaselineStore(dataDir).latest(system)?.measurement.server ?? {};
  return [...new Set(ports?.map(({ port }) => port))];
}

function listReplacedServers({ records, store }: RebuildContext): ReplacedServer[] {
  return (records?.listNewHostKeys() ?? []).map(({ system, key }) => {
    // A server that has been cut over may already have a snapshot of its new host.
    const snapshots = store.list(system);
    return {
      key,
      ports: listPorts(store.dataDir, system),
      fingerprints: snapshots.flatMap(({ host }) => host?.host_keys ?? []),
      names: snapshots.flatMap((snapshot) => [snapshot.host?.name ?? '', ...reachedAddresses(snapshot)]),
    };
  });
}

async function adaptLogins(context: RebuildContext): Promise<void> {
  const { records, snapshot } = context;
  const moves: SiteMoves = {
    addresses: addressesOf(context),
    servers: listReplacedServers(context),
    isAttack: records?.isAttack() === true,
  };
  if (Object.keys(moves.addresses).length + moves.servers.length === 0) return;
  const listed = await callMerge(context, ['list-logins']);
  const changed = listed('file').flatMap((line) => {
    const [, hex = '', path = ''] = /^(\w*) (.*)/u.exec(line) ?? [];
    const before = Buffer.from(hex, 'hex').toString('latin1');
    const isInstalled = snapshot().files.some((file) => file.path === path);
    // A file of the snapshot was installed with its new addresses.
    const own = isInstalled ? { ...moves, addresses: {} } : moves;
    const isKnownHosts = posix.basename(path).endsWith('known_hosts');
    const after = isKnownHosts ? moveKnownHosts(before, own) : replaceAddresses(before, own.addresses);
    return after === before ? [] : `${Buffer.from(after, 'latin1').toString('hex')} ${path}\n`;
  });
  if (changed.length > 0) await callMerge(context, ['replace-logins'], { archive: Buffer.from(changed.join('')) });
}

async function adaptCompiledFiles(context: RebuildContext): Promise<void> {
  const addresses = addressesOf(context);
  if (Object.keys(addresses).length === 0) return;
  const { tables, actionItems } = findCompiledFiles((await context.open()).files, addresses);
  context.records?.raiseActionItems(actionItems);
  if (tables.length > 0) await callMerge(context, ['compile-tables', ...tables]);
}

/** A provider's resolver may only answer in its own network, so the new server then keeps the one that it has. */
function usesOwnDns({ links }: Snapshot, site: readonly Snapshot[]): boolean {
  const addresses = site.flatMap(reachedAddresses);
  return links?.resolver?.servers.some((server) => isLoopback(server) || addresses.includes(server)) === true;
}

async function adaptResolver(context: RebuildContext): Promise<void> {
  const { store, snapshot, isLive } = context;
  const addresses = addressesOf(context);
  const { servers = [], search = [] } = snapshot().links?.resolver ?? {};
  const site = [snapshot(), ...store.systems().flatMap((system) => store.latest(system) ?? [])];
  if (!usesOwnDns(snapshot(), site) && !servers.some((server) => server in addresses)) return;
  // In a rehearsal, containers rely on the sandbox's resolver.
  if (!isLive && servers.every(isLoopback)) return;
  await callMerge(context, [
    'use-resolver',
    ...servers.map((server) => addresses[server] ?? server),
    'search',
    ...search,
  ]);
}

/** It runs just before the services start. Until then, a restore may need the target's own resolver. */
export async function joinSite(context: RebuildContext): Promise<void> {
  if (isJobsOnly(context)) return;
  await context.begin('Point the resolver and the SSH logins at the other servers');
  await adaptLogins(context);
  await adaptCompiledFiles(context);
  await adaptResolver(context);
}

const POSTFIX_TABLE = /^(\/etc\/postfix[^/]*\/.+)\.(db|lmdb|cdb)$/u;

interface CompiledFiles {
  /** TYPE:SOURCE, as `postmap` takes them. */
  tables: string[];
  actionItems: string[];
}

/** Finds the compiled settings that have an old address, which no replacement in a text reaches. */
export function findCompiledFiles(files: readonly ConfigFile[], map: AddressMap): CompiledFiles {
  const texts = new Map(files.map((file) => [file.path, textOf(file)]));
  const listOld = (text: string): string[] => Object.keys(map).filter((address) => hasAddress(text, address));
  const found: CompiledFiles = { tables: [], actionItems: [] };
  for (const { path, kind, content } of files) {
    if (kind !== 'file' || !path.startsWith('/etc/') || texts.get(path) !== null) continue;
    const [, source = '', suffix] = POSTFIX_TABLE.exec(path) ?? [];
    if (listOld(texts.get(source) ?? '').length > 0) {
      const isTree = [...texts.values()].some((text) => text?.includes(`btree:${source}`));
      const berkeleyType = isTree ? 'btree' : 'hash';
      found.tables.push(`${suffix === 'db' ? berkeleyType : suffix}:${source}`);
      continue;
    }
    const old = listOld(Buffer.from(content).toString('latin1'));
    if (old.length > 0)
      found.actionItems.push(`Create ${path} again. It is no text file, and still has ${old.join(', ')}`);
  }
  return found;
}
