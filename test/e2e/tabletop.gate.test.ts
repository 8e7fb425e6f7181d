/**
 * Runs a full tabletop exercise in the real app by keyboard: two windows, three injects, responses, an absence, the end
 * and the report.
 */
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { goAnywhere, primaryLabel, tabTo, typeHere } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { enginePids } from '../support/engine-processes.ts';
import { pick, press, write } from '../support/fill-in.ts';
import { expectAccessible, resizeWindow, setTheme, wantsPictures } from '../support/look.ts';
import { ACTIONS, CLOCKS, INJECT_FORM, NOTE } from '../../renderer/src/screens/tabletop/texts.ts';
import { ADD_INJECT, APPROVE, END, PLAN } from '../../renderer/src/screens/tabletop/dialogs/texts.ts';
import { ENDED, FACTS } from '../../renderer/src/wall/texts.ts';
import { MAX_PLAN_BYTES } from '../../electron/contract/tabletop/plan.ts';
import { expectNothingCut } from '../support/projector.ts';
import { CHOICE, INVITE } from '../../renderer/src/screens/exercises/plan/texts.ts';
import { PRACTISE } from '../../renderer/src/screens/exercises/texts.ts';
import { SYSTEMS } from '../../renderer/src/screens/home/texts.ts';
import { ASSIGN, REPORT, SIGN_REPORT } from '../../renderer/src/screens/audit-log/texts.ts';
import { PLAN_ONLY } from '../../renderer/src/screens/system/texts.ts';
import { FORM } from '../../renderer/src/components/texts.ts';
import { commandFolder } from '../support/command-folder.ts';
import { systemText } from '../support/system-folder.ts';
import { TEXTS } from '../support/texts.ts';
import { awaitEnterReady, enterToHide, enterToShow, pressEnter, pressToShow } from '../support/press-once.ts';

const PASSPHRASE = 'a long passphrase of Ruth';
const here = commandFolder({ PASSPHRASE });
const dataDir = here.data;
const pictures = join(ROOT, 'screenshots', 'tabletop');
const FIXTURE = join(ROOT, 'test', 'fixtures', 'tabletop');
let opened: LaunchedConsole;
let page: Page;
let wall: Page;
let dialog: Locator;

beforeAll(async () => {
  mkdirSync(pictures, { recursive: true });
  cpSync(FIXTURE, join(dataDir, 'runbooks', 'harbour'), { recursive: true });
  writeFileSync(
    join(dataDir, 'runbooks', 'harbour', 'system.yaml'),
    systemText({ system: 'harbour', title: 'Harbour' }),
  );
  mkdirSync(join(dataDir, 'scenarios'));
  writeFileSync(join(dataDir, 'scenarios', 'fire.scenario.md'), SCENARIO);
  await here.run('people', 'enroll', 'Ruth Adeyemi', '--role', 'operator', '--passphrase-env', 'PASSPHRASE');
  opened = await launchConsole({ dataDir });
  page = opened.page;
  dialog = page.getByRole('dialog');
  await page.getByRole('navigation', { name: 'Main' }).waitFor();
});
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') await page.screenshot({ path: join(pictures, 'failure.png') });
});
afterAll(async () => {
  await opened.close();
  here.remove();
});

/** Takes screenshots of a window at both sizes and in both themes, and runs axe on it. */
async function look(which: Page, name: string): Promise<void> {
  if (wantsPictures) {
    for (const [width, height] of [
      [1920, 1080],
      [1280, 800],
    ] as const) {
      await resizeWindow(opened.app, which, width, height);
      for (const theme of ['light', 'dark'] as const) {
        await setTheme(which, theme);
        await which.screenshot({ path: join(pictures, `${name}-${theme}-${width}.png`), animations: 'disabled' });
      }
    }
  }
  await expectAccessible(which, name);
}

