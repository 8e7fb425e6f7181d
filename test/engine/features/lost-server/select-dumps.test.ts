import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { engineOf } from '../../../../electron/engine/databases/registry.ts';
import { call } from '../../../../electron/engine/features/lost-server/call.ts';
import { parseDumpedDatabases, selectDumps } from '../../../../electron/engine/features/lost-server/select-dumps.ts';

const folder = mkdtempSync(join(tmpdir(), 'select-dumps-'));
afterAll(() => rmSync(folder, { recursive: true }));

const TABLE = 'CREATE TABLE loans (id int);\n';
const FILLED = `${TABLE}INSERT INTO loans VALUES (1);\n`;

it.each([
  ['postgres', (name: string) => `\\connect ${name}\n`],
  ['mysql', (name: string) => `USE \`${name}\`;\n`],
] as const)('takes each %s database from its latest dump with data, whatever the name of the file', (id, use) => {
  const script = call('outline_dump 3>&2', engineOf(id).server?.packaged?.fromDumps);
  const oldestFirst = {
    all: `CREATE ROLE reader;\n${use('books')}${FILLED}${use('maps')}${FILLED}CREATE TABLE sheets (id int);\n${use('films')}${FILLED}`,
    nightly: use('books') + FILLED,
    maps: FILLED,
    schema: use('books') + TABLE,
  };
  const dumped = Object.entries(oldestFirst).flatMap(([part, text]) => {
    writeFileSync(join(folder, part), text);
    const { stdout, stderr } = spawnSync('sh', ['-c', script, 'sh', join(folder, part), part], { encoding: 'utf8' });
    expect(stdout).toMatch(part === 'all' ? /^CREATE ROLE .*reader;\n$/u : /^$/u);
    return parseDumpedDatabases(stderr, part);
  });
  expect(Object.fromEntries(selectDumps(dumped).map(({ name, part, fuller }) => [name, { part, fuller }]))).toEqual({
    books: { part: 'nightly' },
    maps: { part: 'maps', fuller: 'all' },
    films: { part: 'all' },
  });
});
