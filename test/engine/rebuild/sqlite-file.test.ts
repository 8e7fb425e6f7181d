/** The restore of a SQLite file into a rebuilt folder, in a run and in the printed steps. */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { DataItem } from '../../../electron/contract/snapshot.ts';
import { applies, fillArgs } from '../../../electron/engine/databases/load-commands.ts';
import { NOTHING_MEASURED } from '../../../electron/engine/comparison/measurement.ts';
import { missingService } from '../../../electron/engine/comparison/services/judge-state.ts';
import { recordBaseline } from '../../../electron/engine/features/refresh/record-baseline.ts';
import { compileRestore } from '../../../electron/engine/runbooks/system-file/compile-restore.ts';
import { ResolvedTargets } from '../../../electron/engine/runbooks/system-file/resolved-targets.ts';
import { StepPlacer } from '../../../electron/engine/runbooks/system-file/step-placer.ts';
import { sampleBaseline } from '../../support/baselines.ts';
import { commandFolder } from '../../support/command-folder.ts';
import { measureFolder, volumeItem } from '../../support/measure-folder.ts';
import { stepsIn } from '../../support/printed-steps.ts';
import { rebuildFiles } from '../../support/rebuild-files.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { SAMPLE_KEY, sampleReading, storeSnapshot } from '../../support/snapshots.ts';
import { openFolder } from '../../support/till.ts';
import { PLATFORM_STEPS } from '../../../electron/engine/platforms/steps.ts';

useCheapScryptStandIn();

function createSite() {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  const site = join(cli.folder, 'site');
  mkdirSync(site);
  const path = cli.write('site/app.db', 'previous');
  chmodSync(path, 0o664);
  return { cli, site, path };
}

it.each([
  { occupied: false, isInFolder: true, files: ['app.db'] },
  { occupied: true, isInFolder: true, files: ['app.db', 'app.db.before'] },
  { occupied: false, isInFolder: false, files: ['app.db', 'app.db.before'] },
])('keeps the previous file unless its folder was found empty: %j', ({ occupied, isInFolder, files }) => {
  const { site, path } = createSite();
  const places = { site: { folder: site }, db: isInFolder ? { sqlite: 'app.db', on: 'site' } : { sqlite: path } };
  const system = {
    blackstart: 1,
    system: 'shop',
    title: 'Shop',
    places,
    backups: { db: { at: '/nas/app.db' } },
  } as const;
  const placer = new StepPlacer(new ResolvedTargets(system, 'live', false), 'db', false);
  const { actions } = compileRestore(
    { id: 'db', kind: 'restore', backup: 'db', on: 'db', new_host: true },
    placer,
    PLATFORM_STEPS,
  );
  const values = { target_occupied: String(occupied), db_new: 'new', db_kept: 'before', db_file_access: '' };
  for (const { run = [], stdin } of actions.slice(1).filter((action) => applies(action, values)))
    execFileSync('env', fillArgs(run, values), { cwd: site, input: stdin === undefined ? '' : 'restored' });
  expect(readdirSync(site)).toEqual(files);
  expect(readFileSync(path, 'utf8')).toBe('restored');
});

it("prints production's mode and owner", async () => {
  const { cli, site } = createSite();
  const holder: DataItem = { ...volumeItem('/site', '/site'), id: 'folder:/site', kind: 'folder' };
  const file = { engine: 'sqlite', holder: holder.id, path: 'app.db' } as const;
  const database: DataItem = {
    ...holder,
    id: 'database:/site/app.db',
    kind: 'database',
    name: '/site/app.db',
    path: null,
    file,
  };
  const snapshot = await storeSnapshot(cli.data, await sampleReading({ deployment: { data: [holder, database] } }));
  const files = await measureFolder(site, { item: holder });
  const measurement = { ...NOTHING_MEASURED, files, services: [missingService('web')] };
  recordBaseline(openFolder(cli), sampleBaseline(Date.now(), { snapshot: snapshot.id, measurement }));
  const fields = {
    system: 'shop',
    places: { server: { ssh: 'root@old.invalid' } },
    backups: { db: { at: '/nas/app.sqlite' } },
    snapshot: { compose: 'shop', on: 'server' },
  };
  const written = rebuildFiles(snapshot, fields, [{ backup: 'db', item: database.id }]);
  for (const name of ['system.yaml', 'shop-rebuild.runbook.md']) cli.write(name, written[name] ?? '');
  const printed = await stepsIn(cli.folder, cli.data).files(SAMPLE_KEY);
  expect(Buffer.concat(printed.map(({ bytes }) => bytes)).toString()).toMatch(/\b664\/\d+:\d+/u);
});
