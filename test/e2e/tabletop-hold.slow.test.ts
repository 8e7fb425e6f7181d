/** Plays the built-in scenarios on the facilitator's screen and the projector, from the briefing to the debrief. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { INVITE, PLANNER } from '../../renderer/src/screens/exercises/plan/texts.ts';
import { END, PEOPLE } from '../../renderer/src/screens/tabletop/dialogs/texts.ts';
import { ACTIONS, DEBRIEF, NOTE } from '../../renderer/src/screens/tabletop/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { typeHere } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole, SIZES } from '../support/electron.ts';
import { more } from '../support/fill-in.ts';
import { goTo } from '../support/go-to.ts';
import { expectAccessible, resizeWindow, setTheme } from '../support/look.ts';
import { expectNothingCut } from '../support/projector.ts';
import { enterToHide, enterToShow, pressEnter, pressToShow } from '../support/press-once.ts';

const pictures = join(ROOT, 'screenshots', 'tabletop-hold');

describe('a built-in scenario', { timeout: 400_000 }, () => {
  let dataDir: string;
  let opened: LaunchedConsole;
  let page: Page;
  let wall: Page | undefined;

  beforeAll(async () => {
    mkdirSync(pictures, { recursive: true });
    dataDir = mkdtempSync(join(tmpdir(), 'blackstart-hold-'));
    opened = await launchConsole({ dataDir });
    page = opened.page;
  });
  afterAll(async () => {
    await opened.close();
    rmSync(dataDir, { recursive: true, force: true });
  });

  async function look(which: Page, name: string): Promise<void> {
    if (process.env['BLACKSTART_PICTURES'] !== undefined)
      for (const { width, height } of SIZES.toReversed()) {
        await resizeWindow(opened.app, which, width, height);
        await setTheme(which, width === SIZES[0].width ? 'dark' : 'light');
        await which.screenshot({ path: join(pictures, `${name}-${width}.png`), animations: 'disabled' });
      }
    await expectAccessible(which, name, { iframes: false });
  }

  /** @returns the projector window */
  async function start(scenario: string): Promise<Page> {
    await goTo(page, 'Exercises');
    await page.locator(`.scenario-choice input[value="${scenario}"]`).check({ force: true });
    await page.getByRole('button', { name: PLANNER.plan }).click();
    await page.getByLabel(INVITE.facilitator).fill('Ruth Adeyemi');
    await page.getByLabel(INVITE.people).fill('Kim Lee, IT\nPaul Okafor, legal');
    await page.getByRole('button', { name: INVITE.start }).click();
    await page.locator('.inj').waitFor();
    const coming = wall ?? opened.app.waitForEvent('window');
    await page.keyboard.press('w');
    wall = await coming;
    await wall.getByText('Situation').waitFor();
    return wall;
  }

  async function announce(number: number): Promise<void> {
    await pressToShow(page, 'f', page.getByRole('heading', { level: 1, name: new RegExp(`^${number}\\s`, 'u') }));
  }

  async function note(key: string, words: string, owner?: string): Promise<void> {
    await pressToShow(page, key, page.locator('.note-field input:focus'));
    await typeHere(page, words);
    if (owner !== undefined) {
      await page.getByLabel(NOTE.owner.label).fill(owner);
      await page.getByLabel(NOTE.due.label).fill('2027-02-01');
    }
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: NOTE.save }).waitFor({ state: 'hidden' });
    await page.locator('main .log').getByText(words).waitFor();
  }

  it('runs from its story to its report', async () => {
    const projector = await start('ransomware');
    await look(page, 'story');
    await look(projector, 'opening');
    await more(page, ACTIONS.printSheet);
    await page.frameLocator('iframe').getByText('Paul Okafor').waitFor();
    await look(page, 'sheet');
    await page.keyboard.press('Escape');
    await pressToShow(page, 'r', page.getByRole('dialog'));
    await page.getByRole('button', { name: PEOPLE.named(PEOPLE.didNotCome(true), 'Paul Okafor') }).click();
    await page.getByRole('cell', { name: 'absent', exact: true }).waitFor();
    await page.keyboard.press('Escape');
    await announce(1);
    await note('n', 'Kim leads');
    await note('d', 'Unplug every server');
    await look(page, 'inject');
    await announce(2);
    expect(await page.locator('main').innerText()).not.toContain('Kim leads');
    await pressToShow(page, 'j', page.getByRole('button', { name: ACTIONS.announce }));
    await pressToShow(page, 'e', page.getByRole('dialog'));
    await look(page, 'edit');
    await page.getByLabel('Title', { exact: true }).fill('The key is in the safe');
    await page.getByRole('button', { name: 'Save inject' }).click();
    await page.getByRole('heading', { level: 1, name: 'The key is in the safe' }).waitFor();
    await pressToShow(page, 'b', page.getByText(DEBRIEF.rate));
    await page.getByRole('button', { name: 'Not met' }).first().click();
    await page.locator('.objective input').fill('Nobody took charge');
    await page.getByRole('button', { name: 'Met', exact: true }).nth(1).click();
    await expect.poll(() => page.locator('.objective input').count()).toBe(2);
    await note('s', 'The offline disk was found');
    await note('l', 'Print the phone list', 'Kim Lee');
    await projector.getByText('Kim Lee, due 2027-02-01').waitFor();
    expect(await projector.locator('body').innerText()).not.toMatch(/Kim leads|in the safe|Nobody took charge/u);
    await expectNothingCut(opened.app, projector);
    await look(page, 'debrief');
    await look(projector, 'debrief-projector');
    await enterToShow(page, page.getByRole('alertdialog'));
    await page.getByLabel(END.confirm).fill('end');
    await enterToHide(page, page.getByRole('alertdialog'));
    await pressEnter(page, ACTIONS.openReport);
    await page.frameLocator('iframe').getByText('Nobody took charge').first().waitFor();
    expect(opened.complaints).toEqual([]);
  });

  it.each(['ransomware', 'region-lost', 'administrator-gone', 'supplier-down'])(
    'fits on one page of the projector, inject by inject: %s',
    async (scenario) => {
      const projector = await start(scenario);
      const count = Number(/of (\d+) announced/u.exec(await page.locator('.inj').innerText())?.[1]);
      expect(count).toBeGreaterThan(3);
      for (let number = 0; number <= count; number += 1) {
        if (number > 0) {
          await announce(number);
          const title = (await page.locator('main h1').innerText()).replace(/^\d+\s/u, '');
          await projector.getByRole('heading', { name: title }).waitFor();
        }
        await expectNothingCut(opened.app, projector);
        expect(await projector.locator('.turn').count()).toBe(0);
        if (process.env['BLACKSTART_PICTURES'] !== undefined) {
          const length = (await projector.locator('.inject').innerText()).length;
          await projector.screenshot({ path: join(pictures, `fit-${length}-${scenario}-${number}.png`) });
        }
      }
    },
  );
});
