// @needs shellcheck
/** Runs ShellCheck on every shell script of the product and its build. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';

const NO_FINDINGS = { status: 0, output: '' };

function isShellScript(path: string): boolean {
  const file = join(ROOT, path);
  if (!existsSync(file)) return false;
  if (extname(file) !== '') return extname(file) === '.sh';
  return /^#!.*\b(?:ba)?sh\b/u.test(readFileSync(file, 'utf8'));
}

function listScripts(...folders: string[]): string[] {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', ...folders];
  const paths = execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' }).split('\0');
  return paths.filter((path) => path !== '' && isShellScript(path));
}

function shellcheck(...args: string[]): { status: number | null; output: string } {
  const result = spawnSync('shellcheck', ['--norc', '--format=gcc', ...args], { cwd: ROOT, encoding: 'utf8' });
  return { status: result.status, output: result.stdout + result.stderr };
}

it('finds nothing in the scripts of the product and its build', { timeout: 180_000 }, () => {
  const scripts = listScripts('.ci', 'assets', 'electron', 'scripts');
  expect(scripts).toContain('electron/cli/blackstart');
  expect(shellcheck(...scripts)).toEqual(NO_FINDINGS);
});

it('finds nothing in the scripts of the examples, whose steps run them with bash', () => {
  expect(shellcheck('--shell=bash', ...listScripts('runbooks'))).toEqual(NO_FINDINGS);
});
