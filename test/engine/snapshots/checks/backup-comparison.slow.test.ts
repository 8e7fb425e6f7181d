import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { backupComparisonOf } from '../../../../electron/contract/backup-comparison.ts';
import { isOpenDifference } from '../../../../electron/contract/production-comparison.ts';
import type { CheckResult } from '../../../../electron/contract/readiness.ts';
import type { DataItem } from '../../../../electron/contract/snapshot.ts';
import { HOUR_MS, iso } from '../../../../electron/contract/wording.ts';
import type { BackupContext } from '../../../../electron/engine/backups/core/context.ts';
import { concernsSystem } from '../../../../electron/engine/backups/core/restore-scope.ts';
import { dateBackup } from '../../../../electron/engine/backups/names/made-at.ts';
import { originOf } from '../../../../electron/engine/restore/open/origin-of.ts';
import { foldersAround } from '../../../../electron/engine/backups/streamed/entry-tree.ts';
import { recordDecision } from '../../../../electron/engine/findings/acceptances.ts';
import { baselinesFolder } from '../../../../electron/engine/comparison/catalog.ts';
import { keyDigest, keyIdOf } from '../../../../electron/engine/comparison/files/digests.ts';
import type { MeasuredTree } from '../../../../electron/engine/comparison/files/measured.ts';
import { FULL_BUDGET, TreeBuilder } from '../../../../electron/engine/comparison/files/tree-builder.ts';
import { NOTHING_MEASURED } from '../../../../electron/engine/comparison/measurement.ts';
import { BaselineStore } from '../../../../electron/engine/comparison/store.ts';
import { waiveDifferences } from '../../../../electron/engine/checks/readiness/waive-differences.ts';
import { chosenOffers } from '../../../../electron/engine/features/add-system/propose-system.ts';
import {
  type BackupContents,
  collectContents,
  type TestedBackup,
} from '../../../../electron/engine/features/system-plan/backup-contents.ts';
import { offerBackups, proposeCovers } from '../../../../electron/engine/features/system-plan/offer-backups.ts';
import { offerWithImports } from '../../../../electron/engine/features/system-plan/offer-imports.ts';
import { periodOf } from '../../../../electron/engine/comparison/backups/backup-period.ts';
import { SnapshotChecks } from '../../../../electron/engine/snapshots/checks/snapshot-checks.ts';
import { CheckedSystem, hoursAgo } from '../../../support/checked-system.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { sampleReading } from '../../../support/snapshots.ts';
import type { Production } from '../../../../electron/engine/features/system-plan/match-contents.ts';

useCheapScryptStandIn();

type Files = Record<string, string | Buffer>;

const KEY = Buffer.alloc(32, 7);
const WRITTEN = hoursAgo(500);
const PACKED = hoursAgo(2);
const EAST = { 'roster.txt': 'east roster', 'scans/1.txt': 'east scan', 'notes/1.txt': 'east note' };
const WEST = { 'roster.txt': 'west roster', 'scans/1.txt': 'west scan', 'notes/1.txt': 'west note' };
const { 'scans/1.txt': _scan, ...WITHOUT_SCANS } = EAST;
const BROKEN_DUMP = { 'dumps/wiki.sql': 'pg_dump: error: connection refused' };

let shop: CheckedSystem;

beforeEach(() => {
  shop = new CheckedSystem();
});

const below = (folder: string, files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([name, content]) => [join(folder, name), content]));

function standInTree(item: string, files: Files): MeasuredTree {
  const builder = new TreeBuilder(Date.now(), FULL_BUDGET, []);
  const state = { mtime: WRITTEN, ctime: WRITTEN, since: WRITTEN, uid: 0, gid: 0, mode: 0o755 };
  for (const path of foldersAround([Object.keys(files)])) builder.add({ ...state, path, type: 'folder', size: 0 });
  for (const [path, content] of Object.entries(files))
    builder.add({
      ...state,
      path,
      type: 'file',
      size: content.length,
      digest: keyDigest(KEY, hash('sha256', content)),
    });
  return { ...builder.finish(), item, key_id: keyIdOf(KEY) };
}

