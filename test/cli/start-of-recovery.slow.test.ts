/** Tests what a live run reports about its backups and targets when it starts. */
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { recommendRestorePoint, warnOfNewerMatch } from '../../electron/contract/restore-points.ts';
import { listFindings } from '../../electron/contract/target-tests.ts';
import { parseDatabase, withDatabaseLogin } from '../../electron/contract/system-answers.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { testOfferedRestorePoint } from '../../electron/engine/features/test-and-restore/test-offered-restore-point.ts';
import { testTargets } from '../../electron/engine/features/test-targets/test-targets.ts';
import type { RestorePointListings } from '../../electron/engine/recovery/point-selection/offer-restore-points.ts';
import { type CommandFolder, errorOf } from '../support/command-folder.ts';
import { copyOfDay, KIM, prepareDatedCopies } from '../support/dated-copies.ts';
import { isLongRun } from '../support/property-seed.ts';

const NOON_OF_DAY_2 = '2026-03-02T12:00:00Z';

function open({ data }: CommandFolder) {
  const folder = openDataFolder({
    dataDir: data,
    runbookDirs: [],
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: 'blackstart',
    env: process.env,
  });
  onTestFinished(() => folder.close());
  const prepare = (id: string, params: Record<string, string> = {}, listings?: RestorePointListings) =>
    folder.runs.prepare({ id, mode: 'live', params }, listings);
  return { folder, prepare };
}

it('offers, recommends and checks only backups from before the cutoff, also in a called runbook', async () => {
  const cli = await prepareDatedCopies();
  const { prepare } = open(cli);
  for (const [id, name] of [
    ['restore-files', 'copy_of_files'],
    ['after-attack', 'files/copy_of_files'],
  ] as const) {
    const all = await prepare(id);
    expect(all).toMatchObject({ readiness: 'READY', copies: [{ name, chosen: { name: copyOfDay(3) } }] });

    const early = await prepare(id, { last_good: NOON_OF_DAY_2 });
    expect(early.readiness).toBe('NEEDS_VERIFICATION');
    expect(early.copies[0]?.copies.map((copy) => copy.name)).toEqual([copyOfDay(2), copyOfDay(1)]);
    expect(early.copies.map((slot) => recommendRestorePoint(slot)?.value)).toEqual([copyOfDay(2)]);

    for (const late of [copyOfDay(3), join(cli.folder, 'backups', copyOfDay(3))])
      expect(await prepare(id, { last_good: NOON_OF_DAY_2, [name]: late })).toMatchObject({
        readiness: 'NOT_READY',
        copies: [{ chosen: null, problem: expect.stringContaining('is not older than 2026-03-02') }],
      });
    expect(await prepare(id, { last_good: '2026-02-01T00:00:00Z' })).toMatchObject({
      readiness: 'NOT_READY',
      copies: [{ copies: [], problem: expect.stringContaining('No restore point is older than') }],
    });
  }

  const listings: RestorePointListings = new Map();
  await prepare('restore-files', {}, listings);
  rmSync(join(cli.folder, 'backups', copyOfDay(1)));
  expect((await prepare('restore-files', {}, listings)).copies[0]?.copies).toHaveLength(3);
  expect((await prepare('restore-files')).copies[0]?.copies).toHaveLength(2);
});

it('offers a newer backup that matches the pattern under another name, never skipping it silently', async () => {
  const cli = await prepareDatedCopies();
  const name = copyOfDay(4).replace('.tar', '-b.tar');
  const path = join(cli.folder, 'backups', name);
  copyFileSync(join(cli.folder, 'backups', copyOfDay(2)), path);
  const run = (...more: string[]) => cli.run('recover', 'restore-files', '--operator', KIM.name, '--json', ...more);
  expect((await run()).stderr).toContain(`A newer backup matches the pattern for files: ${path}.`);
  expect(readFileSync(join(cli.folder, 'live/day.txt'), 'utf8')).toBe('day 3');

  rmSync(join(cli.folder, 'live'), { recursive: true });
  await run('--param', `copy_of_files=${path}`, '--proceed-not-ready', 'a test');
  expect(readFileSync(join(cli.folder, 'live/day.txt'), 'utf8')).toBe('day 2');

  const { folder, prepare } = open(cli);
  const { copies: slots } = await prepare('restore-files');
  expect(slots[0]?.copies[0]).toMatchObject({ name, value: path, is_other_series: true });
  await testOfferedRestorePoint(folder, {
    id: 'restore-files',
    check: slots[0]?.check ?? null,
    copy: name,
    by: KIM.name,
  });
  const tested = await prepare('restore-files');
  expect(tested.copies[0]?.copies[0]?.standing).toBe('proven');
  expect(tested.copies.map((slot) => recommendRestorePoint(slot)?.value)).toEqual([copyOfDay(3)]);
  const warnings = async (params: Record<string, string>) =>
    (await prepare('restore-files', params)).copies.map((slot) => [
      slot.chosen?.name,
      warnOfNewerMatch(slot, slot.chosen),
    ]);
  expect(await warnings({ copy_of_files: path })).toEqual([[name, null]]);
  expect(await warnings({ last_good: NOON_OF_DAY_2 })).toEqual([[copyOfDay(2), null]]);
});

