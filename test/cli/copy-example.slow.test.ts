import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { listRunbooks } from '../../electron/engine/runbooks/format/library.ts';
import { listExamples } from '../../electron/engine/features/system-plan/templates/copy-example.ts';
import { type CommandFolder, commandFolder, errorOf } from '../support/command-folder.ts';

let cli: CommandFolder;
beforeEach(() => {
  cli = commandFolder();
});
afterEach(() => cli.remove());

const copy = (from: string, ...more: string[]) =>
  cli.run('runbook', 'new', '--from', from, '--as', 'my-shop', '--json', ...more);

it.each(listExamples().map(({ name }) => name))(
  'copies %s under a new name, with no trace of the old name',
  async (example) => {
    const said = await copy(example);
    expect(said.status, said.stderr).toBe(0);
    const folder = join(cli.folder, 'my-shop');
    const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    const all = files
      .map(({ parentPath, name }) => `${name}\n${readFileSync(join(parentPath, name), 'utf8')}`)
      .join('\n');
    // Upper-case variables and chart labels belong to the application, so they are not renamed.
    const own = all.replace(/\b[A-Z]+(?:_[A-Z\d]+)+\b|kubernetes\.io\/name=\w+/gu, '');
    expect(own.match(new RegExp(`.*(?<![a-z])${example}(?![a-z]).*|verified: \\d.*|^history:`, 'gimu'))).toBeNull();
    const entries = listRunbooks([folder]);
    expect(entries.length).toBeGreaterThan(0);
    for (const { runbook } of entries) expect(runbook?.front).toMatchObject({ system: 'my-shop', draft: true });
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
    bucket: { default: 'my-shop-backups' },
  });
  expect(readFileSync(path, 'utf8')).toContain('AKKO_DOMAIN');
  const { stdout } = await cli.run('runbook', 'show', path, '--commands');
  expect(stdout).toMatch(/\$ kubectl .* patch cronjobs lake-pg-backup /u);
  expect(stdout).toContain(
    'Use the latest backup at s3://my-shop-backups/pg/keycloak_20*.sql.gz, falling back to /srv/spare/dumps/',
  );
});

it("keeps and reports the chart's pod label, and prints the commands of wait steps", async () => {
  const said = await cli.run('runbook', 'new', '--from', 'kravn', '--as', 'torva', '--param', 'release=prod');
  expect(said.stdout).toMatch(/were kept: .*KRAVN_SECRET, app\.kubernetes\.io\/name=kravn\./u);
  const { stdout } = await cli.run('runbook', 'show', join('torva', 'torva-restore.runbook.md'), '--commands');
  expect(stdout).toMatch(/wait until: \$ kubectl .*name=kravn,app\.kubernetes\.io\/instance=prod/u);
  expect(stdout).toContain('https://torva.example.com/api/bootstrap');
});

it('reports in system.yaml that a parameter cannot refer to another one', async () => {
  await copy('akko');
  const file = join(cli.folder, 'my-shop', 'system.yaml');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/mc_config: .*/u, "mc_config: '{{kit}}/mc'"));
  const { status, stdout } = await cli.run('runbook', 'lint', join(cli.folder, 'my-shop'));
  expect(status).toBe(1);
  expect(stdout).toMatch(/system\.yaml.*A parameter cannot refer to the parameter kit/u);
});
