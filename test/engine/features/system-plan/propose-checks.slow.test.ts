// @needs sqlite3
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { commandFolder } from '../../../support/command-folder.ts';

function tableWith(name: string, minutesAgo: readonly number[]): string {
  const rows = minutesAgo.map((ago) => `(datetime('now', '-${ago} minutes'))`);
  return `CREATE TABLE ${name} (created_at timestamp); INSERT INTO ${name} VALUES ${rows.join()};`;
}

it('takes the age limit from a table that fills over time, and not from one that was written at once', async () => {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  const path = join(cli.folder, 'app.sqlite');
  execFileSync('sqlite3', [path, tableWith('addons', [1, 1, 1]) + tableWith('visits', [90, 20])]);
  const { stdout } = await cli.run('prove', path, '--save', '--no-rehearse', '--json');
  expect([...new Set(stdout.match(/Latest record in \w+/gu))]).toEqual(['Latest record in visits']);
});
