// @needs restic, borg, sqlite3, mariadb
/** The nights of a large repository. Its size limit is lowered, so that a few megabytes count as large. */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { factsOf } from '../../../electron/contract/backup-facts.ts';
import { DAY_MS } from '../../../electron/contract/wording.ts';
import type { OpenedContent } from '../../../electron/engine/backups/core/context.ts';
import { type Rotation, withSharedReads } from '../../../electron/engine/backups/core/shared-reads.ts';
import { listFiles } from '../../../electron/engine/base/files/file-access.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import type { DataFolder } from '../../../electron/engine/data-folder/open/open-data-folder.ts';
import { testAll } from '../../../electron/engine/features/nightly/run-nightly.ts';
import { commandFolder } from '../../support/command-folder.ts';
import { flipped } from '../../support/damage.ts';
import { nightlyRunbook } from '../../support/nightly-runbook.ts';
import { resticInitStandIn } from '../../support/restic.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { openFolder } from '../../support/till.ts';

useCheapScryptStandIn();

const PASSWORD = 'password of the archive room';
const SCANS = 28;
const SCAN_BYTES = 300_000;
const LETTERS = 30;

function prepare(program: 'restic' | 'borg', fromBytes = 1) {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  const at = join(cli.folder, 'nas');
  const env = { ...process.env, RESTIC_PASSWORD: PASSWORD, BORG_PASSPHRASE: PASSWORD, BORG_BASE_DIR: cli.folder };
  const sh = (script: string) => execFileSync('sh', ['-ec', script], { cwd: cli.folder, env, stdio: 'pipe' });
  const write = (name: string, content: string | Buffer): void => {
    mkdirSync(dirname(join(cli.folder, name)), { recursive: true });
    writeFileSync(join(cli.folder, name), content);
  };
  for (let n = 0; n < SCANS; n += 1) write(`srv/scans/${n}.scan`, randomBytes(SCAN_BYTES));
  for (let n = 0; n < LETTERS; n += 1) write(`srv/letters/${n}.txt`, `Dear customer ${n}, `.repeat(40));
  sh(`sqlite3 srv/till.sqlite "CREATE TABLE sales AS SELECT value FROM generate_series(1, 900)"
    ln -s letters srv/mail; ln srv/scans/0.scan srv/scans/same.scan; echo menu >"$(printf 'srv/caf\\351')"`);
  if (program === 'restic') resticInitStandIn(at, PASSWORD);
  else sh('borg init -e repokey nas');

  const stored = (): string[] => listFiles(join(at, 'data')).map(({ path }) => path);
  let count = 0;
  /** Returns the largest file that the backup has added to the repository. */
  const backUp = (): string => {
    const before = stored();
    sh(program === 'restic' ? 'restic backup -q --no-cache -r nas srv' : `borg create nas::srv-${(count += 1)} srv`);
    const added = stored().filter((path) => !before.includes(path));
    return added.toSorted((a, b) => statSync(b).size - statSync(a).size)[0] ?? '';
  };

  const real = systemClock();
  let days = 0;
  let opened: DataFolder | undefined;
  const test = (purpose: Rotation['purpose'] | null, daysLater = 1) =>
    withSharedReads(cli.data, async (reads) => {
      const folder = (opened ??= openFolder(cli, { ...real, now: () => real.now() + days * DAY_MS }));
      days += daysLater;
      reads.rotation = purpose === null ? undefined : { purpose, fromBytes };
      const access = { passphrase: PASSWORD, reads };
      const backup = await folder.proofs.recognise({ at }, access);
      const seen = { links: new Map<string, string>(), written: 0 };
      const proof = await folder.proofs.prove({
        ...access,
        backup,
        by: 'Kim',
        isTimed: true,
        hasReference: true,
        async onOpened({ restored, isPart }) {
          if (isPart || restored?.files === undefined) return;
          seen.links = new Map(restored.files.links());
          seen.written = listFiles(await restored.files.onDisk([])).length;
        },
      });
      return { ...proof, ...seen, facts: factsOf(proof.evidence) };
    });
  return { cli, at, write, backUp, test };
}

