/** Tests the window when bubblewrap does not work, and when the window is killed during a run. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { NOT_ISOLATED } from '../../electron/contract/isolation.ts';
import { readProcess } from '../../electron/engine/base/tool/process-table.ts';
import { CHOOSE, CHOSEN, KEEP } from '../../renderer/src/screens/restore-test/texts.ts';
import { MISSING, WARNINGS } from '../../renderer/src/screens/start/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { launchConsole } from '../support/electron.ts';
import { goToProve } from '../support/go-to.ts';
import { takePictures } from '../support/look.ts';
import { answerStart, submitStart } from '../support/start-run.ts';
import { ADD_SYSTEM, ANSWERS, NIGHTLY, SETTINGS } from '../../renderer/src/screens/add-system/texts.ts';
import { pressEnter } from '../support/press-once.ts';

const DUMP =
  '--\n-- PostgreSQL database dump\n--\n\nCREATE TABLE public.t (id integer);\nINSERT INTO public.t VALUES (1);\n\n--\n-- PostgreSQL database dump complete\n--\n\n';

it('rehearses without isolation only after a person has agreed', { timeout: 180_000 }, async () => {
  const { folder, data, write, remove } = commandFolder();
  onTestFinished(remove);
  writeFileSync(join(folder, 'bwrap'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  const opened = await launchConsole({ dataDir: data, env: { PATH: [folder, process.env['PATH']].join(delimiter) } });
  onTestFinished(() => opened.close());
  const { page } = opened;
  const button = (name: string) => page.getByRole('button', { name });
  const look = (name: string) => takePictures(opened, join(ROOT, 'screenshots', 'isolation'), name);
  await goToProve(page);
  await page.getByPlaceholder(CHOOSE.example).fill(write('shop.sql', DUMP));
  await button(CHOOSE.open).click();
  await button(CHOSEN.start).click();
  await page.getByRole('heading', { name: KEEP.checks }).waitFor({ timeout: 60_000 });
  await button('Save as system').click();
  await page.getByLabel(NIGHTLY.offer('')).uncheck();
  await page.getByLabel(SETTINGS.into, { exact: true }).fill(join(folder, 'own'));
  const rehearse = page.getByLabel(ANSWERS.rehearse(true));
  expect(await rehearse.isChecked()).toBe(false);
  await rehearse.check();
  await look('keep');
  await button(ADD_SYSTEM.add).click();
  await page.getByText(NOT_ISOLATED.rehearsal).waitFor({ timeout: 90_000 });
  await look('kept');

  await answerStart(page, { runbook: 'shop-restore', mode: 'rehearsal' });
  await page.getByText(MISSING.isolation).waitFor();
  await look('start');
  await page.getByLabel(WARNINGS.withoutIsolation).check();
  await page.getByText(MISSING.isolation).waitFor({ state: 'detached' });
});

it('stops the running program when the window is killed', { timeout: 120_000 }, async () => {
  const { folder, data, remove } = commandFolder();
  onTestFinished(remove);
  const pidFile = join(folder, 'pid');
  const step = wikiStep('wait', `kind: run\nrun: [sh, -c, 'echo $$ > ${pidFile}; exec sleep 60']`);
  mkdirSync(join(data, 'runbooks'), { recursive: true });
  writeFileSync(join(data, 'runbooks', 'wiki.runbook.md'), wikiRunbook(step));
  const { app, page } = await launchConsole({ dataDir: data });
  const shell = app.process();
  onTestFinished(() => void shell.kill('SIGKILL'));
  await answerStart(page, { runbook: 'wiki-restore', mode: 'rehearsal' });
  await submitStart(page);
  await pressEnter(page, 'Run step 1');
  await expect.poll(() => existsSync(pidFile)).toBe(true);
  const program = (): unknown => readProcess(Number(readFileSync(pidFile, 'utf8')));
  await expect.poll(program).not.toBeNull();
  shell.kill('SIGKILL');
  await expect.poll(program, { timeout: 15_000 }).toBeNull();
});