async function closes(): Promise<void> {
  await dialog.waitFor({ state: 'detached' });
}
async function saveNote(words: string): Promise<void> {
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: NOTE.save }).waitFor({ state: 'hidden' });
  await page.locator('.log').getByText(words).first().waitFor();
}
async function note(key: string, words: string): Promise<void> {
  await pressToShow(page, key, page.locator('.note-field input:focus'));
  await typeHere(page, words);
  await saveNote(words);
}
const clock = async (): Promise<string> => (await page.locator('.clock.big .v').textContent()) ?? '';
const wallText = async (): Promise<string> => (await wall.locator('body').innerText()).replace(/\s+/gu, ' ');
async function act(label: RegExp): Promise<void> {
  await expect.poll(() => primaryLabel(page)).toMatch(label);
  await pressEnter(page);
  await expect.poll(async () => (await primaryLabel(page)) ?? '').not.toMatch(label);
}
async function jumpTo(time: string): Promise<void> {
  await pressToShow(page, 'c', dialog);
  await typeHere(page, time);
  await enterToHide(page, dialog);
}

const PARTICIPANTS = 'Jonas Weidmann, operator\nHelena Brandt, vp';
/** The team's own scenario has no timed inject, so that the runbook's injects keep their order. */
const SCENARIO = `# Fire\n\nLength: 60 min\n\n## Story\n\nThe hall of {{system|the port}} burned down last night.\n\n## Objectives\n\n- Keep the port open\n\n## By hand: The insurer calls back\n\nThey ask for the logs.\n`;

async function startTabletop(): Promise<void> {
  await goAnywhere(page, 'Exercises');
  await press(page, page.getByRole('button', { name: PRACTISE.talkNamed('Bring the harbour back after a fire') }));
  expect(await dialog.getByLabel(INVITE.runbook).inputValue()).toBe('harbour-table');
  expect(await dialog.getByLabel(CHOICE.legend, { exact: true }).inputValue()).toBe('region-lost');
  await dialog.getByLabel(CHOICE.legend, { exact: true }).selectOption('fire');
  await dialog.getByLabel(INVITE.facilitator).fill('Ruth Adeyemi');
  await dialog.getByLabel(INVITE.people, { exact: true }).fill(PARTICIPANTS);
  await look(page, 'form');
  await dialog.getByRole('button', { name: INVITE.start }).click();
  await page.locator('.inj').waitFor();
}

