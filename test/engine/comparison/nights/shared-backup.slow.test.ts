// @needs sqlite3
/** Two systems share one archive. The real readers measure their folders and databases, and the real checks test it. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { backupComparisonOf } from '../../../../electron/contract/backup-comparison.ts';
import { addWarnings, factsOf, warnOfData } from '../../../../electron/contract/backup-facts.ts';
import type { DataItem } from '../../../../electron/contract/snapshot.ts';
import { iso } from '../../../../electron/contract/wording.ts';
import { NOTHING_MEASURED } from '../../../../electron/engine/comparison/measurement.ts';
import type { DataFolder } from '../../../../electron/engine/data-folder/open/open-data-folder.ts';
import { runReadinessChecks } from '../../../../electron/engine/data-folder/open/run-readiness-checks.ts';
import { databaseItem } from '../../../../electron/engine/databases/core/database-reading.ts';
import { recordBaseline } from '../../../../electron/engine/features/refresh/record-baseline.ts';
import { testOfferedRestorePoint } from '../../../../electron/engine/features/test-and-restore/test-offered-restore-point.ts';
import { SnapshotChecks } from '../../../../electron/engine/snapshots/checks/snapshot-checks.ts';
import { type CommandFolder, commandFolder } from '../../../support/command-folder.ts';
import { measureLocalDatabase } from '../../../support/measure-databases.ts';
import { FILES_KEY, measureFolder, volumeItem } from '../../../support/measure-folder.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { sampleReading, storeSnapshot } from '../../../support/snapshots.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';
import { openFolder } from '../../../support/till.ts';
import { findingsOfCheck } from '../../../../electron/engine/findings/of-check.ts';

useCheapScryptStandIn();

const QUIET = { clinic: [], archive: [] };
const sql = (statements: string): string => `sqlite3 clinic/clinic.db "${statements}"`;
const table = (name: string, rows: number): string =>
  sql(`CREATE TABLE ${name} (id INTEGER PRIMARY KEY, name TEXT, fee INTEGER);
    INSERT INTO ${name} SELECT value, 'Entry number ' || value, 3 * value FROM generate_series(1, ${rows})`);
const fill = (path: string, files: number): string =>
  `mkdir -p ${path}; text=$(seq 99); for n in $(seq ${files}); do echo "$n $text" >${path}/$n.txt; done`;
const encrypt = (path: string): string => `for file in ${path}/*; do head -c 900 /dev/urandom >$file; done`;
const folderOf = (name: string): DataItem => ({
  ...volumeItem(`/${name}`, `/${name}`),
  id: `folder:/${name}`,
  kind: 'folder',
});

let cli: CommandFolder;
let folder: DataFolder;
const snapshots = new Map<string, string>();

const run = (script: string) =>
  execFileSync('sh', ['-ec', `mkdir -p srv; cd srv\n${script}\nsleep 0.02`], { cwd: cli.folder });
const checksOf = (system: string) => folder.readiness.view(folder.library.find(system).runbook).checks;
const testOf = (system: string) => checksOf(system).find(({ id }) => id === 'backup-host') ?? expect.fail();

/** @param spoil Changes only what the job reads. */
const backUp = (spoil = '') => run(`rm -rf ../copy; cp -a . ../copy; cd ../copy\n${spoil}\ntar -cf ../host.tar .`);

async function refresh(): Promise<void> {
  for (const [system, snapshot] of snapshots) {
    const path = join(cli.folder, 'srv', system);
    const files = await measureFolder(path, { item: folderOf(system) });
    const databases =
      system === 'clinic' ? await measureLocalDatabase({ engine: 'sqlite', name: join(path, 'clinic.db') }) : [];
    const measurement = { ...NOTHING_MEASURED, files, databases };
    recordBaseline(folder, { system, snapshot, measured_at: iso(Date.now()), key: FILES_KEY, measurement });
  }
}

/** Returns what the checks say about each system. */
async function night(changes = '', spoil = ''): Promise<Record<string, string[]>> {
  run(changes);
  backUp(spoil);
  await refresh();
  const round = new SnapshotChecks(cli.data);
  const said: Record<string, string[]> = {};
  for (const system of snapshots.keys()) {
    for (const check of ['backup-host', 'snapshot-backups'])
      await runReadinessChecks(folder, folder.library.find(system).runbook, { only: [check], snapshots: round });
    const { outcome, evidence } = testOf(system);
    const rows = backupComparisonOf(checksOf(system))?.rows.filter((row) => row.difference ?? row.raises) ?? [];
    const named = rows.map(({ item, difference, raises }) => `${difference?.effect ?? raises?.code}: ${item}`);
    said[system] = outcome === 'pass' ? named : [factsOf(evidence).fault ?? outcome, ...named];
  }
  return said;
}

