/** A TCP relay on loopback that delays what the client sends, and counts the traffic. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { z } from 'zod';

export interface SlowLine {
  port: number;
  /** The bytes from the client. */
  sent: number;
  /** The longest chain of data that has crossed the line there and back. */
  roundTrips: number;
  /** Holds back what the open connections send, until the returned function is called. New ones are not affected. */
  stall(): () => void;
  close(): void;
}

export async function openSlowLine(serverPort: number, delayMs: number): Promise<SlowLine> {
  const queues = new Map<Socket, Promise<unknown>>();
  let arrived = 0;
  const relay = createServer({ noDelay: true }, (client) => {
    const server = connect({ port: serverPort, host: '127.0.0.1', noDelay: true });
    const later = (deliver: () => void): void => {
      const due = new Promise((resolve) => void setTimeout(resolve, delayMs));
      queues.set(client, Promise.all([queues.get(client), due]).then(deliver));
    };
    later(() => {});
    client.on('data', (bytes: Buffer) => {
      const chain = line.roundTrips + 1;
      line.sent += bytes.length;
      later(() => {
        arrived = Math.max(arrived, chain);
        server.write(bytes);
      });
    });
    server.on('data', (bytes: Buffer) => {
      line.roundTrips = arrived;
      client.write(bytes);
    });
    client.on('error', () => {}).on('close', () => later(() => server.end()));
    server.on('error', () => {}).on('close', () => client.destroy());
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  const line: SlowLine = {
    port: z.object({ port: z.number() }).parse(relay.address()).port,
    sent: 0,
    roundTrips: 0,
    stall() {
      const { promise, resolve } = Promise.withResolvers<void>();
      for (const [client, queue] of queues) queues.set(client, Promise.all([queue, promise]));
      return resolve;
    },
    close() {
      relay.close();
      for (const client of queues.keys()) client.destroy();
    },
  };
  return line;
}
