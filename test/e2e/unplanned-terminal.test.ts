// @long variant of test/cli/unplanned-terminal.test.ts
/** Tests the operator's ad-hoc terminal in the window, with a real shell. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { TERMINAL, TOOLS } from '../../renderer/src/screens/run/unplanned/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder } from '../support/command-folder.ts';
import { primaryLabel } from '../support/drive-console.ts';
import { launchConsole } from '../support/electron.ts';
import { write } from '../support/fill-in.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { filesWith } from '../support/secret-traces.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { TEXTS } from '../support/texts.ts';
import { enterToHide, enterToShow, pressToShow } from '../support/press-once.ts';

const PASSPHRASE = 'kim opens a terminal';
const pictures = join(ROOT, 'screenshots', 'terminal');

it('accepts all keystrokes and pasted text, and stays open behind the run', { timeout: 400_000 }, async () => {
  mkdirSync(pictures, { recursive: true });
  const cli = commandFolder({ PASSPHRASE });
  onTestFinished(() => cli.remove());
  const steps = ['first', 'second', 'third'].map((id) => ({ id, kind: 'manual', confirm: 'Is it so?' }));
  const whole = runbookText('whole', steps);
  const books = ['--runbooks', writeSystem(join(cli.folder, 'shop'), {}, { whole })];
  const anyway = ['--acknowledge-unsigned', 'A test', '--proceed-not-ready', 'A test'];
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSPHRASE');
  await cli.run('run', 'whole', '--mode', 'live', '--operator', 'Kim', ...anyway, ...books);
  const opened = await launchConsole({ dataDir: cli.data, env: { HOME: cli.folder } });
  onTestFinished(() => opened.close());
  const { page } = opened;
  const dialog = page.getByRole('dialog');
  const shows = (words: string | RegExp) => dialog.locator('.xterm-rows', { hasText: words }).waitFor();
  await expect.poll(() => primaryLabel(page), { timeout: 90_000 }).toMatch(/^Confirm/u);
  await enterToShow(page, dialog.getByLabel(TEXTS.passphrase));
  await write(page, dialog.getByLabel(TEXTS.passphrase), PASSPHRASE);
  await enterToHide(page, dialog);
  await pressToShow(page, 'x', dialog);
  await dialog.getByRole('button', { name: TERMINAL.open }).click();
  await shows(/[#$]\s*$/u);
  await page.keyboard.type('stty size; printf "%0108d" 7; ls -d /us');
  for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
  await shows(/24 108.*07\/usr\//u);
  await opened.app.evaluate(({ clipboard }) => clipboard.writeText('echo pasted-$((6 * 7))'));
  await page.keyboard.press('Control+Shift+V');
  await shows('echo pasted-');
  await page.keyboard.type('; cat -v\n');
  await shows('pasted-42');
  await page.keyboard.press('Escape');
  await shows('^[');
  await page.keyboard.press('Control+C');
  await takePictures(opened, pictures, 'open');
  await expectAccessible(page, 'terminal', { iframes: false });

  await dialog.locator('textarea').press('F6');
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: TOOLS.openTerminal }).click();
  await shows('pasted-42');
  await dialog.getByRole('button', { name: TERMINAL.close }).click();
  await dialog.getByRole('button', { name: TERMINAL.keep }).waitFor();
  await takePictures(opened, pictures, 'closed');
  expect([filesWith(cli.data, 'pasted-'), opened.complaints]).toEqual([[], []]);
});
