/** Tests that signs of ransomware fail every command that reports on the backup, until a user accepts the change. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../electron/contract/home.ts';
import { NightlyResult } from '../../electron/contract/nightly.ts';
import { commandFolder } from '../support/command-folder.ts';
import { isLongRun } from '../support/property-seed.ts';
import { proveIn } from '../support/prove.ts';
import { numbers } from '../support/shop-nights.ts';

const ENCRYPT = 'for f in up/*; do openssl enc -aes-256-ctr -K 01 -iv 02 -in $f -out x 2>/dev/null; mv x $f; done';
const day = (age: number): string => new Date(Date.now() - age * 86_400_000).toISOString().slice(0, 10);

function prepare(env: Record<string, string> = {}) {
  const cli = commandFolder(env);
  onTestFinished(() => cli.remove());
  const shell = (script: string): void =>
    void execFileSync('bash', ['-ec', script], { cwd: cli.folder, stdio: 'pipe', env: { ...process.env, ...env } });
  shell('mkdir up nas; for n in $(seq 20); do seq $n 200 > up/$n.txt; done');
  const pack = (hours: number, age: number): void =>
    shell(`tar -czf nas/shop-${day(age)}.tar.gz up; touch -d '${hours} hours ago' nas/shop-${day(age)}.tar.gz`);
  const status = async () => {
    const { status: exit, stdout } = await cli.run('status', '--json');
    const { headline, systems } = z
      .object({
        headline: z.string(),
        systems: z.tuple([SystemRow]),
      })
      .parse(JSON.parse(stdout));
    return { exit, headline, row: systems[0] };
  };
  return { cli, shell, pack, status };
}

it('fails the nightly run, ready, prove and status on every night, until the change is accepted', async () => {
  const { cli, shell, pack, status } = prepare();
  pack(20, 1);
  await cli.run('prove', 'nas', '--save', '--no-rehearse', '--name', 'shop', '--into', 'kept');
  shell(ENCRYPT);
  pack(1, 0);
  const night = await cli.run('prove', '--all', '--older-every', '0', '--json', '--prometheus', 'night.prom');
  const { summary, backups } = NightlyResult.parse(JSON.parse(night.stdout));
  expect([night.status, summary]).toEqual([
    1,
    expect.stringMatching(/^Signs of ransomware[^.]*last clean backup is from/u),
  ]);
  expect(readFileSync(join(cli.folder, 'night.prom'), 'utf8')).toMatch(/backup_ransomware\{.*\} 1/u);

  shell('for f in up/*; do mv $f $f.locked; done');
  pack(0, 0);
  const second = await cli.run('prove', 'nas', '--no-save');
  expect([second.status, second.stdout]).toEqual([1, expect.stringContaining('Failed: Signs of ransomware')]);
  expect((await cli.run('ready', 'shop-restore')).status).toBe(1);
  expect((await cli.run('prove', 'nas', '--no-save', '--restore-point', `shop-${day(1)}.tar.gz`)).status).toBe(0);
  const { exit, headline, row } = await status();
  expect([exit, headline, row.verdict]).toEqual([1, 'Signs of ransomware in the backups of Shop', 'not-ready']);
  expect(row.ransomware?.last_clean_at).toBe(backups[0]?.ransomware?.last_clean_at);

  await cli.run('prove', '--accept', row.ransomware?.accept_id ?? '');
  expect(await status()).toMatchObject({ exit: 0, row: { verdict: 'data-only' } });
  expect((await cli.run('prove', '--all', '--older-every', '0')).status).toBe(0);
});

it('fails a backup whose old rows were rewritten, until the change is accepted', async () => {
  const { cli, pack } = prepare();
  const night = (age: number, sql: string) => {
    new Database(join(cli.folder, 'up', 'shop.db')).exec(sql).close();
    pack(24 * age, age);
    return proveIn(cli, 'nas');
  };
  await night(2, `CREATE TABLE products AS SELECT i AS id, 1.5 * i AS price FROM ${numbers(50)}`);
  const { status, proof } = await night(1, 'UPDATE products SET price = 0.01');
  expect([status, proof.summary]).toEqual([1, expect.stringMatching(/products: 50 of 50 old rows changed.*price/u)]);
  await cli.run('prove', '--accept', proof.comparison?.id ?? '');
  expect((await night(0, 'VACUUM')).proof.comparison).toMatchObject({
    before: { name: `shop-${day(1)}.tar.gz` },
    changes: [],
  });
});

it('does not say that the checks have passed after a test of the latest backup has failed', async () => {
  const { cli, shell, pack, status } = prepare();
  pack(20, 1);
  await cli.run('prove', 'nas', '--save', '--no-rehearse', '--name', 'shop', '--into', 'kept');
  await cli.run('ready', 'shop-restore');
  pack(1, 0);
  shell(`truncate -s 500 nas/shop-${day(0)}.tar.gz`);
  await cli.run('prove', 'nas', '--no-save');
  expect((await status()).row).toMatchObject({ verdict: 'not-ready' });
  pack(0, 0);
  await cli.run('prove', 'nas', '--no-save');
  expect((await status()).row).toMatchObject({ verdict: 'data-only' });
});

it.runIf(isLongRun).each([
  ['restic', 'restic -r repo init', 'restic -r repo backup up', 'repo'],
  ['a folder', ':', 'mkdir nas/up-$DAY; cp -r up/. nas/up-$DAY', 'nas'],
  [
    'an inner archive',
    ':',
    'echo 1 > version; tar -czf up.tar.gz up; tar -cf nas/all-$DAY.tar up.tar.gz version',
    'nas',
  ],
])('finds signs of ransomware in %s', async (_, setUp, backUp, at) => {
  const { cli, shell } = prepare({ RESTIC_PASSWORD: 'a test' });
  const prove = () => cli.run('prove', at, '--no-save');
  shell(`${setUp}; DAY=${day(1)}; ${backUp}`);
  expect((await prove()).status).toBe(0);
  shell(`${ENCRYPT}; DAY=${day(0)}; ${backUp}`);
  const { status, stdout } = await prove();
  expect([status, stdout]).toEqual([1, expect.stringContaining('Failed: Signs of ransomware')]);
});
