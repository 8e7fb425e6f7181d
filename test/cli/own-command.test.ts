import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { formatOwnCommand, withDataFolder, rewriteCommandHints } from '../../electron/cli/own-command.ts';
import { callCommand } from '../support/call-command.ts';
import { commandFolder } from '../support/command-folder.ts';
import { ROOT } from '../../scripts/places.mjs';

it('prints commands in the form that works in a source checkout', () => {
  const type = (text: string): string => rewriteCommandHints(text, { env: {}, cwd: join(ROOT, 'docs') });
  expect(type('To see all runs, run: blackstart runs')).toBe('To see all runs, run: npm run -s blackstart -- runs');
  expect(type('For help, run: blackstart --help')).toBe('For help, run: npm run -s blackstart -- --help');
  for (const same of [
    'Usage: blackstart runs [options]',
    'blackstart: There is no run.',
    'npm run -s blackstart -- resume last',
    '/opt/blackstart resume last',
  ])
    expect(type(same)).toBe(same);
});

it('suggests commands for the data folder that was named, and names it once', () => {
  const hint = 'To see all runs, run: blackstart runs';
  expect(withDataFolder(hint, '/my data')).toBe("To see all runs, run: blackstart --data-dir '/my data' runs");
  expect(withDataFolder(hint, undefined)).toBe(hint);
  for (const same of ['Resume it: blackstart resume last --data-dir /d', 'For help, run: blackstart recover --help'])
    expect(withDataFolder(same, '/d')).toBe(same);
});

it('uses the command name if the package is on the PATH, and otherwise its path', () => {
  const folder = mkdtempSync(join(tmpdir(), 'own-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const launcher = join(folder, 'blackstart');
  writeFileSync(launcher, '', { mode: 0o755 });
  expect(formatOwnCommand({ env: { PATH: folder }, cwd: folder }, launcher, ['runs'])).toBe('blackstart runs');
  expect(formatOwnCommand({ env: {}, cwd: folder }, launcher, ['runs'])).toBe(`${launcher} runs`);
});

it('names the data folder of the environment in a suggested command', async () => {
  const { folder, data, remove } = commandFolder();
  onTestFinished(remove);
  const { stdout } = await callCommand({ cwd: folder, env: { BLACKSTART_DATA: data } }, 'runs');
  expect(stdout).toContain(`--data-dir ${data} demo`);
});
