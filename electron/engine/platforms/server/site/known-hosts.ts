/** Makes a `known_hosts` file trust the rebuilt servers under the names that the old ones had. No side effects. */
import { createHmac } from 'node:crypto';
import { fingerprintOf } from '../../../base/tool/ssh/connect-failure.ts';
import { type AddressMap, replaceAddresses } from '../../../rebuild/addresses.ts';

export interface ReplacedServer {
  /** The fingerprints of the old server's host keys. */
  fingerprints: readonly string[];
  /** Its addresses and its host name. */
  names: readonly string[];
  /** A hashed entry hides its port too, so these are tried. */
  ports: readonly number[];
  /** The new server's host key, as `TYPE KEY`. */
  key: string;
}

export interface SiteMoves {
  addresses: AddressMap;
  servers: readonly ReplacedServer[];
  /** The intruder may have the old host keys. Otherwise they stay valid, because the cutover may bring them back. */
  isAttack: boolean;
}

const ENTRY = /^\s*([^\s#@]\S*)\s+\S+\s+(\S+)/u;
const HASHED = /^\|1\|([^|]+)\|(.+)/u;

const hashName = (name: string, salt: string): string =>
  createHmac('sha1', Buffer.from(salt, 'base64')).update(name).digest('base64');

function isEntryOf(hosts: string, name: string): boolean {
  const [, salt, digest] = HASHED.exec(hosts) ?? [];
  return salt === undefined ? hosts.split(',').includes(name) : hashName(name, salt) === digest;
}

/** Returns the name as OpenSSH writes it for port 22, and for each of these. */
const withPorts = (name: string, ports: readonly number[]): string[] => [
  name,
  ...ports.map((port) => `[${name}]:${port}`),
];

function moveHosts(hosts: string, addresses: AddressMap, ports: readonly number[]): string {
  const salt = HASHED.exec(hosts)?.[1];
  if (salt === undefined) return replaceAddresses(hosts, addresses);
  const old = Object.keys(addresses)
    .flatMap((address) => withPorts(address, ports))
    .find((name) => isEntryOf(hosts, name));
  return old === undefined ? hosts : `|1|${salt}|${hashName(replaceAddresses(old, addresses), salt)}`;
}

/** Servers that were cloned from one image share their keys. Unless the entry names one of them, it may mean any. */
function findServers(hosts: string, key: string, servers: SiteMoves['servers']): ReplacedServer[] {
  const holders = servers.filter(({ fingerprints }) => fingerprints.includes(fingerprintOf(key)));
  const named = holders.filter(({ names, ports }) =>
    names.flatMap((name) => withPorts(name, ports)).some((name) => isEntryOf(hosts, name)),
  );
  return named.length > 0 ? named : holders;
}

export function moveKnownHosts(text: string, { addresses, servers, isAttack }: SiteMoves): string {
  const lines = text.split('\n');
  const present = new Set(lines);
  const moved = lines.flatMap((line) => {
    const [, hosts, key = ''] = ENTRY.exec(line) ?? [];
    const replaced = hosts === undefined ? [] : findServers(hosts, key, servers);
    if (hosts === undefined || replaced.length === 0) return line;
    const ports = replaced.flatMap((server) => server.ports);
    const now = moveHosts(hosts, addresses, ports);
    const added = replaced.map((server) => `${now} ${server.key}`).filter((entry) => !present.has(entry));
    for (const entry of added) present.add(entry);
    return isAttack ? added : [line.replace(hosts, () => now), ...added];
  });
  return moved.join('\n');
}
