/**
 * Tests communication and handover in the real window by keyboard: contact cards, update cadence, drafts, files,
 * scannable phone numbers, the handover and the report.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { primaryLabel, stepHeading, tabTo, typeHere } from '../support/drive-console.ts';
import { answerSaveDialogs, launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { enrol, more, pick, press, sendWords, write } from '../support/fill-in.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { CONTACTS } from '../../renderer/src/screens/people/texts.ts';
import { CONTACT, NOTIFY } from '../../renderer/src/screens/run/comms/texts.ts';
import { ABORT, HANDOVER } from '../../renderer/src/screens/run/dialogs/texts.ts';
import { startRun, startTabletop } from '../support/start-run.ts';
import { TEXTS } from '../support/texts.ts';
import { goTo } from '../support/go-to.ts';
import { enterToHide, enterToShow, pressEnter, pressToShow } from '../support/press-once.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'blackstart-comms-'));
const pictures = join(ROOT, 'screenshots', 'comms');
const JONAS = { name: 'Jonas Weidmann', roles: 'operator', passphrase: 'amber buoys drift slowly' };
const RUTH = { name: 'Ruth Adeyemi', roles: 'operator', passphrase: 'copper gulls land softly' };
let opened: LaunchedConsole;
let page: Page;
let dialog: Locator;

beforeAll(async () => {
  mkdirSync(pictures, { recursive: true });
  cpSync(join(ROOT, 'test', 'fixtures', 'comms'), join(dataDir, 'runbooks', 'harbour'), { recursive: true });
  opened = await launchConsole({ dataDir });
  page = opened.page;
  dialog = page.getByRole('dialog');
  await page.getByRole('navigation', { name: 'Main' }).waitFor();
  await answerSaveDialogs(opened.app, dataDir);
});
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') await page.screenshot({ path: join(pictures, 'failure.png') });
});
afterAll(async () => {
  await opened.close();
  rmSync(dataDir, { recursive: true, force: true });
});

async function look(name: string, accessible = true): Promise<void> {
  await takePictures(opened, pictures, name);
  if (accessible) await expectAccessible(page, name);
}
const runbook = 'Bring the harbour back and tell everybody';
const side = (): Locator => page.getByRole('region', { name: 'Notifications' });
const row = (title: string): Locator => side().locator('li', { hasText: title });

/** Reads an audience's row in the details dialog. */
async function readRow(title: string): Promise<string> {
  // A tabletop exercise shows the rows beside the step.
  if (await side().isHidden()) await pressToShow(page, 'v', side());
  const text = await row(title).innerText();
  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'detached' });
  return text;
}
const file = (name: RegExp): string => {
  const path = /Saved: (\S+)/u.exec(shownStatus)?.[1] ?? '';
  expect(path).toMatch(name);
  return readFileSync(path, 'utf8');
};
let shownStatus = '';
/** Waits for the form's status message about the last exported item. */
async function status(words: RegExp): Promise<void> {
  await expect
    .poll(async () => {
      shownStatus = (await dialog.getByRole('status').allInnerTexts()).join(' ');
      return shownStatus;
    })
    .toMatch(words);
}

describe('before an incident', () => {
  it('lists who would be notified and who needs re-verification, and prints the call tree', async () => {
    await goTo(page, 'Settings');
    for (const person of [JONAS, RUTH]) await enrol(page, person);
    const contacts = page.getByRole('region', { name: 'Contacts' });
    await contacts.getByText('vp@harbour.example').waitFor();
    const cards = (await contacts.innerText()).replace(/\s+/gu, ' ');
    expect(cards).toMatch(/Marta Silva .*verified on 2026-03-01, \d+ days ago; may be out of date/u);
    expect(cards).toMatch(/Jonas Weber .*never verified/u);
    expect(cards).toContain('every 25 s, by phone, then email, then sms');
    await look('contacts');
    await press(page, page.getByRole('button', { name: CONTACTS.printCallTree }));
    await page.getByText('call-tree.pdf').waitFor({ timeout: 30_000 });
    expect(readFileSync(join(dataDir, 'call-tree.pdf')).subarray(0, 5).toString('latin1')).toBe('%PDF-');
  });
});

