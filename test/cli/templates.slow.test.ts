import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { z } from 'zod';
import { listTemplates, templateFor } from '../../electron/engine/features/system-plan/templates/templates.ts';
import { commandFolder, type CommandFolder } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { parseRunbook } from '../../electron/engine/runbooks/format/parse.ts';

useCheapScryptStandIn();

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder({ PASS: 'a long passphrase of kim' });
});
afterEach(() => here.remove());

async function copy(...argv: string[]): Promise<string> {
  const result = await here.run('runbook', 'new', '--json', '--from', ...argv);
  return z.object({ path: z.string() }).parse(result.json()).path;
}

const read = (path: string) => parseRunbook(readFileSync(path), path).runbook ?? expect.fail(`${path} is invalid`);
const textOf = (name: string): string => readFileSync(join(here.folder, name), 'utf8');

async function lint(path: string): Promise<unknown> {
  return (await here.run('runbook', 'lint', path, '--json')).json();
}

it.each(listTemplates())(
  'the copy of $name is short, passes the linter and lists what is untested',
  async (starter) => {
    const path = await copy(starter.name, '--backup', "/nas/Kim's $& {a,b}/*.gz");
    const runbook = read(path);
    // Nextcloud's occ is a script that the linter cannot analyse.
    const clean = { errors: 0, warnings: starter.name === 'nextcloud' ? 2 : 0 };
    expect(await lint(path)).toMatchObject(clean);
    expect(runbook.front).toMatchObject({ pace: 'lines', params: { backup: { glob: "/nas/Kim's $& {a,b}/*.gz" } } });
    expect([4, 5, 6, 7]).toContain(new Set(runbook.steps.map(({ phase }) => phase)).size);
    expect([starter.tried, starter.untried]).not.toContain('');
    const file = `${starter.name}.system.yaml`;
    expect(`${readFileSync(path, 'utf8')}${textOf(file)}`).not.toMatch(/^.{161}/mu);
    here.write(file, textOf(file).replace('server: laptop', 'server: { ssh: root@shop.invalid }'));
    expect(await lint(path)).toMatchObject(clean);
    expect(read(path).checks.map(({ id }) => id)).toContain('place-server');
  },
);

it('creates a separate system for a second copy, and leaves existing files unchanged', async () => {
  here.write('old.runbook.md', '---\nsystem: mariadb\n---\n');
  here.write('mariadb-2.former.yaml', 'mine');
  const paths = [await copy('mariadb'), await copy('mariadb', '--output', 'blog.runbook.md')];
  expect(paths.map((path) => read(path).system?.file)).toEqual(['mariadb-3.system.yaml', 'mariadb-4.system.yaml']);
  expect(textOf('mariadb-2.former.yaml')).toBe('mine');
});

it('keeps the safety copy of the current GitLab out of the backup store', async () => {
  const kept = read(await copy('gitlab')).steps.find(({ id }) => id === 'keep-data');
  expect(kept?.block).toMatchObject({ run: expect.arrayContaining(['create', 'SKIP=remote']) });
});

it.runIf(process.getuid?.() === 0)("makes the service account the owner of a recreated folder's files", async () => {
  here.write('db.sqlite3', '');
  const database = new DatabaseSync(join(here.folder, 'db.sqlite3'));
  database.exec(`CREATE TABLE users AS SELECT 1 AS id; CREATE TABLE ciphers AS SELECT 1 AS id;
    CREATE TABLE attachments (id, cipher_uuid)`);
  database.close();
  execFileSync('tar', ['-cf', 'vault.tar', 'db.sqlite3'], { cwd: here.folder });
  const path = await copy('vaultwarden', '--backup', 'vault.tar');
  await here.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASS');
  // Without an answer, the run pauses before it stops the service.
  const { stderr } = await here.run(
    'recover',
    path,
    '--operator',
    'Kim',
    '--answers',
    here.write('answers.yaml', '{}'),
    '--acknowledge-unsigned',
    'a test',
    '--proceed-not-ready',
    'a test',
    '--param',
    'service=none-of-a-test',
    '--param',
    `folder=${join(here.folder, 'lost')}`,
    '--param',
    'account=nobody',
  );
  const owners = globSync(join(here.folder, 'lost.restore/new{,/db.sqlite3}')).map((one) => statSync(one).uid);
  expect(owners, stderr).toEqual([65_534, 65_534]);
});

it('lists the templates, and keeps them out of the library', async () => {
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
  [['redis', '--system', 'Cache'], 2],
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
  expect(templateFor({ backup: { engine }, tables: tableNames.map((table) => ({ name: table })) })?.name).toBe(name);
});

it('prove offers the matching template, and never passes it an unsupported backup', async () => {
  const path = here.write('db.sqlite3', '');
  const database = new DatabaseSync(path);
  database.exec('CREATE TABLE ciphers AS SELECT 1 AS id; CREATE TABLE users_organizations (id)');
  database.close();
  const { stdout } = await here.run('prove', path);
  expect(stdout).toContain('runbook new --from vaultwarden');
  expect(stdout).not.toContain('--backup');
});
