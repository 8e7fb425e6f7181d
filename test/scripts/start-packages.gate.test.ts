import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';

it.each([
  { file: 'working.tgz', program: 'true', status: 0, released: ['working.tgz'] },
  { file: 'broken.tgz', program: '[ "$1" != demo ] || exit 7', status: 7, released: [] },
  { file: 'unknown.dmg', program: 'true', status: 1, released: [] },
])('$file is only released if its demo has passed', ({ file, program, status, released }) => {
  const cwd = mkdtempSync(join(tmpdir(), 'blackstart-release-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  mkdirSync(join(cwd, 'package'));
  writeFileSync(
    join(cwd, 'package/package.json'),
    JSON.stringify({ name: 'blackstart', version: '1.0.0', bin: 'cli' }),
  );
  writeFileSync(join(cwd, 'package/cli'), `#!/bin/sh\n${program}\n`);
  execFileSync('tar', ['-czf', file, 'package'], { cwd });
  const env = { PATH: process.env['PATH'], HOME: cwd, npm_config_offline: 'true', npm_config_update_notifier: 'false' };
  const result = spawnSync('sh', [join(ROOT, 'scripts/start-packages.sh'), 'started', file], { cwd, env });
  expect(result.status, String(result.stderr)).toBe(status);
  expect(readdirSync(join(cwd, 'started'))).toEqual(released);
});
