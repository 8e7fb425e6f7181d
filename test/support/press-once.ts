/** Presses a key once, when the window is ready for it. Nothing is repeated, so a key that the window drops fails the test. */
import type { Locator, Page } from 'playwright';
import { expect, vi } from 'vitest';

const WAIT = { timeout: 60_000, interval: 100 };
const READY = 'Enter runs: ';

/** Names the action that Enter would run, or the reason why there is none. */
function describeEnter(page: Page): Promise<string> {
  return page.evaluate((ready) => {
    const primary = [...document.querySelectorAll('[data-primary]')].at(-1);
    const own = document.activeElement?.closest('button:not([data-primary]), a, summary, select, [role=menu]');
    if (own != null) return `The focused element takes Enter: ${own.textContent}`;
    if (!document.documentElement.hasAttribute('data-enter-ready'))
      return `No action is ready: ${primary?.parentElement?.textContent ?? ''}`;
    return `${ready}${primary?.textContent.trim() ?? ''}`;
  }, READY);
}

export async function isEnterReady(page: Page): Promise<boolean> {
  return (await describeEnter(page)).startsWith(READY);
}

/** @param label The start of the action's label. Pass it if the previous action may still be shown. */
export async function awaitEnterReady(page: Page, label = ''): Promise<void> {
  await vi.waitFor(async () => {
    const state = await describeEnter(page);
    if (!state.startsWith(READY + label)) throw new Error(`Expected "${READY}${label}", but found "${state}"`);
  }, WAIT);
}

/** Runs the primary action. The caller must wait for its effect before the next key. */
export async function pressEnter(page: Page, label?: string): Promise<void> {
  await awaitEnterReady(page, label);
  await page.keyboard.press('Enter');
}

export async function enterToShow(page: Page, result: Locator): Promise<void> {
  await awaitEnterReady(page);
  expect(await result.isVisible(), 'The result is shown before Enter is pressed').toBe(false);
  await pressToShow(page, 'Enter', result);
}

export async function enterToHide(page: Page, shown: Locator): Promise<void> {
  await shown.waitFor();
  await pressEnter(page);
  await shown.waitFor({ state: 'hidden' });
}

export async function pressToShow(page: Page, key: string, result: Locator): Promise<void> {
  await page.keyboard.press(key);
  await result.waitFor();
}

/** Answers a prompt of a run with Enter, unless a parallel step replaces it first, and waits until it is gone. */
export async function answerPrompt(page: Page, isGone: () => Promise<boolean>, wait = WAIT): Promise<void> {
  await vi.waitUntil(async () => (await isEnterReady(page)) || isGone(), wait);
  if (await isGone()) return;
  await page.keyboard.press('Enter');
  await vi.waitUntil(isGone, wait);
}