/** Returns a function that repairs the file. */
function corrupt(path: string): () => void {
  const bytes = readFileSync(path);
  chmodSync(path, 0o600);
  writeFileSync(path, flipped(bytes, Math.floor(bytes.length / 2)));
  return () => writeFileSync(path, bytes);
}

describe.each(['restic', 'borg'] as const)('a large %s repository', (program) => {
  it('is read once when it is added, and then by its changes and in rotation', async () => {
    const { cli, write, backUp, test } = prepare(program);
    backUp();
    const added = await test('addition', 0);
    expect(added).toMatchObject({ outcome: 'pass', written: 1, facts: { streamed: true } });
    expect(added.facts.all_read_since).toBeUndefined();

    write('srv/scans/3.scan', randomBytes(SCAN_BYTES));
    backUp();
    const night = await test('night');
    expect(night).toMatchObject({ outcome: 'pass', written: 1, links: added.links });
    expect(night.tables.map(({ rows }) => rows)).toEqual(added.tables.map(({ rows }) => rows));
    expect(night.links.get('srv/mail')).toBe('letters');
    expect(night.facts.read_bytes).toBeGreaterThan(SCAN_BYTES);
    expect(night.facts.read_bytes).toBeLessThan((SCANS * SCAN_BYTES) / 2);
    expect(Date.parse(night.facts.all_read_since ?? '')).toBeLessThanOrEqual(Date.parse(added.ended_at));
    expect(night.summary).toContain('the new and changed files, and 1 of 7 parts of the rest');
    for (const { path } of listFiles(join(cli.data, 'reads')))
      expect(readFileSync(path, 'latin1')).not.toContain('srv/');

    // The laptop was off, so every part is overdue.
    expect((await test('night', 9)).facts).toMatchObject({
      rungs: expect.arrayContaining([
        expect.objectContaining({ detail: expect.stringContaining('all files were read') }),
      ]),
    });

    for (let n = 0; n < LETTERS; n += 1) {
      const path = join(cli.folder, `srv/letters/${n}.txt`);
      const { size, atime, mtime } = statSync(path);
      writeFileSync(path, randomBytes(size));
      utimesSync(path, atime, mtime);
    }
    backUp();
    expect(await test('night')).toMatchObject({ outcome: 'fail', facts: { fault: 'ransomware' } });
    expect(readdirSync(join(cli.data, 'scratch'))).toEqual([]);
  });

  it('fails that night for corrupt new data, and within a week for corrupt data of an earlier snapshot', async () => {
    const { cli, write, backUp, test } = prepare(program);
    backUp();
    write('srv/scans/draft.scan', randomBytes(SCAN_BYTES));
    const ofDraft = backUp();
    rmSync(join(cli.folder, 'srv/scans/draft.scan'));
    backUp();
    await test('addition', 0);

    const repair = corrupt(ofDraft);
    const outcomes: string[] = [];
    while (outcomes.length < 7 && !outcomes.includes('fail')) outcomes.push((await test('night')).outcome);
    expect(outcomes.at(-1)).toBe('fail');
    expect(await test('night')).toMatchObject({ outcome: 'fail', facts: { fault: 'damaged' } });
    repair();
    expect((await test('night')).outcome).toBe('pass');

    write('srv/scans/new.scan', randomBytes(SCAN_BYTES));
    corrupt(backUp());
    expect(await test('night')).toMatchObject({ outcome: 'fail', facts: { fault: 'damaged' } });
  });

  it('does not pass at night after another test has found a fault, or if stored data is missing', async () => {
    const { write, backUp, test } = prepare(program);
    backUp();
    write('srv/scans/old.scan', randomBytes(SCAN_BYTES));
    const ofOld = backUp();
    write('srv/letters/0.txt', 'Dear Kim, '.repeat(40));
    backUp();
    await test('addition', 0);
    const repair = corrupt(ofOld);
    expect((await test(null)).outcome).toBe('fail');
    expect((await test('night')).outcome).toBe('fail');
    repair();
    await test('addition');
    rmSync(ofOld);
    expect(await test('night')).toMatchObject({ outcome: 'fail', facts: { fault: 'damaged' } });
  });
});

