// @needs age, conda, borg, rclone, root, sqlite3
/** Packs a kit with backups of several kinds, deletes the originals, and restores them on another laptop. */
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { KitStatus, type PackedKit } from '../../electron/contract/kit.ts';
import { KIT_PATHS } from '../../electron/engine/runbooks/kit/kit-layout.ts';
import { listKitBackups } from '../../electron/engine/runbooks/kit/kit-contents.ts';
import { encryptTo } from '../../electron/engine/snapshots/store/key.ts';
import { errorOf } from '../support/command-folder.ts';
import { DOWNLOAD_MS, installPrograms, programFolder } from '../support/conda-programs.ts';
import { ENROLL } from '../support/hosts/operator.ts';
import { ageBackup } from '../support/paper-sheets.ts';
import { linkSystem, runWell } from '../support/planned-company.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { bareLaptop, freshLaptop, pack } from '../support/second-laptop.ts';
import { filesWith } from '../support/secret-traces.ts';
import { mayMount, mountSmallDisk, mountUsbDriveStandIn } from '../support/small-disk.ts';
import { SAMPLE_KEY, SAMPLE_RECIPIENT } from '../support/snapshots.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { keyFingerprint } from '../../electron/engine/audit-log/journal/hash-to-words.ts';
import { recordNewSite } from '../../electron/engine/recovery/incident/new-sites.ts';
import { openFolder } from '../support/till.ts';
import { followReadme } from '../support/stock-commands.ts';

useCheapScryptStandIn();

const ORDER = 'twelve lanterns';
const PASSWORD = 'password-of-the-repositories';
const RESTIC = 'restic=0.18';
const PATH = [programFolder(RESTIC), process.env['PATH']].join(delimiter);
const first = bareLaptop({ PATH, RCLONE_CONFIG_FAR_TYPE: 'local' });
const second = bareLaptop({ PATH });
const nas = join(first.folder, 'nas');
const live = join(second.folder, 'live');
const drive = join(second.folder, 'kit');

const BACKUPS = {
  dated: `at: '${nas}/dated/shop-*.tar'`,
  chain: `at: '${nas}/chain/shop-*.tar'`,
  sealed: `at: '${nas}/sealed/shop-*.tar.gz.age', key: age_key`,
  plain: `at: '${nas}/plain', engine: folder`,
  remote: `at: 'rclone://far/${nas}/remote/shop.tar'`,
  restic: `at: '${nas}/restic', key: password`,
  open: `at: '${nas}/open'`,
  borg: `at: '${nas}/borg'`,
  locked: `at: '${nas}/locked', key: password`,
  dump: `at: '${nas}/dump/shop-*.sql.gz'`,
};
const NAMES = Object.keys(BACKUPS);
const FOLDERS = NAMES.filter((name) => name !== 'dump');

const MAKE_BACKUPS = `
mkdir dated chain plain plain/empty remote dump
gzip >dump/shop-2026-03-01.sql.gz <<END
PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE orders(item TEXT);
INSERT INTO orders VALUES('${ORDER}');
COMMIT;
END
cd plain
echo ${ORDER} >orders.txt
chmod 640 orders.txt
ln -s orders.txt link
tar -cf ../dated/shop-2026-03-01T02:00:00Z.tar .
tar -cf ../remote/shop.tar .
touch -d 2026-03-04T05:06:07Z ../remote/shop.tar
sleep 0.1
tar -g ../state -cf ../chain/shop-2026-03-01.tar .
echo later >later.txt
tar -g ../state -cf ../chain/shop-2026-03-02.tar .
restic -q --no-cache -r ../restic backup .
cp orders.txt ../restic/notes.txt
unset RESTIC_PASSWORD
restic -q --no-cache --insecure-no-password -r ../open init
restic -q --no-cache --insecure-no-password -r ../open backup .
export BORG_PASSPHRASE=
borg init -e repokey ../borg
borg create -C none ../borg::first .
export BORG_PASSPHRASE=${PASSWORD}
borg init -e repokey ../locked
borg create -C none ../locked::first .
`;

const shell = (script: string, cwd: string): string =>
  execFileSync('sh', ['-ec', script], {
    cwd,
    encoding: 'utf8',
    env: { PATH, HOME: first.home, RESTIC_PASSWORD: PASSWORD },
  });
