// @needs 7z, zip
/** Regression tests for bugs found by fuzzing, each with a minimal input. */
import { execFileSync } from 'node:child_process';
import { hash, X509Certificate } from 'node:crypto';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { BsonFault, readDocument } from '../../../electron/engine/databases/mongodb/dump/bson.ts';
import { ArchiveBytes } from '../../../electron/engine/databases/postgres/dump/archive-bytes.ts';
import { readToEnd } from '../../../electron/engine/databases/postgres/dump/dump-item.ts';
import { openArchive } from '../../../electron/engine/databases/postgres/dump/read-archive.ts';
import { SqlSplitter } from '../../../electron/engine/databases/postgres/dump/split-sql.ts';
import { readManifest } from '../../../electron/engine/detection/applications/find-layouts.ts';
import { FaultError } from '../../../electron/engine/backups/core/fault.ts';
import { listBackups } from '../../../electron/engine/databases/postgres/barman/barman-catalog.ts';
import { chainOf, findBackupSets } from '../../../electron/engine/backups/formats/duplicity/backup-sets.ts';
import { readXbstream } from '../../../electron/engine/databases/mysql/mariabackup/read-xbstream.ts';
import { dateBackup } from '../../../electron/engine/backups/names/made-at.ts';
import { listArchive } from '../../../electron/engine/backups/formats/zip/seven-zip.ts';
import { exampleForField } from '../../../electron/engine/base/files/example-value.ts';
import { SystemFile } from '../../../electron/contract/system.ts';
import { placeSparseContent } from '../../../electron/engine/backups/formats/tar/sparse-content.ts';
import { TarFault } from '../../../electron/engine/backups/formats/tar/tar-fault.ts';
import { parseIdMap } from '../../../electron/engine/restore/staging/id-map.ts';
import { filterPsqlInput } from '../../../electron/engine/databases/postgres/dump/filter-psql-input.ts';
import { parsePastTime } from '../../../electron/contract/typed-time.ts';
import { scanOnDisk } from '../../../electron/engine/backups/file-types/run-scan.ts';
import { readCertificates } from '../../../electron/engine/checks/readiness/certificates.ts';
import { portsOf } from '../../../electron/engine/snapshots/compose-file/compose-model.ts';
import { HostFacts } from '../../../electron/engine/rebuild/host-facts.ts';
import { archiveOf, filesOfArchive } from '../../../electron/engine/snapshots/store/files-archive.ts';
import { encryptTo } from '../../../electron/engine/snapshots/store/key.ts';
import { parseObjects } from '../../../electron/engine/snapshots/store/kubectl.ts';
import { SnapshotStore } from '../../../electron/engine/snapshots/store/store.ts';
import { parseMysql } from '../../../electron/engine/databases/mysql/parse.ts';
import { parseEntries } from '../../../electron/engine/snapshots/sources/host-files.ts';
import { readReleases } from '../../../electron/engine/platforms/kubernetes/read/helm-releases.ts';
import { parseSettings } from '../../../electron/engine/base/files/read-settings.ts';
import { guessAccounts } from '../../../electron/engine/features/lost-server/guess-accounts.ts';
import { parseOldNetwork } from '../../../electron/engine/features/lost-server/server-copy.ts';
import { qcow2, sparseVmdk } from '../../support/disk-images.ts';
import { chunksOf, inFolder, readSample, streamOf } from '../../support/fuzz.ts';
import { makeBench } from '../../support/probe.ts';
import { PYTHON } from '../../support/python.ts';
import { SAMPLE_KEY, SAMPLE_RECIPIENT, sampleFile, sampleReading, storeSnapshot } from '../../support/snapshots.ts';

const SAMPLES = fileURLToPath(new URL('../../fixtures/pg-dump', import.meta.url));
const bench = makeBench();
afterAll(() => bench.remove());

async function read(path: string, bytes?: Buffer): Promise<void> {
  const archive = await openArchive(path, bytes === undefined ? null : streamOf(bytes, 1000), bench.context());
  if (archive === null) throw new Error('broken sample');
  await readToEnd(archive.items);
}

