/** Takes screenshots at both sizes and in both themes, and runs axe accessibility checks. */
import { AxeBuilder } from '@axe-core/playwright';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { expect } from 'vitest';
import { SIZES, type LaunchedConsole } from './electron.ts';

export const wantsPictures = process.env['BLACKSTART_PICTURES'] !== undefined;

type Theme = 'light' | 'dark';
const THEMES: readonly Theme[] = ['light', 'dark'];

export async function setTheme(page: Page, theme: Theme): Promise<void> {
  await page.evaluate(`document.documentElement.dataset.theme = ${JSON.stringify(theme)}`);
}

/** A window that was closed and reopened has a new page object. */
type Looked = Pick<LaunchedConsole, 'app' | 'page'>;

export async function resize({ app, page }: Looked, width: number, height: number): Promise<void> {
  if (await page.evaluate(`innerWidth === ${width} && innerHeight === ${height}`)) return;
  await app.evaluate(
    ({ BrowserWindow }, size) => {
      BrowserWindow.getAllWindows()[0]?.setContentSize(size.width, size.height);
    },
    { width, height },
  );
  await expect.poll(() => page.evaluate('innerWidth')).toBe(width);
}

/** Like `resize`, but for the window that shows `page` instead of the first window. */
export async function resizeWindow(
  app: LaunchedConsole['app'],
  page: Page,
  width: number,
  height: number,
): Promise<void> {
  const window = await app.browserWindow(page);
  await window.evaluate(
    (shown: { setContentSize(width: number, height: number): void }, size) => {
      shown.setContentSize(size.width, size.height);
    },
    { width, height },
  );
  await expect.poll(() => page.evaluate('innerWidth')).toBe(width);
}

/** Writes `FOLDER/NAME-THEME-WIDTH.png` if BLACKSTART_PICTURES is set. Leaves the window at its smallest size. */
export async function takePictures(looked: Looked, folder: string, name: string): Promise<void> {
  if (!wantsPictures) return resize(looked, SIZES[0].width, SIZES[0].height);
  for (const { width, height } of [...SIZES].sort((a, b) => b.width - a.width)) {
    await resize(looked, width, height);
    for (const theme of THEMES) {
      await setTheme(looked.page, theme);
      await looked.page.screenshot({ path: join(folder, `${name}-${theme}-${width}.png`), animations: 'disabled' });
    }
  }
}

/** Themes only change colours, so the other rules are checked in just one theme. */
const COLOUR_RULES = ['color-contrast', 'link-in-text-block'];

/**
 * Asserts that axe finds no violations on the current screen in either theme. A report's iframe cannot run scripts, so
 * it can be excluded.
 */
export async function expectAccessible(
  page: Page,
  name: string,
  { iframes = true }: { iframes?: boolean } = {},
): Promise<void> {
  for (const theme of THEMES) {
    await setTheme(page, theme);
    // By default, AxeBuilder injects 1.4 MB of source into the page twice per scan.
    const isLoaded = (!iframes || page.frames().length === 1) && (await page.evaluate(() => 'axe' in window));
    const rules = theme === THEMES[0] ? {} : { runOnly: COLOUR_RULES };
    const { violations } = await new AxeBuilder({ page, ...(isLoaded ? { axeSource: ';' } : {}) })
      .setLegacyMode(true)
      .options({ reporter: 'no-passes', resultTypes: ['violations'], iframes, ...rules })
      .analyze();
    expect
      .soft(
        violations.map(
          ({ id, nodes }) =>
            `${name} ${theme} ${id}: ${nodes.map(({ target, failureSummary }) => `${target.join(' ')} ${failureSummary ?? ''}`).join(' | ')}`,
        ),
      )
      .toEqual([]);
  }
}
