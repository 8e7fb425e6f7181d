// @needs sqlite3
/** Uses real SQLite backups, a sendmail stub and a test webhook on loopback. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import Database from 'better-sqlite3';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { findInstallation } from '../../electron/engine/base/tool/installation.ts';
import { listFiles } from '../../electron/engine/base/files/file-access.ts';
import { openJournal } from '../../electron/engine/audit-log/journal/open-journal.ts';
import { postWebhook } from '../../electron/engine/features/nightly/webhook.ts';
import { composeRequest } from '../../electron/engine/features/nightly/webhook-services.ts';
import { killedRunResult } from '../../electron/engine/features/nightly/time-limit.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { commandFolder, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';
import { ENDLESS_QUERY, nightlyRunbook } from '../support/nightly-runbook.ts';
import { pidsWithMarker } from '../support/tool-request.ts';

const ROW = 'private-page';
const OWN = ['--runbooks', 'own'];
const CHANNELS = ['--mail', 'root', '--webhook-file', 'hook', '--prometheus', 'night.prom'];
let tools: CommandFolder;
let cli: CommandFolder;
let server: Server;
let posts: string[];
let paths: (string | undefined)[];

const read = (name: string): string => readFileSync(join(cli.folder, name), 'utf8');
const isStored = (word: string): boolean => listFiles(cli.data).some(({ path }) => readFileSync(path).includes(word));
const standInSendmail = (script: string): void =>
  writeFileSync(join(tools.folder, 'sendmail'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

function makeCopy(daysAgo: number, rows: number): string {
  const at = new Date(Date.now() - daysAgo * 86_400_000);
  const name = `wiki-${at.toISOString().slice(0, 16).replace(':', '')}Z.db`;
  const database = new Database(':memory:').exec('CREATE TABLE pages (id integer, title text, created_at text)');
  for (let id = rows; id > 0; id -= 1)
    database.prepare('INSERT INTO pages VALUES (?, ?, ?)').run(id, `${ROW}-${id}`, at.toISOString());
  const path = join(cli.folder, 'nas', name);
  writeFileSync(path, database.serialize());
  database.close();
  utimesSync(path, at, at);
  return name;
}

function writeRunbook(more = '', front = ''): void {
  const check = `## Before

\`\`\`yaml check
id: restores
title: It restores
kind: backup
engine: sqlite
at: ../nas/wiki-*.db
level: asserted
max_age: 2d
severity: blocker
expires: 7d
assert:
  - { title: Ten pages, query: 'SELECT count(*) FROM pages', number: { min: 10 } }
  - { title: Fresh, query: "SELECT count(*) FROM pages WHERE created_at > date('now', '-2 days')", number: { min: 1 } }
${more}
\`\`\`

## Restore
`;
  cli.write('own/wiki.runbook.md', wikiRunbook(check + wikiStep('look', 'kind: manual\nconfirm: Seen.'), front));
}

function expectAlarm(words: string): void {
  expect(read('mail').replaceAll('=\n', '')).toContain(words);
  expect(posts.at(-1)).toContain(words);
  expect(read('night.prom')).toContain('\nblackstart_prove_success 0\n');
}

beforeEach(async () => {
  tools = commandFolder();
  cli = commandFolder({ PATH: `${tools.folder}:${process.env['PATH'] ?? ''}` });
  for (const name of ['nas', 'own']) mkdirSync(join(cli.folder, name));
  standInSendmail(`cat >'${cli.folder}/mail'`);
  writeRunbook();
  posts = [];
  paths = [];
  server = createServer((request, response) => {
    void text(request).then((body) => {
      posts.push(body);
      paths.push(request.url);
      if (request.url === '/moved') response.writeHead(307, { location: '/token-123' });
      response.end(request.url === '/deleted/fail' ? 'OK (not found)' : 'OK');
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  cli.write('hook', `http://127.0.0.1:${z.object({ port: z.int() }).parse(server.address()).port}/token-123\n`);
});
afterEach(() => {
  server.close();
  cli.remove();
  tools.remove();
});

describe('prove --all', () => {
  it('tests the latest backup, and once a week an older one as of its own date', async () => {
    makeCopy(30, 4);
    makeCopy(1, 12);
    const first = await cli.run('prove', '--all', ...OWN, ...CHANNELS);
    expect(first.stdout).toContain('1 of 1 backup and 1 of 1 older backup verified.');
    expect(first.status).toBe(0);
    expect(read('mail')).toMatch(/^To: root\n.*Subject: Backups verified/su);
    expect(read('night.prom')).toContain(
      'blackstart_backup_proven{runbook="wiki-restore",check="restores",copy="older"} 1',
    );
    expect(isStored('token-123')).toBe(false);
    expect((await cli.run('prove', '--all', ...OWN, ...CHANNELS, '--only-problems')).stdout).toContain(
      '1 of 1 backup verified.',
    );
    expect(posts).toHaveLength(1);
  });

  it('logs no content from a corrupt dump', async () => {
    cli.write('nas/wiki-1.db', `7\t${ROW}\n`);
    cli.write('own/wiki.runbook.md', read('own/wiki.runbook.md').replace('sqlite', 'postgres-plain'));
    const { stdout } = await cli.run('prove', '--all', ...OWN, '--json');
    expect(stdout).toContain('not a pg_dump file');
    expect([stdout.includes(ROW), isStored(ROW)]).toEqual([false, false]);
  });

  it('records no value that a check selects', async () => {
    makeCopy(30, 12);
    makeCopy(1, 12);
    writeRunbook("  - { title: Salary, query: 'SELECT max(id) * 7654321.01 FROM pages', number: { min: 1 } }");
    expect((await cli.run('prove', '--all', ...OWN)).stdout).toContain('1 of 1 older backup verified');
    expect(isStored('91851852.1')).toBe(false);
  });

  it('warns of a check that would pass an old database, and names what is skipped', async () => {
    makeCopy(30, 12);
    cli.write(
      'own/wiki.runbook.md',
      read('own/wiki.runbook.md')
        .replace(/^(?:max_age|assert| {2}- ).*\n/gmu, '')
        .replace('asserted', 'seen'),
    );
    const { stdout } = await cli.run('prove', '--all', ...OWN, ...CHANNELS, '--only-problems');
    expect(stdout).toMatch(/contents were not checked.*30 days old/u);
    expect(posts[0]).toContain('"outcome":"warn"');
    expect(read('night.prom')).toMatch(/^blackstart_backup_warning\{.*\} 1$/mu);
    expect((await cli.run('prove', '--all', ...OWN, ...CHANNELS, '--skip', 'wiki-restore')).status).toBe(3);
    expectAlarm('Not included: wiki-restore/restores');
  });

  it('opens the database in an archive on every nightly run, and reports when it becomes empty', async () => {
    rmSync(join(cli.folder, 'own', 'wiki.runbook.md'));
    const pack = (): unknown => execFileSync('tar', ['-cf', 'site.tar', 'nas', 'notes.txt'], { cwd: cli.folder });
    const database = makeCopy(1, 12);
    cli.write('notes.txt', 'Ask the keeper.');
    pack();
    const saved = await cli.run('prove', 'site.tar', '--save', '--no-rehearse', '--into', 'own', ...OWN);
    expect(saved.status, saved.stderr).toBe(0);
    expect((await cli.run('prove', '--all', ...OWN, ...CHANNELS, '--only-problems')).status).toBe(0);
    expect(posts).toEqual([]);
    new Database(join(cli.folder, 'nas', database)).exec('DELETE FROM pages').close();
    pack();
    expect((await cli.run('prove', '--all', ...OWN, ...CHANNELS, '--only-problems')).status).toBe(1);
    expectAlarm('FAILED (empty)');
  });

  it.each([
    [0, 0, /predates the runbook.*"Planted", "Tags"/u],
    [40, 1, /the check "Planted" failed/u],
  ])(
    'evaluates a month-old backup without a canary row and a table, with a %i-day-old runbook',
    async (days, status, words) => {
      makeCopy(30, 4);
      new Database(join(cli.folder, 'nas', makeCopy(1, 12))).exec('CREATE TABLE tags AS SELECT 1').close();
      writeRunbook(`  - { title: Planted, query: "SELECT count(*) FROM pages t WHERE t.id = '12'", number: { min: 1 } }
  - { title: Tags, query: 'SELECT count(*) FROM tags', number: { min: 1 } }`);
      const day = new Date(Date.now() - days * 86_400_000).toISOString().slice(0, 10);
      cli.write('own/wiki.runbook.md', read('own/wiki.runbook.md').replace(/reviewed: .*/u, `reviewed: ${day}`));
      const night = await cli.run('prove', '--all', ...OWN, ...CHANNELS, '--only-problems');
      expect(night.stdout).toMatch(words);
      expect(night.status).toBe(status);
      expect(posts).toHaveLength(1);
    },
  );

  it('reports a broken older backup', async () => {
    cli.write(`nas/${makeCopy(30, 4)}`, '');
    makeCopy(1, 12);
    expect((await cli.run('prove', '--all', ...OWN, ...CHANNELS)).status).toBe(1);
    expectAlarm('older backup: FAILED');
  });

  it('ignores the examples, and reports that there is nothing to test', async () => {
    expect((await cli.run('prove', '--all', ...CHANNELS, '--only-problems')).status).toBe(3);
    expectAlarm('No backups were verified');
  });

  it('reports a locked data folder', async () => {
    const journal = openJournal({ dataDir: cli.data, clock: systemClock() });
    const { status } = await cli.run('prove', '--all', ...OWN, ...CHANNELS).finally(() => journal.close());
    expect(status).toBe(6);
    expectAlarm('is locked by another Blackstart process');
  });

  it('reports a missing key and an invalid runbook', async () => {
    makeCopy(1, 12);
    writeRunbook(
      'cipher: { secret: key, answer: { kind: age } }',
      'secrets:\n  key: { sources: [{ env: WIKI_KEY }] }\n',
    );
    cli.write('own/shop.runbook.md', 'half a file');
    expect((await cli.run('prove', '--all', ...OWN, ...CHANNELS)).status).toBe(1);
    expectAlarm('NOT verified (secret missing)');
    expectAlarm('NOT verified (runbook invalid)');
  });

  it('sends nothing from inside a backup', async () => {
    makeCopy(1, 12);
    writeRunbook('  - { query: SELECT max(title) FROM pages, stdout: { equals: Home } }');
    await cli.run('prove', '--all', ...OWN, ...CHANNELS);
    expectAlarm('FAILED (wrong content)');
    expect(read('mail') + posts.join('')).not.toContain(ROW);
  });

  it('fails when a mail cannot be sent, and still calls the webhook', async () => {
    makeCopy(1, 12);
    standInSendmail('exit 75');
    expect((await cli.run('prove', '--all', ...OWN, ...CHANNELS)).status).toBe(1);
    expect(posts[0]).toContain('"outcome":"pass"');
  });

  it('pings Healthchecks on success despite --only-problems, and signals a failure', async () => {
    for (const rows of [12, 0]) {
      makeCopy(1, rows);
      await cli.run('prove', '--all', ...OWN, ...CHANNELS, '--only-problems', '--webhook-service', 'healthchecks');
    }
    expect(paths).toEqual(['/token-123', '/token-123/fail']);
  });

  it.each([
    ['/moved', 'json', 'HTTP 307'],
    ['/deleted', 'healthchecks', 'the check was not found'],
  ] as const)('treats a webhook response that is %s as a failure', async (path, service, words) => {
    const request = composeRequest({ address: new URL(path, read('hook')), service }, killedRunResult(systemClock()));
    expect(await postWebhook(request, {})).toContain(words);
    expect(posts).toHaveLength(1);
  });

  it.each(['nas --mail root', 'nas --all', 'nas --pick a --restore-point b', 'nas --record-rows'])(
    'refuses: prove %s',
    async (line) => {
      expect((await cli.run('prove', ...line.split(' '))).status).toBe(2);
      expect(existsSync(cli.data)).toBe(false);
    },
  );
});

