/** Tests that neither a double click nor a default starts what the operator has not selected. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { NEXT_ACTION } from '../../renderer/src/screens/run/texts.ts';
import { SERVER } from '../../renderer/src/screens/start/target/texts.ts';
import { OUTAGE, START } from '../../renderer/src/screens/start/texts.ts';
import { SYSTEM } from '../../renderer/src/screens/system/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder } from '../support/command-folder.ts';
import { typeHere } from '../support/drive-console.ts';
import { launchConsole } from '../support/electron.ts';
import { sendWords } from '../support/fill-in.ts';
import { goTo } from '../support/go-to.ts';
import { takePictures } from '../support/look.ts';
import { enterToHide, pressToShow } from '../support/press-once.ts';
import { openLab, step } from '../support/run-lab.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';

const PASSPHRASE = 'four gulls on the mast';

it('does not run the next step with the second click of a double click', { timeout: 240_000 }, async () => {
  const lab = openLab();
  const flag = join(lab.folder, 'drained');
  await lab.people.enroll({ name: 'Ines', roles: ['operator'], passphrase: PASSPHRASE });
  const steps = [
    step('assess', 'kind: manual\nconfirm: The queue is stuck.'),
    step('warn', 'kind: manual\nconfirm: The users know.'),
    step('drain', `kind: run\nrun: [touch, ${flag}]\nconfirm_first: true`),
  ];
  await lab.drive(steps.join(''), { mode: 'live', operator: 'ines' });
  await lab.close();
  const opened = await launchConsole({ dataDir: lab.dataDir });
  onTestFinished(() => opened.close());
  const { page } = opened;
  const button = (name: string) => page.getByRole('button', { name });
  // The first answer resumes the run.
  await button(NEXT_ACTION.confirmAsDone).click();
  await page.getByRole('dialog').waitFor();
  await typeHere(page, PASSPHRASE);
  await enterToHide(page, page.getByRole('dialog'));

  await page.getByText('The users know.').first().waitFor();
  await button(NEXT_ACTION.confirmAsDone).click();
  const next = button(NEXT_ACTION.run(3));
  await next.hover();
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  // The engine answers in order, so it would have started the step before this note's dialog has closed.
  await pressToShow(page, 'n', page.getByRole('dialog'));
  await sendWords(page, page.getByRole('dialog'), page.getByRole('dialog').getByRole('textbox'), 'Nothing runs yet');
  expect([await next.isVisible(), existsSync(flag)]).toEqual([true, false]);
  await next.click();
  await expect.poll(() => existsSync(flag)).toBe(true);
});

it('selects no attacked target by default', { timeout: 240_000 }, async () => {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  // No step logs in, so the form opens no connection.
  const places = {
    till: { server: { ssh: 'root@till.invalid' } },
    rota: { site: { kubernetes: 'made-up', namespace: 'rota' } },
  };
  for (const [system, own] of Object.entries(places)) {
    const text = runbookText(`${system}-restore`, [{ id: 'look', kind: 'manual', confirm: 'It is up.' }], { system });
    const folder = writeSystem(join(cli.folder, system), { system, title: system, places: own }, { [system]: text });
    await cli.run('runbook', 'add', folder, '--link');
  }
  const opened = await launchConsole({ dataDir: cli.data });
  onTestFinished(() => opened.close());
  const { page } = opened;
  const openForm = async (system: string): Promise<void> => {
    await goTo(page, 'Systems');
    await page.getByRole('button', { name: system, exact: true }).click();
    await page.getByRole('button', { name: SYSTEM.recover }).click();
  };
  const attack = page.getByLabel(START.isAttack, { exact: true });

  await openForm('Till');
  const original = page.getByRole('radio', { name: SERVER.options('server', 1)[0].label });
  await expect.poll(() => original.isChecked()).toBe(true);
  await attack.click();
  await page.getByLabel(SERVER.address('till.invalid')).waitFor();
  expect(await original.isChecked()).toBe(false);

  await openForm('Rota');
  await attack.click();
  await page.getByRole('button', { name: OUTAGE.ago(1800) }).click();
  const site = 'kubernetes://made-up';
  await page.getByText(SERVER.needChoice(site)).waitFor();
  await takePictures(opened, join(ROOT, 'screenshots', 'safeguards'), 'attacked');
  await page.getByLabel(SERVER.attacked(site)).click();
  await page.getByText(SERVER.needChoice(site)).waitFor({ state: 'detached' });
});
