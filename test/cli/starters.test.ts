import { readFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { z } from 'zod';
import { parseRunbook } from '../../electron/engine/runbooks/format/parse.ts';
import { listStarters, starterFor } from '../../electron/engine/runbooks/starters/starters.ts';
import { commandFolder, type CommandFolder } from '../support/command-folder.ts';

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder();
});
afterEach(() => here.remove());

async function copy(...argv: string[]): Promise<string> {
  const result = await here.run('runbook', 'new', '--json', '--from', ...argv);
  return z.object({ path: z.string() }).parse(result.json()).path;
}

it.each(listStarters())('the copy of $name is short, passes the linter and says what is untried', async (starter) => {
  const path = await copy(starter.name, '--backup', "/nas/Kim's $& {a,b}/*.gz");
  const { runbook } = parseRunbook(readFileSync(path), path);
  const linted = z
    .object({ errors: z.int(), warnings: z.int() })
    .parse((await here.run('runbook', 'lint', path, '--json')).json());
  // Nextcloud's occ is a script that the linter cannot see into.
  expect(linted).toEqual({ errors: 0, warnings: starter.name === 'nextcloud' ? 2 : 0 });
  expect(runbook?.front).toMatchObject({ pace: 'lines', params: { backup: { glob: "/nas/Kim's $& {a,b}/*.gz" } } });
  expect([4, 5, 6, 7]).toContain(new Set(runbook?.steps.map(({ phase }) => phase)).size);
  expect([starter.tried, starter.untried]).not.toContain('');
});

it('lists them, and keeps them out of the library', async () => {
  expect((await here.run('runbook', 'new', '--from')).stdout).toContain('wordpress');
  const { stdout } = await here.run(
    'runbook',
    'list',
    '--json',
    '--runbooks',
    `${import.meta.dirname}/../../runbooks/starters`,
  );
  expect(JSON.parse(stdout)).toMatchObject({ runbooks: [] });
});

it.each([
  [['mariadb'], 4],
  [['../stock/injects'], 3],
  [['redis', '--backup', '.'], 2],
  [['redis', '--backup', 's3://bucket/key'], 2],
  [['redis', '--what', 'Cache'], 2],
])('beside a copy of mysql, refuses %j', async (argv, status) => {
  await copy('MySQL');
  expect((await here.run('runbook', 'new', '--from', ...argv)).status).toBe(status);
});

it.each([
  ['mysqldump', ['blog.x_postmeta', 'blog.x_term_taxonomy'], 'wordpress'],
  ['mysqldump', ['postmeta'], 'mariadb'],
  ['postgres-custom', ['workflow_entity', 'credentials_entity'], 'postgres'],
  ['tar', ['home/kim/.n8n'], 'n8n'],
  ['postgres-dumpall', ['pages'], undefined],
  ['sqlite', ['pages'], undefined],
] as const)('for %s with %j offers %s', (engine, tableNames, name) => {
  expect(starterFor({ backup: { engine }, tables: tableNames.map((table) => ({ name: table })) })?.name).toBe(name);
});

it('prove offers the recovery that fits, and gives it no backup that it cannot take', async () => {
  const path = here.write('db.sqlite3', '');
  const database = new DatabaseSync(path);
  database.exec('CREATE TABLE ciphers AS SELECT 1 AS id; CREATE TABLE users_organizations (id)');
  database.close();
  const { stdout } = await here.run('prove', path);
  expect(stdout).toContain('runbook new --from vaultwarden');
  expect(stdout).not.toContain('--backup');
});
