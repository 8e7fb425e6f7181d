import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { logInAsRoot } from '../../../electron/engine/sandbox/application/database-bridge.ts';
import { damaged, fuzz } from '../../support/fuzz.ts';

const packet = (text: string): Buffer => Buffer.from(`${String.fromCharCode(text.length)}\0\0\0${text}`, 'latin1');
const GREETING = packet('\n10.11.6-MariaDB\0\x07\0\0\0abcdefgh\0\xfe\xff');
const LOGIN = packet(`\x08\x82\x28\0${'\0'.repeat(28)}shop\0\x14${'p'.repeat(20)}orders\0mysql_native_password\0`);

const listener = createServer();
beforeAll(() => once(listener.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => void listener.close());

async function socketPair(): Promise<[Socket, Socket]> {
  const far = connect(z.object({ port: z.int() }).parse(listener.address()).port, '127.0.0.1');
  const near = await new Promise<Socket>((resolve) => listener.once('connection', resolve));
  return [near.on('error', () => {}), far.on('error', () => {})];
}

/** Returns what the server receives. Like the bridge, it closes the connection after any error. */
async function passOn(login: Buffer): Promise<Buffer> {
  const [client, application] = await socketPair();
  const [server, database] = await socketPair();
  database.write(GREETING);
  application.once('data', () => application.end(login));
  await logInAsRoot(client, server).catch(() => {});
  for (const socket of [client, application]) socket.destroy();
  server.end();
  return buffer(database);
}

it('a corrupt MySQL login reaches the server as one complete packet for root, or not at all', async () => {
  expect((await passOn(LOGIN)).toString('latin1', 36)).toBe('root\0\0orders\0mysql_native_password\0');
  expect(await passOn(packet('\0'.repeat(8)))).toHaveLength(0);
  expect(await passOn(Buffer.alloc(9))).toHaveLength(0);
  await fuzz(damaged(LOGIN, ['\0']), { rounds: 60 }, async (bytes) => {
    const sent = await passOn(bytes);
    if (sent.length > 0)
      expect([sent.readUIntLE(0, 3), sent.toString('latin1', 36, 42)]).toEqual([sent.length - 4, 'root\0\0']);
  });
}, 90_000);
