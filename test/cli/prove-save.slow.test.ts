// @needs 7z, bubblewrap, postgres, sqlite3, zip
import { execFileSync } from 'node:child_process';
import { createCipheriv, randomBytes } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, utimesSync } from 'node:fs';
import { basename, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { KeptRunbook } from '../../electron/contract/proposed-check.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const DAY_MS = 86_400_000;
const keptOf = ({ stdout }: { stdout: string }) =>
  z.object({ runbooks: z.tuple([KeptRunbook]) }).parse(JSON.parse(stdout)).runbooks[0];

function shop(env: Record<string, string> = {}) {
  const cli = commandFolder(env);
  onTestFinished(cli.remove);
  mkdirSync(join(cli.folder, 'nas {{x}}'));
  const addCopy = (daysAgo: number, { rows = 1342, staleDays = 0, note = "it's {{here}}" } = {}): string => {
    const at = (days: number): string => new Date(Date.now() - 60_000 - days * DAY_MS).toISOString();
    const path = join(cli.folder, 'nas {{x}}', `shop-${at(daysAgo).slice(0, 10)}.db`);
    const db = new DatabaseSync(path);
    db.exec('CREATE TABLE "my {{orders}}" (created_at TEXT); CREATE TABLE notes (text TEXT)');
    db.prepare(
      'WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT ?) INSERT INTO "my {{orders}}" SELECT iif(i = 1, ?, ?) FROM n',
    ).run(rows, '2020-01-01T00:00:00.000Z', at(daysAgo + staleDays));
    db.prepare('INSERT INTO notes VALUES (?)').run(note);
    db.close();
    utimesSync(path, new Date(at(daysAgo)), new Date(at(daysAgo)));
    return path;
  };
  const path = join(cli.folder, 'shop.runbook.md');
  return {
    ...cli,
    path,
    addCopy,
    text: () => readFileSync(path, 'utf8'),
    save: (...more: string[]) => cli.run('prove', 'nas {{x}}', '--save', '--json', ...more),
  };
}

it('saves a rehearsed draft that lints clean, is never overwritten, and checks the next backup', async () => {
  const cli = shop();
  const first = cli.addCopy(1);
  const kept = keptOf(await cli.save('--canary', "notes.text=it's {{here}}"));
  expect(kept).toMatchObject({ untried: null, rehearsal: { ok: true }, proof: { level: 'asserted' } });
  expect(kept.proof.checks[0]).toEqual({ title: 'At least 1,200 rows in my {{orders}}', ok: true, found: '1342' });
  expect(readdirSync(join(cli.data, 'scratch'))).toEqual([]);
  expect((await cli.run('runbook', 'lint', cli.path)).stdout).toContain('0 errors, 0 warnings');
  expect((await cli.run('runbook', 'list')).stdout).toContain('Restore shop (draft)');
  expect((await cli.run('ready', kept.id)).status).toBe(0);
  const text = cli.text();
  expect(text.split('\n').filter((line) => /draft|who to notify/u.test(line))).toEqual([
    expect.stringMatching(/^draft: true # /u),
  ]);
  expect((await cli.save()).stderr).toContain('already exists');
  expect(cli.text()).toBe(text);

  cli.addCopy(0, { rows: 7 });
  utimesSync(first, new Date(), new Date());
  const rehearsal = await cli.run('rehearse', kept.id);
  expect([rehearsal.status, rehearsal.stderr]).toEqual([1, expect.stringContaining('has 7 rows')]);
});

it('fails a recent backup of stale data, and restores live only into a new folder', async () => {
  const cli = shop({ PASS: 'a long passphrase of Kim' });
  const older = cli.addCopy(2, { rows: 1300 });
  cli.addCopy(1);
  await cli.save('--no-rehearse');
  expect(cli.text()).toContain('**Untested.** The rehearsal was skipped on request.');
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASS');
  const live = (...more: string[]) =>
    cli.run('recover', 'shop-restore', '--operator', 'Kim', '--acknowledge-unsigned', 'test', ...more);
  expect(await live()).toMatchObject({ status: 0 });
  const restored = cli.write('shop-restored/shop.db', 'newer data');
  expect((await live()).status).toBe(1);
  expect(readFileSync(restored, 'utf8')).toBe('newer data');
  const chosen = ['--param', `backup=${older}`, '--param', `folder=${cli.folder}/other`];
  await cli.run('ready', 'shop-restore', ...chosen);
  // The checks only tested the latest backup, so the restore step verifies this one.
  expect(await live(...chosen)).toMatchObject({ status: 0 });
  const count = execFileSync('sqlite3', [`${cli.folder}/other/shop.db`, 'SELECT count(*) FROM "my {{orders}}"']);
  expect(String(count)).toBe('1300\n');

  cli.addCopy(0, { staleDays: 5 });
  expect(await cli.run('ready', 'shop-restore')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('Latest record'),
  });
});

it('lists the untested steps if a program is missing, and leaves no run open', async () => {
  const cli = shop({ PATH: '/nowhere' });
  cli.addCopy(0);
  const result = await cli.save();
  expect([result.status, keptOf(result).untried]).toEqual([1, expect.stringContaining('Install')]);
  expect(cli.text()).toContain('**Untested.**');
  expect((await cli.run('runs', '--json')).stdout).toContain('aborted');
});

it('prompts at a terminal, and verifies the key without storing the secret', async () => {
  const cli = shop();
  const key = randomBytes(32);
  const nonce = randomBytes(12);
  const cipher = createCipheriv('aes-256-gcm', key, nonce);
  cli.addCopy(0, {
    note: Buffer.concat([nonce, cipher.update('smtp-secret'), cipher.final(), cipher.getAuthTag()]).toString('base64'),
  });
  cli.write('app.key', `${key.toString('hex')}\n`);
  const person = spawnInTerminal(['prove', 'nas {{x}}', '--no-nightly', '--data-dir', cli.data], {
    cwd: cli.folder,
    env: { PATH: process.env['PATH'] ?? '' },
  });
  for (const value of ['another value', 'smtp-secret']) {
    await person.at('as a system, with checks', '');
    expect(existsSync(cli.path)).toBe(false);
    await person.at('toggle a check', '1=1,000');
    await person.at('toggle a check', '');
    await person.at('Enter to skip', 'notes.text');
    await person.at('not encrypted', 'app.key');
    await person.at('Enter to accept any', value);
    for (const question of [
      'System name',
      'Output folder',
      'RTO [',
      'RPO [',
      'Target host',
      'File path',
      'Owner (default',
      'Service to',
      'Health check',
      'Contact to notify',
    ])
      await person.at(question, '');
    await person.at('Rehearse now', 'n');
    await person.at('Press Enter to add shop:', '');
  }
  await person.at('Sign both files', '');
  const { shown } = await person.end();
  expect(shown).toMatch(/Not tested: .*Restore database/u);
  const system = readFileSync(join(cli.folder, 'shop.system.yaml'), 'utf8');
  expect(system).toMatch(/: 1000\b.*app_key:/su);
  expect(shown + system + cli.text()).not.toMatch(/smtp-secret|plain_sha256/u);
  expect((await cli.run('ready', 'shop-restore')).status).toBe(0);
});

it('restores a plain PostgreSQL dump whose owner is unknown and which drops its tables first', async () => {
  const cli = shop();
  const sql = [
    'DROP TABLE public."Odd";',
    'CREATE TABLE public."Odd" (a text);',
    `ALTER TABLE public."Odd" OWNER TO "Kim's app";`,
    'COPY public."Odd" (a) FROM stdin;',
    'DROP me',
    '\\.',
  ];
  cli.write(
    'nas {{x}}/shop.sql',
    `--\n-- PostgreSQL database dump\n--\n${sql.join('\n')}\n--\n-- PostgreSQL database dump complete\n--\n`,
  );
  expect(keptOf(await cli.save()).untried).toBeNull();
  expect((await cli.run('runbook', 'lint', cli.path)).stdout).toContain('0 errors, 0 warnings');
});

it('keeps the test results of several backups if their runbooks cannot be saved', async () => {
  const cli = shop();
  copyFileSync(cli.addCopy(0), join(cli.folder, 'nas {{x}}', 'wiki.db'));
  for (const name of ['shop', 'wiki']) cli.write(`${name}.runbook.md`, 'mine');
  const result = await cli.save();
  expect(result.status).not.toBe(0);
  expect(result.json()).toMatchObject({ outcome: 'pass', proofs: [{}, {}], errors: [], unsaved: [{}, {}] });
});

it('runs the saved checks when the folder is retested, but skips the age of a single old file', async () => {
  const cli = shop();
  const old = cli.addCopy(30, { rows: 500 });
  cli.addCopy(1);
  await cli.save('--no-rehearse');
  cli.addCopy(0, { rows: 7 });
  expect(await cli.run('prove', 'nas {{x}}')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('at least 1200'),
  });
  expect(await cli.run('prove', old)).toMatchObject({ status: 0 });
});

