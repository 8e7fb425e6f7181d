/** Drives the window using only the keyboard. */
import type { Locator, Page } from 'playwright';
import { vi } from 'vitest';
import { DEMO_PASSPHRASE } from '../../electron/contract/demo.ts';
import { HOME } from '../../renderer/src/screens/home/texts.ts';
import { CHANGE, TOOLS } from '../../renderer/src/screens/run/unplanned/texts.ts';
import { answerPrompt, enterToHide, enterToShow, pressToShow } from './press-once.ts';

const WAIT = { timeout: 60_000, interval: 100 };

/** Presses Tab until the element has focus. */
export async function tabTo(page: Page, target: Locator): Promise<void> {
  // Resolving a locator searches the whole page, so that is only repeated if the element is replaced.
  let element = await target.elementHandle();
  for (let presses = 0; presses < 120; presses += 1) {
    const isFocused = await element?.evaluate((one) => (one.isConnected ? one === document.activeElement : null));
    if (isFocused === true) return element?.dispose();
    if (isFocused === false) await page.keyboard.press('Tab');
    else element = await target.elementHandle();
  }
  throw new Error('Tab never reached the element');
}

/** Returns the label of the topmost primary action, or null if there is none. */
export async function primaryLabel(page: Page): Promise<string | null> {
  return (await page.locator('[data-primary]').allTextContents()).at(-1)?.trim() ?? null;
}

/** Waits until the window has selected its first screen, and no dialog captures the shortcuts. */
export async function awaitScreen(page: Page): Promise<void> {
  await page.locator('main, .bar').first().waitFor();
  await page.locator('.scrim').or(page.getByText(HOME.loading.detail)).first().waitFor({ state: 'detached' });
}

/**
 * Waits for a field to have focus and types into it. A dialog's first field gets focus shortly after the dialog
 * appears, and letters typed earlier act as shortcuts.
 */
export async function typeHere(page: Page, words: string): Promise<void> {
  await vi.waitUntil(
    () =>
      page.evaluate(() => {
        const field = document.activeElement;
        const dialog = [...document.querySelectorAll('[role=dialog], [role=alertdialog]')].at(-1);
        return field?.matches('input, textarea') === true && (dialog === undefined || dialog.contains(field));
      }),
    WAIT,
  );
  await page.keyboard.type(words);
}

/**
 * Opens the command palette and selects the first match. The palette is lazy-loaded and only accepts input once it has
 * loaded.
 */
export async function goAnywhere(page: Page, words: string, label = words): Promise<void> {
  const field = page.getByRole('searchbox', { name: 'Search' });
  await awaitScreen(page);
  await pressToShow(page, 'Control+k', field);
  await typeHere(page, words);
  await vi.waitUntil(
    async () => ((await page.getByRole('menuitem').first().textContent()) ?? '').startsWith(label),
    WAIT,
  );
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Enter');
  await field.waitFor({ state: 'detached' });
}

/** Enters each person's passphrase in turn when the ceremony prompts for it. */
export async function signAll(
  page: Page,
  people: readonly (readonly [name: string, passphrase: string])[],
): Promise<void> {
  for (const [name, passphrase] of people) {
    const field = page.getByLabel(`Blackstart passphrase for ${name}`);
    await field.waitFor();
    await tabTo(page, field);
    await page.keyboard.type(passphrase);
    await enterToHide(page, field);
  }
}

/** Returns an empty string if a dialog is open with no run behind it. */
export async function stepHeading(page: Page): Promise<string> {
  await page
    .locator('.step-head h1, [role=dialog]')
    .first()
    .waitFor({ state: 'attached', timeout: 20_000 })
    .catch(() => null);
  return (await page.locator('.step-head h1').allTextContents())[0] ?? '';
}

interface Prompt {
  /** Identifies the step, its attempt and what it waits for. Empty if the displayed step is not waiting. */
  question: string;
  /** The label of the primary action, or empty if there is none. */
  label: string;
}

export function readPrompt(page: Page): Promise<Prompt> {
  return page.evaluate(() => ({
    question: document.querySelector<HTMLElement>('.now-step')?.dataset['asked'] ?? '',
    label: document.querySelector('[data-primary]')?.textContent.trim() ?? '',
  }));
}

/** Opens the details dialog, and returns the text of the run's context, including what is collapsed. */
export async function readContext(page: Page): Promise<string> {
  const context = page.getByRole('complementary', { name: 'Context' });
  await pressToShow(page, 'v', context);
  const text = await context.textContent();
  await page.keyboard.press('Escape');
  await context.waitFor({ state: 'detached' });
  return text ?? '';
}

