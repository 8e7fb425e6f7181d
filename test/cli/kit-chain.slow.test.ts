// @needs restic, ssss
/** A ceremony with the kit's sheets follows them through the kit and its stored password to the real backup. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { SampleTest } from '../../electron/contract/key-register.ts';
import { useCheapCommitmentsStandIn, useCheapScryptStandIn } from '../support/scrypt.ts';
import { bareLaptop, pack, printSnapshotKey, writeSheets } from '../support/second-laptop.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';

useCheapScryptStandIn();
useCheapCommitmentsStandIn();

const laptop = bareLaptop();
const at = (name: string): string => join(laptop.folder, name);
let sheets: string[];

function restic(...words: string[]): void {
  const env = { PATH: process.env['PATH'], HOME: laptop.home };
  execFileSync('restic', ['-q', '-r', at('nas'), '-p', at('password'), ...words], { cwd: laptop.folder, env });
}

async function ceremony() {
  const { status, json } = await laptop.run(
    'keys',
    'verify',
    '--key',
    'snapshots',
    '--shares',
    ...sheets,
    '--backups',
    '--json',
  );
  const { level, proofs } = z.object({ level: z.string(), proofs: z.array(SampleTest) }).parse(json());
  const latest = proofs.at(-1);
  return {
    status,
    level,
    verdict: latest?.verdict,
    links: latest?.via?.map(({ name, verdict }) => `${name}: ${verdict}`),
  };
}

async function without<T>(name: string, work: () => Promise<T>): Promise<T> {
  renameSync(at(name), at('elsewhere'));
  return work().finally(() => renameSync(at('elsewhere'), at(name)));
}

beforeAll(async () => {
  mkdirSync(at('pages'));
  laptop.write('pages/index.html', 'Lanterns');
  const system = {
    secrets: { password: { sources: [{ file: laptop.write('password', 'made-up-first') }] } },
    backups: { pages: { at: at('nas'), key: 'password' } },
    places: { site: { folder: at('site'), new: true } },
  };
  restic('init');
  restic('backup', 'pages');
  const steps = [{ id: 'pages', kind: 'restore', backup: 'pages', on: 'site' }];
  writeSystem(at('shop'), system, { 'shop-restore': runbookText('shop-restore', steps) });
  await laptop.run('runbook', 'add', 'shop', '--sign');
  await pack(laptop, at('kit'));
  sheets = writeSheets(laptop, (await printSnapshotKey(laptop)).slice(0, 3));
  await pack(laptop, at('kit'), '--with-backups', 'shop');
  return () => laptop.remove();
}, 120_000);

it('shows every link to the backup', async () => {
  const links = ['Recovery kit 2: opens', 'Secret password of shop: opens'];
  expect(await ceremony()).toEqual({ status: 0, level: 'L4', verdict: 'opens', links });
});

it('tests no backup without the kit', async () => {
  const links = ['Recovery kit 2: cannot-tell'];
  expect(await without('kit', ceremony)).toEqual({ status: 1, level: 'L3', verdict: 'cannot-tell', links });
});

it("uses the kit's backups offline, and names the store as not tested", async () => {
  const { verdict, links } = await without('nas', ceremony);
  expect([verdict, links?.at(-1)]).toEqual(['opens', expect.stringMatching(/nas.*: cannot-tell$/u)]);
});

it('fails once the password has changed, although this laptop has the new one', async () => {
  restic('key', 'passwd', '--new-password-file', laptop.write('new', 'made-up-second'));
  laptop.write('password', 'made-up-second');
  expect((await laptop.run('prove', '--all')).stdout).toContain('Recovery kit 2 may no longer open the backups');
  expect(await ceremony()).toMatchObject({ status: 1, level: 'L3', verdict: 'refused' });
  // The kit's own copy still opens.
  await without('nas', ceremony);
  expect((await laptop.run('prove', '--all')).status).toBe(1);
});
