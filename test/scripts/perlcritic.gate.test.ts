// @needs perlcritic
/** Lints the programs that run on a target, and checks that a minimal Debian can run the merge program. */
import { execFileSync, spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { PROGRAM } from '../../electron/engine/platforms/server/merge/program.ts';
import { ROOT } from '../../scripts/places.mjs';

const cwd = join(ROOT, 'electron/engine/platforms/server/merge');

it('finds nothing in the merge program', () => {
  const files = globSync('**/*.p[lm]', { cwd });
  expect(files.toSorted()).toEqual(Object.keys(PROGRAM).toSorted());
  const { status, stdout } = spawnSync('perlcritic', ['--quiet', ...files], { cwd, encoding: 'utf8' });
  expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
});

it('finds nothing in the programs that restore a backup', () => {
  const files = globSync('../../../backups/**/*.pl', { cwd });
  expect(files.length).toBeGreaterThan(2);
  const { status, stdout } = spawnSync('perlcritic', ['--quiet', ...files], { cwd, encoding: 'utf8' });
  expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
});

it('uses only the modules of perl-base', () => {
  const base = execFileSync('dpkg-query', ['--listfiles', 'perl-base'], { encoding: 'utf8' });
  const used = Object.values(PROGRAM).flatMap((code) => code.match(/(?<=^use )(?!v5|Merge::)[\w:]+/gmu) ?? []);
  expect(used).toContain('List::Util');
  expect(used.filter((name) => !base.includes(`/perl-base/${name.replaceAll('::', '/')}.pm\n`))).toEqual([]);
});