it('restores a password-protected zip, and the nightly run verifies it', async () => {
  const cli = shop({ WORDS: 'the lamp is lit' });
  execFileSync('zip', ['-qj', '-P', 'the lamp is lit', 'site.zip', cli.addCopy(0), cli.write('home.txt', 'text')], {
    cwd: cli.folder,
  });
  const kept = keptOf(await cli.run('prove', 'site.zip', '--passphrase-env', 'WORDS', '--save', '--json'));
  expect(kept).toMatchObject({ untried: null, steps: [{ id: 'restore', tried: true }] });
  expect((await cli.run('prove', '--all', '--json')).json()).toMatchObject({
    backups: [{ runbook: 'site-restore', check: 'backup-restores', outcome: 'pass' }],
  });
});

it('joins the backups of a folder under one name', async () => {
  const cli = shop();
  cli.addCopy(0);
  execFileSync('tar', ['-czf', 'nas {{x}}/uploads.tar.gz', '-C', cli.folder, basename(cli.write('a.txt', 'text'))], {
    cwd: cli.folder,
  });
  const kept = keptOf(await cli.save('--name', 'shop', '--min-rows', 'notes=1'));
  expect(kept).toMatchObject({
    untried: null,
    steps: [{ id: 'restore' }, { tried: true }],
    other_proofs: [{ outcome: 'pass' }],
  });
  expect((await cli.run('prove', '--all', '--json')).json()).toMatchObject({
    backups: [{ outcome: 'pass' }, { outcome: 'pass' }],
  });
});

it('restores all databases of a server at once, beside a dump of one', async () => {
  const cli = shop();
  const table = 'CREATE TABLE public.t (a text);\nCOPY public.t (a) FROM stdin;\nx\n\\.\n';
  const dump = (kind: string, sql: string): string =>
    `--\n-- PostgreSQL ${kind} dump\n--\n${sql}--\n-- PostgreSQL ${kind} dump complete\n--\n`;
  const databases = ['one', 'two'].map((name) => `CREATE DATABASE ${name};\n\\connect ${name}\n${table}`);
  cli.write('nas {{x}}/all.sql', dump('database cluster', databases.join('')));
  cli.write('nas {{x}}/wiki.sql', dump('database', table));
  const kept = keptOf(await cli.save('--name', 'shop'));
  expect(kept.untried).toBeNull();
  expect(kept.steps.map(({ title }) => title)).toEqual(['Restore all databases', 'Restore wiki']);
  expect((await cli.run('runbook', 'lint', cli.path)).stdout).toContain('0 errors, 0 warnings');
});