/** Stores a snapshot and a baseline of a production that has these folders in /srv. */
async function measure(folders: Record<string, Files>) {
  const data = Object.keys(folders).map((name): DataItem => {
    const path = `/srv/${name}`;
    return {
      id: `folder:${path}`,
      kind: 'folder',
      name: path,
      path,
      workloads: [],
      owner: null,
      size: null,
      files_of: null,
    };
  });
  const deployment = await shop.snapshot(await sampleReading({ deployment: { data } }));
  const files = Object.entries(folders).map(([name, content]) => standInTree(`folder:/srv/${name}`, content));
  const measurement = { ...NOTHING_MEASURED, files };
  const measured = { system: 'shop', snapshot: deployment.id, measured_at: iso(Date.now()), key: KEY, measurement };
  new BaselineStore(shop.folder.dataDir).save(measured);
  return { deployment, measured };
}

function pack(files: Files): Buffer {
  const folder = join(shop.backups, '..', 'packing');
  rmSync(folder, { recursive: true, force: true });
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    if (name.endsWith('/')) mkdirSync(join(folder, name));
    else writeFileSync(join(folder, name), content);
    const written = name.endsWith('.tar') ? PACKED : WRITTEN;
    utimesSync(join(folder, name), written / 1000, written / 1000);
  }
  return execFileSync('tar', ['-c', '-C', folder, '.']);
}

const dayName = (hoursEarlier: number): string => `east-${iso(PACKED - hoursEarlier * HOUR_MS).slice(0, 10)}.tar`;
const archive = (): string => join(shop.backups, 'host.tar');
const backUp = (files: Files, madeAt = hoursAgo(0.1)): void =>
  shop.backUp('host.tar', madeAt, (path) => writeFileSync(path, pack(files)));

/** @param steps The value of `only` for each folder. */
function restore(steps: Record<string, string | undefined>): void {
  const places = Object.fromEntries(Object.keys(steps).map((name) => [name, { folder: `/srv/${name}`, on: 'server' }]));
  const restores = Object.entries(steps).map(
    ([name, only]) => [name, { backup: 'host', ...(only && { only }) }] as const,
  );
  shop.define({ places, backups: { host: { at: archive(), max_age: '30d' } } }, Object.fromEntries(restores));
}

async function testBackup(snapshots = new SnapshotChecks(shop.folder.dataDir)) {
  const { checks } = await shop.run(['backup-host'], { snapshots });
  return checks.find(({ id }) => id === 'backup-host');
}

async function prove(onOpened?: BackupContext['onOpened']) {
  const { proofs } = shop.folder;
  return proofs.prove({ backup: await proofs.recognise({ at: archive() }), by: 'Ida', onOpened });
}

async function offerFor(production: Production) {
  const contents: BackupContents = { folders: [], databases: [] };
  const proof = await prove((opened) =>
    collectContents(new Map([[production, contents]]), opened, new AbortController().signal),
  );
  const tested = { ...contents, proof, passphrase: undefined, ownKey: undefined };
  return offerWithImports(production.deployment.data, production, [tested]);
}

const shownRows = () => backupComparisonOf([shop.shown('backups')])?.rows ?? [];

it.each<[string | undefined, (files: Files) => Files]>([
  [undefined, (files) => below('east', files)],
  [undefined, (files) => ({ ...below('srv/east', files), ...below('old/east', EAST) })],
  ['.', (files) => files],
  ['east', (files) => ({ ...below('a/east', files), ...below('a/b/east', EAST) })],
  ['east-*.tar/.', (files) => ({ [dayName(0)]: pack(files), [dayName(48)]: pack(EAST) })],
])('compares the folder that the step selects with only: %s', async (only, arrange) => {
  restore({ east: only });
  await measure({ east: EAST });
  backUp(arrange(WITHOUT_SCANS));
  expect(await shop.check('backups')).toMatchObject({ outcome: 'fail', summary: expect.stringContaining('scans') });
  backUp(arrange(EAST));
  expect(await shop.check('backups')).toMatchObject({ outcome: 'pass' });
  expect(shownRows().map(({ result }) => result)).toEqual(['matches']);
});