describe('a run', () => {
  it('shows which notifications are due and which are overdue', async () => {
    await startRun(page, { runbook, mode: 'rehearsal', operator: JONAS.name });
    await expect.poll(() => stepHeading(page)).toContain('Declare the disaster');
    expect(await readRow('Partners and clients')).toMatch(/every 15 min; not notified yet/u);
    expect(await readRow('Regulators')).toMatch(
      /once, within 4 h[\s\S]*Only if regulator duty is yes \(decided in a later step\)/u,
    );
    const clock = page.locator('.reminder');
    const place = await clock.boundingBox();
    await expect
      .poll(() => clock.innerText(), { timeout: 60_000 })
      .toMatch(/Notify Executive team.*(?:Due now|overdue)/su);
    expect((await clock.boundingBox())?.width).toBe(place?.width);
    await expect.poll(() => readRow('Executive team'), { timeout: 90_000 }).toMatch(/due now|overdue by/u);
    await look('overdue');
  }, 180_000);

  it('drafts a message that marks unknown facts, and shows a number to dial or scan', async () => {
    await page.keyboard.press('u');
    await dialog.getByRole('heading', { name: 'Notify: Executive team' }).waitFor();
    const words = await dialog.getByLabel(/^Message/u).inputValue();
    expect(words).toMatch(
      /^EXERCISE EXERCISE EXERCISE\n\n0 of 4 steps finished\. Back: nothing yet\. RTO 4 h, .* remaining; data: not measured yet, RPO 15 min\. Now: Declare the disaster\. Forecast: \d\d:\d\d UTC\. Ask Jonas Weidmann or the crane driver ‹crane_driver: unknown›\./u,
    );
    await dialog.getByText('No value for crane_driver').waitFor();
    await dialog.getByText('+44 1632 960303').waitFor();
    await dialog.getByRole('img', { name: 'Call Nkechi Adeyemi' }).waitFor();
    await look('tell-phone');
  });

  it('falls back to the next available channel, and exports the message as email and text', async () => {
    await press(page, dialog.getByRole('button', { name: 'Record no answer by phone' }));
    await dialog.getByText(/no answer at \d\d:\d\d/u).waitFor();
    await expect.poll(() => dialog.locator('.radio.on').innerText()).toBe('email');
    const area = dialog.getByLabel(/^Message/u);
    await write(page, area, 'Grüße from the quay – all hands are well.');
    await press(page, dialog.getByRole('button', { name: NOTIFY.saveAsEmail }));
    await status(/Saved: \S+\.eml/u);
    const mail = file(/executives-.*\.eml$/u);
    expect(mail).toMatch(/^Subject: EXERCISE: /mu);
    expect(mail).toMatch(/^To: Nkechi Adeyemi <vp@harbour\.example>, Marta Silva\r?\n? <md@harbour\.example>/mu);
    expect(mail.replaceAll('=\r\n', '')).toContain('Gr=C3=BC=C3=9Fe from the quay');
    await press(page, dialog.getByRole('button', { name: NOTIFY.saveAsText }));
    await status(/Saved: \S+\.txt/u);
    expect(file(/\.txt$/u)).toContain('Grüße from the quay – all hands are well.');
    await press(page, dialog.getByRole('button', { name: 'Copy', exact: true }));
    await status(/^Copied\.$/u);
    await look('tell-mail');
    await tabTo(page, dialog.getByRole('checkbox', { name: 'Marta Silva' }));
    await page.keyboard.press('Space');
    await enterToHide(page, dialog);
    await expect.poll(() => readRow('Executive team')).toMatch(/notified \d\d:\d\d by email/u);
  });

  it('skips channels that are marked as down, and says so', async () => {
    await more(page, 'Service status…');
    await dialog.getByText('used to notify Executive team').first().waitFor();
    await tabTo(page, dialog.getByRole('checkbox', { name: /^phone/u }));
    await page.keyboard.press('Space');
    await enterToHide(page, dialog);
    await expect.poll(() => readRow('Executive team')).toContain('phone is down; use another channel');
    await pressToShow(page, 'v', side());
    await press(page, row('Executive team').getByRole('button'));
    await dialog.getByText('phone skipped: marked as down').waitFor();
    await tabTo(page, dialog.locator('.radio input:checked'));
    await page.keyboard.press('ArrowDown');
    await dialog.getByRole('img', { name: 'Message Nkechi Adeyemi' }).waitFor();
    await look('tell-sms');
    await tabTo(page, dialog.getByRole('checkbox', { name: 'Nkechi Adeyemi' }));
    await page.keyboard.press('Space');
    await enterToHide(page, dialog);
    await expect.poll(() => readRow('Executive team')).toMatch(/notified \d\d:\d\d by sms/u);
  });

  it('is handed over while a step runs, signed by both', async () => {
    await expect.poll(() => primaryLabel(page)).toMatch(/^Done/u);
    await pressEnter(page);
    await expect.poll(() => stepHeading(page)).toContain('Is the regulator');
    await tabTo(page, page.locator('.ask .radio input').first());
    await page.keyboard.press('Space');
    await pressEnter(page);
    await expect.poll(() => stepHeading(page)).toContain('Pump the hall dry');
    await expect.poll(() => readRow('Regulators')).not.toContain('decided in a later step');
    await expect.poll(() => primaryLabel(page)).toMatch(/^Run step 3/u);
    await pressEnter(page, 'Run step 3');
    await page.getByRole('button', { name: 'Stop step…' }).waitFor();
    await page.keyboard.press('w');
    await dialog.getByRole('heading', { name: HANDOVER.title }).waitFor();
    expect(await dialog.getByLabel(HANDOVER.whatIsDone).inputValue()).toContain(
      '2 of 4 steps completed. Last: Step 2 “Is the regulator to be told?”',
    );
    expect(await dialog.getByLabel(/^In progress/u).inputValue()).toMatch(
      /Step 3 “Pump the hall dry” is running, started at \d\d:\d\d UTC\./u,
    );
    await write(
      page,
      dialog.getByLabel('Concerns'),
      'The pump stutters; the harbour master was promised a call at six.',
    );
    await write(page, dialog.getByLabel(HANDOVER.oldPassphrase), JONAS.passphrase);
    await pick(page, dialog.getByLabel('Person', { exact: true }), RUTH.name);
    await write(page, dialog.getByLabel(HANDOVER.newPassphrase), 'not her passphrase');
    await enterToShow(page, dialog.getByText(`${TEXTS.notThePassphrase} for Ruth Adeyemi.`));
    await look('handover');
    await write(page, dialog.getByLabel(HANDOVER.oldPassphrase), JONAS.passphrase);
    await write(page, dialog.getByLabel(HANDOVER.newPassphrase), RUTH.passphrase);
    await enterToHide(page, dialog);
    const aside = page.getByRole('complementary', { name: 'Context' });
    await page.keyboard.press('v');
    await aside.getByText('Jonas Weidmann to Ruth Adeyemi, signed by both').waitFor();
    await aside.getByText('The pump stutters').waitFor();
    await expect.poll(() => aside.locator('li', { hasText: 'Ruth Adeyemi' }).first().innerText()).toContain('operator');
    await look('handed-over');
    await page.keyboard.press('Escape');
    await aside.waitFor({ state: 'detached' });
    await page.getByRole('button', { name: 'Stop step…' }).waitFor();
  });

  it('reports who was reached and how, skipped channels, failed attempts and the operators', async () => {
    await more(page, 'Abort run…');
    const abort = page.getByRole('alertdialog');
    await abort.waitFor();
    await write(page, abort.getByLabel(ABORT.confirm), 'abort');
    await sendWords(page, abort, abort.getByLabel('Reason'), 'The rehearsal has shown what it should');
    await expect.poll(() => primaryLabel(page)).toMatch(/^Open report/u);
    await pressEnter(page, 'Open report');
    await page.locator('iframe').waitFor();
    const report = page.frameLocator('iframe').locator('body');
    const text = (await report.innerText()).replace(/\s+/gu, ' ');
    for (const words of [
      'Handover from Jonas Weidmann to Ruth Adeyemi',
      'The pump stutters; the harbour master was promised a call at six.',
      'both are stored in the audit log',
      'Grüße from the quay',
      'sms; phone is down',
      'Unanswered contact attempts',
      'Marta Silva',
    ])
      expect(text).toContain(words);
    await report.getByText('Handover from Jonas Weidmann to Ruth Adeyemi').scrollIntoViewIfNeeded();
    await takePictures(opened, pictures, 'report-people');
    await report.getByText('Unanswered contact attempts').scrollIntoViewIfNeeded();
    await takePictures(opened, pictures, 'report-told');
    expect(opened.complaints).toEqual([]);
  });
});

