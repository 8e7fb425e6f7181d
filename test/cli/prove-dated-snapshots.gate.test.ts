// @needs restic
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { commandFolder } from '../support/command-folder.ts';
import { resticInitStandIn } from '../support/restic.ts';

it('groups restic snapshots with dated names as one backup, and never pins a runbook to one', async () => {
  const env = { PATH: process.env['PATH'] ?? '', RESTIC_PASSWORD: 'the lamp is lit' };
  const cli = commandFolder(env);
  onTestFinished(() => cli.remove());
  const restic = (args: string[], input = '') =>
    execFileSync('restic', ['--no-cache', '-r', 'repo', ...args], { cwd: cli.folder, env, input });
  resticInitStandIn(join(cli.folder, 'repo'), env.RESTIC_PASSWORD);
  for (const day of [1, 2]) restic(['backup', '--stdin', `--stdin-filename=db-2026-04-0${day}.csv`], 'lamp,1');
  const save = ['prove', 'repo', '--save', '--no-rehearse', '--name', 'db'];
  const file = join(cli.folder, 'db.runbook.md');
  expect((await cli.run(...save, '--stanza', '/db-2026-04-02.csv')).stderr).toContain('changes with the date');
  expect(existsSync(file)).toBe(false);
  expect((await cli.run(...save)).stdout).toContain('1 older backup');
  expect(readFileSync(join(cli.folder, 'db.system.yaml'), 'utf8')).not.toMatch(/db-2026|stanza|--path/u);
});