it('reads the backup once, applies an acceptance at once, and never blocks a run', async () => {
  const wards = Array.from(
    { length: 12 },
    (_, index) => [`${'long-'.repeat(45)}${index}/${'x'.repeat(200)}`, 'x'] as const,
  );
  restore({ east: '.' });
  const { measured } = await measure({ east: { ...EAST, ...Object.fromEntries(wards) } });
  backUp(EAST);
  const snapshots = new SnapshotChecks(shop.folder.dataDir);
  await testBackup(snapshots);
  rmSync(archive());
  const failed = await shop.check('backups', { snapshots });
  expect(failed.outcome).toBe('fail');

  const report = shop.folder.readiness.view(shop.runbook);
  const others = report.checks.filter(({ id }) => id === 'backup-host');
  const stateAtStart = (check: CheckResult) =>
    waiveDifferences({ ...report, state: 'NOT_READY', checks: [...others, { ...check, severity: 'blocker' }] }).state;
  expect(stateAtStart(failed)).toBe('READY');

  for (const row of shownRows().filter(isOpenDifference))
    recordDecision(
      shop.folder.journal,
      { systems: ['shop'], id: row.difference.id },
      { by: 'Ida', reason: 'They are generated.' },
    );
  new BaselineStore(shop.folder.dataDir).save({ ...measured, measured_at: iso(Date.now()) });
  expect(shop.shown('backups')).toMatchObject({ outcome: 'pass', checked_at: failed.checked_at });
  expect(await shop.check('backups')).toMatchObject({ outcome: 'unknown' });

  backUp(WITHOUT_SCANS);
  await measure({ east: EAST, west: WEST });
  expect(stateAtStart(await shop.check('backups'))).toBe('NOT_READY');
});

it('says how to get the comparison if production was never measured', async () => {
  restore({ east: '.' });
  await measure({ east: EAST });
  rmSync(baselinesFolder(shop.folder.dataDir, 'shop'), { recursive: true });
  expect((await shop.check('backups')).outcome).toBe('pass');
  expect(shownRows()).toMatchObject([
    { result: 'not-compared', reason: expect.stringContaining('system refresh shop') },
  ]);
});

it('judges a system only by its own part of a shared backup', async () => {
  restore({ east: 'east' });
  await measure({ east: EAST });
  backUp({ ...below('east', EAST), ...below('west', WEST) }, hoursAgo(24));
  await testBackup();
  backUp({ ...below('east', EAST), ...BROKEN_DUMP });
  const own = await testBackup();
  expect(own).toMatchObject({ outcome: 'pass' });

  const whole = await prove();
  expect(whole.outcome).toBe('fail');
  const concerns = (only: string) =>
    concernsSystem(whole.evidence, { restores: [{ into: 'folder', only }] }, shop.runbook);
  expect([concerns('east'), concerns('dumps')]).toEqual([false, true]);
  expect(concernsSystem(own?.evidence ?? {}, {}, {})).toBe(false);
  restore({ east: 'dumps' });
  expect(await testBackup()).toMatchObject({ outcome: 'fail' });
});

it('does not take the index of Docker’s volumes for an etcd snapshot', async () => {
  const bolt = Buffer.alloc(32_768);
  bolt.write('0400000000000000edda0ced', 8, 'hex');
  backUp({ 'volumes/metadata.db': bolt, ...below('volumes/east/_data', EAST) });
  expect(await prove()).toMatchObject({ outcome: 'pass', tree: { parts: [] } });
  backUp({ 'var/lib/docker/volumes/metadata.db': bolt, ...below('srv', EAST) });
  expect((await prove()).tree?.parts).toEqual([]);
  backUp({ 'volumes/metadata.db': bolt, ...below('volumes/east', EAST) });
  expect((await prove()).tree?.parts).toHaveLength(1);
});

it('proposes its own folder for each twin, names what it lacks, and reports a shared source', async () => {
  const production = await measure({ east: { ...EAST, 'films/1.txt': 'film' }, west: WEST });
  backUp({ ...below('one', WEST), ...below('two', EAST) });
  const offers = await offerFor(production);
  expect([...offers.values()].map(({ length }) => length)).toEqual([2, 2]);
  expect(chosenOffers(offers, proposeCovers(offers)).map(({ offer }) => offer)).toMatchObject([
    { only: 'two', differences: [{ item: expect.stringContaining('films') }] },
    { only: 'one', differences: [] },
  ]);
  restore({ east: 'two', west: 'two' });
  expect((await shop.check('backups')).summary).toContain('would be restored into /srv/east and /srv/west');
  expect(shownRows().map(({ difference }) => difference?.data_item)).toContain('folder:/srv/west');
});