/** Opens the details dialog, and returns the number of failures on its timeline. */
export async function countFailuresOnTimeline(page: Page): Promise<number> {
  const timeline = page.locator('.tl');
  await pressToShow(page, 'v', timeline);
  const count = await timeline.locator('.p-failed').count();
  await page.keyboard.press('Escape');
  await timeline.waitFor({ state: 'detached' });
  return count;
}

export interface DriveRunOptions {
  /** Matches the label of the option to select in a decision. Defaults to the first option. */
  decide?: RegExp;
  /** Passphrase of the only person who can approve. */
  passphrase: string;
  /** New value for the parameter that a failed step offers to change. */
  mend?: string;
  /** Stop before taking a primary action that matches this pattern. */
  stopAt?: RegExp;
  /** Called once for each new step heading. */
  onStep?(heading: string): Promise<void>;
}

/** Answers every prompt until the run ends, and returns the step headings that were shown. */
export async function driveRun(page: Page, manners: DriveRunOptions, timeout: number): Promise<string[]> {
  const seen: string[] = [];
  const deadline = Date.now() + timeout;
  while (Date.now() < deadline) {
    const prompt = await readPrompt(page);
    const { label } = prompt;
    if (/^(?:Open report|Close incident)/u.test(label) || manners.stopAt?.test(label) === true) return seen;
    const heading = await stepHeading(page);
    if (heading !== '' && seen.at(-1) !== heading) {
      seen.push(heading);
      await manners.onStep?.(heading);
    }
    await act(page, prompt, manners);
  }
  throw new Error(
    `The run did not end in time; it stands at "${await stepHeading(page)}" with "${(await primaryLabel(page)) ?? 'no action'}"`,
  );
}

async function act(page: Page, { question, label }: Prompt, manners: DriveRunOptions): Promise<void> {
  if (label === '') {
    await vi.waitUntil(async () => (await primaryLabel(page)) !== null, WAIT);
    return;
  }
  if (label.startsWith('Approve')) await type(page, page.locator('.now-step input[type=password]'), manners.passphrase);
  if (label.startsWith(TOOLS.change) && manners.mend !== undefined) return changeValue(page, manners.mend);
  if (label.startsWith('Confirm')) await tickAll(page);
  if (label.startsWith('Decide')) await choose(page, manners.decide);
  if (label.startsWith('Mark as notified'))
    await type(page, page.locator('.ask .reached').getByRole('textbox'), 'Harbour office, Mira');
  // Filling in the form can change the label.
  const isForm = /^(?:Approve|Confirm|Decide|Mark as notified)/u.test(label);
  await answerPrompt(page, async () => {
    const now = await readPrompt(page);
    return now.question !== question || (!isForm && now.label !== label);
  });
}

async function changeValue(page: Page, value: string): Promise<void> {
  const dialog = page.getByRole('dialog');
  await enterToShow(page, dialog);
  await tabTo(page, dialog.getByLabel(CHANGE.now));
  await page.keyboard.press('Control+a');
  await page.keyboard.type(value);
  await type(page, dialog.getByLabel(CHANGE.reason.label), 'The other one was wrong');
  await enterToHide(page, dialog);
}

/** Options that complete the demo the way a user would. */
export const DEMO_DRIVE_OPTIONS = { passphrase: DEMO_PASSPHRASE, mend: 'backup' };

async function tickAll(page: Page): Promise<void> {
  const boxes = page.locator('.ask input[type=checkbox]');
  for (let index = 0; index < (await boxes.count()); index += 1) {
    if (await boxes.nth(index).isChecked()) continue;
    await tabTo(page, boxes.nth(index));
    await page.keyboard.press('Space');
  }
}

async function choose(page: Page, words: RegExp | undefined): Promise<void> {
  const options = page.locator('.ask .radio');
  const wanted = words === undefined ? options.first() : options.filter({ hasText: words }).first();
  await tabTo(page, page.locator('.ask input[type=radio]').first());
  await page.keyboard.press('Space');
  const chosen = (): Promise<boolean> => wanted.locator('input').isChecked();
  for (let moves = 0; moves < 20 && !(await chosen()); moves += 1) await page.keyboard.press('ArrowDown');
}

async function type(page: Page, field: Locator, text: string): Promise<void> {
  if ((await field.inputValue()) === text) return;
  await tabTo(page, field);
  await page.keyboard.type(text);
}
