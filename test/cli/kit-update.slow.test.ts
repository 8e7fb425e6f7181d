// @needs exfat, root, strace
/** Whatever stops an update of a kit on an exFAT drive, the old kit or the new one imports. */
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { InstalledKit } from '../../electron/contract/kit.ts';
import { listKitBackups } from '../../electron/engine/runbooks/kit/kit-contents.ts';
import { cliCommand } from '../integration/command-line.ts';
import { errorOf } from '../support/command-folder.ts';
import { OPERATOR_ENV, UNLOCK } from '../support/hosts/operator.ts';
import { backUpShop, writeShop } from '../support/packed-shop.ts';
import { linkSystem, runWell } from '../support/planned-company.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { bareLaptop, freshLaptop, pack } from '../support/second-laptop.ts';
import { mountExfatDrive } from '../support/small-disk.ts';
import { SAMPLE_KEY } from '../support/snapshots.ts';

useCheapScryptStandIn();

// Without a PATH, the kit gets no stock programs.
const first = bareLaptop({ PATH: '/nonexistent' });
const drive = mountExfatDrive(16);
const kit = join(drive.path, 'kit');
let day = 1;

beforeAll(async () => {
  writeShop(first.folder);
  backUpShop(first.folder, day);
  await linkSystem(first, 'shop');
  await runWell(first, 'credentials', 'set', 'blackstart/snapshot-key', '--value-file', first.write('key', SAMPLE_KEY));
  await pack(first, kit, '--with-backups');
});
afterAll(() => {
  drive.remove();
  first.remove();
});

/** Returns the number of the kit, and the page that its backup restores. */
async function recoverElsewhere(): Promise<{ number: number; page: string }> {
  const spare = freshLaptop();
  const imported = await runWell(spare, 'kit', 'import', kit, '--trust', `${first.data}/keys/device.vkey`, '--json');
  await runWell(spare, 'kit', 'open', '--secret-file', spare.write('key', SAMPLE_KEY));
  await runWell(spare, 'restore', listKitBackups(kit)[0]?.location ?? '', '--to', 'restored');
  const { number } = z.object({ kit: InstalledKit }).parse(JSON.parse(imported)).kit.sheet;
  return { number, page: readFileSync(join(spare.folder, 'restored/page.txt'), 'utf8') };
}

it.each([
  { call: 'openat', path: 'blackstart-update/files/README.txt', isSwitched: false },
  { call: 'openat', path: 'blackstart-update/files/MANIFEST', isSwitched: false },
  { call: 'unlink,unlinkat', path: 'blackstart-update/REMOVE', isSwitched: true },
  { call: 'rename', path: 'blackstart-update/files/contents.json', isSwitched: true },
  { call: 'unlink,unlinkat', path: 'blackstart-update/COMMIT', isSwitched: true },
])('survives a kill at $call of $path', async ({ call, path, isSwitched }) => {
  const before = await recoverElsewhere();
  day += 1;
  backUpShop(first.folder, day);
  const inject = ['-f', '-o', '/dev/null', '-P', join(kit, path), '-e', `inject=${call}:signal=KILL`];
  const command = cliCommand(['kit', 'pack', kit, '--no-program', '--data-dir', first.data, ...UNLOCK]);
  const env = { ...OPERATOR_ENV, HOME: first.home, PATH: '/nonexistent' };
  const { signal, stderr } = spawnSync('/usr/bin/strace', [...inject, ...command], { env, encoding: 'utf8' });
  expect(signal, stderr).toBe('SIGKILL');
  const after = await recoverElsewhere();
  expect(after).toEqual(isSwitched ? { number: expect.any(Number), page: `day ${day}` } : before);
});

it('survives a drive that is too full, and then fits again', async () => {
  const before = await recoverElsewhere();
  backUpShop(first.folder, 20, randomBytes(2_000_000).toString('hex'));
  const { bavail, bsize } = statfsSync(kit);
  const ballast = join(drive.path, 'ballast');
  writeFileSync(ballast, Buffer.alloc(bavail * bsize - 3_000_000));
  expect(errorOf(await first.run('kit', 'pack', kit, '--no-program', '--json')).code).toBe('disk');
  expect(await recoverElsewhere()).toEqual(before);
  rmSync(ballast);
  await pack(first, kit);
  expect((await recoverElsewhere()).page).toHaveLength(4_000_000);
  expect(existsSync(join(kit, 'blackstart-update'))).toBe(false);
});
