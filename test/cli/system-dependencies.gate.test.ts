/** Dependencies between systems, and single points of failure, on the command line. */
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../electron/contract/home.ts';
import { LintReport } from '../../electron/contract/runbook.ts';
import { SinglePoint } from '../../electron/contract/single-points.ts';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { addSmallSystem } from '../support/small-systems.ts';

const Status = z.object({ systems: z.array(SystemRow), single_points: z.array(SinglePoint) });

async function company() {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  const login = await addSmallSystem(cli, 'login');
  const shop = await addSmallSystem(cli, 'shop');
  const set = (system: string, names: string) =>
    cli.run('system', 'set', system, '--depends-on', names, '--by', 'Kim', '--json');
  const status = async () => Status.parse(JSON.parse((await cli.run('status', '--json')).stdout));
  return { cli, login, shop, set, status };
}

it('sets and removes dependencies, keeps the signature, and refuses cycles and unknown names', async () => {
  const { cli, shop, set } = await company();
  const file = (): string => readFileSync(join(shop, 'system.yaml'), 'utf8');
  const before = file();
  const saved = await set('shop', 'Login,login');
  expect(JSON.parse(saved.stdout)).toMatchObject({ system: 'shop', signed: true });
  expect(file()).toBe(`${before}depends_on: [login]\n`);
  expect((await cli.run('status', 'shop')).stdout).toMatch(/Depends on: +Login/u);
  expect(errorOf(await set('login', 'shop')).message).toContain('login → shop → login');
  expect(errorOf(await set('shop', 'shop')).message).toContain('shop → shop');
  expect(errorOf(await set('shop', 'logn'))).toMatchObject({ code: 'not-found', hint: 'Did you mean login?' });
  expect(JSON.parse((await set('shop', 'none')).stdout)).toMatchObject({ signed: true });
  expect(file()).toBe(before);
});

it('a cycle in edited files is a lint error, and the systems can still be signed, shown and fixed', async () => {
  const { cli, login, shop, set, status } = await company();
  appendFileSync(join(login, 'system.yaml'), 'depends_on: [shop]\n');
  appendFileSync(join(shop, 'system.yaml'), 'depends_on: [login, logn]\n');
  const lint = async () => {
    const { status: exit, stdout } = await cli.run('runbook', 'lint', shop, '--json');
    const findings = LintReport.parse(JSON.parse(stdout)).files.flatMap((file) => file.findings);
    return { exit, findings: findings.filter(({ rule }) => ['dependency-cycle', 'unknown-system'].includes(rule)) };
  };
  const unknown = { severity: 'warning', fix: 'Did you mean login?' };
  expect(await lint()).toMatchObject({
    exit: 1,
    findings: [{ severity: 'error', message: expect.stringContaining('shop → login → shop') }, unknown],
  });
  for (const folder of [login, shop])
    expect((await cli.run('runbook', 'add', folder, '--link', '--sign', '--by', 'Kim')).status).toBe(0);
  expect((await status()).systems.map((row) => row.depends_on)).toEqual([['shop'], ['login', 'logn']]);
  expect(JSON.parse((await set('login', 'none')).stdout)).toMatchObject({ signed: true });
  expect(await lint()).toMatchObject({ exit: 0, findings: [unknown] });
});

it('saves a restore test as a system with dependencies', async () => {
  const { cli, status } = await company();
  const save = (name: string) =>
    cli.run('prove', 'shop.tar.gz', '--save', '--name', 'wiki', '--no-rehearse', '--json', '--depends-on', name);
  expect(errorOf(await save('logn')).hint).toBe('Did you mean login?');
  await save('login,shop');
  expect((await status()).systems.find(({ system }) => system === 'wiki')?.depends_on).toEqual(['login', 'shop']);
});

it('status lists the single points of failure once, worst first, which hides no missing check', async () => {
  const { cli, status } = await company();
  await addSmallSystem(cli, 'wiki', { backups: { pages: { at: 'sftp://root@srv1.invalid/backups' } } });
  expect((await status()).single_points).toMatchObject([
    { code: 'backups-on-production-host', systems: ['wiki'], place: 'srv1.invalid' },
    { code: 'backups-on-laptop', systems: ['login', 'shop'] },
  ]);
  for (const named of [[], ['wiki']])
    expect(await cli.run('status', ...named)).toMatchObject({
      status: 1,
      stdout: expect.stringMatching(/The only known location of backups is .*It has all backups of Wiki/u),
    });
});
