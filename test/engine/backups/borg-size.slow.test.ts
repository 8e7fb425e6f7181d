// @needs borg
import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readRecordedSize } from '../../../electron/engine/backups/formats/borg/borg.ts';
import { commandFolder } from '../../support/command-folder.ts';

it('takes the size of a large archive from its metadata, and leaves a small one to its listing', async () => {
  const { folder: cwd, remove } = commandFolder();
  onTestFinished(remove);
  mkdirSync(join(cwd, 'mail'));
  for (let index = 0; index < 10_000; index += 1) writeFileSync(join(cwd, 'mail', `${index}`), `${index}`.padEnd(2000));
  const env = { ...process.env, BORG_BASE_DIR: cwd, BORG_REPO: 'repo' };
  execFileSync('sh', ['-ec', 'borg init -e none; borg create ::large mail; borg create ::small mail/1'], { cwd, env });
  const print = (args: readonly string[]): AsyncIterable<Buffer> =>
    spawn('borg', args, { cwd, env, stdio: ['ignore', 'pipe', 'ignore'] }).stdout;
  const size = await readRecordedSize(print, join(cwd, 'repo'), '::large');
  expect(size).toBeGreaterThanOrEqual(20e6);
  expect(size).toBeLessThan(23e6);
  expect(await readRecordedSize(print, join(cwd, 'repo'), '::small')).toBeNull();
});
