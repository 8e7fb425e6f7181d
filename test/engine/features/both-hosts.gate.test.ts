/** Regression tests for cases where the CLI and the window behaved differently. */
import { mkdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ReadinessReport } from '../../../electron/contract/readiness.ts';
import { DAY_MS } from '../../../electron/contract/wording.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { findInstallation } from '../../../electron/engine/base/tool/installation.ts';
import { openDataFolder, type DataFolder } from '../../../electron/engine/data-folder/open/open-data-folder.ts';
import { runReadinessChecks } from '../../../electron/engine/data-folder/open/run-readiness-checks.ts';
import {
  findSinceWhen,
  testBackup,
  requireTable,
} from '../../../electron/engine/features/test-and-restore/test-backup.ts';
import { commandFolder, wikiRunbook, wikiStep, type CommandFolder } from '../../support/command-folder.ts';

const STEPS = `## Restore\n${wikiStep('look', 'kind: manual\nconfirm: Seen.')}`;
let cli: CommandFolder;
beforeEach(() => {
  cli = commandFolder();
  for (const name of ['data/runbooks', 'own', 'nas']) mkdirSync(join(cli.folder, name), { recursive: true });
});
afterEach(() => cli.remove());

async function withFolder<T>(work: (folder: DataFolder) => T | Promise<T>): Promise<T> {
  const { node: nodePath, launcher } = findInstallation(process.execPath);
  const runbookDirs = [join(cli.folder, 'own')];
  const folder = openDataFolder({
    dataDir: cli.data,
    runbookDirs,
    clock: systemClock(),
    nodePath,
    launcher,
    env: process.env,
  });
  try {
    return await work(folder);
  } finally {
    await folder.close();
  }
}

it('the terminal lists the runbooks of the data folder, unless folders are named', async () => {
  cli.write('data/runbooks/wiki.runbook.md', wikiRunbook(STEPS));
  expect((await cli.run('runbook', 'list')).stdout).toMatch(/^wiki-restore .* Bring the wiki back$/mu);
  expect((await cli.run('runbook', 'list', '--runbooks', 'own')).stdout).toBe('');
});

it("resolves a relative default against the runbook, and a given path against the caller's folder", async () => {
  const check =
    "## Before\n\n```yaml check\nid: there\ntitle: It is there\nkind: file\nseverity: blocker\nexpires: 1d\npath: '{{dump}}'\n```\n\n";
  cli.write('own/wiki.runbook.md', wikiRunbook(check + STEPS, 'params:\n  dump: { type: file, default: wiki.sql }\n'));
  cli.write('wiki.sql', 'not the file that a run would take');
  const ready = async (...more: string[]): Promise<string | undefined> => {
    const { stdout } = await cli.run('ready', 'wiki-restore', '--runbooks', 'own', '--json', ...more);
    return ReadinessReport.parse(JSON.parse(stdout)).checks[0]?.outcome;
  };
  const inWindow = await withFolder((folder) =>
    runReadinessChecks(folder, folder.library.find('wiki-restore').runbook),
  );
  expect([await ready(), inWindow.checks[0]?.outcome]).toEqual(['unknown', 'unknown']);
  expect(await ready('--param', 'dump=wiki.sql')).toBe('pass');
  cli.write('own/wiki.sql', 'the right one');
  expect(await ready()).toBe('pass');
});

it('logs a kit that is signed with the device key in the terminal', async () => {
  cli.write('nas/notes.txt', 'part of the kit');
  expect((await cli.run('kit', 'sign', 'nas', '--number', '7')).status).toBe(0);
  const events = await withFolder(({ journal }) => [...journal.events({ types: ['kit.signing'] })]);
  expect(events).toMatchObject([{ data: { folder: join(cli.folder, 'nas'), number: 7 } }]);
});

it('the search for an emptied table finds the first backup without its rows', async () => {
  for (const day of [1, 2, 3, 4]) {
    const path = join(cli.folder, 'nas', `wiki-2026-01-0${day}.db`);
    new Database(path)
      .exec('CREATE TABLE users (id); INSERT INTO users VALUES (1); CREATE TABLE pages (id)')
      .exec(day < 3 ? 'INSERT INTO pages VALUES (1)' : '')
      .close();
    const at = new Date(Date.parse('2025-12-31T12:00:00Z') + day * DAY_MS);
    utimesSync(path, at, at);
  }
  const search = await withFolder(async (folder) => {
    const request = { backup: await folder.proofs.recognise({ at: join(cli.folder, 'nas') }), by: 'Kim' };
    const { proof } = await testBackup(folder, request);
    expect((await findSinceWhen(folder, request)).answer).toBe('not-broken');
    return findSinceWhen(folder, request, requireTable(proof, 'pages'));
  });
  expect(search).toMatchObject({
    last_good: { name: 'wiki-2026-01-02.db' },
    first_bad: { name: 'wiki-2026-01-03.db' },
  });
});
