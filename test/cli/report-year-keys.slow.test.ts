// @needs ssss
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { AnnualSummary } from '../../electron/contract/annual-summary.ts';
import { unzip } from '../support/audit-pack.ts';
import { commandFolder } from '../support/command-folder.ts';
import { ageBackup, typedPage } from '../support/paper-sheets.ts';

test('a read-back is one test in the summary, and has one record in the audit pack', { timeout: 120_000 }, async () => {
  const here = commandFolder();
  onTestFinished(() => here.remove());
  mkdirSync(join(here.folder, 'backups'));
  const identity = await ageBackup(join(here.folder, 'backups'));
  here.write('identity.txt', `${identity}\n`);
  await here.run(
    'keys',
    'create',
    '--key',
    'shop',
    '--backups',
    'backups',
    '--secret-file',
    'identity.txt',
    '--people',
    'Nina,Tomas',
    '--threshold',
    '2',
    '--folder',
    'sheets',
  );
  const sheets = [1, 2].map((x) =>
    here.write(`${x}.txt`, typedPage(x, readFileSync(join(here.folder, `sheets/sheet-${x}.html`), 'utf8'))),
  );
  await here.run('keys', 'read-back', '--key', 'shop', '--by', 'Kim Lee', '--sheets', ...sheets);
  const { tests } = AnnualSummary.parse((await here.run('report', 'year', '--json')).json());
  expect(tests).toMatchObject([{ kind: 'key', result: 'passed', by: 'Kim Lee' }]);

  await here.run('report', 'pack', '-o', 'pack.zip');
  const files = await unzip(join(here.folder, 'pack.zip'));
  // Each sheet is only listed. The key that they open together has a record.
  expect([...files.keys()].filter((path) => /^keys\/.*-passed-shop/u.test(path))).toHaveLength(1);
  expect(String(files.get('index.html')).match(/Read-back of one share/gu)).toHaveLength(2);
  expect((await here.run('report', 'verify', 'pack.zip')).status).toBe(0);
  expect(String(files.get('index.html'))).toMatch(/✓ 1 passed<.*\(3 entries below\)/u);
  expect(Buffer.concat([...files.values()]).includes(identity)).toBe(false);
});
