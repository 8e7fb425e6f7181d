/** Keeps an existing database while its folder is restored. */
import { execFileSync, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { commandFolder } from '../../support/command-folder.ts';

const SCRIPT = fileURLToPath(new URL('../../../electron/engine/databases/folder/carry-over.sh', import.meta.url));

it.each([
  ['true', 0, 'staging/state/db/app.db'],
  ['ln -s inner staging/state', 0, 'staging/inner/db/app.db'],
  ['ln -s ../live/state staging/state', 0, ''],
  ['ln -s ../outside staging/state', 1, ''],
  ['ln -s ../outside/missing staging/state', 1, ''],
])('writes only into the staging folder after "%s"', (unpack, status, written) => {
  const { folder: cwd, remove } = commandFolder();
  onTestFinished(remove);
  const shell = (line: string): string => execFileSync('sh', ['-ec', line], { cwd, encoding: 'utf8' }).trim();
  shell(`mkdir -p live/state/db staging/inner outside; touch live/state/db/app.db; ${unpack}`);
  expect(spawnSync('sh', [SCRIPT, 'live', 'staging', 'state/db/app.db', '-wal'], { cwd }).status).toBe(status);
  expect(shell('find staging outside -type f')).toBe(written);
});