beforeEach(async () => {
  cli = commandFolder();
  onTestFinished(cli.remove);
  run(
    [fill('clinic/forms', 12), fill('archive/a/b/c/d/scans', 40), fill('archive/letters', 30), fill('home', 25)].join(
      '\n',
    ),
  );
  run(`${table('patients', 60)}; ${table('visits', 200)}`);
  const file = { engine: 'sqlite', holder: 'folder:/clinic', path: 'clinic.db' } as const;
  const { id } = databaseItem('db', file.path, null);
  const database: DataItem = { ...volumeItem('/clinic/clinic.db'), id, kind: 'database', file };
  for (const system of Object.keys(QUIET)) {
    const fields = {
      system,
      places: { server: { ssh: 'root@office.invalid' }, data: { folder: `/${system}`, on: 'server' } },
      backups: { host: { at: join(cli.folder, 'host.tar'), max_age: '9d' } },
      snapshot: { compose: system, on: 'server' },
    };
    const step = { id: 'restore', kind: 'restore', on: 'data', backup: 'host', only: system };
    const path = writeSystem(join(cli.folder, system), fields, { [system]: runbookText(system, [step], { system }) });
    const added = await cli.run('runbook', 'add', path, '--link');
    expect(added.status, added.stderr).toBe(0);
    const data = system === 'clinic' ? [folderOf(system), database] : [folderOf(system)];
    const snapshot = await storeSnapshot(cli.data, await sampleReading({ deployment: { data } }), { system });
    snapshots.set(system, snapshot.id);
  }
  folder = openFolder(cli);
  expect(await night()).toEqual(QUIET);
});

it('notes a clean-up once, blames the job for rows that production has, and alarms if production loses them', async () => {
  expect(await night(`rm -r home archive/a/b/c/d/scans/[1-3]?.txt; ${table('tariffs', 3000)}`)).toEqual({
    ...QUIET,
    archive: ['production-shrank: Folder /archive/a/b/c/d/scans'],
  });
  expect(await night(`mv archive/letters archive/post; ${fill('archive/imported', 200)}`)).toEqual(QUIET);
  expect(await night(`rm -r archive/imported; ${sql('DELETE FROM tariffs; UPDATE visits SET fee = fee + 1')}`)).toEqual(
    {
      clinic: [
        'backup-changed: Rows of visits in clinic.db',
        expect.stringContaining('production-shrank: Table tariffs'),
      ],
      archive: ['production-shrank: Folder /archive/imported'],
    },
  );
  expect(await night('', sql('DELETE FROM patients'))).toEqual({
    ...QUIET,
    clinic: [expect.stringContaining('not-ready: Table patients')],
  });
  expect(folder.suspicions().size).toBe(0);
  expect(await night('rm -r archive/a archive/post/??.txt')).toEqual({ ...QUIET, archive: ['warn'] });
  expect(findingsOfCheck('archive', testOf('archive'))[0]?.brief).toContain('/archive has 9 files (previously 40)');
  const cleanAt = testOf('clinic').evidence['made_at'];

  expect(await night(sql('DELETE FROM patients'))).toEqual({ clinic: ['ransomware'], archive: ['warn'] });
  expect(testOf('clinic').evidence['last_clean_at']).toBe(cleanAt);
  folder.proofs.accept(factsOf(testOf('archive').evidence).comparison ?? '', 'Ida');
  expect(await night()).toEqual({ ...QUIET, clinic: ['ransomware'] });
});

it.each([
  ["replace(name, 'Entry', 'Record')", 'backup-changed: Rows of patients in clinic.db'],
  ["'Anonymous'", 'backup-changed: Rows of patients in clinic.db'],
  ["'Write to us'", 'ransomware'],
  ["'Send bitcoin for record ' || id", 'warn'],
  ["'enc(' || hex(randomblob(12)) || ')'", 'warn'],
  ['hex(randomblob(16))', 'ransomware'],
])('judges a column that production has set to %s', async (value, result) => {
  expect(await night(sql(`UPDATE patients SET name = ${value}`))).toEqual({ ...QUIET, clinic: [result] });
});

it('reports a warning about a backup beside its changes', async () => {
  await night('rm -r archive/a archive/letters/??.txt');
  const test = testOf('archive');
  const evidence = { ...test.evidence, ...addWarnings({}, [warnOfData('Emoji were lost. Dump with utf8mb4.')]) };
  expect(findingsOfCheck('archive', { ...test, evidence }).map(({ brief, text }) => brief ?? text)).toEqual([
    expect.stringContaining('Dump with utf8mb4.'),
    expect.stringContaining('/archive has 9 files'),
  ]);
});

it('finds encrypted files for their system, and for all systems if none restores them', async () => {
  expect(await night('', encrypt('home'))).toEqual({ clinic: ['ransomware'], archive: ['ransomware'] });
  expect(await night(encrypt('archive/letters'))).toEqual({ ...QUIET, archive: ['ransomware'] });
});

it('applies the same rules to the test before a recovery', async () => {
  const test = (id: string) =>
    testOfferedRestorePoint(folder, { id, check: 'backup-host', copy: 'host.tar', by: 'Ida' });
  run('rm -r home archive/letters/??.txt');
  backUp();
  const tidied = await test('clinic');
  expect([tidied.outcome, tidied.evidence['judged_for']]).toEqual(['pass', undefined]);
  backUp(sql('DELETE FROM visits'));
  await refresh();
  expect(await test('archive')).toMatchObject({ outcome: 'pass', evidence: { judged_for: 'archive' } });
  expect(await test('clinic')).toMatchObject({
    outcome: 'warn',
    summary: expect.stringContaining('Production still has'),
  });
});