it.runIf(isLongRun)('restores the backup selected for a called runbook, and rejects one after the cutoff', async () => {
  const cli = await prepareDatedCopies();
  const run = (param: string) =>
    cli.run(
      'recover',
      'after-attack',
      '--operator',
      KIM.name,
      '--proceed-not-ready',
      'a test',
      '--json',
      '--param',
      `last_good=${NOON_OF_DAY_2}`,
      '--param',
      param,
    );
  expect(errorOf(await run(`files/copy_of_files=${copyOfDay(3)}`)).message).toContain('is not older than');
  expect(errorOf(await run('files/live_path=/elsewhere')).message).toContain('no parameter files/live_path');
  const done = await run(`files/copy_of_files=${copyOfDay(1)}`);
  expect(done.status, done.stderr).toBe(0);
  expect(readFileSync(join(cli.folder, 'live/day.txt'), 'utf8')).toBe('day 1');
  await cli.run('report', 'last', '--format', 'json', '-o', 'report.json');
  expect(JSON.parse(readFileSync(join(cli.folder, 'report.json'), 'utf8'))).toMatchObject({
    outage: { systems: [{ copies: [{ slot: 'files/copy_of_files', name: copyOfDay(1), standing: 'none' }] }] },
  });
});

it("reports a folder's contents and free space, and changes nothing", async () => {
  const cli = await prepareDatedCopies();
  const { folder, prepare } = open(cli);
  const live = join(cli.folder, 'live');
  const find = async (params: Record<string, string> = {}) =>
    listFindings(await testTargets(folder, 'restore-files', params), (await prepare('restore-files', params)).copies)
      .flatMap(({ findings }) => findings)
      .map(({ outcome, words }) => `${outcome}: ${words}`);

  expect(await find()).toEqual([
    'pass: The target does not exist yet. Nothing will be overwritten.',
    expect.stringMatching(/^pass: [\d.]+ \w+ free, about 4.* required\.$/u),
  ]);
  expect(existsSync(live)).toBe(false);
  mkdirSync(live);
  expect(await find({ copy_of_files: copyOfDay(1) })).toEqual([
    'pass: The target is empty. Nothing will be overwritten.',
    expect.stringMatching(/^unknown: .* free. The required space is unknown/u),
  ]);
  cli.write('live/.kept', '');
  expect((await find())[0]).toBe(
    'fail: The target contains 1 file or folder. The step would fail because it does not replace existing data.',
  );
  expect(readdirSync(live)).toEqual(['.kept']);
  expect(await find({ live_path: join(live, '.kept/below') })).toEqual([
    'unknown: Could not determine whether the target is empty.',
    'unknown: Free space is unknown.',
  ]);
});

it("compares a disk's free space with the total size of the backups restored to it", () => {
  const chosen = { name: '', value: '', source: '', size: 1, made_at: '', note: '', proven_at: null, newest_at: null };
  const slot = { name: 'copy', title: '', check: null, copies: [], problem: null };
  const slots = [{ ...slot, chosen: { ...chosen, standing: 'proven', files_bytes: 400 } as const }];
  const judge = (...disks: string[]) =>
    listFindings(
      disks.map((disk) => ({
        title: '',
        findings: [],
        room: { disk, free_bytes: 1000, needs: [{ slot: 'copy', as: 'files_bytes' }] },
      })),
      slots,
    ).map(({ findings }) => findings[0]?.outcome);
  expect([judge('a', 'b'), judge('a', 'a')]).toEqual([
    ['pass', 'pass'],
    ['warn', 'warn'],
  ]);
});

it('takes the port and the user of a database without a host', () => {
  const typed = (to: string, user: string, port: string) => parseDatabase(withDatabaseLogin(to, { user, port }));
  expect(typed('shop', '', '')).toEqual({ name: 'shop' });
  expect(typed('shop', '', '5433')).toEqual({ name: 'shop', port: 5433 });
  expect(typed('shop', 'admin', '')).toEqual({ name: 'shop', user: 'admin' });
  expect(typed('app@[::1]:1/shop', '', '5433')).toEqual({ name: 'shop', user: 'app', host: '::1', port: 5433 });
  expect([':0/shop', ':70000/shop', '/shop', '-x@/shop'].map(parseDatabase)).toEqual([null, null, null, null]);
});