describe('a tabletop', () => {
  it('of a plan is offered beside its rehearsals, and opens with the story', async () => {
    await page.getByRole('button', { name: SYSTEMS.rehearseNamed('harbour') }).waitFor();
    await look(page, 'plan-only-home');
    await page.getByRole('region', { name: SYSTEMS.label }).getByText('Harbour').click();
    await page.getByRole('region', { name: PLAN_ONLY.title }).waitFor();
    await look(page, 'plan-only-system');
    await startTabletop();
    await page.getByText('The hall of Harbour burned down last night.').waitFor();
    await look(page, 'opening');
    await pressToShow(page, 'g', dialog);
    expect(await dialog.getByLabel(PLAN.objectives).inputValue()).toBe(
      'Keep the port open\nFind the key that fits the backup\nNobody guesses',
    );
    await dialog.getByLabel(PLAN.objectives).fill('Find the key that fits the backup\nNobody guesses');
    await dialog.getByRole('button', { name: PLAN.submit }).click();
    await closes();
  });

  it('opens a read-only second window for the projector', async () => {
    const coming = opened.app.waitForEvent('window');
    await page.keyboard.press('w');
    wall = await coming;
    await wall.getByRole('heading', { name: 'Fire', exact: true }).waitFor();
    for (const words of [
      'The hall of Harbour burned down last night.',
      'Call the harbour master at ‹contact hidden›',
      'Nobody guesses',
      'no one outside the room',
    ])
      expect(await wallText()).toContain(words);
    expect(await wall.evaluate('document.body.dataset.mode')).toBe('tabletop');
    expect(await wallText()).toContain('EXERCISE');
    expect(await wall.evaluate('Object.keys(window.blackstartWall).sort()')).toEqual(['onEngine', 'onFrame']);
    expect(await wall.evaluate('typeof window.blackstart')).toBe('undefined');
    await page.getByText('Participants see the story').waitFor();
  });

  it('walks through a step, and masks contact details', async () => {
    await pressToShow(page, 't', page.locator('.prose'));
    await expect.poll(clock).not.toBe('0:00:00');
    await page.keyboard.press('p');
    await page.getByText(/^paused, started at/u).waitFor();
    const held = await clock();
    expect(await page.locator('.prose').innerText()).toContain(
      'Call the harbour master at ‹contact hidden› or write to ‹contact hidden›.',
    );
    expect(await page.content()).not.toMatch(/901820|master@harbour|tel:/u);
    await look(page, 'step');
    await act(/^Simulate step 1/u);
    await expect.poll(() => primaryLabel(page)).toMatch(/^Simulate step 2/u);
    // A rescheduled inject keeps its new time, so it does not fire with the step that it affects.
    await page
      .locator('.inj')
      .getByRole('button', { name: /The key in the manager/u })
      .click();
    await pressToShow(page, 'v', dialog);
    await enterToHide(page, dialog);
    await page.keyboard.press('t');
    await act(/^Simulate step 2/u);
    expect(await clock()).toBe(held);
  });

  it('fires an inject early while the clock is paused, and the others on time when it jumps', async () => {
    await page.getByRole('button', { name: ACTIONS.nextInject(1) }).waitFor();
    await page.keyboard.press('1');
    await page.getByRole('heading', { level: 1, name: /A journalist is on the line/u }).waitFor();
    await wall.getByRole('heading', { name: 'A journalist is on the line' }).waitFor();
    await note('n', 'We give them the number of the press office');
    await page.locator('.side').getByText('the number of the press office').waitFor();
    await pressToShow(page, 'm', page.locator('.score button[aria-pressed="true"]'));
    await page.keyboard.type('dNo interviews');
    await page.keyboard.press('Escape');
    await jumpTo('H+0:52');
    await page.getByRole('heading', { level: 1, name: /The key in the manager was rotated last week/u }).waitFor();
    await wall.getByRole('heading', { name: 'The envelope says version 3. The manager only has version 4.' }).waitFor();
    expect(await page.locator('.inj').innerText()).toMatch(/Chat and paging are gone too\s+0:12/u);
    for (const secret of [
      'rotated last week',
      'compare the fingerprint',
      'Who else has ever held',
      'press office',
      'Met',
      'points',
    ])
      expect(await wallText()).not.toContain(secret);
    await page.getByText(/^Announced at \S+ elapsed by the timer/u).waitFor();
    // The draft stays with the inject for which it was started.
    await page.getByLabel(NOTE.about('A journalist is on the line')).focus();
    await saveNote('No interviews');
    await page.locator('.side').getByText('Decision, Everyone').waitFor();
    expect(await page.locator('main').innerText()).not.toContain('No interviews');
    await look(page, 'inject');
    await look(wall, 'participants');
  });

  it('is scored by keyboard, with observations and lessons learned', async () => {
    const scores = page.locator('.score button[aria-pressed="true"]');
    for (const [at, key] of ['m', 'y', 'x'].entries()) {
      await pressToShow(page, key, scores.nth(at));
      expect(await scores.count()).toBe(at + 1);
    }
    await note('o', 'They asked who may open the safe');
    await note('l', 'The paper phone list has one old number');
    await page
      .getByRole('button', { name: NOTE.editNamed('The paper phone list') })
      .first()
      .press('Enter');
    await page.getByLabel(NOTE.correction).fill('The paper phone list has two old numbers');
    await page.getByLabel(NOTE.due.label).fill('soon');
    await page.getByRole('button', { name: NOTE.save, disabled: true }).waitFor();
    await page.getByLabel(NOTE.due.label).fill('2027-02-01');
    await look(page, 'correct');
    await saveNote('The paper phone list has two old numbers');
    expect(await page.locator('.side').innerText()).not.toContain('one old number');
    expect(await wallText()).not.toContain('phone list');
  });

  it('takes the approval of a stand-in while the approver is unreachable', async () => {
    await page.keyboard.press('r');
    await dialog.waitFor();
    await tabTo(page, dialog.getByRole('button', { name: 'Edit Helena Brandt' }));
    await page.keyboard.press('Enter');
    await pick(page, dialog.getByLabel('Status'), 'unavailable');
    await write(page, dialog.getByLabel('Reason (optional)'), 'on a plane');
    await enterToShow(page, dialog.getByText('unavailable (simulated): on a plane'));
    await page.keyboard.press('Escape');
    await closes();
    await wall.getByText('Helena Brandt').waitFor();
    await page.keyboard.press('t');
    await page.getByRole('heading', { level: 1, name: /Restore the berths/u }).waitFor();
    await enterToShow(page, dialog);
    await dialog.getByText('Unavailable: Helena Brandt (on a plane)').waitFor();
    await look(page, 'approval');
    await write(page, dialog.getByLabel(APPROVE.instead.label), 'Jonas Weidmann');
    await enterToHide(page, dialog);
    await jumpTo('H+2:10');
    await page.getByText(CLOCKS.timeLeft(true, false, 3600).label).waitFor();
    await wall.getByText(FACTS.timeLeft(true)).waitFor();
    await act(/^Simulate step 3/u);
    await act(/^Simulate step 4/u);
  });

  it('is rated, ended with a typed confirmation, and identified as an exercise in its report', async () => {
    await pressToShow(page, 'b', page.locator('.objective').first());
    await press(page, page.getByRole('button', { name: 'Partly met' }).first());
    await write(page, page.locator('.objective input'), 'They asked late');
    await page.keyboard.press('Enter');
    await wall.getByText('Partly met').waitFor();
    await wall.getByText('The paper phone list has two old numbers').waitFor();
    await look(page, 'debrief');
    await look(wall, 'participants-debrief');
    const end = page.getByRole('alertdialog');
    await enterToShow(page, end);
    await end.getByText(END.unscored(1, ['Chat and paging are gone too'])).waitFor();
    await end.getByText(END.unrated(['Nobody guesses'])).waitFor();
    await typeHere(page, 'end');
    await look(page, 'end');
    await enterToHide(page, end);
    await wall.getByRole('heading', { name: ENDED.exerciseIsOver }).waitFor();
    await page.getByText('They asked late').waitFor();
    expect(await page.locator('.clocks').innerText()).not.toContain(CLOCKS.nextInject);
    await page.locator('.clocks').getByText(CLOCKS.over.value, { exact: true }).waitFor();
    expect(await page.locator('.clock.exercise-result').evaluate((one) => one.scrollWidth - one.clientWidth)).toBe(0);
    expect(await wall.locator('.floor').count()).toBe(0);
    await look(page, 'over');
    await look(wall, 'participants-over');
    await expect.poll(() => primaryLabel(page)).toMatch(/^Open report/u);
    await enterToShow(page, page.locator('iframe'));
    const report = page.frameLocator('iframe').locator('body');
    const text = await report.innerText();
    for (const words of [
      'no commands were run',
      'They asked late',
      'A journalist is on the line',
      'The key in the manager was rotated last week',
      'Chat and paging are gone too',
      'They compare the fingerprint with the register',
      'Find the key that fits the backup',
      'Jonas Weidmann',
      'Bring the harbour back after a fire',
      'The paper phone list has two old numbers',
    ])
      expect(text).toContain(words);
    expect(text).not.toMatch(/901820|master@harbour/u);
    expect(opened.complaints).toEqual([]);
  });

  it('is signed once its action items have owners and dates', async () => {
    await awaitEnterReady(page);
    await press(page, page.getByRole('button', { name: REPORT.sign }));
    await dialog.getByLabel(FORM.passphrase).fill(PASSPHRASE);
    await dialog.getByText(ASSIGN.needOwner).waitFor();
    await dialog.getByLabel(ASSIGN.owner).first().fill('Helena Brandt');
    await look(page, 'sign');
    await dialog.getByRole('button', { name: ASSIGN.rest('Ruth Adeyemi') }).click();
    await dialog.getByRole('button', { name: SIGN_REPORT.dialog.label }).click();
    await closes();
    await page.locator('.signed').getByText('Ruth Adeyemi').waitFor();
  });

  it('shows the longest allowed inject without truncation, and stores its response', async () => {
    await startTabletop();
    await page.keyboard.press('w');
    await wall.getByText('Situation').waitFor();
    await pressToShow(page, 'i', dialog);
    const sentence = 'The insurer asks for the logs of last night, and for the name of the person who decides. ';
    await dialog.getByLabel(INJECT_FORM.title, { exact: true }).fill('The insurer calls');
    await dialog.getByLabel(INJECT_FORM.time.label, { exact: true }).fill('0 min');
    await dialog
      .getByLabel(INJECT_FORM.text)
      .fill('W'.repeat(300) + ` ${sentence.repeat(140)}`.slice(0, MAX_PLAN_BYTES - 500));
    await dialog.getByLabel(INJECT_FORM.questions).fill('Who answers?\nWhere is the policy?');
    await dialog.getByRole('button', { name: ADD_INJECT.dialog.label }).click();
    await page.getByRole('heading', { level: 1, name: /The insurer calls/u }).waitFor();
    await note('n', 'Finance has the policy');
    await wall.getByRole('heading', { name: 'The insurer calls' }).waitFor();
    await expectNothingCut(opened.app, wall);
    if (wantsPictures) await look(wall, 'participants-longest');
    const last = wall.getByText('Where is the policy?');
    const turn = wall.locator('.inject .turn');
    const isShown = async (): Promise<boolean> => ((await last.boundingBox())?.x ?? Infinity) < 200;
    expect(await isShown()).toBe(false);
    const pages = Number(/of (\d+)/u.exec(await turn.innerText())?.[1]);
    for (let shown = 1; shown < pages; shown += 1) await turn.click();
    await expect.poll(isShown).toBe(true);
  });

  it('adds an inject and announces it in one step, then withdraws it', async () => {
    await pressToShow(page, 'i', dialog);
    await dialog.getByLabel(INJECT_FORM.title, { exact: true }).fill('The bank calls');
    await look(page, 'add');
    await dialog.getByRole('button', { name: ADD_INJECT.announce }).click();
    await closes();
    await page.getByRole('heading', { level: 1, name: /The bank calls/u }).waitFor();
    await wall.getByRole('heading', { name: 'The bank calls' }).waitFor();
    await pressToShow(page, 'z', dialog);
    await typeHere(page, 'No time');
    await enterToHide(page, dialog);
    await page.getByText('withdrawn: No time').waitFor();
  });

  it('stops with one key in a real emergency, even while a command is pending, and shows that in both windows', async () => {
    const engine = enginePids(dataDir)[0] ?? expect.fail('The engine is not running.');
    process.kill(engine, 'SIGSTOP');
    try {
      await page.keyboard.press('p');
      await page.keyboard.press('Control+e');
    } finally {
      process.kill(engine, 'SIGCONT');
    }
    await page.getByRole('heading', { name: TEXTS.realEmergency }).waitFor();
    await wall.getByRole('heading', { name: TEXTS.realEmergency }).waitFor();
    await look(page, 'emergency');
    await look(wall, 'participants-emergency');
    expect(await primaryLabel(page)).toMatch(/^Start recovery/u);
  });
});