const copyOf = (name: string) => listKitBackups(drive).find(({ backup }) => backup === name);
const locationOf = (name: string): string => copyOf(name)?.location ?? '';
const backupGaps = ({ gaps }: PackedKit): string[] => gaps.flatMap(({ kind, text }) => (kind === 'backup' ? text : []));
const lackingSystems = async () =>
  z.object({ kit: KitStatus }).parse((await first.run('status', '--json')).json()).kit.packed?.lacks_backups;

function writeShop(ageKey: string): void {
  const system = [
    'blackstart: 1\nsystem: shop\ntitle: Shop\nowner: platform\nreviewed: 2026-10-01\ntargets: { rto: 1h }\nsecrets:',
    `  age_key: { sources: [{ file: ${first.write('age.key', ageKey)} }] }`,
    `  password: { sources: [{ file: ${first.write('password', PASSWORD)} }] }`,
    'backups:',
    ...Object.entries(BACKUPS).map(([name, fields]) => `  ${name}: { ${fields} }`),
    'places:',
    `  dump: { sqlite: ${live}/shop.db }`,
    ...FOLDERS.map((name) => `  ${name}: { folder: ${live}/${name} }`),
  ];
  const runbook = [
    '---\nblackstart: 1\nid: shop-restore\ntitle: Restore\nsystem: shop\nseverity: high\nscenario: Gone.\n---\n\n## Restore',
    ...NAMES.map(
      (name) =>
        `### Restore ${name}\n\n\`\`\`yaml step\n{ id: ${name}, kind: restore, budget: 1m, backup: ${name}, on: ${name} }\n\`\`\``,
    ),
  ];
  first.write('shop/system.yaml', `${system.join('\n')}\n`);
  first.write('shop/restore.runbook.md', `${runbook.join('\n\n')}\n`);
}

beforeAll(async () => {
  await installPrograms(RESTIC);
  for (const folder of [join(nas, 'sealed'), join(first.folder, 'shop'), live]) mkdirSync(folder, { recursive: true });
  resticInitStandIn(join(nas, 'restic'), PASSWORD);
  shell(MAKE_BACKUPS, nas);
  writeShop(await ageBackup(join(nas, 'sealed')));
  await linkSystem(first, 'shop');
  await runWell(first, 'credentials', 'set', 'blackstart/snapshot-key', '--value-file', first.write('key', SAMPLE_KEY));
}, DOWNLOAD_MS);
afterAll(() => [first, second].forEach((one) => one.remove()));

it('says which backups are only on this laptop', async () => {
  const { gaps } = await pack(first, drive);
  expect(gaps[0]?.command).toEqual(['kit', 'pack', drive, '--with-backups', 'shop']);
  expect(await lackingSystems()).toEqual(['shop']);
  const misspelt = await first.run('kit', 'pack', drive, '--no-program', '--json', '--with-backups', 'shpo');
  expect(errorOf(misspelt).code).toBe('not-found');
});

it('copies the latest backups with their time, and none in plain text', async () => {
  // The README learns from this test that the backup is incremental.
  await runWell(first, 'prove', `${nas}/chain/shop-*.tar`, '--no-save');
  expect(backupGaps(await pack(first, drive, '--with-backups'))).toEqual([]);
  expect(await lackingSystems()).toEqual([]);
  expect(filesWith(drive, ORDER)).toEqual([]);
  // The dump is compressed, and these repositories have no password.
  for (const file of [locationOf('dump'), ...['borg', 'open'].map((name) => join(locationOf(name), 'config'))])
    expect(readFileSync(file, 'latin1')).toMatch(/^age-encryption/u);
  expect(readFileSync(join(locationOf('locked'), 'config'), 'utf8')).toMatch(/^\[repository\]/u);
  expect(globSync('**/*:*', { cwd: drive })).toEqual([]);
  expect(copyOf('dated')?.made_at).toBe('2026-03-01T02:00:00.000Z');
  expect(copyOf('remote')?.made_at).toBe('2026-03-04T05:06:07.000Z');
});

