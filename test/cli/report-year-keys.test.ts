// @needs ssss
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { YearReport } from '../../electron/contract/year.ts';
import { commandFolder } from '../support/command-folder.ts';
import { ageBackup, typedPage } from '../support/paper-sheets.ts';

test('a read-back is one test in the annual summary, and names its operator', { timeout: 120_000 }, async () => {
  const here = commandFolder();
  onTestFinished(() => here.remove());
  mkdirSync(join(here.folder, 'backups'));
  here.write('identity.txt', `${await ageBackup(join(here.folder, 'backups'))}\n`);
  await here.run(
    ...['keys', 'create', '--key', 'shop', '--backups', 'backups', '--secret-file', 'identity.txt'],
    ...['--people', 'Nina,Tomas', '--threshold', '2', '--folder', 'sheets'],
  );
  const sheets = [1, 2].map((x) =>
    here.write(`${x}.txt`, typedPage(x, readFileSync(join(here.folder, `sheets/sheet-${x}.html`), 'utf8'))),
  );
  await here.run('keys', 'read-back', '--key', 'shop', '--by', 'Kim Lee', '--sheets', ...sheets);
  const { tests } = YearReport.parse((await here.run('report', 'year', '--json')).json());
  expect(tests).toMatchObject([{ kind: 'key', result: 'passed', by: 'Kim Lee' }]);
});
