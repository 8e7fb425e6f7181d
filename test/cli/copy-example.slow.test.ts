import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { findInstallation } from '../../electron/engine/base/tool/installation.ts';
import { commandLinesOf } from '../../electron/engine/runbooks/format/commands.ts';
import { listExamples } from '../../electron/engine/features/system-plan/templates/copy-example.ts';
import { type CommandFolder, commandFolder, errorOf } from '../support/command-folder.ts';
import { listRunbooks } from '../../electron/engine/runbooks/format/library.ts';

let cli: CommandFolder;
beforeEach(() => {
  cli = commandFolder();
});
afterEach(() => cli.remove());

const copy = (from: string, ...more: string[]) =>
  cli.run('runbook', 'new', '--from', from, '--as', 'my-shop', '--json', ...more);

/** Returns the commands, targets and values, without the names of variables and of the system's folders on the laptop. */
function effectsIn(folder: string): string[] {
  const effects = listRunbooks([folder]).map(({ runbook }) => [
    runbook?.steps.map(({ block }) => [commandLinesOf(block), 'stdin' in block && block.stdin]),
    runbook?.system?.definition.places,
    runbook?.system?.values.map((name) => runbook.front.params?.[name]?.default),
  ]);
  return JSON.stringify(effects)
    .replace(/(?:\/media\/[\w-]+|data_dir\}\})\/[\w-]+|(?<=\{\{)[\w:]+|"secret":"\w+"/gu, '')
    .split(',');
}

it.each(listExamples().map(({ name }) => name))(
  'copies %s under a new name, and changes no name that the application may use',
  async (example) => {
    const said = await copy(example);
    expect(said.status, said.stderr).toBe(0);
    const folder = join(cli.folder, 'my-shop');
    const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    const all = files
      .map(({ parentPath, name }) => `${name}\n${readFileSync(join(parentPath, name), 'utf8')}`)
      .join('\n');
    expect(all).not.toMatch(/verified: \d|^history:/mu);
    expect(all).not.toMatch(new RegExp(`(?:^id|runbook|escrow|keychain): .*${example}`, 'mu'));
    const entries = listRunbooks([folder]);
    expect(entries.length).toBeGreaterThan(0);
    for (const { runbook } of entries) expect(runbook?.front).toMatchObject({ system: 'my-shop', draft: true });
    expect(effectsIn(folder)).toEqual(effectsIn(join(findInstallation().runbooks, example)));
  },
);

it('writes parameters verbatim, and nothing if one is invalid or the folder is in use', async () => {
  expect(errorOf(await copy('ampora', '--param', 'pg_port=many')).code).toBe('usage');
  expect(errorOf(await copy('ampora', '--param', 'stanca=x')).hint).toContain('stanza');
  expect((await copy('ampora', '--param', "stanza=it's: #1", '--param', 'pg_host=db.shop.example')).status).toBe(0);
  const { runbook } = listRunbooks([join(cli.folder, 'my-shop')]).find(({ id }) => id === 'my-shop-total-loss') ?? {};
  expect(runbook?.front.params).toMatchObject({
    stanza: { default: "it's: #1" },
    pg_host: { default: 'db.shop.example' },
  });
  expect(errorOf(await copy('ampora')).code).toBe('refused');
});

it('updates dependent parameters, keeps program variables, and prints commands with the new names', async () => {
  const given = ['kit=/srv/spare', 'domain=data.shop.example', 'release=lake', 'replica_bucket=north'];
  expect((await copy('akko', ...given.flatMap((one) => ['--param', one]))).status).toBe(0);
  const path = join(cli.folder, 'my-shop', 'my-shop-full-cluster.runbook.md');
  expect(
    listRunbooks([join(cli.folder, 'my-shop')]).find((one) => one.path === path)?.runbook?.front.params,
  ).toMatchObject({
    repository: { default: '/srv/spare/repository' },
    keycloak_url: { default: 'https://keycloak.data.shop.example' },
    mirror_source: { default: 'cold/north' },
    bucket: { default: 'akko-backups' },
  });
  expect(readFileSync(path, 'utf8')).toContain('AKKO_DOMAIN');
  const { stdout } = await cli.run('runbook', 'show', path, '--commands');
  expect(stdout).toMatch(/\$ kubectl .* patch cronjobs lake-pg-backup /u);
  expect(stdout).toContain(
    'Use the latest backup at s3://akko-backups/pg/keycloak_20*.sql.gz, falling back to /srv/spare/dumps/',
  );
});

it("keeps the chart's pod label, and prints the commands of wait steps", async () => {
  await cli.run(
    'runbook',
    'new',
    '--from',
    'kravn',
    '--as',
    'torva',
    '--param',
    'release=prod',
    '--param',
    'torva_url=https://torva.example.com',
  );
  const { stdout } = await cli.run('runbook', 'show', join('torva', 'torva-restore.runbook.md'), '--commands');
  expect(stdout).toMatch(/wait until: \$ kubectl .*name=kravn,app\.kubernetes\.io\/instance=prod/u);
  expect(stdout).toContain('https://torva.example.com/api/bootstrap');
});

it.each([
  ['kravn', '/data/kravn.sqlite', '/data/my-shop.sqlite'],
  ['ampora', 'deploy/ampora-web', 'deploy/my-shop-web'],
  ['akko', 'akko_data', 'my_shop_data'],
  ['kredete', 'kredete_dba', 'my_shop_dba'],
  ['veza', 'veza_db', 'my_shop_db'],
])('warns about a copy of %s in which an earlier release renamed %s', async (example, original, renamed) => {
  await copy(example);
  const file = join(cli.folder, 'my-shop', 'system.yaml');
  writeFileSync(
    file,
    readFileSync(file, 'utf8')
      .replace(/^source: .*\n/mu, '')
      .replaceAll(original, renamed),
  );
  for (const command of [
    ['runbook', 'lint', 'my-shop'],
    ['status', '--json', '--runbooks', 'my-shop'],
  ])
    expect((await cli.run(...command)).stdout).toContain(`changed ${original} to ${renamed}`);
});

it('reports in system.yaml that a parameter cannot refer to another one', async () => {
  await copy('akko');
  const file = join(cli.folder, 'my-shop', 'system.yaml');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/mc_config: .*/u, "mc_config: '{{kit}}/mc'"));
  const { status, stdout } = await cli.run('runbook', 'lint', join(cli.folder, 'my-shop'));
  expect(status).toBe(1);
  expect(stdout).toMatch(/system\.yaml.*A parameter cannot refer to the parameter kit/u);
});
