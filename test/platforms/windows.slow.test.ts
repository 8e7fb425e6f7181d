// @needs hosts
/** Tests the CLI with the Windows build of Node under Wine. wine.ts lists Wine's limitations. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findProgramPath } from '../../electron/engine/base/tool/find-program.ts';
import { hasPinnedNode } from '../../scripts/node.mjs';
import { ROOT } from '../../scripts/places.mjs';
import { ensureSystemPackages } from '../../scripts/system-packages.mjs';
import { ageBackup, typedPage } from '../support/paper-sheets.ts';
import { readFiles } from '../support/record/power-cuts.ts';
import { filesWith } from '../support/secret-traces.ts';
import { vaultShares } from '../support/shares.ts';
import { DATA, expectStatus, INSTALLED, makeWineLaptop, WORK, type WineLaptop } from './wine.ts';

const MAKE_BACKUPS = `mkdir -p "shop/our files"
  seq 5000 > "shop/our files/prix d’été.csv"
  sqlite3 "shop/the shop.sqlite" "CREATE TABLE orders AS SELECT value, hex(sha3(value)) AS code FROM generate_series(1, 500)"
  cp "shop/the shop.sqlite" .
  zip -q "the shop.zip" "the shop.sqlite"
  zip -qr "many files.zip" shop
  echo 'un bel été' > passphrase.txt
  7zz a -p'un bel été' locked.7z shop
  tar -czf "the shop.tar.gz" shop`;

describe.runIf(hasPinnedNode)('on Windows under Wine', () => {
  let laptop: WineLaptop;
  const inWork = (name: string): string => laptop.path(`${WORK}\\${name}`);
  const answerOf = async (status: number, ...words: string[]): Promise<unknown> =>
    JSON.parse(expectStatus(await laptop.blackstart(...words, '--json'), status));
  const leftovers = (): string[] => globSync('**/scratch/*', { cwd: laptop.path(DATA) });

  beforeAll(async () => {
    ensureSystemPackages(['sqlite3', 'zip', '7zip']);
    laptop = await makeWineLaptop();
    await laptop.install();
    execFileSync('sh', ['-ec', MAKE_BACKUPS], { cwd: inWork(''), env: { ...process.env, LC_ALL: 'C.UTF-8' } });
  });
  afterAll(() => laptop.remove());

  it.each([
    ["npm's", 'C:\\My Programs\\blackstart.cmd'],
    ['our', `${INSTALLED}\\electron\\cli\\blackstart.cmd`],
  ])('%s batch file propagates the exit status', async (_owner, file) => {
    const ended = await laptop.run('cmd', '/c', file, 'nonsense');
    expectStatus(ended, 2);
    expect(ended.stderr).toContain('nonsense');
  });

  describe.each(['the shop.sqlite', 'the shop.zip', 'the shop.tar.gz'])('%s', (name) => {
    it('is verified down to its rows', async () => {
      expect(await answerOf(0, 'prove', `${WORK}\\${name}`)).toMatchObject({
        outcome: 'pass',
        proofs: expect.arrayContaining([
          expect.objectContaining({
            tables: expect.arrayContaining([expect.objectContaining({ name: 'orders', rows: 500 })]),
          }),
        ]),
      });
      expect(leftovers()).toEqual([]);
    });

    it('fails with a block of zeros in it', async () => {
      writeFileSync(inWork(`damaged ${name}`), readFileSync(inWork(name)).fill(0, 8192, 12_288));
      expect(await answerOf(1, 'prove', `damaged ${name}`)).toMatchObject({ outcome: 'fail' });
      expect(leftovers()).toEqual([]);
    });
  });

  it('does not blame a zip of several files when 7-Zip is missing', async () => {
    const { stdout } = await laptop.blackstart('prove', 'many files.zip', '--json');
    expect(JSON.parse(stdout)).toMatchObject({
      outcome: 'unknown',
      proofs: [{ summary: expect.stringContaining('Install 7-Zip') }],
    });
  });

  it('restores a database into a folder', async () => {
    await answerOf(0, 'restore', 'the shop.zip', '--to', 'got back');
    const files = globSync(inWork('got back\\*'));
    expect(execFileSync('sqlite3', [...files, 'SELECT count(*) FROM orders'], { encoding: 'utf8' })).toBe('500\n');
  });

  it('has its timer registered and deleted by the schtasks of Wine, which runs no task', async () => {
    const tasks = (): string[] => globSync(laptop.path('C:\\windows\\system32\\[Tt]asks\\blackstart-prove-*'));
    // The warning shows that the scheduled command started and read the data folder.
    expect(await answerOf(0, 'timer', 'set', '--at', '04:08')).toMatchObject({
      timer: { system: 'task-scheduler' },
      warnings: expect.arrayContaining([expect.stringContaining('None of your runbooks has a backup')]),
    });
    expect(tasks().map((file) => readFileSync(file, 'utf8'))).toEqual([expect.stringContaining('>PT79500S<')]);
    await answerOf(0, 'timer', 'remove');
    expect(tasks()).toEqual([]);
  });

  describe.runIf(findProgramPath('micromamba', { PATH: process.env['PATH'] ?? '' }))('with 7-Zip and tar.exe', () => {
    beforeAll(() => laptop.addArchivers());

    it('runs the demo through to its report, and leaves no scratch folder', async () => {
      const drill = await laptop.blackstart('exercises', 'first');
      expectStatus(drill, 0);
      expect(readFileSync(laptop.path(/C:\\.+\.html/u.exec(drill.stderr)?.[0] ?? ''), 'utf8')).toContain(
        'Demo: recover a web shop',
      );
      expect(leftovers()).toEqual([]);
    });

    it('opens an archive whose passphrase has accents', async () => {
      expect(await answerOf(0, 'prove', 'locked.7z', '--passphrase-file', 'passphrase.txt')).toMatchObject({
        outcome: 'pass',
      });
    });

    it.each(['many files.zip', 'the shop.tar.gz'])('verifies %s, and restores all its files', async (name) => {
      expect(await answerOf(0, 'prove', name)).toMatchObject({ outcome: 'pass' });
      await answerOf(0, 'restore', name, '--to', `out of ${name}`);
      expect(readFiles(inWork(`out of ${name}\\shop`))).toEqual(readFiles(inWork('shop')));
      expect(leftovers()).toEqual([]);
    });
  });

  describe('an escrow', () => {
    let identity: string;
    beforeAll(async () => {
      mkdirSync(inWork('sealed backups'));
      identity = await ageBackup(inWork('sealed backups'));
      writeFileSync(inWork('the key.txt'), `${identity}\r\n`);
    });

    it('is created as one sheet, which is read back with CRLF line endings and decrypts the backup', async () => {
      const from = ['--backups', 'sealed backups', '--secret-file', 'the key.txt'];
      await answerOf(0, 'keys', 'create', '--key', 'shop', ...from, '--people', 'Nina', '--folder', 'the sheets');
      const page = readFileSync(inWork('the sheets\\sheet-1.html'), 'utf8');
      writeFileSync(inWork('as typed.txt'), typedPage(1, page).replaceAll('\n', '\r\n'));
      expect(await answerOf(0, 'keys', 'read-back', '--key', 'shop', '--sheets', 'as typed.txt')).toMatchObject({
        finished: true,
        verification: { level: 'L4' },
      });
      expect(filesWith(laptop.path(DATA), identity)).toEqual([]);
    });

    it('of three shares decrypts the backup with two of them', async () => {
      mkdirSync(inWork('the shares'));
      for (const [index, share] of (await vaultShares(Buffer.from(identity), 3, 2)).entries())
        writeFileSync(inWork(`the shares\\${index + 1}.share`), share);
      const split = ['--scheme', 'vault', '--threshold', '2', '--shares', '3', '--from-dir', 'the shares'];
      await answerOf(0, 'keys', 'enroll', '--key', 'split', ...split, '--generated');
      await answerOf(0, 'keys', 'backup-set', '--key', 'split', '--backups', 'sealed backups');
      const two = ['the shares\\1.share', 'the shares\\3.share'];
      expect(await answerOf(0, 'keys', 'verify', '--key', 'split', '--shares', ...two, '--backups')).toMatchObject({
        level: 'L4',
      });
    });
  });

  it('resumes a live run that was killed, and repeats a step only when it is told to', async () => {
    cpSync(join(ROOT, 'test', 'fixtures', 'killed-run'), inWork('the runbook'), { recursive: true });
    const pidFile = inWork('the runbook\\parent.pid');
    const log = inWork('the runbook\\steps.log');
    await answerOf(0, 'people', 'enroll', 'Kim Lee', '--role', 'operator', '--passphrase-env', 'PASSPHRASE');
    const reasons = ['--acknowledge-unsigned', 'It is a test', '--proceed-not-ready', 'It has no checks'];
    const live = ['--operator', 'Kim Lee', ...reasons];
    const running = laptop.blackstart('recover', 'the runbook\\killed.runbook.md', ...live);
    await expect.poll(() => existsSync(pidFile) && readFileSync(pidFile, 'utf8')).toBeTruthy();
    expectStatus(await laptop.blackstart('resume', 'last'), 6);
    expectStatus(await laptop.run('taskkill', '/F', '/PID', readFileSync(pidFile, 'utf8')), 0);
    await running;

    expectStatus(await laptop.blackstart('resume', 'last'), 5);
    expect(readFileSync(log, 'utf8')).toBe('first step\nslow step\n');
    writeFileSync(
      inWork('the answers.yaml'),
      'failures:\r\n  slow: [{ do: retry, reason: It was killed, by: Kim Lee }]\r\n',
    );
    expectStatus(await laptop.blackstart('resume', 'last', '--answers', 'the answers.yaml'), 0);
    expect(readFileSync(log, 'utf8')).toBe('first step\nslow step\nslow step\n');
    expectStatus(await laptop.blackstart('audit-log', 'verify'), 0);
  });
});
