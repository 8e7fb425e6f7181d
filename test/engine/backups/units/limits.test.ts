/** Tests that a restore test searches everything, and that a limit is never taken for the backup's fault. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { afterAll, describe, expect, it } from 'vitest';
import { readManifest } from '../../../../electron/engine/detection/applications/find-layouts.ts';
import { Inventory } from '../../../../electron/engine/restore/consistency/inventory.ts';
import { InventoryTaker } from '../../../../electron/engine/restore/consistency/inventory-taker.ts';
import { findMissingFiles } from '../../../../electron/engine/restore/consistency/judge-together.ts';
import { startTempServer } from '../../../../electron/engine/backups/contents/temp-server.ts';
import { requireAnswer, runProgram } from '../../../../electron/engine/backups/core/run-program.ts';
import { FORMATS } from '../../../../electron/engine/detection/formats/registry.ts';
import { makeBench } from '../../../support/probe.ts';
import { queryOf } from '../../../support/sqlite-query.ts';

const bench = makeBench();
afterAll(() => bench.remove());

const numbered = <T>(length: number, make: (index: number) => T): T[] =>
  Array.from({ length }, (_, index) => make(index));

it.each([
  ['timeout', { argv: ['sleep', '60'], timeoutMs: 20 }],
  ['too-large', { argv: ['echo', 'a long answer'], keepBytes: 4 }],
])('a program that ends with %s has not answered', async (reason, request) => {
  const outcome = runProgram(bench.context(), { ...request, cwd: bench.folder });
  await expect(outcome.then(requireAnswer)).rejects.toMatchObject({ name: 'InconclusiveError', reason });
});

describe('a temporary server', () => {
  const silentStandIn = {
    clock: bench.context().clock,
    name: 'stand-in',
    argv: ['sleep', '60'],
    env: { PATH: process.env['PATH'] ?? '' },
    cwd: bench.folder,
    log: join(bench.folder, 'log'),
    withinMs: 1,
    stopWith: 'SIGKILL',
  } as const;

  it('that makes no progress leaves the backup not verified', async () => {
    const start = startTempServer({ ...silentStandIn, isReady: () => false, progress: () => 1 });
    await expect(start).rejects.toMatchObject({ name: 'InconclusiveError', reason: 'timeout' });
  });

  it('has no timeout while it makes progress', async () => {
    let done = 0;
    const server = await startTempServer({ ...silentStandIn, isReady: () => done > 3, progress: () => (done += 1) });
    await server.stop();
    expect(done).toBe(4);
  });
});

it('does not call a manifest corrupt because it is large', async () => {
  const path = join(bench.folder, 'backup_information.yml');
  writeFileSync(path, `notes: ${'x'.repeat(2 ** 20)}\n`);
  await expect(readManifest(path, () => {}, new AbortController().signal)).rejects.toMatchObject({
    reason: 'too-large',
  });
});

it('finds every instance of an application', async () => {
  for (const root of numbered(25, (index) => join(bench.folder, 'vaults', `team${index}`))) {
    mkdirSync(join(root, 'sends'), { recursive: true });
    for (const name of ['rsa_key.pem', 'sends/note']) writeFileSync(join(root, name), 'text');
  }
  const result = await bench.probe({ kind: 'backup', engine: 'folder', level: 'restored', at: 'vaults' });
  expect(new Set(JSON.stringify(result).match(/In team\d+/gu)).size).toBeGreaterThan(20);
});

describe('the search for rows that name files', () => {
  it('reads every column of every database', async () => {
    const fillers = numbered(310, (index) => `image${index} text`).join(', ');
    const columns = numbered(12, (index) => `c${index}`);
    const last = `CREATE TABLE albums (${fillers}); CREATE TABLE notes (${columns.join(' text, ')} text);
      INSERT INTO notes VALUES (${columns.map((name) => `'${name}-scan.pdf'`).join(', ')})`;
    const databases = numbered(11, (index) => ({
      name: `tenant${index}`,
      role: 'application' as const,
      query: queryOf(new Database(':memory:').exec(index === 10 ? last : 'CREATE TABLE people (name text)')),
    }));
    const taker = new InventoryTaker('all.sql', false);
    const restored = { query: async () => '', databases };
    await taker.takeDatabase(FORMATS.sqlite.content, restored, []);
    expect([...taker.inventory.namedFiles.keys()]).toEqual(columns.map((name) => `notes.${name}`));
  });

  it('compares a named sample of each column if all of them do not fit in memory', () => {
    const inventory = new Inventory();
    const paths = numbered(50_000, (index) => `${index}.pdf`);
    for (const table of numbered(9, (index) => `t${index}`))
      inventory.namedFiles.set(table, { table, label: `${table}.file`, known: null, paths, isPartial: false });
    inventory.fileLists.push(paths.slice(1).map((name) => ({ name, size: 1, mtimeMs: 0 })));
    inventory.limitBeside([]);
    const findings = findMissingFiles(inventory, []).map(({ finding }) => finding);
    expect(findings).toEqual(Array(9).fill(expect.objectContaining({ outcome: 'warn' })));
    expect(findings[0]?.text).toContain('out of the first 44,444');
  });
});