describe('a directory-format dump is incomplete', () => {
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

  it('when uncompressed rows are truncated', async () => {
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
  it('is incomplete if it ends before its large objects', async () => {
    const dump = readFileSync(join(SAMPLES, 'harbour.dump'));
    // The block type and the entry ID precede the object's OID.
    const end = dump.lastIndexOf(Buffer.from([0, 4711 % 256, 4711 >> 8, 0, 0])) - 6;
    await expect(read('', dump.subarray(0, end))).rejects.toThrow('large object 4711 is missing');
  });

  it('does not buffer up to a corrupt length field', async () => {
    const halfGigabyte = Buffer.from([0, 0, 0, 0, 0x20]);
    const block = new ArchiveBytes(
      streamOf(Buffer.concat([halfGigabyte, Buffer.alloc(1024 * 1024)]), 65_536),
    ).takeBlock();
    expect((await block.next()).value).toHaveLength(256 * 1024);
  });
});

it('SQL lines are counted once, even with a psql meta-command inside a statement', () => {
  const splitter = new SqlSplitter();
  const pieces = [...chunksOf(Buffer.from('SELECT\n\\x\n1;\nSELECT 2;\n'), 3)].flatMap((chunk) => splitter.push(chunk));
  expect(pieces.at(-1)).toMatchObject({ type: 'statement', line: 4 });
});

it('BSON shorter than its length field is rejected with a clear error', () => {
  expect(() => readDocument(Buffer.alloc(3))).toThrow(BsonFault);
});

it.each([
  ['[{"a":1},\0\0\0\0{"a":3}]', false],
  ['[{"a":1},"a":2,{"a":3}]', false],
  ['[{"a":1}{"a":3}]', false],
  ['{"a":1}x', false],
  ['\ufeff[ {"a":1},\r\n\t{"a":3} ]\n', true],
])('text between manifest entries is validated: %j', async (text, isWhole) => {
  const readIn = (folder: string) => readManifest(join(folder, 'a.json'), () => {}, new AbortController().signal);
  expect(await inFolder({ 'a.json': text }, readIn)).toBe(isWhole);
});

it('a mariabackup stream with a bad chunk offset is corrupt, although no checksum covers it', () => {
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

it('a backup with an invalid date is treated as undated', () => {
  const about = { name: 'shop-2026-10-01.sql', fileMs: Date.parse('2026-11-01') };
  const stated = { at: Date.parse('2026-13-01T02:00:00'), by: 'its last line', local: true };
  expect(dateBackup({ ...about, stated })).toEqual(dateBackup(about));
});

it('a zip entry keeps its size if its name contains a line terminator', () =>
  inFolder({ 'a\rb': 'lamp', 'c\u2028d': 'ferry' }, async (cwd) => {
    execFileSync('zip', ['-r', 'all.zip', '.'], { cwd });
    const listing = await listArchive(
      { type: 'zip', path: join(cwd, 'all.zip'), password: undefined },
      bench.context(),
    );
    expect(listing).toMatchObject({ files: 2, bytes: 9 });
  }));

it('a zip entry without a file type, as Python writes it, is treated as a file', async () => {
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
])('a dump is corrupt if its large objects entry lacks %s', async (_what, offset) => {
  const toc = readFileSync(new URL('../../fixtures/pg-dump/harbour/toc.dat', import.meta.url));
  toc[toc.indexOf('BLOBS') + offset] = 0;
  await expect(inFolder({ 'toc.dat': toc }, (folder) => openArchive(folder, null, bench.context()))).rejects.toThrow(
    'does not match its data',
  );
});

describe('the configuration files of a snapshot', () => {
  it('keep a mode of 0 and an id from a directory service, also for a stock program', async () => {
    const file = sampleFile('/etc/key', 'a', { mode: 0, uid: 1_600_001_234, gid: 262_144 });
    const input = await archiveOf([file]);
    expect(await filesOfArchive(input)).toEqual([file]);
    const list =
      'import sys, tarfile\nfor m in tarfile.open(fileobj=sys.stdin.buffer, mode="r|"): print(m.mode, m.uid, m.gid)';
    expect(execFileSync(PYTHON, ['-c', list], { input }).toString().trim()).toBe('0 1600001234 262144');
  });

  it.each<[string, 'files.tar.age' | 'values.json.age', () => Promise<Buffer>]>([
    ['a path that leaves the root', 'files.tar.age', () => archiveOf([sampleFile('/../etc/passwd', 'a')])],
    ['a file that the manifest does not list', 'files.tar.age', () => archiveOf([sampleFile('/etc/passwd', 'a')])],
    ['a truncated archive', 'files.tar.age', async () => Buffer.from('srv')],
    ['values of another type', 'values.json.age', async () => Buffer.from('{}')],
  ])('are refused with %s, although the digest matches', (_, name, content) =>
    inFolder({}, async (home) => {
      const store = new SnapshotStore(home);
      const snapshot = await storeSnapshot(home, await sampleReading());
      const ciphertext = await encryptTo(SAMPLE_RECIPIENT, await content());
      writeFileSync(join(store.folderOf(snapshot), name), ciphertext);
      const sealed = { ...snapshot.sealed, [name.split('.')[0] ?? '']: `sha256:${hash('sha256', ciphertext)}` };
      await expect(store.open({ ...snapshot, sealed }, SAMPLE_KEY)).rejects.toMatchObject({ code: 'bad' });
    }),
  );
});

it.each([0, 1])('a certificate is corrupt if date %i of its validity is not a time', async (which) => {
  const der = Buffer.from(new X509Certificate(readSample('server.pem')).raw);
  expect(await readCertificates(der)).toHaveLength(1);
  der.write('x', [...der.toString('latin1').matchAll(/\d{12}Z/gu)][which]?.index ?? 0);
  expect(await readCertificates(der)).toEqual([]);
});

it('a host lists no path with a NUL, and no socket without a port', () => {
  expect(parseEntries(Buffer.from('//81a4 0 0 1 1 /a\0b\n'))).toEqual([]);
  expect(new HostFacts('tcp 0100007F\n').listeners).toEqual([]);
});

it('a restore point cannot be earlier than the minimum date', () => {
  expect(parsePastTime('999999999999 weeks ago', Date.UTC(2026, 9, 1))).toHaveProperty('problem');
});

it('a map of user ids has no number that is too large for an id', () => {
  expect([...parseIdMap(`0=1,${'9'.repeat(21)}=998`)]).toEqual([[0, 1]]);
});

it('a VMDK image with a negative capacity is scanned', () => {
  const image = sparseVmdk().fill(0x80, 19, 20);
  return inFolder({ image }, (folder) => {
    expect(scanOnDisk(join(folder, 'image'), 'a.vmdk', image.length).checkedAs).toBe('disk-image');
  });
});

it('rows with CRLF reach psql with a matching end marker, wherever a chunk ends', async () => {
  const dump = Buffer.from('COPY a FROM stdin;\r\nlamp\r\nferry\r\n\\.\r\n');
  for (let size = 1; size <= dump.length; size += 1) {
    const chunks = filterPsqlInput(streamOf(dump, size), { canRestrict: false, isSuperuser: true });
    expect((await buffer(chunks)).toString()).toContain('ferry\r\n\\.\r\n');
  }
});

it('JSON from a cluster is refused if it is too deep to be stored', () => {
  const deep = `${'['.repeat(20_000)}${']'.repeat(20_000)}`;
  expect(parseObjects(`{"spec":${deep}}`)).toBeNull();
  const record = `{"name":"a","version":1,"chart":{"metadata":{"name":"a","version":"1"}},"config":{"a":${deep}}}`;
  const metadata = { name: 'sh.helm.release.v1.a.v1', labels: { name: 'a', status: 'deployed' } };
  const storage = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { release: btoa(record) } };
  expect(readReleases([storage], 'shop', () => false)).toMatchObject({ releases: [], gaps: [{ severity: 'fail' }] });
});

// In quadratic time, each of these would exceed the test's time limit.
describe('repetitive input is read in linear time', () => {
  it('in the tables of a disk image', () => {
    const image = qcow2({ bits: 21, entries: 50_000 });
    return inFolder({ image }, (folder) => {
      expect(scanOnDisk(join(folder, 'image'), 'a.qcow2', image.length).checkedAs).toBe('disk-image');
    });
  });

  it('in a port of a Compose file', () => {
    const ports = [`${':'.repeat(600_000)}\${PORT:-80}`];
    expect(portsOf([{ file: 'compose.yaml', value: { ports } }])[0]?.target).toBe('${PORT:-80}');
  });

  it('in a file of credentials', () => {
    const spaces = ' '.repeat(600_000);
    expect([...parseSettings(`${spaces}\nset${spaces}a\nb=c${spaces}d\n`).keys()]).toEqual(['b']);
  });

  it("in a lost server's settings", () => {
    expect(parseOldNetwork({ hostname: '', hosts: '', network: '\n'.repeat(600_000) }).addresses).toEqual([]);
    expect(guessAccounts('/a.yml', `- a${' '.repeat(600_000)}b`, ['shop'])).toEqual([]);
  });

  it('in an account of MySQL', () => {
    const output = `server\t8.4\t3306\troot\naccount\ta\t%\nCREATE USER${' DEFAULT ROLE a'.repeat(100_000)}`;
    expect(parseMysql('db', output)?.server.accounts).toEqual(['a@%']);
  });
});
