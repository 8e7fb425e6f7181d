import { execFileSync } from 'node:child_process';
import { createCipheriv, randomBytes } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { KeptRunbook } from '../../electron/contract/proposed-check.ts';
import { sitAt } from '../support/at-terminal.ts';
import { commandFolder } from '../support/command-folder.ts';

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
      'WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT ?) INSERT INTO "my {{orders}}" SELECT ? FROM n',
    ).run(rows, at(daysAgo + staleDays));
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

it('saves a rehearsed draft that lints clean, is never overwritten, and judges the next copy', async () => {
  const cli = shop();
  const first = cli.addCopy(1);
  const kept = keptOf(await cli.save('--planted', "notes.text=it's {{here}}"));
  expect(kept).toMatchObject({ untried: null, rehearsal: { ok: true }, proof: { level: 'asserted' } });
  expect(kept.proof.checks[0]).toEqual({ title: 'At least 1,200 rows in my {{orders}}', ok: true, found: '1342' });
  expect(readdirSync(join(cli.data, 'scratch'))).toEqual([]);
  expect((await cli.run('runbook', 'lint', cli.path)).stdout).toContain('0 errors, 0 warnings');
  expect((await cli.run('runbook', 'list')).stdout).toContain('Restore shop (draft)');
  expect((await cli.run('ready', kept.id)).status).toBe(0);
  const text = cli.text();
  expect((await cli.save()).stderr).toContain('already exists');
  expect(cli.text()).toBe(text);

  cli.addCopy(0, { rows: 7 });
  utimesSync(first, new Date(), new Date());
  const rehearsal = await cli.run('run', kept.id, '--mode', 'rehearsal');
  expect([rehearsal.status, rehearsal.stderr]).toEqual([1, expect.stringContaining('found 7')]);
});

it('fails a fresh copy of stale data, and restores live only into a new folder', async () => {
  const cli = shop({ PASS: 'a long passphrase of Kim' });
  cli.addCopy(1);
  await cli.save('--no-rehearse');
  expect(cli.text().match(/\*\*Untried\.\*\*/gu)).toHaveLength(4);
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASS');
  const live = () =>
    cli.run('run', 'shop-restore', '--mode', 'live', '--operator', 'Kim', '--acknowledge-unsigned', 'test');
  expect(await live()).toMatchObject({ status: 0 });
  const restored = cli.write('shop-restored/shop.db', 'newer data');
  expect((await live()).status).toBe(1);
  expect(readFileSync(restored, 'utf8')).toBe('newer data');

  cli.addCopy(0, { staleDays: 5 });
  expect(await cli.run('ready', 'shop-restore')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('Newest entry'),
  });
});

it('says which steps are untried when a program is missing, and leaves no run open', async () => {
  const cli = shop({ PATH: '/nowhere' });
  cli.addCopy(0);
  const result = await cli.save();
  expect([result.status, keptOf(result).untried]).toEqual([1, expect.stringContaining('Install mkdir')]);
  expect(cli.text()).not.toContain('Every command');
  expect((await cli.run('runs', '--json')).stdout).toContain('aborted');
});

it('asks at a terminal, and proves the key without writing the secret', async () => {
  const cli = shop();
  const [key, nonce] = [randomBytes(32), randomBytes(12)];
  const cipher = createCipheriv('aes-256-gcm', key, nonce);
  cli.addCopy(0, {
    note: Buffer.concat([nonce, cipher.update('smtp-secret'), cipher.final(), cipher.getAuthTag()]).toString('base64'),
  });
  cli.write('app.key', `${key.toString('hex')}\n`);
  const person = sitAt(['prove', 'nas {{x}}', '--data-dir', cli.data], {
    cwd: cli.folder,
    env: { PATH: process.env['PATH'] ?? '' },
  });
  for (const value of ['another value', 'smtp-secret']) {
    await person.at('Save a runbook', '');
    expect(existsSync(cli.path)).toBe(false);
    await person.at('write an age as', '1=1,000');
    await person.at('write an age as', '');
    await person.at('Enter to skip', 'notes.text');
    await person.at('not encrypted', 'app.key');
    await person.at('Enter for any', value);
    await person.at('Folder for', '');
    await person.at('Name [', '');
    await person.at('Rehearse now', 'n');
  }
  await person.at('Untried: Copy the database');
  const { shown } = await person.end();
  expect(cli.text()).toMatch(/level: key-proven.*min: 1000/su);
  expect(shown + cli.text()).not.toMatch(/smtp-secret|plain_sha256/u);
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

it('keeps the proofs of several backups when their runbooks cannot be saved', async () => {
  const cli = shop();
  copyFileSync(cli.addCopy(0), join(cli.folder, 'nas {{x}}', 'wiki.db'));
  for (const name of ['shop', 'wiki']) cli.write(`${name}.runbook.md`, 'mine');
  const result = await cli.save();
  expect(result.status).not.toBe(0);
  expect(result.json()).toMatchObject({ outcome: 'pass', proofs: [{}, {}], errors: [], unsaved: [{}, {}] });
});

it('asks the kept checks when the folder is proven again, but not the age of one old file', async () => {
  const cli = shop();
  const old = cli.addCopy(30, { rows: 500 });
  cli.addCopy(1);
  await cli.save('--no-rehearse');
  cli.addCopy(0, { rows: 7 });
  expect(await cli.run('prove', 'nas {{x}}')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('At least 1,200'),
  });
  expect(await cli.run('prove', old)).toMatchObject({ status: 0 });
});

it('saves the check of a kind whose commands it does not know, so that the night proves it with its password', async () => {
  const cli = shop({ WORDS: 'the lamp is lit' });
  execFileSync('zip', ['-qj', '-P', 'the lamp is lit', 'site.zip', cli.addCopy(0), cli.write('home.txt', 'text')], {
    cwd: cli.folder,
  });
  const kept = keptOf(await cli.run('prove', 'site.zip', '--passphrase-env', 'WORDS', '--save', '--json'));
  expect(kept).toMatchObject({ rehearsal: null, steps: [{ id: 'restore', tried: false }] });
  expect((await cli.run('prove', '--all', '--json')).json()).toMatchObject({
    backups: [{ runbook: 'site-restore', outcome: 'pass' }],
  });
});
