import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { constants, zstdCompressSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { ByteSource } from '../../../../../electron/engine/backups/layers/byte-source.ts';
import { unpackZstd } from '../../../../../electron/engine/backups/layers/unpack-members.ts';

const compress = (content: Buffer, checksum: 0 | 1, contentSize: 0 | 1 = 1): Buffer =>
  zstdCompressSync(content, {
    params: { [constants.ZSTD_c_checksumFlag]: checksum, [constants.ZSTD_c_contentSizeFlag]: contentSize },
  });

async function unpack(bytes: Buffer, chunkSize: number): Promise<{ content: Buffer; unchecked: number }> {
  const count = Math.ceil(bytes.length / chunkSize);
  const chunks = Array.from({ length: count }, (_, index) =>
    bytes.subarray(index * chunkSize, (index + 1) * chunkSize),
  );
  let unchecked = 0;
  const content = await buffer(unpackZstd(new ByteSource(Readable.from(chunks)), () => void (unchecked += 1)));
  return { content, unchecked };
}

/** They give repeated, raw, compressed and empty blocks, and content sizes of each width. */
const CONTENTS = [Buffer.alloc(400_000, 'a'), randomBytes(40), Buffer.from('tea, '.repeat(90)), Buffer.alloc(0)];

it.each([1, 2, 7, 65_536])('finds each frame without a checksum, in chunks of %i bytes', async (chunkSize) => {
  const frames = CONTENTS.flatMap((content) => [compress(content, 1), compress(content, 0), compress(content, 1, 0)]);
  const { content, unchecked } = await unpack(Buffer.concat(frames), chunkSize);
  expect(content.equals(Buffer.concat(CONTENTS.flatMap((one) => [one, one, one])))).toBe(true);
  expect(unchecked).toBe(CONTENTS.length);
});

it('reports a later frame that is truncated anywhere after its magic', async () => {
  const frame = compress(randomBytes(20), 1);
  for (let length = 4; length < frame.length; length += 1)
    await expect(unpack(Buffer.concat([frame, frame.subarray(0, length)]), 16)).rejects.toMatchObject({
      kind: 'cut-off',
    });
});