it.each([
  [2, 'named.dump'],
  [100, 'unnamed.sql'],
])('beside an unnamed dump that is %i hours newer than a named one, offers %s first', async (hours, first) => {
  const { deployment, measured } = await measure({ east: EAST });
  const [folder = expect.fail()] = deployment.data;
  const item: DataItem = { ...folder, id: 'database:db/kiln', kind: 'database', name: 'kiln' };
  const server = { id: 'db', engine: 'postgres', version: null, administrator: 'postgres', port: 5432 } as const;
  deployment.database_servers = [{ ...server, available_extensions: null, databases: [], accounts: [] }];
  const tables = [{ name: 'pots', rows: null }];
  measured.measurement.databases = [
    { kind: 'database', item: item.id, name: 'kiln', engine: 'postgres', at: 0, tables },
  ];
  backUp(EAST);
  const proof = await prove();
  const dumpOf = (pattern: string, name: string | null, madeAt: number): TestedBackup => ({
    proof: { ...proof, backup: { ...proof.backup, pattern }, copy: { ...proof.copy, made_at: iso(madeAt) } },
    databases: [
      { part: '', kind: 'postgres', name, isOneOfSeveral: false, tables: ['pots'], matches: [], texts: [], pages: [] },
    ],
    folders: [],
    passphrase: undefined,
    ownKey: undefined,
  });
  const dumps = [dumpOf('named.dump', 'kiln', hoursAgo(hours)), dumpOf('unnamed.sql', null, hoursAgo(0))];
  expect(offerBackups(item, { deployment, measured }, dumps)[0]).toMatchObject({ backup: first, is_match: true });
});

it('matches an empty folder by its path, and never offers it the root of a shared backup', async () => {
  const production = await measure({ east: EAST, spool: {}, inbox: {} });
  backUp({ ...below('srv/east', EAST), 'srv/spool/': '' });
  const offers = await offerFor(production);
  expect(offers.get('folder:/srv/spool')).toMatchObject([{ only: 'srv/spool', is_match: true }]);
  expect(offers.get('folder:/srv/inbox')).toEqual([]);
  await measure({ spool: {} });
  restore({ spool: 'srv/spool' });
  expect(await testBackup()).toMatchObject({ outcome: 'pass' });
  expect(await shop.check('backups')).toMatchObject({ outcome: 'pass' });
});

it.each<[string, Files]>([
  ['is empty', {}],
  ['has files by now', WEST],
  ['has received that backup before', { 'srv/spool/1.txt': 'letter', ...below('srv/east', EAST) }],
])("blocks a run that restores a server's backup into a folder that %s", async (_state, spool) => {
  await measure({ spool });
  restore({ spool: '.' });
  backUp({ 'srv/spool/': '', ...below('srv/spool', spool), ...below('srv/east', EAST) });
  expect((await shop.check('backups')).evidence).toMatchObject({
    without_differences: { outcome: 'fail', summary: expect.stringContaining('--backup-for /srv/spool=') },
  });
});

it('judges the part that is restored, and not a stray copy of it', async () => {
  await measure({ east: EAST });
  restore({ east: 'backups/east-*.tar/.' });
  const current = `backups/${dayName(0)}`;
  backUp({ [current]: pack(EAST), [`state/backups/${dayName(2000)}`]: pack(WITHOUT_SCANS) });
  expect(await testBackup()).toMatchObject({ outcome: 'pass', evidence: { restored_parts: [{ path: current }] } });
  expect(await shop.check('backups')).toMatchObject({ outcome: 'pass' });
});

const march = (day: number, hour = 0): number => new Date(2025, 2, day, hour).getTime();

it.each([
  ['a.tar', march(4, 3), undefined, null],
  ['a-2025-03-04.tar', march(4, 3), undefined, null],
  ['a-2025-03-04.tar', march(20), undefined, march(4)],
  ['a-2025-03-04T02-00.tar', march(20), undefined, march(4, 2)],
  ['a.dump', march(20), march(4, 2), march(4, 2)],
])('does not date %s by the time at which it was copied', (name, fileMs, statedMs, startedMs) => {
  const stated = statedMs === undefined ? undefined : { at: statedMs, by: 'its header', local: true };
  const timing = { ...dateBackup({ name, fileMs, stated }), copies: [] };
  const period = periodOf({
    engine: 'postgres-custom',
    restored: null,
    origin: originOf({ timing, facts: {} }, undefined, 0),
  });
  expect(period.startedMs).toBe(startedMs);
  expect(period.endedMs).toBeGreaterThanOrEqual(march(4, 2));
  expect(period.endedMs).toBeLessThan(march(7));
});

it('records the files that nothing restores, and still passes', async () => {
  await measure({ east: EAST });
  restore({ east: 'srv/east' });
  backUp({ ...below('srv/east', EAST), 'srv/shop/.env': 'A=1', 'srv/reports/1.tsv': '1' });
  expect((await shop.check('backups')).outcome).toBe('pass');
  expect(shop.store.unrestored('shop')).toMatchObject([
    { location: [archive()], folders: [{ path: 'srv/reports', files: 1 }] },
  ]);
});
