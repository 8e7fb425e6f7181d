// @needs hosts, postgres, docker
/** A system whose database does not fit on the laptop becomes ready on a sandbox server behind a slow link. */
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../electron/contract/home.ts';
import { callCommand } from '../support/call-command.ts';
import { commandFolder } from '../support/command-folder.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { OPERATOR_ENV, UNLOCK } from '../support/hosts/operator.ts';
import { fillShop, MB } from '../support/hosts/projects/large-shop.ts';
import { installShop } from '../support/hosts/projects/shop.ts';
import { mountSmallDisk } from '../support/small-disk.ts';
import { ALLOW_SANDBOX } from '../support/hosts/allow-sandbox.ts';

const MEGABITS = 40;

it('rehearses on a sandbox server, also at night', { timeout: FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const disk = mountSmallDisk('900m');
  onTestFinished(() => disk.unmount());
  const { folder, remove } = commandFolder();
  onTestFinished(remove);
  const place = { cwd: folder, env: { ...lab.env, ...OPERATOR_ENV, PATH: process.env['PATH'] ?? '' } };
  const run = async (...words: string[]) => {
    const result = await callCommand(place, ...words, ...UNLOCK, '--data-dir', join(disk.path, 'data'));
    return { ...result, shown: result.stdout + result.stderr };
  };
  const status = async () =>
    z.object({ system: SystemRow }).parse(JSON.parse((await run('status', 'shop', '--json')).stdout)).system;

  const old = await lab.startHost({ engine: 'docker' });
  const shop = await installShop(lab, old);
  await fillShop(old, { filesMb: 40, databaseMb: 90 });
  await shop.backUp(join(folder, 'nas'));
  const server = await lab.startHost({ engine: 'docker', isKnown: false });
  await server.run(ALLOW_SANDBOX);
  await server.throttle(MEGABITS);
  await run('system', 'add', 'shop', '--from', old.url, '--backups', 'nas', '--yes', '--sign', '--no-rehearse');
  // A temporary server keeps its data there.
  chmodSync(disk.path, 0o1777);
  process.env['TMPDIR'] = disk.path;
  disk.leaveFree(350 * MB);
  await run('ready', 'shop-rebuild');
  expect(await status()).toMatchObject({ verdict: 'at-risk', fix: { action: 'choose-sandbox' } });
  expect((await run('rehearse', 'shop')).shown).toContain('system set shop --sandbox');

  expect((await run('system', 'set', 'shop', '--sandbox', old.url)).shown).toContain("production's host key");
  expect((await run('system', 'set', 'shop', '--sandbox', server.url)).shown).toContain(server.fingerprint);
  const mails = lab.mail.messages.length;
  const rehearsed = await run('rehearse', 'shop', '--sandbox', server.url, '--accept-host-key', server.fingerprint);
  expect(rehearsed.status, rehearsed.shown).toBe(0);
  const { verdict, because, transfer, recovery_time: time } = await status();
  expect(verdict, because).toBe('ready');
  expect(Math.abs((transfer?.speed?.bits_per_s ?? 0) / (MEGABITS * 1e6) - 1)).toBeLessThan(0.2);
  const sent = (time?.sent ?? []).reduce((sum, { bytes }) => sum + bytes, 0);
  expect((transfer?.bytes ?? 0) / sent).toBeCloseTo(1, 1);

  await server.throttle(null);
  await shop.backUp(join(folder, 'nas'));
  const night = await run('prove', '--all');
  expect(night.status, night.shown).toBe(0);
  expect((await status()).verdict).toBe('ready');
  expect(await server.run('ls /var/tmp')).not.toContain('blackstart-host');
  expect(lab.mail.messages).toHaveLength(mails);
});
