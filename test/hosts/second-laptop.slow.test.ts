// @needs hosts, postgres, docker, ssss
/** The first laptop is deleted. Another operator has only the kit, three share sheets and the backups. */
import { execFileSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { ATTACHMENT } from '../support/hosts/projects/project.ts';
import { installShop, SHOP } from '../support/hosts/projects/shop.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';
import { pack, printSnapshotKey, writeSheets } from '../support/second-laptop.ts';
import { filesWith } from '../support/secret-traces.ts';

const BACKUP_PASSPHRASE = 'made-up passphrase of the backups';

it('rebuilds a Compose system on an empty host', { timeout: FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const env = { PATH: await pathWithCompose() };
  const first = laptopFor(lab, 'shop', env);
  const second = laptopFor(lab, 'shop', env);
  for (const { remove } of [first, second]) onTestFinished(remove);
  const nas = join(lab.folder, 'nas');
  const kit = join(lab.folder, 'kit');
  const old = await lab.startHost({ engine: 'docker' });
  const shop = await installShop(lab, old);
  const passphraseFile = first.write('backup-passphrase', BACKUP_PASSPHRASE);
  for (const file of Object.values(await shop.backUp(nas))) {
    const files = ['-pass', `file:${passphraseFile}`, '-in', file, '-out', `${file}.enc`];
    execFileSync('openssl', ['enc', '-aes-256-cbc', '-pbkdf2', ...files]);
    rmSync(file);
  }
  const from = ['--from', old.url, '--backups', nas, '--passphrase-file', passphraseFile];
  const added = await first.run('system', 'add', 'shop', ...from, '--yes', '--by', 'Ada');
  expect(added.stdout, added.stderr).toContain('Stored snapshot');
  const sheets = await printSnapshotKey(first);
  expect(await pack(first, kit)).toMatchObject({ systems: [{ system: 'shop', snapshots: 1, secrets: 1 }] });
  for (const secret of [BACKUP_PASSPHRASE, SHOP.appKey, SHOP.databasePassword])
    expect(filesWith(kit, secret)).toEqual([]);
  const measured = (await first.status()).recovery_time;
  first.remove();
  await old.destroy();

  const shares = writeSheets(second, sheets.slice(1, 4));
  const setUp = await second.run('kit', 'setup', kit, '--trust', join(kit, 'signer.vkey'), '--shares', ...shares);
  expect(setUp.status, setUp.stderr).toBe(0);
  expect(await second.status()).toMatchObject({ verdict: 'not-checked', last_drill: null });
  expect((await second.status()).recovery_time?.seconds).toBe(measured?.seconds);
  const proved = await second.run('prove', '--all');
  const rehearsed = await second.run('rehearse', 'shop');
  expect(rehearsed.status, proved.stdout + rehearsed.stdout + rehearsed.stderr).toBe(0);
  const empty = await lab.startHost({ engine: 'docker' });
  const run = await second.rebuildOn(empty);
  expect(run.state, troubleOf(run)).toBe('succeeded');
  expect(await shop.logInAndOpenAttachment(empty.address)).toBe(ATTACHMENT);

  // The system now belongs to the second laptop, which follows it to the new host.
  const refreshed = await second.run('system', 'refresh', 'shop');
  expect(refreshed.status, refreshed.stderr).toBe(0);
  expect(await pack(second, kit)).toMatchObject({
    opened_by: { key: 'snapshots' },
    systems: [{ system: 'shop', snapshots: 2, secrets: 1 }],
  });
  expect(existsSync(join(kit, 'recovery-plan.html'))).toBe(true);
});
