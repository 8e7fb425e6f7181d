/** Reads a lost server's name, interface and static addresses from its settings. No side effects. */
import { isIPv4 } from 'node:net';

export const NETWORK_FILE =
  /^etc\/(?:network\/interfaces(?:\.d\/[\w.-]+)?|netplan\/.+\.yaml|systemd\/network\/.+\.network)$/u;

/** In Netplan, only the server's own addresses have a prefix length, apart from the networks of routes. */
const ADDRESS = /^[ \t]*(?:address\s+([\d.]+)|(?:Address=|addresses: *\[|-) *["']?([\d.]+)\/\d)/gmu;
const INTERFACE = /^[ \t]*(?:iface\s+|Name=|ethernets:\s+)(?!lo\b)(\w[\w-]{0,14})(?=[:\s]|$)/mu;

export function parseOldNetwork(files: { hostname: string; hosts: string; network: string }) {
  const name = /^[a-z\d][a-z\d.-]{0,62}/imu.exec(files.hostname)?.[0] ?? 'server';
  const configured = [...files.network.matchAll(ADDRESS)].map(([, plain, prefixed]) => plain ?? prefixed ?? '');
  const lines = files.hosts.split('\n').map((line) => line.replace(/#.*/u, '').trim().split(/\s+/u));
  const named = lines.flatMap(([address = '', ...names]) => (names.includes(name) ? address : []));
  const addresses = [...new Set([...configured, ...named])].filter((one) => isIPv4(one) && !/^(?:0|127)\./u.test(one));
  return { name, addresses, interface: INTERFACE.exec(files.network)?.[1] ?? 'eth0' };
}