it("is restored by the README's commands, from each store and from the drive", () => {
  const work = followReadme(drive, { typed: SAMPLE_KEY, path: PATH });
  const restored = (name: string): string[] => globSync(`${work}/shop/${name}/restored/**/{orders.txt,*.sql}`);
  // The remote store has had no restore test.
  for (const name of [...NAMES.filter((one) => one !== 'remote'), ...NAMES.map((one) => `${one}-on-drive`)])
    expect.soft(readFileSync(restored(name)[0] ?? '/dev/null', 'utf8'), name).toContain(ORDER);
  for (const name of ['chain', 'chain-on-drive'])
    expect(existsSync(`${work}/shop/${name}/restored/later.txt`)).toBe(true);
});

it('replaces old and corrupt copies, but no copy with a corrupt or missing backup', async () => {
  const unchanged = readFileSync(locationOf('plain'));
  writeFileSync(locationOf('remote'), 'rotten');
  shell('tar -cf dated/shop-2026-03-02T02:00:00Z.tar -C plain .', nas);
  shell('head -c 1200 chain/shop-2026-03-01.tar >chain/shop-2026-03-03.tar', nas);
  renameSync(join(nas, 'borg'), join(nas, 'gone'));
  expect(backupGaps(await pack(first, drive))).toEqual([
    expect.stringMatching(/backup “chain” .* keeps the backup of 2026-03-0[12]/u),
    expect.stringMatching(/backup “borg” .* keeps the backup/u),
  ]);
  expect(globSync('*', { cwd: dirname(locationOf('dated')) })).toEqual(['shop-2026-03-02T02%3a00%3a00Z.tar']);
  expect(readFileSync(locationOf('plain'))).toEqual(unchanged);
});

it('keeps a copy that is newer than the latest backup', async () => {
  const before = copyOf('dated');
  rmSync(join(nas, 'dated/shop-2026-03-02T02:00:00Z.tar'));
  expect(backupGaps(await pack(first, drive))[0]).toMatch(/dated” .* older than .* keeps the backup of 2026-03-02/u);
  expect(copyOf('dated')).toEqual(before);
});

it.each([
  ['its system file is invalid', () => join(first.folder, 'shop/system.yaml')],
  ['it is partly corrupt, and the original is gone', () => join(locationOf('borg'), 'README')],
])('refuses to delete a copy because %s', async (_, fileOf) => {
  const file = fileOf();
  const intact = readFileSync(file);
  onTestFinished(() => writeFileSync(file, intact));
  writeFileSync(file, 'rotten');
  expect(errorOf(await first.run('kit', 'pack', drive, '--no-program', '--json')).message).toContain(
    'would delete the backup',
  );
});

it.runIf(mayMount)('refuses an update without room for the old and the new copy', async () => {
  const disk = mountSmallDisk('64m');
  onTestFinished(() => disk.unmount());
  // Without a PATH, the kit gets no stock programs.
  const laptop = freshLaptop({ PATH: '/nonexistent' });
  const kit = join(disk.path, 'kit');
  const backUp = (day: number) =>
    shell(
      `truncate -s 8M large; tar -cf a-2026-03-0${day}.tar large; tar -cf b-2026-03-0${day}.tar large`,
      laptop.folder,
    );
  const backups = { a: { at: `${laptop.folder}/a-*.tar` }, b: { at: `${laptop.folder}/b-*.tar` } };
  const steps = ['a', 'b'].map((id) => ({ id, kind: 'check', budget: '1m', check: `backup-${id}` }));
  writeSystem(join(laptop.folder, 'shop'), { backups }, { whole: runbookText('whole', steps) });
  await linkSystem(laptop, 'shop');
  backUp(1);
  await pack(laptop, kit, '--with-backups');
  disk.leaveFree(4_000_000);
  expect(backupGaps(await pack(laptop, kit))).toEqual([]);

  backUp(2);
  const refusal = errorOf(await laptop.run('kit', 'pack', kit, '--no-program', '--json'));
  expect(refusal.message).toMatch(/requires at least 1[78]\.\d+ M/u);
  expect(await runWell(laptop, 'kit', 'verify', kit)).toContain('Kit 2 is valid');
  disk.leaveFree(20_000_000);
  await pack(laptop, kit);
  expect(listKitBackups(kit).map(({ made_at }) => made_at.slice(0, 10))).toEqual(['2026-03-02', '2026-03-02']);
});

