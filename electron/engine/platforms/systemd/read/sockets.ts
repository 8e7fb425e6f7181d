/** Parses the sockets that a host listens on. */
import type { Workload } from '../../../../contract/snapshot.ts';
import { FIRST_EPHEMERAL, parseSocketAddress } from '../../../base/platform/socket-address.ts';

export type Port = Workload['ports'][number];
/** A string is the path of a Unix socket. */
export type Endpoint = Port | string;

function toPort(protocol: Port['protocol'], address: string, port: number): Port {
  return { address: ['0.0.0.0', '::'].includes(address) ? '' : address, port, protocol, inner_port: port };
}

/** Parses the answer to `sockets`. The keys are inode numbers. */
export function parseListeners(output: string): Map<string, Endpoint> {
  const listeners = new Map<string, Endpoint>();
  for (const [kind, inode = '', local = ''] of output.split('\n').map((line) => line.split(' '))) {
    const socket = parseSocketAddress(local);
    if (kind === 'unix') listeners.set(inode, local);
    // A UDP client looks like a listener.
    else if (socket !== null && (kind === 'tcp' || (kind === 'udp' && socket.port < FIRST_EPHEMERAL)))
      listeners.set(inode, toPort(kind, socket.address, socket.port));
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
