/** Parses the sockets that a host listens on. */
import type { Workload } from '../../../../contract/snapshot.ts';

export type Port = Workload['ports'][number];
/** A string is the path of a Unix socket. */
export type Endpoint = Port | string;

/** The kernel assigns UDP clients a port from here on, and they look like listeners. */
const FIRST_EPHEMERAL = 32_768;

function toPort(protocol: Port['protocol'], address: string, port: number): Port {
  return { address: ['0.0.0.0', '::'].includes(address) ? '' : address, port, protocol, inner_port: port };
}

/** /proc/net prints an address as 32-bit words in the byte order of the processor. */
function addressOf(hex: string): string {
  const bytes = Buffer.from(hex, 'hex').swap32();
  if (bytes.length === 4 || bytes.toString('hex').startsWith(`${'0'.repeat(20)}ffff`))
    return bytes.subarray(-4).join('.');
  return URL.parse(`http://[${bytes.toString('hex').replace(/.{4}(?!$)/gu, '$&:')}]`)?.hostname.slice(1, -1) ?? '';
}

/** Parses the answer to `sockets`. The keys are inode numbers. */
export function parseListeners(output: string): Map<string, Endpoint> {
  const listeners = new Map<string, Endpoint>();
  for (const [kind, inode = '', local = ''] of output.split('\n').map((line) => line.split(' '))) {
    const [, hex, number = ''] = /^([\dA-F]{8}|[\dA-F]{32}):([\dA-F]{4})$/u.exec(local) ?? [];
    const port = Number.parseInt(number, 16);
    if (kind === 'unix') listeners.set(inode, local);
    else if (hex !== undefined && (kind === 'tcp' || (kind === 'udp' && port < FIRST_EPHEMERAL)))
      listeners.set(inode, toPort(kind, addressOf(hex), port));
  }
  return listeners;
}

/** Parses a value of a socket unit's `Listen` property, such as `[::]:80 (Stream)`. */
export function parseListen(value: string): Endpoint[] {
  const [, local = '', type] = /^(.+) \((\w+)\)$/u.exec(value) ?? [];
  const [, address, port] = /^\[?([\da-f.:]+)\]?:(\d{1,5})$/u.exec(local) ?? [];
  if (address === undefined) return local.startsWith('/') ? [local] : [];
  return [toPort(type === 'Datagram' ? 'udp' : 'tcp', address, Number(port))];
}

export function portsAmong(endpoints: readonly Endpoint[]): Port[] {
  const ports = endpoints.filter((one) => typeof one !== 'string');
  return [...new Map(ports.map((one) => [JSON.stringify(one), one])).values()].sort(
    (a, b) => a.port - b.port || `${a.protocol}${a.address}`.localeCompare(`${b.protocol}${b.address}`, 'en'),
  );
}
