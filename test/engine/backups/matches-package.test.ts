/** Runs the real dpkg on a package database of its own. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { MATCHES_PACKAGE } from '../../../electron/engine/backups/target-restore/target-commands.ts';

const INSTALL = String.raw`mkdir info updates; echo program > saver; echo settings > saver.conf
printf '%s\n' "$PWD/saver" "$PWD/saver.conf" > info/saver.list
md5sum "$PWD/saver" | sed 's, /, ,' > info/saver.md5sums
printf '%s\n' 'Package: saver' 'Status: install ok installed' 'Version: 1' 'Architecture: all' 'Maintainer: Kim' \
  'Description: saves' 'Conffiles:' " $PWD/saver.conf $(md5sum < saver.conf | cut -c 1-32)" > status`;

it.runIf(existsSync('/usr/bin/dpkg')).each([
  ['saver.conf', 0],
  ['saver', 1],
])('after a change of %s, the check of a backup program exits with %i', (file, status) => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'package-')));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const script = `${MATCHES_PACKAGE}\n${INSTALL}\necho more >> ${file}\nmatches_package saver`;
  const env = { PATH: '/usr/bin:/bin', DPKG_ADMINDIR: cwd };
  expect(spawnSync('sh', ['-c', script], { cwd, env }).status).toBe(status);
});
