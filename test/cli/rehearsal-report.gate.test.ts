// @needs sqlite3
/** The report of a rehearsal must agree with its own steps, and with the restore test that came before it. */
import { execFileSync } from 'node:child_process';
import { expect, onTestFinished, test } from 'vitest';
import { Report } from '../../electron/contract/report.ts';
import { AnnualSummary } from '../../electron/contract/annual-summary.ts';
import { commandFolder } from '../support/command-folder.ts';

test('the rehearsal that saves a system knows the earlier restore test', { timeout: 120_000 }, async () => {
  const here = commandFolder();
  onTestFinished(() => here.remove());
  execFileSync('sqlite3', ['till.sqlite', "CREATE TABLE sales (what TEXT); INSERT INTO sales VALUES ('tea');"], {
    cwd: here.folder,
  });
  expect(await here.run('prove', 'till.sqlite', '--save', '--by', 'Kim')).toMatchObject({ status: 0 });
  const { data } = Report.parse((await here.run('report', 'last', '--format', 'json')).json());
  expect(data).toMatchObject({
    newest_of: 'copy',
    backups: [{ level: 'asserted', checked_by: expect.stringMatching(/^restore test \w+$/u) }],
  });
  const { stdout } = await here.run('report', 'last', '--format', 'md');
  expect(stdout).toContain('latest row not measured');
  expect(stdout).not.toMatch(/Latest recovered row|no earlier successful test/u);
  const { tests } = AnnualSummary.parse((await here.run('report', 'year', '--json')).json());
  expect(tests.filter(({ not_counted }) => not_counted === null)).toMatchObject([{ kind: 'restore', system: 'till' }]);
  expect(tests.at(-1)).toMatchObject({ kind: 'restore', reference: expect.stringMatching(/^run /u) });
});
