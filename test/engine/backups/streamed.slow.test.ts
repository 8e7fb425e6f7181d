// @needs 7z, borg, restic, sqlite3
/**
 * Tests that a streamed restore test gives the same result as a full restore, without needing disk space for the files.
 */
import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { linkSync, mkdirSync, readdirSync, readFileSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { type Header, pack } from 'tar-stream';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { BackupToTest } from '../../../electron/contract/check.ts';
import { listFiles } from '../../../electron/engine/base/files/file-access.ts';
import type { BackupContext } from '../../../electron/engine/backups/core/context.ts';
import type { RestoredFiles } from '../../../electron/engine/backups/core/restored-files.ts';
import { commandFolder } from '../../support/command-folder.ts';
import { flipped } from '../../support/damage.ts';
import { type Bench, makeBench } from '../../support/probe.ts';
import { proveIn } from '../../support/prove.ts';
import { mayMount, mountSmallDisk } from '../../support/small-disk.ts';
import { backUpWithRestic, commitDocuments, ITEMS, LAMPS_SQL, noise, PASSPHRASE, runIn } from './conformance/sample.ts';
import { verifyBackup, type BackupResult } from '../../../electron/engine/restore/verify/verify-backup.ts';

let bench: Bench;
const at = (name: string): string => join(bench.folder, name);
const run = (...words: string[]): string => runIn(at('site'), words, { BORG_PASSPHRASE: PASSPHRASE });
const sha256 = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');

function write(name: string, content: string | Buffer): void {
  mkdirSync(dirname(at(name)), { recursive: true });
  writeFileSync(at(name), content);
}

function prove(
  given: object,
  more: Partial<BackupContext> = { streamsFiles: true },
  look: (files: RestoredFiles) => Promise<void> = async () => {},
): Promise<BackupResult> {
  const { engine = 'tar', ...probe } = BackupToTest.parse({ kind: 'backup', level: 'restored', ...given });
  return verifyBackup({ ...probe, engine }, bench.context({ passwordSecret: 'key', ...more }), {
    name: 'site',
    against: 'nothing',
    whileRestored: async (_query, _tables, files) => (files === undefined ? undefined : look(files)),
  });
}

const digestsIn = (folder: string): Record<string, string> =>
  Object.fromEntries(listFiles(folder).map(({ path }) => [path.slice(folder.length + 1), sha256(readFileSync(path))]));

beforeAll(() => {
  bench = makeBench({ key: PASSPHRASE });
  for (let id = 0; id < 20; id++) write(`site/uploads/${id}.txt`, noise(id).repeat(id * 60));
  write('site/uploads/old.sql.gz', 'a broken upload');
  write('site/.env', 'KEY=1\n');
  linkSync(at('site/uploads/7.txt'), at('site/uploads/seven.txt'));
  symlinkSync('/etc/hostname', at('site/host'));
  // This database has no extension, so it can only be identified by its header.
  run('sqlite3', 'state', LAMPS_SQL);
  mkdirSync(at('work'));
  run('git', 'clone', '--bare', '--template=', commitDocuments(at('work')), 'code.git');
  run('git', '-C', 'code.git', 'pack-refs', '--all');
  run('tar', '-czf', at('site.tar.gz'), '.');
  run('7zz', 'a', '-snl', `-p${PASSPHRASE}`, at('site.zip'), '.');
  run('7zz', 'a', '-snl', at('site.7z'), '.');
  run('cp', '-a', '.', at('2026-01-01'));
  backUpWithRestic(at('site'), at('restic'));
  run('borg', 'init', '-e', 'repokey', at('borg'));
  run('borg', 'create', `${at('borg')}::one`, '.');
});
afterAll(() => bench.remove());

describe('a streamed restore test', () => {
  it.each([
    { engine: 'tar', at: 'site.tar.gz' },
    { engine: 'zip', at: 'site.zip' },
    { engine: '7z', at: 'site.7z' },
    { engine: 'folder', at: '2026-01-01' },
    { engine: 'restic', at: 'restic', cipher: { secret: 'key' } },
    { engine: 'borg', at: 'borg' },
  ])('of $engine extracts uploads only on request, provides every file, and verifies the parts', async (given) => {
    const seen: Record<string, string>[] = [];
    const found = await prove(given, { streamsFiles: true }, async (files) => {
      seen.push(digestsIn(await files.onDisk([])));
      expect(files.head('state')).toEqual(readFileSync(at('site/state')).subarray(0, 1024));
      expect(files.sample().map(({ head }) => head)).toContainEqual(
        readFileSync(at('site/uploads/9.txt')).subarray(0, 1024),
      );
      expect(Date.now() - (files.list.at(0)?.mtimeMs ?? 0)).toBeLessThan(600_000);
      seen.push(digestsIn(await files.onDisk(Array.from(files.list, ({ name }) => name))));
    });
    expect(found.outcome, found.summary).toBe('pass');
    expect(found.summary).toContain('is fully readable (not extracted).');
    expect(Object.keys(seen[0] ?? {})).toEqual(['.env']);
    expect(seen[1]).toEqual(digestsIn(at('site')));
    expect(found.parts.map(({ name, outcome }) => `${name} ${outcome}`).toSorted()).toEqual([
      'code.git pass',
      'state pass',
    ]);
    expect(found.tables).toContainEqual(expect.objectContaining({ name: 'lamps', rows: ITEMS }));
    expect(found.evidence['streamed']).toBe(true);
    for (const time of ['restore_ms', 'restore_rate', 'projected_ms']) expect(found.evidence).not.toHaveProperty(time);
    expect(readdirSync(at('data/scratch'))).toEqual([]);
  });

  it.each(['gnu', 'posix --sparse-version=0.0', 'posix --sparse-version=0.1', 'posix --sparse-version=1.0'])(
    'writes the segments of a sparse file at the right offsets: %s',
    async (format) => {
      write('holes/disk', '');
      for (let piece = 1; piece < 40; piece++) {
        truncateSync(at('holes/disk'), piece * 100_000);
        writeFileSync(at('holes/disk'), noise(piece), { flag: 'a' });
      }
      truncateSync(at('holes/disk'), 5_000_000);
      execFileSync('tar', ['-S', ...`--format=${format}`.split(' '), '-cf', at('sparse.tar'), '-C', at('holes'), '.']);
      expect(readFileSync(at('sparse.tar')).length).toBeLessThan(1_000_000);
      let digests = {};
      const found = await prove({ at: 'sparse.tar' }, { streamsFiles: true }, async (files) => {
        digests = digestsIn(await files.onDisk(['disk']));
      });
      expect(found.evidence['streamed']).toBe(true);
      expect(digests).toEqual(digestsIn(at('holes')));
    },
  );

  it.each<[string, string, (Partial<Header> & { name: string })[]]>([
    ['a name that leads outside', 'fail', [{ name: '../.env' }]],
    ['a file behind a link', 'fail', [{ name: 'a', type: 'symlink', linkname: '/tmp' }, { name: 'a/.env' }]],
    ['a file below a file', 'fail', [{ name: 'a' }, { name: 'a/b' }]],
    ['a hard link to nothing', 'fail', [{ name: 'a', type: 'link', linkname: 'b' }]],
    ['a name that no file can have', 'fail', [{ name: 'n'.repeat(300) }]],
    [
      'a name twice, with a hard link between',
      'pass',
      [{ name: '.env' }, { name: 'b', type: 'link', linkname: '.env' }, { name: '.env' }],
    ],
    ['a pipe and an absolute name', 'pass', [{ name: 'pipe', type: 'fifo' }, { name: '/srv/a' }]],
  ])('of a tar with %s has the same result as a full restore', async (_name, outcome, headers) => {
    const archive = pack();
    for (const [index, header] of [{ name: 'first' }, ...headers].entries())
      archive.entry(header, 'type' in header ? '' : noise(index));
    archive.finalize();
    write('odd.tar', await buffer(archive));
    const ends = [];
    for (const streamsFiles of [true, false]) {
      let digests = {};
      const found = await prove({ at: 'odd.tar' }, { streamsFiles }, async (files) => {
        digests = digestsIn(await files.onDisk(Array.from(files.list, ({ name }) => name)));
      });
      ends.push({ outcome: found.outcome, fault: found.evidence['fault'], amount: found.amount, digests });
    }
    expect(ends[0]).toEqual({ ...ends[1], outcome });
  });

  it.each([
    ['tar', 'site.tar.gz'],
    ['7z', 'site.7z'],
  ])('notices a flipped bit in %s', async (engine, name) => {
    write(`flipped-${name}`, flipped(readFileSync(at(name)), 3000));
    expect(await prove({ engine, at: `flipped-${name}` })).toMatchObject({
      outcome: 'fail',
      evidence: { fault: 'damaged' },
    });
  });

  it('is inconclusive if the backup is replaced before a second pass', async () => {
    // The start of a backup is cached.
    write('padding', Buffer.alloc(12_000_000));
    run('tar', '-cf', at('replaced.tar'), at('padding'), 'uploads');
    const found = await prove({ at: 'replaced.tar' }, { streamsFiles: true }, async (files) => {
      run('tar', '-cf', at('replaced.tar'), 'state');
      await files.onDisk(['uploads/5.txt']);
    });
    expect(found).toMatchObject({ outcome: 'unknown', evidence: { reason: 'changed' } });
  });

  it.runIf(mayMount)('verifies a backup larger than the free disk space, also in a runbook check', async () => {
    write('large/uploads/film', randomBytes(24_000_000));
    write('large/version', '2.4\n');
    execFileSync('tar', ['-cf', at('large.tar'), '-C', at('large'), '.']);
    // 256 MiB is always reserved for the audit log.
    const small = mountSmallDisk('270m');
    try {
      const disk = { dataDir: small.path, scratchDir: small.path };
      const assert = [{ query: 'read version', stdout: { equals: '2.4' } }];
      const check = { kind: 'backup', engine: 'tar', at: 'large.tar', level: 'asserted', assert } as const;
      expect(await bench.probe(check, disk)).toMatchObject({ outcome: 'pass', evidence: { streamed: true } });
      expect(await bench.probe({ ...check, full_size: '1GB' }, disk)).toMatchObject({
        evidence: { reason: 'no-space' },
      });
      expect(readdirSync(small.path)).toEqual(['counts']);
    } finally {
      small.unmount();
    }
  });

  it('is the reported default of `prove`, and `--full-size` restores instead', async () => {
    const here = commandFolder();
    try {
      const { stdout } = await here.run('prove', at('site.tar.gz'));
      expect(stdout).toContain('read, not extracted');
      expect(stdout).toMatch(/\(tar archive\)\. Read \d+ files/u);
      expect(stdout).not.toContain('Restored');
      const { evidence, tree } = (await proveIn(here, at('site.tar.gz'), '--full-size', '1GB')).proof;
      expect(tree?.summary).toMatch(/^Restored \d+ files/u);
      expect(evidence).toMatchObject({ restore_ms: expect.any(Number) });
      expect(evidence).not.toHaveProperty('streamed');
    } finally {
      here.remove();
    }
  });
});