describe('prove --bisect', () => {
  it('finds the day on which rows were lost, with the checks of the runbook', async () => {
    const names = [12, 12, 12, 12, 3, 3, 3].map((rows, day) => makeCopy(20 - day, rows));
    const { status, stdout } = await cli.run('prove', 'nas', '--bisect', '--cross-checks', '0', ...OWN);
    expect(stdout).toContain(`Failing since ${names[4] ?? '?'}`);
    expect(stdout).toContain('Not checked: 4 of 7 restore points');
    expect(status).toBe(1);
  });

  it('does not pass a backup job that has stopped', async () => {
    for (const daysAgo of [9, 8]) makeCopy(daysAgo, 12);
    const { status, stdout } = await cli.run('prove', 'nas', '--bisect', '--cross-checks', '0', ...OWN);
    expect(stdout).toContain('no newer backup has been created');
    expect(status).toBe(1);
  });
});

describe('prove --pick', () => {
  const draw = (words: string, count: number): number =>
    Number(
      execFileSync('sh', [
        '-c',
        'echo $(( 0x$(printf %s "$0" | sha256sum | cut -c1-12) % $1 + 1 ))',
        words,
        String(count),
      ]),
    );

  it('makes a pick that a shell can reproduce, counts attempts, and logs rows only on request', async () => {
    rmSync(join(cli.folder, 'own', 'wiki.runbook.md'));
    const names = [6, 5, 4, 3, 2, 1].map((daysAgo) => makeCopy(daysAgo, 12));
    const first = await cli.run('prove', 'nas', '--pick', ' blue  héron ', ...OWN);
    expect(first.stdout).toContain(`(oldest first): ${names[draw('blue héron', 6) - 1] ?? '?'}`);
    expect(first.stdout).toContain(`${ROW}-${draw('blue héron/row/1', 12)} |`);
    const second = await cli.run('prove', 'nas', '--pick', 'other', '--json', ...OWN);
    expect(JSON.parse(second.stdout)).toMatchObject({
      proofs: [{ level: 'restored', choice: { draw: { attempt: 2 } } }],
    });
    expect(second.stdout + second.stderr).not.toContain(ROW);
    expect(isStored(ROW)).toBe(false);
    expect((await cli.run('prove', 'nas', '--pick', 'third', '--record-rows', ...OWN)).stdout).toContain(
      '2 earlier samples',
    );
    expect(isStored(ROW)).toBe(true);
  });
});

it('leaves no process or restored data when the nightly run is killed', async () => {
  cli.write('own/wiki.runbook.md', nightlyRunbook({ query: ENDLESS_QUERY, place: `at: ../nas/${makeCopy(0, 1)}` }));
  const night = spawn(findInstallation().launcher, ['prove', '--all', ...OWN, '--data-dir', cli.data], {
    cwd: cli.folder,
    env: { PATH: process.env['PATH'] },
    stdio: 'ignore',
  });
  const marker = `ready/wiki-restore/restores/${night.pid ?? 0}`;
  const programs = (): number[] => [marker, `${marker}/sqlite`].flatMap(pidsWithMarker);
  onTestFinished(() => {
    night.kill('SIGKILL');
    for (const pid of programs()) process.kill(pid);
  });
  const restored = (): string[] => globSync(join(cli.data, 'scratch', '*', '*'));
  // Only the endless query uses a full second of CPU time (100 ticks).
  const ticksOf = (pid: number): number => Number(readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ')[13]);
  await expect.poll(() => Math.max(...programs().map(ticksOf))).toBeGreaterThan(100);
  expect(restored()).not.toEqual([]);
  night.kill('SIGKILL');
  await expect.poll(() => [...programs(), ...restored()]).toEqual([]);
});
