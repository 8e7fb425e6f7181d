/** The library is the reference, because only the payload is our code. */
import { randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { decryptStream, encryptStream } from '../../../../electron/engine/snapshots/store/age-stream.ts';
import { decryptWithKey, encryptTo } from '../../../../electron/engine/snapshots/store/key.ts';
import { SAMPLE_KEY, SAMPLE_RECIPIENT } from '../../../support/snapshots.ts';

const BLOCK = 64 * 1024;

function* inChunks(bytes: Uint8Array): Generator<Uint8Array> {
  for (let start = 0; start < bytes.length; start += 50_000) yield bytes.subarray(start, start + 50_000);
}

it.each([0, 1, BLOCK, BLOCK + 1, 3 * BLOCK])('exchanges %i bytes with the age library', async (size) => {
  const plain = randomBytes(size);
  const ours = await buffer(encryptStream(SAMPLE_RECIPIENT, inChunks(plain)));
  expect((await decryptWithKey(ours, SAMPLE_KEY, SAMPLE_RECIPIENT)).equals(plain)).toBe(true);
  const theirs = await encryptTo(SAMPLE_RECIPIENT, plain);
  expect((await buffer(decryptStream(SAMPLE_KEY, inChunks(theirs)))).equals(plain)).toBe(true);
});

it('refuses a file that ends after a complete block', async () => {
  const truncated = (await encryptTo(SAMPLE_RECIPIENT, randomBytes(2 * BLOCK))).subarray(0, -(BLOCK + 16));
  await expect(buffer(decryptStream(SAMPLE_KEY, inChunks(truncated)))).rejects.toThrow(/authenticate/u);
});
