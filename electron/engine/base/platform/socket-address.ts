/** Parses the socket addresses in /proc/net. */
import { once } from 'node:events';
import { createSocket } from 'node:dgram';
import { isIP } from 'node:net';

export interface SocketAddress {
  address: string;
  port: number;
}

/** The kernel assigns ports from here on to programs that ask for any port. */
export const FIRST_EPHEMERAL = 32_768;

export const isLoopback = (address: string): boolean => address.startsWith('127.') || address === '::1';

export const isPrivate = (address: string): boolean =>
  /^(?:10\.|192\.168\.|172\.(?:1[6-9]|2\d|3[01])\.|100\.(?:6[4-9]|[7-9]\d|1[01]\d|12[0-7])\.|f[cd])/iu.test(address);

export const isWildcard = (address: string): boolean => ['', '0.0.0.0', '::', '[::]', '*'].includes(address);

/** An address is printed as 32-bit words in the byte order of the processor. */
function addressOf(hex: string): string {
  const bytes = Buffer.from(hex, 'hex').swap32();
  if (bytes.length === 4 || bytes.toString('hex').startsWith(`${'0'.repeat(20)}ffff`))
    return bytes.subarray(-4).join('.');
  return URL.parse(`http://[${bytes.toString('hex').replace(/.{4}(?!$)/gu, '$&:')}]`)?.hostname.slice(1, -1) ?? '';
}

export function parseSocketAddress(text: string): SocketAddress | null {
  const [, hex, port = ''] = /^([\dA-F]{8}|[\dA-F]{32}):([\dA-F]{4})$/u.exec(text) ?? [];
  return hex === undefined ? null : { address: addressOf(hex), port: Number.parseInt(port, 16) };
}

const DISCARD_PORT = 9;

/** Returns this laptop's address on the route to a server. Connecting a UDP socket sends nothing. */
export async function findOwnAddress(server: string): Promise<string | undefined> {
  const socket = createSocket(isIP(server) === 6 ? 'udp6' : 'udp4');
  try {
    socket.connect(DISCARD_PORT, server);
    await once(socket, 'connect');
    return socket.address().address;
  } catch {
    return undefined;
  } finally {
    socket.close();
  }
}
