/** Tests recoveries whose backups are no longer at the location in the system file. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { blocksStart } from '../../../../electron/contract/incident-check.ts';
import { findMoved } from '../../../../electron/engine/base/files/find-moved.ts';
import { runReadinessChecks } from '../../../../electron/engine/data-folder/open/run-readiness-checks.ts';
import { locationsOf } from '../../../../electron/engine/detection/recognise/backup-locations.ts';
import { checkIncident } from '../../../../electron/engine/features/start-incident/check-incident.ts';
import { prepareIncident } from '../../../../electron/engine/features/start-incident/prepare-incident.ts';
import { setUpKit } from '../../../../electron/engine/features/kit/set-up-kit.ts';
import { locateBackups } from '../../../../electron/engine/features/test-and-restore/locate-backups.ts';
import { testOfferedRestorePoint } from '../../../../electron/engine/features/test-and-restore/test-offered-restore-point.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { createCompany, START } from './company.ts';

useCheapScryptStandIn();

const SHOP = { mode: 'live' as const, systems: ['shop'] };

/** The folder has the series of two systems. */
async function moveBackups(to = 'usb/old [1]') {
  const company = createCompany();
  const { at } = company;
  for (const system of ['shop', 'wiki']) company.addSystem(system);
  mkdirSync(at('usb'));
  renameSync(at('backups'), at(to));
  const opened = await company.open();
  const slotWith = async (shop = {}) =>
    (await prepareIncident(opened.folder, { ...SHOP, params: { shop } })).systems[0]?.run?.copies[0];
  return { ...company, ...opened, slotWith, restored: () => readFileSync(at('live/shop/day.txt'), 'utf8') };
}

it('fails the pre-flight check until the backups are located, and then restores any of them', async () => {
  const { folder, conductor, at, recovered, restored, slotWith, backUp } = await moveBackups();
  const before = await checkIncident(folder, SHOP);
  expect(before.backups).toMatchObject([{ system: 'shop', outcome: 'fail' }]);
  expect(blocksStart(before)).toBe(true);

  expect(locateBackups(folder, at('usb')).found).toHaveLength(2);
  expect((await checkIncident(folder, SHOP)).backups).toEqual([]);
  const { checks } = await runReadinessChecks(folder, folder.library.find('shop-restore').runbook, {
    only: ['backup-files'],
  });
  expect(checks.find(({ id }) => id === 'backup-files')?.outcome).toBe('warn');
  await testOfferedRestorePoint(folder, {
    id: 'shop-restore',
    check: 'backup-files',
    copy: (await slotWith())?.copies[1]?.name ?? '',
    location: (await slotWith())?.copies[1]?.location,
    by: 'kim',
  });
  expect(await slotWith()).toMatchObject({
    found: 'elsewhere',
    copies: [{ standing: 'proven' }, { standing: 'proven' }],
  });
  await conductor.start({ ...START, ...SHOP, restore_point: '2026-03-01T12:00:00Z' });
  await recovered('shop');
  expect(restored()).toBe('day 1');

  mkdirSync(at('backups'));
  backUp('shop', 3);
  // The latest backup is the default, although only those in the located folder are tested.
  expect(await slotWith()).toMatchObject({ found: 'usual', chosen: { name: 'shop-2026-03-03.tar', standing: 'none' } });
  expect(await slotWith({ copy_of_files: 'latest' })).toMatchObject({ found: 'usual' });
});

it('applies the pattern to a folder that is entered for a backup, and accepts a file', async () => {
  const { conductor, at, recovered, restored, slotWith } = await moveBackups('usb/old');
  expect(await slotWith({ copy_of_files: at('usb/old/shop-2026-03-01.tar') })).toMatchObject({
    found: 'elsewhere',
    problem: null,
  });
  expect(await slotWith({ copy_of_files: at('nowhere') })).toMatchObject({ found: 'missing' });
  const shop = { copy_of_files: at('usb/old') };
  expect(await slotWith(shop)).toMatchObject({ chosen: { name: 'shop-2026-03-02.tar' } });
  await conductor.start({ ...START, ...SHOP, params: { shop } });
  await recovered('shop');
  expect(restored()).toBe('day 2');
});

it('takes a remote address for the backup of that name, with its login, and refuses to guess between two', async () => {
  const company = createCompany();
  const usual = { at: 'sftp:restic@nas:/srv/restic/shop', credentials: 'nas-login' };
  company.addSystem('shop', { backups: { files: usual } });
  for (const system of ['crm', 'wiki'])
    company.addSystem(system, { backups: { files: { at: `sftp:restic@nas:/srv/${system}/restic` } } });
  const { folder } = await company.open();

  const moved = 'sftp:restic@nas2:/data/shop';
  expect(locateBackups(folder, `${moved}/`).found).toEqual([moved]);
  const laptop = { dataDir: folder.dataDir, resolve: (path: string) => path };
  const locations = locationsOf({ kind: 'backup', level: 'restored', ...usual }, laptop);
  expect(locations).toMatchObject([usual, { ...usual, at: moved }]);
  expect(locateBackups(folder, 'sftp:restic@nas2:/data/other').found).toEqual([]);
  expect(() => locateBackups(folder, 'sftp:restic@nas2:/data/restic')).toThrow(
    expect.objectContaining({ code: 'usage' }),
  );
});

it('finds the backups that were added to a kit, and does not report them as missing', async () => {
  const { folder, at, slotWith } = await moveBackups('usb/backups');
  const { signers } = await folder.kits.sign(at('usb'), 'kim');
  const { kit } = await setUpKit(folder, { folder: at('usb'), by: 'kim', trust: signers.map(({ vkey }) => vkey) });
  expect(kit.lacks.filter(({ kind }) => kind === 'backup')).toEqual([]);
  expect(await slotWith()).toMatchObject({ found: 'elsewhere', chosen: { name: 'shop-2026-03-02.tar' } });
});

it.each<[string, string[], Record<string, string[]>]>([
  ['a bucket by its pattern', ['a/db-1.dump'], { 's3://bucket/db-*.dump': ['a/db-*.dump'] }],
  ['dated folders', ['a/2026-03-01/db.dump'], { '/nas/*/db.dump': ['a/*/db.dump'] }],
  ['a repository by its name', ['a/restic/config'], { 'sftp://nas/srv/restic': ['a/restic'] }],
  ['a renamed repository', ['config', 'data/00'], { '/nas/restic': [''], '/nas/shop.dump': [] }],
  ['both of two equal folders', ['a/db-1.dump', 'b/db-1.dump'], { '/nas/db-*.dump': ['a/db-*.dump', 'b/db-*.dump'] }],
  [
    'no backup of another system',
    ['crm/db-1.dump'],
    { '/nas/shop/db-*.dump': [], '/nas/crm/db-*.dump': ['crm/db-*.dump'] },
  ],
  ['nothing that two systems could own', ['db-1.dump'], { '/nas/shop/db-*.dump': [], '/nas/crm/db-*.dump': [] }],
  ['no stranger by its extension', ['a/other.sql.gz'], { '/nas/shop/*.sql.gz': [] }],
])('finds %s', (_, files, expected) => {
  const root = createCompany().at('usb');
  for (const file of files) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), '');
  }
  const found = findMoved(Object.keys(expected), root);
  for (const [address, paths] of Object.entries(expected))
    expect(found.get(address)).toEqual(paths.map((path) => join(root, path)));
});
