/** The one address of this laptop on which an image server listens. */
import { once } from 'node:events';
import { createServer, isIP, type Server } from 'node:net';
import { EngineError } from '../../../contract/errors.ts';
import { errorCode } from '../../base/platform/attempt.ts';

/** They differ, so that a rehearsal can run while a recovered cluster still pulls from this laptop. */
export const PORTS = { live: 5443, sandbox: 5444 };

export interface ListenAddress {
  host: string;
  port: number;
}

export const formatAddress = ({ host, port }: ListenAddress): string =>
  `${isIP(host) === 6 ? `[${host}]` : host}:${port}`;

/** @throws EngineError `usage`, also for an address that stands for all interfaces */
export function parseAddress(text: string, defaultPort: number): ListenAddress {
  const [, v4, v6, typedPort] = /^(?:([\d.]+)|\[([\da-f:]+)\])(?::(\d{1,5}))?$/iu.exec(text) ?? [];
  const host = v4 ?? v6 ?? '';
  const port = Number(typedPort ?? defaultPort);
  const isWildcard = /^[0.:]*(?::ffff:[0:]*)?$/iu.test(host);
  if (isIP(host) !== 0 && !isWildcard && port > 0 && port < 65_536) return { host, port };
  throw new EngineError('usage', `The images cannot be served on ${JSON.stringify(text)}.`, {
    hint: 'Use one IP address of this laptop, as IP[:PORT] or [IPV6][:PORT].',
  });
}

/** @throws EngineError `refused` */
export async function listenOn(server: Server, { host, port }: ListenAddress): Promise<void> {
  try {
    await once(server.listen({ host, port }), 'listening');
  } catch (thrown) {
    const code = errorCode(thrown);
    throw new EngineError('refused', `This laptop cannot listen on ${formatAddress({ host, port })} (${code}).`, {
      hint:
        code === 'EADDRNOTAVAIL'
          ? 'Connect it to that network, or use an address that it has. To move an existing server, run: blackstart images start --address IP'
          : 'Stop the program that uses the port, or use another port above 1023.',
    });
  }
}

/** @throws EngineError `refused` */
export async function requireFreeAddress(address: ListenAddress): Promise<void> {
  const server = createServer((socket) => socket.destroy());
  await listenOn(server, address);
  await once(server.close(), 'close');
}
