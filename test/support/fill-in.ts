/** Fills in the app's forms using only the keyboard. */
import type { Locator, Page } from 'playwright';
import { expect } from 'vitest';
import { tabTo } from './drive-console.ts';
import { TEXTS } from './texts.ts';
import { ENROL } from '../../renderer/src/screens/people/texts.ts';
import { awaitEnterReady, enterToHide, enterToShow } from './press-once.ts';

/** Replaces a field's content. Also works for passphrase and secret fields. */
export async function write(page: Page, field: Locator, text: string): Promise<void> {
  await tabTo(page, field);
  await page.keyboard.press('Control+a');
  // Each keystroke triggers a re-render without a GPU, so only the last few characters are typed individually.
  const letters = Array.from(text);
  if (letters.length > 3) await page.keyboard.insertText(letters.slice(0, -3).join(''));
  await page.keyboard.type(letters.slice(-3).join(''));
  await expect.poll(() => field.inputValue()).toBe(text);
}

/** Steps through a closed dropdown until the selected option starts with `words`. */
export async function pick(page: Page, list: Locator, words: string): Promise<void> {
  await tabTo(page, list);
  const shown = (): Promise<string> => list.locator('option:checked').innerText();
  const options = await list.locator('option').count();
  await page.keyboard.press('Home');
  for (let moves = 0; moves < options && !(await shown()).startsWith(words); moves += 1)
    await page.keyboard.press('ArrowDown');
  expect(await shown()).toContain(words);
}

/** Selects a radio button by its label. */
export async function choose(page: Page, group: Locator, words: string | RegExp): Promise<void> {
  const wanted = group.locator('.radio', { hasText: words }).locator('input');
  const all = group.locator('input[type=radio]');
  const chosen = group.locator('input[type=radio]:checked');
  // A radio group is a single tab stop: the selected button, or the first one if none is selected.
  await tabTo(page, (await chosen.count()) > 0 ? chosen : all.first());
  await page.keyboard.press('Space');
  for (let moves = 0; moves < 20 && !(await wanted.isChecked()); moves += 1) await page.keyboard.press('ArrowDown');
  expect(await wanted.isChecked()).toBe(true);
}

/** Activates a button other than the primary action. */
export async function press(page: Page, button: Locator): Promise<void> {
  await tabTo(page, button);
  // A primary button ignores Enter just after it has appeared.
  if ((await button.getAttribute('data-primary')) !== null) await awaitEnterReady(page);
  await page.keyboard.press('Enter');
}

/** Fills in a text area and submits it with Ctrl+Enter. */
export async function sendWords(page: Page, box: Locator, field: Locator, words: string): Promise<void> {
  await write(page, field, words);
  await awaitEnterReady(page);
  await page.keyboard.press('Control+Enter');
  await box.waitFor({ state: 'hidden' });
}

/** Selects an item from the More menu at the end of the action bar. */
export async function more(page: Page, item: string): Promise<void> {
  await press(page, page.locator('.actions').getByRole('button', { name: 'More' }));
  const entry = page.getByRole('menuitem', { name: item });
  await entry.waitFor();
  const focused = (): Promise<boolean> => entry.evaluate((element) => element === document.activeElement);
  for (let moves = 0; moves < 20 && !(await focused()); moves += 1) await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Enter');
}

/** Moves the selection to the check with this title. */
export async function selectCheck(page: Page, title: string): Promise<void> {
  await tabTo(page, page.locator('[data-primary]'));
  const shown = page.locator('.detail h3');
  for (let moves = 0; moves < 20; moves += 1) await page.keyboard.press('k');
  for (let moves = 0; moves < 20 && (await shown.innerText()) !== title; moves += 1) await page.keyboard.press('j');
  expect(await shown.innerText()).toBe(title);
}

export interface Enrolment {
  name: string;
  roles: string;
  passphrase: string;
}

/** Enrolls a person. The People tab must be open. */
export async function enrol(page: Page, person: Enrolment): Promise<void> {
  const dialog = page.getByRole('dialog');
  await enterToShow(page, dialog);
  await write(page, dialog.getByLabel('Name', { exact: true }), person.name);
  await dialog.getByRole('checkbox', { name: 'operator', exact: true }).press('Space'); // Checked by default.
  await write(page, dialog.getByLabel(ENROL.otherRoles), person.roles);
  await write(page, dialog.getByLabel(TEXTS.newPassphrase), person.passphrase);
  await write(page, dialog.getByLabel(TEXTS.repeatPassphrase), person.passphrase);
  await enterToHide(page, dialog);
  await page.getByRole('cell', { name: person.name, exact: true }).waitFor();
}
