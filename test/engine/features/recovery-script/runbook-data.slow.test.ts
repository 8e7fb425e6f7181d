// @needs age, root
/** A backup next to a runbook is encrypted in the kit, so the script must decrypt it before a step reads it. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { KIT_PATHS } from '../../../../electron/engine/runbooks/kit/kit-layout.ts';
import { runWell } from '../../../support/planned-company.ts';
import { finishScript, lastListed, RUN_STEP } from '../../../support/recovery-script.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { bareLaptop, pack } from '../../../support/second-laptop.ts';
import { filesWith } from '../../../support/secret-traces.ts';
import { SAMPLE_KEY } from '../../../support/snapshots.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';

useCheapScryptStandIn();

const PAGE = 'The minutes of the board';

it('restores a backup from the folder of its runbook', { timeout: 120_000 }, async () => {
  const laptop = bareLaptop();
  onTestFinished(() => laptop.remove());
  const live = join(laptop.folder, 'live');
  const drive = join(laptop.folder, 'drive');
  const folder = writeSystem(
    join(laptop.folder, 'wiki'),
    { system: 'wiki', backups: { pages: { at: 'dumps/pages.tar' } }, places: { site: { folder: live } } },
    {
      wiki: runbookText('wiki', [{ id: 'restore', kind: 'restore', backup: 'pages', on: 'site' }], { system: 'wiki' }),
    },
  );
  mkdirSync(join(folder, 'dumps'));
  laptop.write('page.md', PAGE);
  execFileSync('tar', ['-cf', join(folder, 'dumps/pages.tar'), 'page.md'], { cwd: laptop.folder });
  await runWell(
    laptop,
    'credentials',
    'set',
    'blackstart/snapshot-key',
    '--value-file',
    laptop.write('key', SAMPLE_KEY),
  );
  await runWell(laptop, 'runbook', 'add', folder, '--link', '--sign', '--by', 'Kim');
  await pack(laptop, drive);
  rmSync(folder, { recursive: true });

  const answers = {
    COPY_OF_PAGES: join(drive, KIT_PATHS.addedRunbooks, '1-wiki/dumps/pages.tar'),
    BACKUP_PAGES: lastListed,
    FOLDER: 'wiki-pages',
    [RUN_STEP]: 'yes',
  };
  const { home } = await finishScript(drive, { args: ['wiki'], answers });
  expect(readFileSync(join(live, 'page.md'), 'utf8')).toBe(PAGE);
  expect([drive, home].flatMap((one) => filesWith(one, PAGE))).toEqual([]);
});