it('loads a large dump once for all tests of an addition, and dates it by its footer each time', async () => {
  const { cli, at, write, backUp } = prepare('borg');
  const rows = Array.from({ length: 50 }, (_, id) => `INSERT INTO memos VALUES (${id},'${'memo '.repeat(20_000)}');`);
  const table = 'CREATE TABLE memos (id INT PRIMARY KEY, body LONGTEXT);';
  const footer = '-- Dump completed on 2024-03-01 12:00:00';
  write('srv/dumps/memos.sql', ['-- MariaDB dump 10.19', table, ...rows, footer, ''].join('\n'));
  backUp();
  const { proofs } = openFolder(cli);
  const opened: OpenedContent[] = [];
  await withSharedReads(cli.data, async (reads) => {
    reads.rotation = { purpose: 'addition', fromBytes: 1 };
    const access = { passphrase: PASSWORD, reads };
    const backup = await proofs.recognise({ at }, access);
    const onOpened = async (content: OpenedContent): Promise<void> => {
      if (content.engine !== 'mysqldump') return;
      opened.push(content);
      expect(await content.restored?.query('SELECT count(*) FROM memos')).toBe('50');
    };
    for (const by of ['Kim', 'Lee']) await proofs.prove({ ...access, backup, by, onOpened });
  });
  const [first, second] = opened;
  expect(opened).toHaveLength(2);
  expect(second?.restored?.query).toBe(first?.restored?.query);
  expect(second?.origin).toEqual(first?.origin);
  expect(JSON.stringify(second?.origin)).toContain('the dump footer');
  expect(readdirSync(join(cli.data, 'scratch'))).toEqual([]);
});

it.each([
  ['dump', true],
  ['folder', false],
] as const)('leaves a very large dump unloaded only if the rehearsal has loaded it: %s', async (kind, isLeft) => {
  const { cli, at, write, backUp } = prepare('restic');
  const rows = Array.from({ length: 180 }, (_, id) => `INSERT INTO memos VALUES (${id},'${'memo '.repeat(20_000)}');`);
  const table = 'CREATE TABLE `memos` (id INT PRIMARY KEY, body LONGTEXT);';
  write('srv/dumps/memos.sql', ['-- MariaDB dump 10.19', table, ...rows, '-- Dump completed', ''].join('\n'));
  backUp();
  const { proofs } = openFolder(cli);
  await withSharedReads(cli.data, async (reads) => {
    const rotation: Rotation = { purpose: 'addition', fromBytes: 1, awaitsRehearsal: true };
    reads.rotation = rotation;
    const access = { passphrase: PASSWORD, reads };
    const backup = await proofs.recognise({ at }, access);
    const search = await proofs.prove({ ...access, backup, by: 'Kim' });
    expect(search).toMatchObject({ outcome: 'unknown', level: 'listed', evidence: { not_loaded: true } });
    expect(search.evidence).not.toHaveProperty('if_loaded');
    expect(search.tables).toContainEqual(expect.objectContaining({ rows: 180 }));

    rotation.awaitsRehearsal = false;
    rotation.rehearsed = [{ source: at, copy: search.copy.name, only: 'srv/dumps', kind }];
    const { outcome, evidence } = await proofs.prove({ ...access, backup, by: 'Kim' });
    expect([outcome, factsOf(evidence).if_loaded]).toEqual(isLeft ? ['warn', 'pass'] : ['pass', undefined]);
  });
});

it('reads a small repository whole, and extracts it only if it has few files', async () => {
  const { cli, backUp, test } = prepare('restic', 1e9);
  backUp();
  expect((await test('night')).facts.restore_ms).toBeDefined();
  execFileSync('sh', ['-c', 'mkdir lines && cd lines && seq 10000 | split -l 1'], { cwd: join(cli.folder, 'srv') });
  backUp();
  await test('night');
  const { facts, written, outcome } = await test('night');
  expect([outcome, written, facts.streamed, facts.all_read_since]).toEqual(['pass', 1, true, undefined]);
});

