/**
 * Detects whether this laptop is offline. The check runs before any share is unsealed, and its result is stored in the
 * verification record.
 */
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import type { NetworkStatus } from '../../../contract/key-register.ts';
import { tryReadText } from '../../base/files/file-access.ts';

export interface NetworkSources {
  interfaces: () => ReturnType<typeof networkInterfaces>;
  /** Root of the `proc` and `sys` file systems, or null on platforms without them. */
  root: string | null;
}

const HERE: NetworkSources = { interfaces: networkInterfaces, root: process.platform === 'linux' ? '/' : null };

/**
 * Inspects addresses and routes without sending traffic. This misses a radio that is on but has no address yet, or a
 * tethered phone that connects later, so a ceremony repeats the check at the end.
 * @param now Unix time in milliseconds
 */
export function inspectNetwork(now: number, { interfaces, root }: NetworkSources = HERE): NetworkStatus {
  const up = Object.entries(interfaces()).flatMap(([name, addresses]) => {
    const outward = (addresses ?? []).filter(({ internal }) => !internal);
    return outward.length === 0
      ? []
      : [
          {
            name,
            addresses: outward.map(({ address }) => address),
            carrier: root === null ? null : carrierOf(root, name),
          },
        ];
  });
  const routes = root === null ? [] : routesOf(root);
  const off = up.length === 0 && routes.length === 0;
  return {
    at: new Date(now).toISOString(),
    off,
    interfaces: up,
    routes,
    how:
      root === null
        ? 'addresses of all network interfaces (routes are not available on this system)'
        : 'addresses of all network interfaces, and routes in /proc/net/route and /proc/net/ipv6_route',
    words: off
      ? 'The laptop is offline: only the loopback interface has an address, and there are no routes to other hosts.'
      : `The laptop is ONLINE: ${[...up.map(({ name, addresses }) => `${name} has ${addresses.join(', ')}`), ...routes.slice(0, 4)].join('; ')}.`,
  };
}

/** Verification records go to auditors, who need to know whether the laptop was online, but not its addresses. */
export function withoutAddresses(network: NetworkStatus): NetworkStatus {
  if (network.off) return network;
  const interfaces = network.interfaces.map((one) => ({ ...one, addresses: [] }));
  return { ...network, interfaces, routes: [], words: 'The laptop is ONLINE: it has a network address or route.' };
}

/** Returns null for an interface that is down, because reading its `carrier` fails. */
function carrierOf(root: string, name: string): boolean | null {
  const text = tryReadText(join(root, 'sys/class/net', name, 'carrier'));
  return text === null ? null : text.trim() === '1';
}

function routesOf(root: string): string[] {
  return [
    ...ipv4Routes(tryReadText(join(root, 'proc/net/route')) ?? ''),
    ...ipv6Routes(tryReadText(join(root, 'proc/net/ipv6_route')) ?? ''),
  ];
}

/** The columns are Iface, Destination, Gateway, Flags, …, Mask. Addresses are little-endian hex. */
function ipv4Routes(table: string): string[] {
  return table
    .split('\n')
    .slice(1)
    .flatMap((line) => {
      const [name = '', destination = '', gateway = ''] = line.trim().split(/\s+/u);
      if (name === '' || name === 'lo') return [];
      const via = gateway === '00000000' ? '' : ` via ${dotted(gateway)}`;
      return [`${destination === '00000000' ? 'default' : dotted(destination)}${via} dev ${name}`];
    });
}

function dotted(hex: string): string {
  return (hex.match(/../gu) ?? [])
    .reverse()
    .map((byte) => Number.parseInt(byte, 16))
    .join('.');
}

/**
 * The columns are destination, prefix length, …, interface. Link-local and multicast routes are ignored because every
 * interface has them.
 */
function ipv6Routes(table: string): string[] {
  return table.split('\n').flatMap((line) => {
    const fields = line.trim().split(/\s+/u);
    const [destination = '', length = ''] = fields;
    const name = fields.at(-1) ?? '';
    if (fields.length < 10 || name === 'lo' || /^(?:fe80|ff)/u.test(destination)) return [];
    return [
      `${Number.parseInt(length, 16) === 0 ? 'default (IPv6)' : `${destination.slice(0, 16)}…/${Number.parseInt(length, 16)}`} dev ${name}`,
    ];
  });
}
