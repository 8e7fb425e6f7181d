/** Starts a live recovery of a user-defined system from the start page, in a time zone other than UTC. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { HOME } from '../../renderer/src/screens/home/texts.ts';
import {
  CORRECT_INCIDENT_START,
  MISSING,
  MODES,
  OPERATOR,
  OUTAGE,
  VALUES,
  WARNINGS,
} from '../../renderer/src/screens/start/texts.ts';
import { wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { driveRun, typeHere } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { more, press, write } from '../support/fill-in.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { submitStart } from '../support/start-run.ts';
import { TEXTS } from '../support/texts.ts';
import { enterToHide, enterToShow } from '../support/press-once.ts';

const ZONE = 'Asia/Tokyo';
const PASSPHRASE = 'four words of a kind';
const PARAMS = `params:
  server: { type: host, required: true, prompt: Address of the new server }
  port: { type: int, default: 8080, prompt: Port }
  into: { type: string, default: '{{run_dir}}/pages', prompt: Folder for the pages }
`;
const dataDir = mkdtempSync(join(tmpdir(), 'blackstart-way-in-'));
let opened: LaunchedConsole;
let page: Page;

beforeAll(async () => {
  mkdirSync(join(dataDir, 'runbooks'));
  writeFileSync(
    join(dataDir, 'runbooks', 'wiki.runbook.md'),
    wikiRunbook(`## Restore\n${wikiStep('look', 'kind: manual\nconfirm: It is back.')}`, PARAMS),
  );
  opened = await launchConsole({ dataDir, env: { TZ: ZONE } });
  ({ page } = opened);
});
afterAll(async () => {
  await opened.close();
  rmSync(dataDir, { recursive: true, force: true });
});

const button = async (name: string): Promise<void> => press(page, page.getByRole('button', { name }));
async function look(name: string): Promise<void> {
  await takePictures(opened, join(ROOT, 'screenshots', 'way-in'), name);
  await expectAccessible(page, name, { iframes: false });
}

// Each test depends on the state left by the previous one.
describe('starting a recovery', { timeout: 120_000 }, () => {
  it('lists the user’s own system before the examples', async () => {
    await page.locator('.sys').waitFor();
    expect(await page.locator('.sys .name').allTextContents()).toEqual(['Wiki']);
    await button(HOME.recover([]));
    await button(MODES.live.change); // The only system is already selected.
    await page.locator('.system-picker').waitFor();
    const options = page.getByRole('checkbox');
    await options.first().waitFor();
    expect(await options.count()).toBe(1);
    await typeHere(page, 'gone');
    await expect.poll(() => options.count()).toBeGreaterThan(1);
    await look('what');
    await enterToShow(page, page.getByLabel(OUTAGE.label(null)));
    expect(await page.locator('h1').innerText()).toBe('Recover Wiki');
  });

  it('has no outage time until one is given, and reads the laptop’s own clock', async () => {
    const utc = page.getByLabel(OUTAGE.label(null));
    expect(await utc.inputValue()).toBe('');
    expect(await page.locator('.missing').innerText()).toBe(MISSING.outage);
    await look('when');
    await typeHere(page, '2026-01-02 03:12');
    expect(await utc.inputValue()).toBe('2026-01-01 18:12');
    await write(page, page.getByLabel(OUTAGE.label(ZONE)), '2999-04-25 23:30');
    await expect.poll(() => utc.inputValue()).toBe('');
    await look('time-ahead');
    await button(OUTAGE.ago(1800));
    await page.getByText(OUTAGE.understood(1800)).waitFor();
  });

  it('asks only for the missing parameter, which a rehearsal does not inherit', async () => {
    const server = page.getByLabel('Address of the new server');
    await write(page, server, 'wiki-1.example');
    expect(await page.locator('.params input:visible').count()).toBe(1);
    await page.getByText(VALUES.folded(2, 0, false)).waitFor();
    await button(MODES.rehearsal.instead);
    await page.getByRole('button', { name: MODES.rehearsal.start }).waitFor();
    expect(await server.inputValue()).toBe('');
    await button(MODES.live.instead);
  });

  it('enrols the operator inline, and validates the parameter in which Enter is pressed', async () => {
    await page.getByText(OPERATOR.enrolFirst).waitFor();
    await button(OPERATOR.enrolYourself);
    const dialog = page.getByRole('dialog');
    await write(page, dialog.getByLabel('Name', { exact: true }), 'Nina Vogt');
    await write(page, dialog.getByLabel(TEXTS.newPassphrase), PASSPHRASE);
    await write(page, dialog.getByLabel(TEXTS.repeatPassphrase), PASSPHRASE);
    await enterToHide(page, dialog);
    await write(page, page.getByLabel(TEXTS.passphrase), PASSPHRASE);
    await write(page, page.getByLabel(WARNINGS.whyNotReady), 'No time');
    await write(page, page.getByLabel(WARNINGS.whyUnsigned), 'I wrote it');
    await write(page, page.getByLabel('Address of the new server'), 'no such host');
    await enterToShow(page, page.locator('.missing', { hasText: 'must be a host name' }));
    await look('who');
    await write(page, page.getByLabel('Address of the new server'), 'wiki-2.example');
    await submitStart(page);
  });

  it('says on the start page what is down, and leads back to the run', async () => {
    await page.keyboard.press('Control+h');
    await page.getByRole('heading', { level: 1, name: /^Wiki is down since/u }).waitFor();
    await look('down');
    await enterToShow(page, page.locator('.step-head'));
  });

  it('corrects the outage time, and the report and the start page count from it', async () => {
    await more(page, CORRECT_INCIDENT_START.open);
    const dialog = page.getByRole('dialog');
    await button(OUTAGE.ago(3600));
    await write(page, dialog.getByLabel(CORRECT_INCIDENT_START.reason.label), 'The first alert');
    await look('correct');
    await enterToHide(page, dialog);
    await driveRun(page, { passphrase: '' }, 60_000);
    await button('Open report');
    const report = page.frameLocator('iframe.sheet');
    await report
      .getByText(/by Nina Vogt .*The first alert/u)
      .first()
      .waitFor();
    await report
      .getByText(/wiki-2\.example/u)
      .first()
      .waitFor();
    await page.getByRole('button', { name: CORRECT_INCIDENT_START.open }).waitFor();
    await look('report');
    await page.keyboard.press('Control+h');
    await page
      .locator('.sys')
      .getByText(/, exceeds /u)
      .first()
      .waitFor();
    await look('home');
    expect(opened.complaints).toEqual([]);
  });
});
