/** The restore of a SQLite file into a rebuilt folder. */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { applies, fillArgs } from '../../../electron/engine/databases/load-commands.ts';
import { compileRestore } from '../../../electron/engine/runbooks/system-file/compile-restore.ts';
import { ResolvedTargets } from '../../../electron/engine/runbooks/system-file/resolved-targets.ts';
import { StepPlacer } from '../../../electron/engine/runbooks/system-file/step-placer.ts';
import { commandFolder } from '../../support/command-folder.ts';

function createSite() {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  const site = join(cli.folder, 'site');
  mkdirSync(site);
  const path = cli.write('site/app.db', 'previous');
  chmodSync(path, 0o664);
  return { site, path };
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
  const { actions } = compileRestore({ id: 'db', kind: 'restore', backup: 'db', on: 'db', new_host: true }, placer);
  const values = { target_occupied: String(occupied), db_new: 'new', db_kept: 'before', db_file_access: '' };
  for (const { run = [], stdin } of actions.slice(1).filter((action) => applies(action, values)))
    execFileSync('env', fillArgs(run, values), { cwd: site, input: stdin === undefined ? '' : 'restored' });
  expect(readdirSync(site)).toEqual(files);
  expect(readFileSync(path, 'utf8')).toBe('restored');
});
