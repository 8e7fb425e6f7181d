import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { judgeNames } from '../../../electron/engine/features/return-to-normal/verify-dns.ts';

const HEADER_BYTES = 12;
const NO_ERROR = 0;
const SERVER_FAILURE = 2;
const NO_SUCH_NAME = 3;

/** Gives every question the same answer, and returns its own address. */
async function serveDns(code: number, addresses: readonly string[]): Promise<string> {
  const socket = createSocket('udp4').on('message', (query, { port, address }) => {
    const question = query.subarray(HEADER_BYTES, query.indexOf(0, HEADER_BYTES) + 5);
    const header = Buffer.of(...query.subarray(0, 2), 0x81, 0x80 | code, 0, 1, 0, addresses.length, 0, 0, 0, 0);
    const records = addresses.map((one) =>
      Buffer.of(0xc0, HEADER_BYTES, 0, 1, 0, 1, 0, 0, 0, 9, 0, 4, ...one.split('.').map(Number)),
    );
    socket.send([header, question, ...records], port, address);
  });
  onTestFinished(() => void socket.close());
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${socket.address().port}`;
}

it.each([
  ['10.0.1.5', '10.0.1.15', NO_ERROR, ['10.0.1.15', '10.0.1.99'], 'done', '1 record verified'],
  ['10.0.1.5', '10.0.1.15', NO_ERROR, ['10.0.1.15', '10.0.1.5'], 'open', 'Still the old address: shop.test.'],
  ['10.0.1.5', '10.0.1.15', NO_ERROR, ['10.0.1.99'], 'open', 'Another address'],
  ['', '10.0.1.15', NO_ERROR, ['10.0.1.15', '10.0.1.99'], 'open', 'Another address'],
  ['10.0.1.5', '10.0.1.15', NO_SUCH_NAME, [], 'open', 'Not found'],
  ['10.0.1.5', '', NO_ERROR, [], 'done', '1 record verified'],
  ['10.0.1.5', '', SERVER_FAILURE, [], 'open', 'No answer'],
])('judges "%s" → "%s" by the code %i and the answer %j', async (old, now, code, addresses, state, text) => {
  const result = await judgeNames(
    [{ name: 'shop.test', type: 'A', old, new: now }],
    0,
    await serveDns(code, addresses),
  );
  expect(result.state).toBe(state);
  expect(result.text).toContain(text);
});
