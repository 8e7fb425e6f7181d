import { buffer } from 'node:stream/consumers';
import { Binary, BSONRegExp, Code, Decimal128, Long, ObjectId, serialize } from 'bson';
import * as fc from 'fast-check';
import { pack } from 'tar-stream';
import { describe, expect, it } from 'vitest';
import { BsonFault, readDocument } from '../../../electron/engine/databases/mongodb/dump/bson.ts';
import { ByteSource } from '../../../electron/engine/backups/layers/byte-source.ts';
import { MongoArchive } from '../../../electron/engine/databases/mongodb/dump/read-mongo-archive.ts';
import { TarFault } from '../../../electron/engine/backups/formats/tar/tar-fault.ts';
import { readMembers, splitMembers } from '../../../electron/engine/backups/formats/tar/tar-members.ts';
import { chunksOf, damaged, fuzz, streamOf } from '../../support/fuzz.ts';
import { mongoArchive } from '../../support/mongo-dump.ts';

const chunkSizes = fc.constantFrom(7, 100, 512, 65_536);

describe('corrupt BSON', () => {
  it('is rejected as a document unless it matches its declared length', () => {
    const document = serialize({
      _id: new ObjectId('0123456789abcdef01234567'),
      name: 'keeper',
      list: [1, 2.5, true, null, { at: new Date(0), count: Long.fromInt(7) }],
      bytes: new Binary(Buffer.from('abc')),
      pattern: new BSONRegExp('^a', 'i'),
      code: new Code('x', { x: 1 }),
      price: Decimal128.fromString('1.50'),
    });
    return fuzz(damaged(Buffer.from(document)), { rounds: 500, refusals: [BsonFault] }, (bytes) => {
      readDocument(bytes);
      expect([bytes.readInt32LE(0), bytes.at(-1)]).toEqual([bytes.length, 0]);
    });
  });

  it('is rejected as a mongodump archive if a terminator splits its collection list', () => {
    const archive = mongoArchive({ 'harbour.lamps': [{ _id: 1 }], 'harbour.ships': [{ _id: 1 }] });
    const afterDocument = (start: number): number => start + archive.readInt32LE(start);
    const second = afterDocument(afterDocument(4));
    const split = Buffer.concat([archive.subarray(0, second), Buffer.alloc(4, 0xff), archive.subarray(second)]);
    expect(() => new MongoArchive().push(split)).toThrow('the list of collections ends too early');
  });

  it('is a complete mongodump archive only with all its documents', () => {
    const archive = mongoArchive({
      'harbour.lamps': [1, 2, 3].map((_id) => ({ _id, name: `lamp ${_id}` })),
      'harbour.ships': [1, 2].map((_id) => ({ _id, name: `ship ${_id}` })),
    });
    const inputs = fc.tuple(damaged(archive), chunkSizes);
    return fuzz(inputs, { rounds: 400, refusals: [BsonFault] }, ([bytes, size]) => {
      const reader = new MongoArchive();
      for (const chunk of chunksOf(bytes, size)) reader.push(chunk);
      expect([...reader.end().collections.values()].map(({ documents }) => documents).filter(Boolean)).toEqual([3, 2]);
    });
  });
});

describe('a corrupt tar archive', async () => {
  const writer = pack();
  const mtime = new Date('2026-01-01');
  writer.entry({ name: 'quay/', type: 'directory', mtime });
  writer.entry({ name: `quay/${'long'.repeat(40)}/möwe`, mtime }, 'x'.repeat(600));
  writer.entry({ name: 'quay/link', type: 'symlink', linkname: 'lamps', mtime });
  writer.entry({ name: 'quay/lamps', mtime }, 'north');
  writer.finalize();
  const archive = await buffer(writer);

  /** @returns the sizes of the archive's files, or null if the end marker is missing */
  async function read(bytes: Buffer, size: number): Promise<number[] | null> {
    const files: { stored: number; given: number }[] = [];
    const { ended } = await readMembers(new ByteSource(streamOf(bytes, size)), ({ type, stored }) => {
      if (type !== 'file') return null;
      const file = { stored, given: 0 };
      files.push(file);
      return (chunk) => void (file.given += chunk.length);
    });
    for (const { stored, given } of files) expect(given).toBe(stored);
    return ended ? files.map(({ stored }) => stored) : null;
  }

  /** Recomputes the header checksums so that the parser reaches the corrupted fields. */
  function withChecksums(damage: Buffer): Buffer {
    const bytes = Buffer.from(damage);
    for (const block of chunksOf(bytes, 512)) {
      if (block.length < 512 || block.toString('latin1', 257, 262) !== 'ustar') continue;
      const sum = block.fill(' ', 148, 156).reduce((total, byte) => total + byte, 0);
      block.write(`${sum.toString(8).padStart(6, '0')}\0`, 148);
    }
    return bytes;
  }

  it('is complete only with all its files', async () => {
    expect(await read(archive, 100)).toEqual([600, 5]);
    await fuzz(fc.tuple(damaged(archive), chunkSizes), { rounds: 200, refusals: [TarFault] }, async ([bytes, size]) => {
      expect((await read(bytes, size)) ?? [600, 5]).toEqual([600, 5]);
    });
  });

  it("is split into a server's layers only with all its members", async () => {
    const split = async (bytes: Buffer, size: number): Promise<number> => {
      let total = 0;
      for await (const piece of splitMembers(new ByteSource(streamOf(bytes, size)))) total += piece.bytes.length;
      return total;
    };
    const length = archive.length - 1024;
    expect(await split(archive, 100)).toBe(length);
    for (let end = 0; end <= length; end += 256)
      await expect(split(archive.subarray(0, end), 512)).rejects.toThrow(TarFault);
    await fuzz(damaged(archive), { rounds: 100, refusals: [TarFault] }, async (bytes) => {
      expect(await split(bytes, 700)).toBe(length);
    });
  });

  it('yields the declared number of bytes for any header with a valid checksum', () => {
    const headers = [...chunksOf(archive, 512)].flatMap((block, at) => (block.includes('ustar') ? [at * 512] : []));
    const withFields = fc
      .tuple(
        fc.constantFrom(...headers),
        fc.constantFrom(...'0125gxLKSDMV'),
        fc.constantFrom('', '-1', '-1000', 'x', '77777777777', '\x80\xff', '\xff\xff', '1000'),
      )
      .map(([at, flag, size]) => {
        const bytes = Buffer.from(archive);
        bytes.write(flag, at + 156);
        if (size !== '') bytes.fill(0, at + 124, at + 136).write(size, at + 124, 'latin1');
        return bytes;
      });
    const inputs = fc.oneof(withFields, damaged(archive, ['13 size=-512\n', '12 size=1e9\n', '=', '5 ']));
    return fuzz(inputs, { rounds: 300, refusals: [TarFault] }, (bytes) => read(withChecksums(bytes), 512));
  });
});
