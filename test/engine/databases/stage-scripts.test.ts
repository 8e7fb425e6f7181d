// @needs sqlite3
/** Runs the stage scripts on dumps of other tools. `features/recovery-script/restores.slow.test.ts` loads their output. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { expect, it, onTestFinished } from 'vitest';
import { manualStagingOf } from '../../../electron/engine/databases/plan-load.ts';
import { commandFolder } from '../../support/command-folder.ts';
import { mongoArchive } from '../../support/mongo-dump.ts';

const FUNCTIONS = 'set -e -o pipefail; fail() { echo "$1" >&2; exit 1; }; fact() { echo "$1"; }';

function stage(into: Parameters<typeof manualStagingOf>[0], backup: Buffer) {
  const { folder, remove } = commandFolder();
  onTestFinished(remove);
  const BACKUP = join(folder, 'backup');
  writeFileSync(BACKUP, backup);
  const env = { PATH: process.env['PATH'], LC_ALL: 'C', BACKUP, TARGET: 'shop', ALL_DATABASES: 'false' };
  const script = `${FUNCTIONS}\n${manualStagingOf(into).script}`;
  const { status, stdout, stderr } = spawnSync('bash', ['--norc', '-c', script], {
    cwd: folder,
    env,
    encoding: 'utf8',
  });
  return { status, stderr, facts: stdout.trim().split('\n').toSorted(), folder };
}

const exported = (name: string): Buffer => readFileSync(new URL(`../backups/sql-exports/${name}.sql`, import.meta.url));

it.each(['postgres', 'mysql'] as const)('accepts an Adminer export of %s only with its footer', (into) => {
  const dump = exported(`adminer-${into}`);
  expect(stage(into, dump)).toMatchObject({ status: 0, stderr: '', facts: manualStagingOf(into).facts.toSorted() });
  const refused = stage(into, dump.subarray(0, dump.lastIndexOf('INSERT ')));
  expect(refused.status).toBe(1);
  expect(refused.stderr).toContain('truncated');
});

it.each(['postgres', 'mysql'] as const)('warns that a Gitea dump of %s has no end marker', (into) => {
  const { status, stderr } = stage(into, exported(`gitea-${into}`));
  expect(stderr).toContain('no end marker');
  expect(status).toBe(0);
});

it('lists the collections of a MongoDB archive, and refuses it after any earlier block', () => {
  const documents = [{ db: 'other', collection: 'lookalike', metadata: '' }];
  const archive = mongoArchive(
    {
      'shop.customers': documents,
      'shop.empty': [],
      'shop.active': [],
      'shop.weather': documents,
      '.oplog': documents,
    },
    { kinds: { 'shop.active': 'view', 'shop.weather': 'timeseries' } },
  );
  const { status, stderr, folder } = stage('mongodb', archive);
  expect(status, stderr).toBe(0);
  const listed = readFileSync(join(folder, 'collections'), 'utf8').trim().split('\n');
  expect(listed.toSorted()).toEqual(['shop customers', 'shop empty', 'shop weather']);
  const ends = [...archive.toString('latin1').matchAll(/ÿ{4}/gu)].slice(0, -1);
  expect(ends.map(({ index }) => stage('mongodb', archive.subarray(0, index + 4)).status)).toEqual(Array(7).fill(1));
});

it("accepts an SQLite file whose index needs the application's own function, unless it is truncated", () => {
  const database = new Database().function('fold', { deterministic: true }, (title) => String(title));
  const file = database.exec('CREATE TABLE notes (title); CREATE INDEX folded ON notes (fold(title))').serialize();
  database.close();
  expect(stage('sqlite', file).status).toBe(0);
  expect(stage('sqlite', file.subarray(0, -4096))).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('truncated'),
  });
});

it('loads an SQLite dump with a virtual table, but runs no program that a dump names', () => {
  const dump = execFileSync('sqlite3', [':memory:', 'CREATE VIRTUAL TABLE notes USING fts5 (title)', '.dump']);
  expect(stage('sqlite', dump)).toMatchObject({ status: 0, stderr: '' });
  expect(stage('sqlite', dump.subarray(0, dump.lastIndexOf('COMMIT'))).status).toBe(1);
  const { status, folder } = stage('sqlite', Buffer.concat([dump, Buffer.from('.shell touch marker\n')]));
  expect(existsSync(join(folder, 'marker'))).toBe(false);
  expect(status).toBe(1);
});
