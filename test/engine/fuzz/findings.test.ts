// @needs 7z, zip
/** Regression tests for bugs found by fuzzing, each with a minimal input. */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { BsonFault, readDocument } from '../../../electron/engine/backup/formats/mongodump/bson.ts';
import { ArchiveBytes } from '../../../electron/engine/backup/formats/postgres-dump/archive-bytes.ts';
import { readToEnd } from '../../../electron/engine/backup/formats/postgres-dump/dump-item.ts';
import { openArchive } from '../../../electron/engine/backup/formats/postgres-dump/read-archive.ts';
import { SqlSplitter } from '../../../electron/engine/backup/formats/postgres-dump/split-sql.ts';
import { readManifest } from '../../../electron/engine/backup/applications/read-manifest.ts';
import { FaultError } from '../../../electron/engine/backup/core/fault.ts';
import { listBackups } from '../../../electron/engine/backup/formats/barman/barman-catalog.ts';
import { chainOf, findBackupSets } from '../../../electron/engine/backup/formats/duplicity/backup-sets.ts';
import { readXbstream } from '../../../electron/engine/backup/formats/mariabackup/read-xbstream.ts';
import { dateBackup } from '../../../electron/engine/backup/names/made-at.ts';
import { listArchive } from '../../../electron/engine/backup/formats/zip/seven-zip.ts';
import { exampleForField } from '../../../electron/engine/base/files/example-value.ts';
import { SystemFile } from '../../../electron/contract/system.ts';
import { placeSparseContent } from '../../../electron/engine/backup/formats/tar/sparse-content.ts';
import { TarFault } from '../../../electron/engine/backup/formats/tar/tar-fault.ts';
import { chunksOf, inFolder, readSample, streamOf } from '../../support/fuzz.ts';
import { makeBench } from '../../support/probe.ts';
import { PYTHON } from '../../support/python.ts';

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
    ['3348.dat.gz', 'the file 3348.dat.gz (the data of lamps) is incomplete'],
    ['blob_4711.dat.gz', '(large object 4711) is incomplete'],
    ['blobs.toc', 'large object 4711 is missing'],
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
    await expect(read(folder)).rejects.toThrow('(the data of lamps) is incomplete');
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
    await expect(read(folder)).rejects.toThrow('the data location of lamps is missing');
  });
});

describe('a dump in custom format', () => {
  it('is not whole when it ends before its large objects', async () => {
    const dump = readFileSync(join(SAMPLES, 'harbour.dump'));
    // The block type and the entry ID precede the object's OID.
    const end = dump.lastIndexOf(Buffer.from([0, 4711 % 256, 4711 >> 8, 0, 0])) - 6;
    await expect(read('', dump.subarray(0, end))).rejects.toThrow('large object 4711 is missing');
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

it.each([
  ['[{"a":1},\0\0\0\0{"a":3}]', false],
  ['[{"a":1},"a":2,{"a":3}]', false],
  ['[{"a":1}{"a":3}]', false],
  ['{"a":1}x', false],
  ['\ufeff[ {"a":1},\r\n\t{"a":3} ]\n', true],
])('what stands between the entries of a manifest counts: %j', async (text, isWhole) => {
  const readIn = (folder: string) => readManifest(join(folder, 'a.json'), () => {}, new AbortController().signal);
  expect(await inFolder({ 'a.json': text }, readIn)).toBe(isWhole);
});

it('a stream of mariabackup is damaged when the place of a chunk is, which no checksum covers', () => {
  const stream = readSample('files.xb');
  stream[stream.indexOf('lamps.txt') + 'lamps.txt'.length + 8] = 1;
  const reading = inFolder({ stream }, (folder) => readXbstream(join(folder, 'stream'), bench.context(), () => {}));
  return expect(reading).rejects.toThrow(FaultError);
});

it.each([[[0.5, 4]], [[0, 2.5, 4, 2]], [[4, 2, 0, 2]]])('the map %j of a sparse file is refused', (map) => {
  expect(() => placeSparseContent(map, 8, () => {})(Buffer.from('lamp'))).toThrow(TarFault);
});

it.each(['full.20261002T020000Z.vol0', 'inc.20261001T020000Z.to.20261002T020000Z.vol1'])(
  '%s is not the first volume of a full set of Duplicity',
  async (name) => {
    const files = { 'duplicity-full.20261002T020000Z.manifest': 'a', [`duplicity-${name}.difftar`]: 'a' };
    const sets = await inFolder(files, findBackupSets);
    expect(() => chainOf('20261002T020000Z', sets)).toThrow(FaultError);
  },
);

it.each(['-10000', '1e400', '2.5'])('%s is neither a size nor a version of Barman', async (value) => {
  const files = { 'base/20261001T020000/backup.info': `size=${value}\nversion=${value}\n` };
  expect(await inFolder(files, listBackups)).toMatchObject([{ size: 0, major: null }]);
});

it('a backup that states a day which does not exist is dated as if it stated none', () => {
  const about = { name: 'shop-2026-10-01.sql', fileMs: Date.parse('2026-11-01') };
  const stated = { at: Date.parse('2026-13-01T02:00:00'), by: 'its last line', local: true };
  expect(dateBackup({ ...about, stated })).toEqual(dateBackup(about));
});

it('a file in a zip keeps its size when its name has a sign that ends a line', () =>
  inFolder({ 'a\rb': 'lamp', 'c\u2028d': 'ferry' }, async (cwd) => {
    execFileSync('zip', ['-r', 'all.zip', '.'], { cwd });
    const listing = await listArchive(
      { type: 'zip', path: join(cwd, 'all.zip'), password: undefined },
      bench.context(),
    );
    expect(listing).toMatchObject({ files: 2, bytes: 9 });
  }));

it('a file in a zip is a file also when its writer, as Python does, has given it no type', async () => {
  const path = join(bench.folder, 'python.zip');
  execFileSync(PYTHON, [
    '-c',
    'import sys, zipfile\nwith zipfile.ZipFile(sys.argv[1], "w") as z: z.writestr("a", "lamp")',
    path,
  ]);
  expect(await listArchive({ type: 'zip', path, password: undefined }, bench.context())).toMatchObject({ files: 1 });
});

it('no example for a field of a system file shows "undefined"', () => {
  expect(exampleForField(SystemFile, ['works', 'expect'], {})).toBe('expect: { equals: 1 }');
  for (const field of Object.keys(SystemFile.shape))
    expect(exampleForField(SystemFile, [field], {}) ?? '').not.toContain('undefined');
});

it.each([
  ['its type', 10],
  ['the mark that it has data', -21],
])('a dump is damaged when the entry of its large objects has lost %s', async (_what, offset) => {
  const toc = readFileSync(new URL('../../fixtures/pg-dump/harbour/toc.dat', import.meta.url));
  toc[toc.indexOf('BLOBS') + offset] = 0;
  await expect(inFolder({ 'toc.dat': toc }, (folder) => openArchive(folder, null, bench.context()))).rejects.toThrow(
    'does not match its data',
  );
});
