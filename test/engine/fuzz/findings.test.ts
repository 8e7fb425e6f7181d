/** What the fuzz tests have found, each with the smallest input that shows it. */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { BsonFault, readDocument } from '../../../electron/engine/proof/backup/formats/mongodump/bson.ts';
import { ArchiveBytes } from '../../../electron/engine/proof/backup/formats/postgres-dump/archive-bytes.ts';
import { readToEnd } from '../../../electron/engine/proof/backup/formats/postgres-dump/dump-item.ts';
import { openArchive } from '../../../electron/engine/proof/backup/formats/postgres-dump/read-archive.ts';
import { SqlSplitter } from '../../../electron/engine/proof/backup/formats/postgres-dump/split-sql.ts';
import { chunksOf, streamOf } from '../../support/fuzz.ts';
import { makeBench } from '../../support/probe.ts';

const SAMPLES = fileURLToPath(new URL('../../fixtures/pg-dump', import.meta.url));
const bench = makeBench();
afterAll(() => bench.remove());

async function read(path: string, bytes?: Buffer): Promise<void> {
  const archive = await openArchive(path, bytes === undefined ? null : streamOf(bytes, 1000), bench.context());
  if (archive === null) throw new Error('broken sample');
  await readToEnd(archive.items);
}

describe('a dump in directory format is not whole', () => {
  const folder = join(bench.folder, 'harbour');
  const file = (name: string): string => join(folder, name);
  beforeEach(() => {
    rmSync(folder, { recursive: true, force: true });
    cpSync(join(SAMPLES, 'harbour'), folder, { recursive: true });
  });

  it.each([
    ['3348.dat.gz', 'its file 3348.dat.gz with the data of lamps has no end'],
    ['blob_4711.dat.gz', 'with the large object 4711 has no end'],
    ['blobs.toc', 'the large object 4711 is missing'],
  ])('when %s is empty', async (name, words) => {
    writeFileSync(file(name), '');
    await expect(read(folder)).rejects.toThrow(words);
  });

  it('when rows that are not compressed end early', async () => {
    const rows = gunzipSync(readFileSync(file('3348.dat.gz')));
    rmSync(file('3348.dat.gz'));
    writeFileSync(file('3348.dat'), rows);
    await read(folder);
    writeFileSync(file('3348.dat'), rows.subarray(0, rows.indexOf('\n3')));
    await expect(read(folder)).rejects.toThrow('has no end');
  });

  it.each(['3349.dat', '././././', '../x.dat', '3348\0dat'])('when a table has the file %j', async (name) => {
    cpSync(file('3348.dat.gz'), file('../x.dat.gz'));
    writeFileSync(file('toc.dat'), readFileSync(file('toc.dat'), 'latin1').replace('3348.dat', name), 'latin1');
    await expect(read(folder)).rejects.toThrow('the dump is incomplete');
  });

  it('when its table of contents says that a table has no data', async () => {
    const toc = readFileSync(file('toc.dat'));
    const id = Buffer.from([0, 3348 % 256, 3348 >> 8, 0, 0, 0, 1]);
    toc[toc.indexOf(id) + id.length - 1] = 0;
    writeFileSync(file('toc.dat'), toc);
    await expect(read(folder)).rejects.toThrow('it does not say where the data of lamps are');
  });
});

describe('a dump in custom format', () => {
  it('is not whole when it ends before its large objects', async () => {
    const dump = readFileSync(join(SAMPLES, 'harbour.dump'));
    // Before the number of the object stand the kind of its block and the number of its entry.
    const end = dump.lastIndexOf(Buffer.from([0, 4711 % 256, 4711 >> 8, 0, 0])) - 6;
    await expect(read('', dump.subarray(0, end))).rejects.toThrow('the large object 4711 is missing');
  });

  it('is not held in memory as far as a damaged length says', async () => {
    const halfGigabyte = Buffer.from([0, 0, 0, 0, 0x20]);
    const block = new ArchiveBytes(
      streamOf(Buffer.concat([halfGigabyte, Buffer.alloc(1024 * 1024)]), 65_536),
    ).takeBlock();
    expect((await block.next()).value).toHaveLength(256 * 1024);
  });
});

it('lines of SQL are counted once, also with a command of psql inside a statement', () => {
  const splitter = new SqlSplitter();
  const pieces = [...chunksOf(Buffer.from('SELECT\n\\x\n1;\nSELECT 2;\n'), 3)].flatMap((chunk) => splitter.push(chunk));
  expect(pieces.at(-1)).toMatchObject({ type: 'statement', line: 4 });
});

it('BSON that is shorter than a length is refused in words', () => {
  expect(() => readDocument(Buffer.alloc(3))).toThrow(BsonFault);
});
