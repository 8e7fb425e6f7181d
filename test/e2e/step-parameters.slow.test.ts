/** A live step asks for its blank beside the previous step's output, and then takes one Enter. */
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { NOT_READ_ONLY } from '../../electron/contract/run/command-prompts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { typeHere } from '../support/drive-console.ts';
import { launchConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { enterToHide, enterToShow, pressEnter } from '../support/press-once.ts';
import { openLab, step } from '../support/run-lab.ts';

const PICTURES = join(ROOT, 'screenshots', 'step-parameters');
const PASSPHRASE = 'ines ines ines';
const FRONT = `params:
  backup: { type: string, prompt: Backup ID, at_step: true, example: '1707955200000' }
  zone: { type: string, prompt: Zone, at_step: true }`;
const BODY =
  step('list', "kind: run\nrun: [printf, '%s\\n', '1799280000000  yesterday', '1799193600000  two days ago']") +
  step(
    'load',
    "kind: run\nrun: [touch, '{{runbook_dir}}/{{backup}}-{{zone}}']\nconfirm_first: true",
    'Note the ID of the last good backup from the list.',
  );

it('takes the values and the confirmation from the keyboard', async () => {
  const lab = openLab();
  await lab.people.enroll({ name: 'Ines', roles: ['operator'], passphrase: PASSPHRASE });
  await lab.drive(BODY, { front: FRONT, mode: 'live', operator: 'ines' });
  await lab.close();
  const opened = await launchConsole({ dataDir: lab.dataDir });
  onTestFinished(() => opened.close());
  const { page } = opened;
  mkdirSync(PICTURES, { recursive: true });
  const look = async (name: string): Promise<void> => {
    await takePictures(opened, PICTURES, name);
    await expectAccessible(page, name);
  };

  await page.locator('.watched').getByText('yesterday').waitFor();
  await look('blank');
  await page.getByLabel('Backup ID').and(page.locator(':focus')).waitFor();
  await page.keyboard.type('1799280000000');
  await enterToShow(page, page.getByRole('dialog'));
  await typeHere(page, PASSPHRASE);
  await enterToHide(page, page.getByRole('dialog'));
  await page.getByLabel('Zone').and(page.locator(':focus')).waitFor();
  await page.keyboard.type('north');
  await enterToShow(page, page.getByText(NOT_READ_ONLY));
  await look('confirm');
  const loaded = join(lab.folder, 'books', '1799280000000-north');
  expect(await page.locator('.now-step').innerText()).not.toContain('undone');
  expect(existsSync(loaded)).toBe(false);
  await pressEnter(page);
  await expect.poll(() => existsSync(loaded)).toBe(true);
  expect(opened.complaints).toEqual([]);
});