it.runIf(mayMount)('names the copy on a drive in the warning about backups on this laptop', async () => {
  const usb = mountUsbDriveStandIn();
  onTestFinished(() => usb.remove());
  const laptop = freshLaptop({ PATH: '/nonexistent' });
  shell('echo a > page; tar -cf pages.tar page', laptop.folder);
  const backups = { pages: { at: `${laptop.folder}/pages.tar` } };
  const steps = [{ id: 'check', kind: 'check', budget: '1m', check: 'backup-pages' }];
  writeSystem(join(laptop.folder, 'shop'), { backups }, { whole: runbookText('whole', steps) });
  await linkSystem(laptop, 'shop');
  await pack(laptop, join(laptop.folder, 'kit'), '--with-backups');
  expect((await laptop.run('status')).stdout).toContain('It has all backups of Shop.');
  await pack(laptop, join(usb.path, 'kit'), '--with-backups');
  expect((await laptop.run('status')).stdout).toContain('newer than the recovery kit');
});

it('restores each of them on another laptop, straight from the drive', async () => {
  rmSync(nas, { recursive: true });
  await runWell(second, 'kit', 'setup', drive, '--trust', join(drive, 'signer.vkey'));
  expect(existsSync(join(second.data, 'kit/current/packed-backups'))).toBe(false);
  expect(errorOf(await second.run('prove', locationOf('plain'), '--json')).message).toContain('key shares');
  await runWell(second, 'kit', 'open', '--secret-file', second.write('key', SAMPLE_KEY));
  expect(await runWell(second, 'prove', locationOf('remote'), '--json')).toContain('2026-03-04T05:06:07');
  await runWell(second, ...ENROLL);
  // The drive is now mounted at another path than during the import.
  const moved = join(second.folder, 'moved');
  renameSync(drive, moved);
  onTestFinished(() => renameSync(moved, drive));
  const recover = ['recover', 'shop', '--operator', 'Kim', '--proceed-not-ready', 'a test'];
  expect(errorOf(await second.run(...recover, '--backups', drive, '--json')).code).toBe('not-found');
  await runWell(second, ...recover, '--backups', moved);
  const database = new DatabaseSync(join(live, 'shop.db'));
  expect(database.prepare('SELECT item FROM orders').all()).toEqual([{ item: ORDER }]);
  database.close();
  for (const name of FOLDERS) expect(readFileSync(join(live, name, 'orders.txt'), 'utf8')).toBe(`${ORDER}\n`);
  expect(statSync(join(live, 'plain/link')).mode & 0o777).toBe(0o640);
  for (const path of ['plain/empty', 'chain/later.txt']) expect(existsSync(join(live, path))).toBe(true);
});

it('prints the words of the kit in the plan of the other laptop, and asks for a new kit after a rebuild', async () => {
  const changes = async () =>
    z.object({ kit: KitStatus }).parse((await second.run('status', '--json')).json()).kit.imported?.changes;
  expect(await changes()).toBeUndefined();
  const folder = openFolder(second);
  const site = { rebuild: 'run', incident: 'incident', system: 'shop', address: 'new.invalid', has_backups: true };
  recordNewSite(folder.journal, site, { paused: [], dns: [], comparison: null });
  await folder.close();
  expect(await changes()).toMatchObject([{ kind: 'systems' }]);
  await runWell(second, 'plan', '-o', 'plan.html');
  const plan = readFileSync(join(second.folder, 'plan.html'), 'utf8');
  expect(plan).toContain(keyFingerprint(readFileSync(join(drive, KIT_PATHS.signer), 'utf8').trim()));
  expect(plan).toMatch(/Kit \d+ is out of date/u);
  await pack(second, join(second.folder, 'new-kit'));
  expect(await changes()).toBeUndefined();
});

it('rejects a file that someone else has encrypted to the same key', async () => {
  const other = execFileSync('tar', ['-c', '-C', join(live, 'plain'), 'later.txt']);
  writeFileSync(locationOf('remote'), await encryptTo(SAMPLE_RECIPIENT, other));
  expect(errorOf(await second.run('prove', locationOf('remote'), '--json')).message).toContain('corrupt or modified');
});

it('deletes the backups of a system that is dropped', async () => {
  await pack(first, drive, '--without-backups', 'shop');
  expect(globSync('packed-backups/*', { cwd: drive })).toEqual([]);
});