it('rotates in the nightly run from the size limit on, and keeps a fault of files that it has not read again', async () => {
  const { cli, at, write, backUp } = prepare('restic');
  for (let n = 0; n < 25; n += 1) write(`srv/invoices/${n}.pdf`, `%PDF-1.7\n${'cut off '.repeat(200)}`);
  backUp();
  cli.write('password', PASSWORD);
  write(
    'books/wiki.runbook.md',
    nightlyRunbook({ place: `at: ${at}`, key: `file: ${join(cli.folder, 'password')}`, query: 'count srv/letters/**' }),
  );
  expect((await cli.run('runbook', 'add', 'books', '--link', '--sign', '--by', 'Kim')).status).toBe(0);
  const folder = openFolder(cli);
  const night = async (rotatedFromBytes?: number) => {
    const request = { by: 'Kim', olderEvery: 0, signal: new AbortController().signal };
    await testAll(folder, rotatedFromBytes === undefined ? request : { ...request, rotatedFromBytes });
    const [check] = folder.library
      .runbooks()
      .filter(({ front }) => front.system === 'wiki')
      .flatMap((one) => folder.readiness.view(one).checks);
    expect(check?.summary).toContain('25 of the 25');
    return factsOf(check?.evidence ?? {}).all_read_since;
  };
  expect([await night(1), await night(1), await night()]).toEqual([undefined, expect.any(String), undefined]);
});

it('leaves the first night after `system add` only the changes and one part, in one pass', async () => {
  const tools = commandFolder();
  onTestFinished(tools.remove);
  const log = tools.write('calls', '');
  const real = execFileSync('sh', ['-c', 'command -v borg'], { encoding: 'utf8' }).trim();
  chmodSync(tools.write('borg', `#!/bin/sh\necho "$*" >>${log}\nexec ${real} "$@"\n`), 0o755);
  const env = { VAULT: 'a long passphrase of Kim', TYPED: PASSWORD, BLACKSTART_CREDENTIALS: 'vault' };
  const PATH = `${tools.folder}:${process.env['PATH']}`;
  const cli = commandFolder({ ...env, PATH, DOCKER_HOST: 'unix:///nonexistent' });
  onTestFinished(cli.remove);
  const volume = 'var/lib/docker/volumes/notes_data/_data';
  for (const folder of ['notes', volume]) mkdirSync(join(cli.folder, folder), { recursive: true });
  cli.write(
    'notes/compose.yaml',
    "services: { web: { image: 'web:1', volumes: ['data:/data'] } }\nvolumes: { data: {} }\n",
  );
  // Sparse files make the archive and the repository large.
  const script = `sqlite3 ${volume}/notes.sqlite "CREATE TABLE notes AS SELECT value FROM generate_series(1, 900)"
    truncate -s 1G var/padding; borg init -e repokey nas; borg create --sparse --chunker-params fixed,4194304 nas::notes-1 var
    truncate -s 1G nas/padding`;
  const borgEnv = { ...process.env, BORG_PASSPHRASE: PASSWORD, BORG_BASE_DIR: cli.folder };
  execFileSync('sh', ['-ec', script], { cwd: cli.folder, env: borgEnv, stdio: 'pipe' });
  const vault = ['--vault-passphrase-env', 'VAULT'];
  const from = ['--from', 'notes/compose.yaml', '--backup-for', 'data=nas', '--passphrase-env', 'TYPED'];
  const added = await cli.run('system', 'add', 'notes', ...from, '--yes', '--sign', '--no-rehearse', ...vault);
  execFileSync('borg', ['create', 'nas::notes-2', volume], { cwd: cli.folder, env: borgEnv });
  tools.write('calls', '');
  const { stdout } = await cli.run('prove', '--all', ...vault);
  // The older archive has just passed its test.
  expect(readFileSync(log, 'utf8').match(/^export-tar .*::\S+/gmu)).toEqual([expect.stringContaining('::notes-2')]);
  expect(stdout, added.stdout + added.stderr).toContain('the new and changed files, and 1 of 7 parts of the rest');
});