describe('a tabletop', () => {
  it('sends nothing, follows the exercise clock, marks its messages and hides phone numbers', async () => {
    await goTo(page, 'Systems');
    await startTabletop(page, runbook);
    await page.keyboard.press('p');
    await page.getByText(/^paused, started at/u).waitFor();
    expect(await readRow('Partners and clients')).toMatch(/in 1[45] min/u);
    await page.keyboard.press('c');
    await dialog.waitFor();
    await typeHere(page, 'H+0:21');
    await enterToHide(page, dialog);
    await expect.poll(() => readRow('Partners and clients')).toMatch(/overdue by 6 minutes/u);
    await look('tabletop');
    await press(page, row('Executive team').getByRole('button'));
    await dialog.getByText(CONTACT.notInExercise).first().waitFor();
    expect(await dialog.locator('.qr').count()).toBe(0);
    expect(await page.content()).not.toMatch(/1632|harbour\.example/u);
    expect(await dialog.getByLabel(/^Message/u).inputValue()).toMatch(
      /^EXERCISE EXERCISE EXERCISE[\s\S]*EXERCISE EXERCISE EXERCISE$/u,
    );
    await look('tabletop-tell');
    await tabTo(page, dialog.getByRole('checkbox', { name: 'Nkechi Adeyemi' }));
    await page.keyboard.press('Space');
    await enterToHide(page, dialog);
    await expect.poll(() => readRow('Executive team')).toMatch(/notified at 0:21 elapsed by phone/u);
    expect(opened.complaints).toEqual([]);
  });
});
