/** Finishes a live recovery in the window, by keyboard, after it failed in a terminal. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { primaryLabel, stepHeading, tabTo, typeHere } from '../support/drive-console.ts';
import { launchConsole } from '../support/electron.ts';
import { choose, write } from '../support/fill-in.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { finish, openLab, step } from '../support/run-lab.ts';
import { TEXTS } from '../support/texts.ts';
import { END } from '../../renderer/src/screens/completion/texts.ts';
import { APPROVAL } from '../../renderer/src/screens/run/dialogs/texts.ts';
import { NO_RETURN } from '../../renderer/src/screens/run/dialogs/texts.ts';
import { enterToHide, enterToShow, pressEnter, pressToShow } from '../support/press-once.ts';

const PICTURES = join(ROOT, 'screenshots', 'resumed');
const INES = { name: 'Ines Moreau', roles: ['operator'], passphrase: 'nine boats in the fog' };
const PER = { name: 'Per Lind', roles: ['head-of-it'], passphrase: 'seven lamps along the pier' };

it('resumes a recovery from the terminal with the corrected runbook, and shows what is approved', async () => {
  const lab = openLab();
  for (const person of [INES, PER]) await lab.people.enroll(person);
  const members = join(lab.folder, 'members.csv');
  const bookWith = (list: string): string =>
    step(
      'site',
      'kind: decide\nas: site\nquestion: Which server takes over?\noptions: { north: { label: The one in the north }, south: { label: The one in the south } }',
    ) +
    step('fetch', `kind: run\nrun: [cat, '${list}']`) +
    step('unlock', `kind: run\nstdin: { secret: door }\nrun: [grep, -x, 'blue door']`) +
    step('agree', 'kind: approve\nby: [head-of-it]\nquorum: 1\nnot_self: true') +
    step(
      'serve',
      'kind: run\nrun: [sh, -c, "echo $$ > {{run_dir}}/pid; exec sleep 60"]\nbackground: { stop: [sh, -c, "kill $(cat {{run_dir}}/pid)"] }\nwait_until: { run: [cat, "{{run_dir}}/pid"], every: 1s, within: 20s }',
    ) +
    step(
      'wipe',
      `kind: run\npoint_of_no_return: true\nmodes: { rehearsal: simulate }\nrun: [rm, '${members}']`,
      'The old list is gone afterwards.',
    );
  const front =
    'roles: { operator: { min: 1 }, head-of-it: { approves: true } }\nsecrets: { door: { sources: [prompt], prompt: The word for the door } }';
  await lab.drive(bookWith(`${members}.old`), {
    front,
    mode: 'live',
    operator: 'ines-moreau',
    answers: { decisions: { site: 'north' } },
  });
  // An exercise that started later must not take priority over the live run.
  await finish(
    lab,
    await lab.runs.start(
      {
        id: lab.write(step('look', 'kind: manual\nconfirm: The drill is over.'), '', 'drill'),
        mode: 'rehearsal',
        params: {},
      },
      'auto',
    ),
  );
  await lab.close();
  writeFileSync(members, 'Ada,Brigitte,Chen\n');
  lab.write(bookWith(members), front);

  const opened = await launchConsole({ dataDir: lab.dataDir });
  onTestFinished(() => opened.close());
  const { page } = opened;
  mkdirSync(PICTURES, { recursive: true });
  const look = async (name: string): Promise<void> => {
    await takePictures(opened, PICTURES, name);
    await expectAccessible(page, name);
  };
  const dialog = page.getByRole('dialog');
  await expect.poll(() => primaryLabel(page)).toBe('Retry');
  expect(await page.locator('.said').innerText()).toContain('No such file or directory');
  await look('failed');

  await enterToShow(page, dialog);
  await dialog.getByText('2 Step fetch').waitFor();
  const passphrase = dialog.getByLabel(TEXTS.passphrase);
  // The required field must already have focus, because letters typed outside a field act as shortcuts.
  await expect.poll(() => passphrase.evaluate((field) => field === document.activeElement)).toBe(true);
  await choose(page, dialog, 'Use the new version');
  await write(page, passphrase, PER.passphrase);
  await enterToShow(page, dialog.locator('.wrong'));
  await look('wrong-passphrase');
  await write(page, passphrase, INES.passphrase);
  await enterToHide(page, dialog);
  // Enter a wrong value first. The program rejects it, and the prompt is shown again.
  const word = page.locator('.ask textarea');
  await pressEnter(page, 'Run step 3');
  await word.waitFor();
  await typeHere(page, 'blue dor');
  await pressEnter(page);
  await expect.poll(() => primaryLabel(page)).toBe('Retry');
  await page.getByText('The word for the door. Press').waitFor();
  await pressToShow(page, 'r', word);
  await typeHere(page, 'blue door');
  await pressEnter(page);
  await expect.poll(() => primaryLabel(page)).toMatch(/^Approve/u);
  expect(await page.locator('.line-step', { hasText: 'Step fetch' }).locator('.sr').first().textContent()).toContain(
    'Done',
  );

  await page.keyboard.press('Control+h');
  await page.getByRole('heading', { name: 'Open incident: Recovery of Test' }).waitFor();
  await enterToShow(page, page.locator('.step-head'));
  expect(await stepHeading(page)).toContain('Step agree');

  const form = page.locator('.ask');
  await form.getByText('The one in the north').waitFor();
  await form.getByText(APPROVAL.cannotBeUndone, { exact: true }).waitFor();
  await form.getByText(`rm ${members}`).waitFor();
  await look('approve');
  const own = form.getByLabel(APPROVAL.passphrase);
  await tabTo(page, own);
  await page.keyboard.type(PER.passphrase);
  await enterToHide(page, own);

  await pressEnter(page, 'Run step 5');
  await expect.poll(() => stepHeading(page)).toContain('Step wipe');
  await page.getByLabel(NO_RETURN.confirm('wipe')).and(page.locator(':focus')).waitFor();
  // A single Enter immediately after the last letter must be accepted.
  await typeHere(page, 'wipe');
  await page.keyboard.press('Enter');
  await expect.poll(() => primaryLabel(page)).toBe(END.close);
  const left = page.getByText('A service started by this recovery is still running.').locator('..');
  const [, pid = ''] = /PID (\d+)/u.exec(await left.innerText()) ?? [];
  onTestFinished(() => {
    process.kill(Number(pid));
  });
  expect(await left.innerText()).toContain('/pid)');
  await look('end');
  expect(opened.complaints).toEqual([]);
});
