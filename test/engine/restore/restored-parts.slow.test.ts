/** A backup check must not pass if a restore step would find nothing to restore. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { PartRestore } from '../../../electron/contract/check.ts';
import { type Bench, makeBench } from '../../support/probe.ts';

let bench: Bench;
const check = (...restores: PartRestore[]) =>
  bench.probe({ kind: 'backup', at: 'site.tar', level: 'restored', restores });

beforeAll(() => {
  bench = makeBench();
  const site = join(bench.folder, 'site');
  for (const name of ['uploads', 'empty', 'dumps']) mkdirSync(join(site, name), { recursive: true });
  writeFileSync(join(site, 'uploads', 'letter.txt'), 'Dear Kim');
  new Database(join(site, 'dumps', 'notes-v2.sqlite3')).exec('CREATE TABLE notes AS SELECT 1 AS id').close();
  execFileSync('tar', ['-cf', 'site.tar', '-C', 'site', '.'], { cwd: bench.folder });
});
afterAll(() => bench.remove());

it.each<PartRestore>([
  { into: 'sqlite', only: 'dumps/notes-*.sqlite3' },
  { into: 'folder', only: 'uploads' },
  { into: 'folder', only: 'empty' },
  { into: 'folder', only: '.' },
])('passes if $only exists for a $into target', async (restore) => {
  expect(await check(restore)).toMatchObject({ outcome: 'pass' });
});

it.each<PartRestore>([
  { into: 'sqlite', only: 'dumps/notes-v1.sqlite3' },
  { into: 'sqlite', only: 'uploads' },
  { into: 'postgres', only: 'dumps' },
  { into: 'folder', only: 'media' },
])('fails if $only has nothing for a $into target, also beside a step that finds its part', async (restore) => {
  const failed = {
    outcome: 'fail',
    summary: expect.stringContaining(restore.only ?? ''),
    evidence: { fault: 'wrong-content' },
  };
  expect(await check(restore)).toMatchObject(failed);
  expect(await check({ into: 'sqlite', only: 'dumps' }, restore)).toMatchObject(failed);
});
