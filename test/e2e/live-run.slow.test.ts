/** Tests a live recovery in the window by keyboard: every kind of prompt, a crash mid-run, and the final documents. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Locator, Page } from 'playwright';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { Report } from '../../electron/contract/report.ts';
import { ROOT } from '../../scripts/places.mjs';
import { blackstart } from '../integration/command-line.ts';
import { primaryLabel, readContext, stepHeading, tabTo, typeHere } from '../support/drive-console.ts';
import { answerSaveDialogs, launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { enginePids } from '../support/engine-processes.ts';
import { choose, enrol, more, press, selectCheck, sendWords, write } from '../support/fill-in.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { filesWith, sealedSample, wholePage } from '../support/secret-traces.ts';
import { TEXTS } from '../support/texts.ts';
import { PYTHON } from '../support/python.ts';
import { APPROVAL, MANUAL, NO_RETURN, OUTCOME } from '../../renderer/src/screens/run/dialogs/texts.ts';
import { ACTIONS, CLOCKS, NEXT_ACTION, SIDE_PANEL } from '../../renderer/src/screens/run/texts.ts';
import { CHECKPOINT } from '../../renderer/src/screens/audit-log/texts.ts';
import { END } from '../../renderer/src/screens/completion/texts.ts';
import { answerStart, submitStart } from '../support/start-run.ts';
import { WARNINGS } from '../../renderer/src/screens/start/texts.ts';
import { goTo, goToChecks } from '../support/go-to.ts';
import { enterToHide, enterToShow, pressEnter } from '../support/press-once.ts';

const FIXTURE = fileURLToPath(new URL('../fixtures/live-lab', import.meta.url));
const dataDir = mkdtempSync(join(tmpdir(), 'blackstart-live-'));
const papers = mkdtempSync(join(tmpdir(), 'blackstart-papers-'));
const pictures = join(ROOT, 'screenshots', 'live');

const VAULT_KEY = 'seven grey herons at the weir';
const GATE_PASSWORD = 'tide-table-4711-mooring';
const OPERATOR = { name: 'Mara Okafor', roles: 'operator, harbour-master', passphrase: 'amber buoys drift slowly' };
const ADA = { name: 'Ada Keeper', roles: 'harbour-master', passphrase: 'light the north quay' };
const JONAS = { name: 'Jonas Weidmann', roles: 'harbour-master', passphrase: 'copper lantern harbour tide' };

let opened: LaunchedConsole;
let page: Page;
let dialog: Locator;
let alert: Locator;

beforeAll(async () => {
  mkdirSync(pictures, { recursive: true });
  const book = join(dataDir, 'runbooks', 'live-lab');
  cpSync(FIXTURE, book, { recursive: true });
  writeFileSync(join(book, 'canary.txt'), sealedSample(VAULT_KEY));
  opened = await launchConsole({ dataDir });
  page = opened.page;
  dialog = page.getByRole('dialog');
  alert = page.getByRole('alertdialog');
  await page.getByRole('navigation', { name: 'Main' }).waitFor();
});
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') await page.screenshot({ path: join(pictures, 'failure.png') });
});
afterAll(async () => {
  await opened.close();
  rmSync(dataDir, { recursive: true, force: true });
  rmSync(papers, { recursive: true, force: true });
});

async function look(name: string): Promise<void> {
  await takePictures({ app: opened.app, page }, pictures, name);
  await expectAccessible(page, name, { iframes: false });
}

async function openDialog(box: Locator): Promise<void> {
  await enterToShow(page, box);
}
async function sendDialog(box: Locator): Promise<void> {
  await enterToHide(page, box);
}
async function isAt(heading: string | RegExp, label: string | RegExp): Promise<void> {
  await expect.poll(() => stepHeading(page)).toMatch(heading);
  await expect.poll(() => primaryLabel(page)).toMatch(label);
}

async function stateOf(title: string): Promise<string> {
  return (await page.locator('.line-step', { hasText: title }).locator('.sr').first().textContent()) ?? '';
}

async function isNowhere(secret: string): Promise<void> {
  expect((await wholePage(page)).includes(secret)).toBe(false);
  expect(filesWith(dataDir, secret)).toEqual([]);
}

describe('before an incident', () => {
  it('enrols three people, and rejects a mistyped or short passphrase', async () => {
    await goTo(page, 'Settings');
    await openDialog(dialog);
    await write(page, dialog.getByLabel('Name', { exact: true }), OPERATOR.name);
    const first = dialog.getByLabel(TEXTS.newPassphrase);
    const second = dialog.getByLabel(TEXTS.repeatPassphrase);
    await write(page, first, OPERATOR.passphrase);
    await write(page, second, 'amber buoys drift slowl');
    await enterToShow(page, dialog.getByText(TEXTS.passphrasesDiffer));
    await write(page, first, 'short');
    await write(page, second, 'short');
    await enterToShow(page, dialog.getByText('must have at least 8 characters'));
    await look('enrol-refused');
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
    for (const person of [OPERATOR, ADA, JONAS]) await enrol(page, person);
    await look('people');
  });

  it('supplies a secret to a check in the window; it is never shown and never kept', async () => {
    await goToChecks(page, 'Bring the lock gates back');
    await page.getByRole('heading', { level: 1, name: 'Locks' }).waitFor();
    await selectCheck(page, 'The key opens the vault');
    await press(page, page.getByRole('button', { name: 'Provide secret…' }));
    await dialog.waitFor();
    const field = dialog.getByRole('textbox');
    await write(page, field, VAULT_KEY);
    await look('readiness-secret');
    await sendDialog(dialog);
    expect((await wholePage(page)).includes(VAULT_KEY)).toBe(false);
    await tabTo(page, page.locator('[data-primary]'));
    await page.getByText(`${TEXTS.secretsInMemory} vault_key`).waitFor();
    await enterToShow(page, page.locator('.prerequisites > .is-other').getByText('2 failed'));
    await page.locator('.task').waitFor({ state: 'detached', timeout: 60_000 });
    await page
      .getByRole('row', { name: /The key opens the vault/u })
      .getByText('This is only possible with the correct key')
      .waitFor();
    await look('readiness-failed');
    await isNowhere(VAULT_KEY);
  });

  it('overrides a check that failed, with a name and a reason', async () => {
    await selectCheck(page, 'The chart of the gates lies here');
    await press(page, page.getByRole('button', { name: 'Override check…' }));
    await dialog.waitFor();
    await write(page, dialog.getByLabel('Your name'), OPERATOR.name);
    await write(page, dialog.getByLabel(TEXTS.whyIgnoreCheck), 'The pilots have it and read it out over the radio');
    await look('readiness-override');
    await sendWords(
      page,
      dialog,
      dialog.getByLabel(TEXTS.whyIgnoreCheck),
      'The pilots have it and read it out over the radio',
    );
    await page.locator('.detail').getByText('The pilots have it and read it out over the radio').waitFor();
    await page.locator('.detail').getByText('Overridden').first().waitFor();
  });

  it('accepts an attestation for a check that cannot be automated', async () => {
    await selectCheck(page, 'The sealed envelope is in the safe');
    await press(page, page.getByRole('button', { name: 'Sign off…' }));
    await dialog.waitFor();
    await write(page, dialog.getByLabel('Your name'), ADA.name);
    await look('readiness-attest');
    await sendWords(page, dialog, dialog.getByLabel('Evidence'), 'I looked at 02:40; the seal is whole');
    await page.locator('.detail').getByText('Confirmed manually').first().waitFor();
    await page.locator('.systempage').getByText('Not ready').first().waitFor();
    await look('readiness-mixed');
  });
});

describe('the start', () => {
  it('asks for the outage time, parameters, operator, and reasons to run unsigned and not ready', async () => {
    const screen = await answerStart(page, {
      runbook: 'live-lab',
      mode: 'live',
      outage: new Date().toISOString(),
      operator: OPERATOR.name,
    });
    await write(page, screen.getByLabel(TEXTS.passphrase), ADA.passphrase);
    await write(page, screen.getByLabel(WARNINGS.whyNotReady), 'The spare pump is not needed tonight');
    await write(page, screen.getByLabel(WARNINGS.whyUnsigned), 'Read line by line with Ada Keeper');
    await look('start');
    await enterToShow(page, screen.getByText(`Incorrect passphrase for ${OPERATOR.name}`));
    await look('start-refused');
    await write(page, screen.getByLabel(TEXTS.passphrase), OPERATOR.passphrase);
    await submitStart(page);
    expect(await page.locator('body').getAttribute('data-mode')).toBe('live');
    await isAt('Agree that the gates may move', /^Approve/u);
  });
});

describe('the run', () => {
  it('needs two approvers other than the operator', async () => {
    const form = page.locator('.now-step');
    await expect
      .poll(() => form.locator('.radio').allInnerTexts())
      .toEqual([expect.stringContaining(ADA.name), expect.stringContaining(JONAS.name)]);
    await page.keyboard.press('1');
    const passphrase = form.getByLabel(APPROVAL.passphrase);
    await write(page, passphrase, JONAS.passphrase);
    await enterToShow(page, form.getByText(`Incorrect passphrase for ${ADA.name}`));
    const isInSight = (field: HTMLElement): boolean => {
      const { x, y, height } = field.getBoundingClientRect();
      return document.elementFromPoint(x + 10, y + height - 5) === field;
    };
    await expect.poll(() => passphrase.evaluate(isInSight)).toBe(true);
    await look('approval-refused');
    await write(page, passphrase, ADA.passphrase);
    await enterToShow(page, form.getByRole('listitem').filter({ hasText: ADA.name }));
    await expect.poll(() => primaryLabel(page)).toBe(`Approve as ${JONAS.name}`);
    await look('approval-second');
    await write(page, passphrase, JONAS.passphrase);
    await enterToHide(page, passphrase);
    await isAt('Fetch the password of the gates', /^Provide secret/u);
  });

  it('passes a secret from a masked field to a tool, and leaves no trace of it', async () => {
    const field = page.getByLabel('Secret gate_password');
    await write(page, field, GATE_PASSWORD);
    expect(await field.evaluate((element) => getComputedStyle(element).getPropertyValue('-webkit-text-security'))).toBe(
      'disc',
    );
    await look('secret');
    await pressEnter(page, 'Provide secret');
    await pressEnter(page, 'Run step 3');
    await isAt('Empty the lock', /^Run step 4/u);
    await page.getByLabel(NO_RETURN.confirm('empty-lock')).blur();
    await page.keyboard.press('k');
    await isAt('Open the vault', /./u);
    await page.keyboard.press('o');
    await dialog.getByText('vault open, 23 characters').waitFor();
    expect(await dialog.locator('pre').innerText()).toMatch(/password: (?!tide)/u);
    await look('output-masked');
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
    await isNowhere(GATE_PASSWORD);
    await page.keyboard.press('j');
  });

  it('runs an irreversible step only after its ID is typed', async () => {
    await isAt('Empty the lock', /^Run step 4/u);
    await write(page, page.getByLabel(NO_RETURN.confirm('empty-lock')), 'empty-loc');
    await look('no-return');
    await page.locator('[data-primary][aria-disabled=true]').waitFor();
    await page.keyboard.press('Enter');
    expect(await stateOf('Empty the lock')).not.toContain('Done');
    await page.keyboard.type('k');
    await pressEnter(page, 'Run step 4');
    await isAt('Answer the gate', /^Run step 5/u);
    expect(await stateOf('Empty the lock')).toContain('Done');
  });

  it('forwards keystrokes to an interactive tool', async () => {
    await pressEnter(page, 'Run step 5');
    await page.locator('.xterm-rows').getByText('Which harbour is this?').waitFor();
    await page.keyboard.press('e');
    await typeHere(page, 'Nordhafen');
    await page.locator('.xterm-rows').getByText('Which harbour is this? Nordhafen').waitFor();
    await look('terminal');
    await page.keyboard.press('F6');
    expect(
      await page.getByRole('region', { name: 'Current step' }).evaluate((region) => region === document.activeElement),
    ).toBe(true);
    await page.keyboard.press('e');
    await page.keyboard.press('Enter');
    await isAt('Choose the side', /^Decide/u);
    expect(await stateOf('Answer the gate')).toContain('Done');
  });

  it('waits for a decision', async () => {
    await choose(page, page.locator('.ask'), 'The gate to the river');
    await look('decide');
    await pressEnter(page, 'Decide');
    await isAt('Move the first gate', /^Run step 7/u);
  });

  it('goes to a later step after a failure, with a reason', async () => {
    await pressEnter(page);
    await expect.poll(() => primaryLabel(page)).toBe('Retry');
    expect(await page.locator('.sus').first().textContent()).toContain('Its pump has no pressure');
    await look('failed');
    const output = page.locator('.now-step .xterm textarea');
    await tabTo(page, output);
    await page.keyboard.press('Tab');
    expect(await output.evaluate((area) => area === document.activeElement)).toBe(false);
    await more(page, ACTIONS.goToLater);
    await dialog.waitFor();
    expect(await dialog.getByRole('listitem').allInnerTexts()).toEqual(['8 Grease the first gate']);
    await look('goto');
    await sendWords(page, dialog, dialog.getByLabel('Reason'), 'The river gate is enough for tonight');
    await isAt('Move the second gate', /^Run step 9/u);
    expect(await page.getByRole('main').evaluate((main) => main === document.activeElement)).toBe(true);
    expect(await stateOf('Grease the first gate')).toContain('Not run');
    const context = await readContext(page);
    expect(context).toContain('Step 7 (Move the first gate): did not succeed; continued at step 9');
    const [, checksum] = context.split(SIDE_PANEL.checksum);
    expect(checksum).toMatch(/^(?:[a-z]+\s+){11}[a-z]+/u);
  });

  it('overrides what failed, with a reason', async () => {
    await pressEnter(page);
    await expect.poll(() => primaryLabel(page)).toBe('Retry');
    await more(page, 'Override…');
    await dialog.waitFor();
    await look('override');
    await sendWords(page, dialog, dialog.getByRole('textbox'), 'The gate stands open, seen by Jonas Weidmann');
    await isAt('Ring the bell', /^Confirm/u);
    await page.keyboard.press('k');
    expect(await stateOf('Move the second gate')).toContain('Overridden');
    await page.keyboard.press('j');
  });

  it('adds notes, skips and defers steps, and continues after a cancelled abort', async () => {
    await page.keyboard.press('n');
    await dialog.waitFor();
    await sendWords(page, dialog, dialog.getByRole('textbox'), 'Ada Keeper went home at 03:10');
    expect(await readContext(page)).toContain('Ada Keeper went home at 03:10');
    await more(page, 'Abort run…');
    await alert.waitFor();
    await look('abort');
    await page.keyboard.press('Enter');
    await page.keyboard.press('Escape');
    await alert.waitFor({ state: 'detached' });
    await isAt('Ring the bell', /^Confirm/u);
    await page.keyboard.press('s');
    await dialog.waitFor();
    await look('skip');
    await sendWords(page, dialog, dialog.getByRole('textbox'), 'The bell is with the founder');
    await vi.waitUntil(async () => (await stateOf('Ring the bell')).includes('Skipped'), { timeout: 10_000 });
    await look('after-skip');
    await isAt('Paint the gate', /^Confirm/u);
    await page.keyboard.press('d');
    await dialog.waitFor();
    await sendWords(page, dialog, dialog.getByRole('textbox'), 'Needs daylight');
    await isAt('Fill the lock', /^Run step 12/u);
    expect(await stateOf('Paint the gate')).toContain('Deferred');
  });

  it('asks for the outcome if the engine was killed while a tool kept running', async () => {
    await pressEnter(page, 'Run step 12');
    const runs = join(dataDir, 'runs');
    const filling = (): string | undefined =>
      readdirSync(runs, { recursive: true })
        .map(String)
        .find((name) => name.endsWith('filling'));
    const begun = await vi.waitUntil(filling, { timeout: 20_000 });
    for (const pid of enginePids(dataDir)) process.kill(pid, 'SIGKILL');
    await expect.poll(() => primaryLabel(page), { timeout: 40_000 }).toContain(TEXTS.resumeRun);
    await openDialog(dialog);
    await dialog.getByLabel(TEXTS.passphrase).waitFor();
    expect(await dialog.getByLabel('Operator').locator('option:checked').innerText()).toContain(OPERATOR.name);
    await write(page, dialog.getByLabel(TEXTS.passphrase), OPERATOR.passphrase);
    await look('resume');
    await sendDialog(dialog);
    await isAt('Fill the lock', /^Confirm outcome/u);
    await look('unknown');
    await openDialog(dialog);
    await dialog.getByText('Still running:').waitFor();
    await look('outcome-alive');
    await press(page, dialog.getByRole('button', { name: OUTCOME.endProcess }));
    await dialog.getByText('Still running:').waitFor({ state: 'hidden' });
    await dialog.getByText('The command has exited').waitFor();
    // Simulate opening the last valve manually. The engine verifies the step's assertions regardless of what the
    // operator claims.
    writeFileSync(join(runs, dirname(begun), 'full'), 'full\n');
    await choose(page, dialog, 'The step succeeded');
    await look('outcome');
    await sendWords(page, dialog, dialog.getByLabel(OUTCOME.reason.label), 'The gauge at the lock says full');
    await isAt('Measure the lock', /^Run step 13/u);
  });

  it('evaluates output pasted from another machine for a program that this laptop lacks', async () => {
    await pressEnter(page);
    await expect.poll(() => primaryLabel(page)).toBe('Retry');
    const step = page.getByRole('region', { name: 'Current step' });
    await step.getByText('read-gauge was not found on this laptop.').waitFor();
    await step.getByText('Read the staff at the upper gate.').waitFor();
    await look('missing-program');
    await page.keyboard.press('h');
    await dialog.waitFor();
    const command = await dialog.getByLabel(MANUAL.command.label).inputValue();
    expect(command).toMatch(/^GAUGE_LINE=river read-gauge --lock north --unit 'cm above sill'$/u);
    await write(page, dialog.getByLabel(MANUAL.outputOfCommand), 'empty, level 3');
    await look('by-hand');
    await sendWords(page, dialog, dialog.getByLabel(MANUAL.reason.label), 'The keeper, at the lock');
    await step.getByText('verification failed: The lock is full: expected').waitFor();
    await page.keyboard.press('h');
    await dialog.waitFor();
    await write(page, dialog.getByLabel(MANUAL.outputOfCommand), 'full, level 412');
    await sendWords(page, dialog, dialog.getByLabel(MANUAL.reason.label), 'The keeper read the right gauge');
    await isAt('Paint the gate', /^Run step 11 now/u);
    expect(await stateOf('Measure the lock')).toContain('Done manually, verified');
    await look('deferred');
  });

  it('prompts for deferred steps at the end, and completes', async () => {
    await pressEnter(page);
    await expect.poll(() => primaryLabel(page)).toBe('Confirm as done');
    await pressEnter(page);
    await expect.poll(() => primaryLabel(page)).toBe(END.close);
    expect(await page.getByRole('region', { name: CLOCKS.recoveryTime }).textContent()).toContain('RTO 1 h');
    expect(await page.getByRole('list', { name: 'Warnings' }).innerText()).toMatch(
      /1 step failed[^]*“Move the second gate” was overridden/u,
    );
    expect(await page.locator('.outcome.c-amber').count()).toBe(1);
    expect(await page.locator('.bar .title').innerText()).toBe('Recovery of Locks');
    await look('end');
  });
});

describe('the documents', () => {
  const saved = (ending: string): string => {
    const found = readdirSync(papers).find((name) => name.endsWith(ending));
    if (found === undefined) throw new Error(`no ${ending} was written; there are: ${readdirSync(papers).join(', ')}`);
    return join(papers, found);
  };
  const written = async (ending: string): Promise<string> => {
    await page
      .getByRole('main')
      .getByText(new RegExp(`(?:Saved|saved):?.*${ending.replace('.', '\\.')}`, 'u'))
      .waitFor({ timeout: 40_000 });
    return saved(ending);
  };

  it('saves the report as PDF, HTML and JSON', async () => {
    await answerSaveDialogs(opened.app, papers);
    await press(page, page.getByRole('button', { name: NEXT_ACTION.openReport }));
    await page.locator('iframe.sheet').waitFor();
    await press(page, page.getByRole('button', { name: 'PDF…' }));
    const pdf = readFileSync(await written('.pdf'));
    expect(pdf.subarray(0, 4).toString()).toBe('%PDF');
    expect([...pdf.toString('latin1').matchAll(/\/Type\s*\/Page\b(?!s)/gu)].length).toBeGreaterThan(1);
    for (const [item, ending] of [
      ['HTML document…', '.html'],
      ['JSON…', '.json'],
    ] as const) {
      await press(page, page.getByRole('button', { name: 'Save as' }));
      const entry = page.getByRole('menuitem', { name: item });
      await entry.waitFor();
      for (
        let moves = 0;
        moves < 10 && !(await entry.evaluate((element) => element === document.activeElement));
        moves += 1
      )
        await page.keyboard.press('ArrowDown');
      await page.keyboard.press('Enter');
      await written(ending);
    }
    await look('report');
    const html = readFileSync(saved('.html'), 'utf8');
    const facts = [
      'Read line by line with Ada Keeper',
      'The spare pump is not needed tonight',
      'The river gate is enough for tonight',
      JONAS.name,
      'Needs daylight',
    ];
    expect(facts.filter((fact) => !html.includes(fact))).toEqual([]);
    const report = Report.parse(JSON.parse(readFileSync(saved('.json'), 'utf8')));
    expect([report.identity.type, report.identity.state, report.execution.length, report.results.rto.met]).toEqual([
      'live',
      'succeeded',
      13,
      true,
    ]);
    for (const secret of [GATE_PASSWORD, VAULT_KEY])
      for (const ending of ['.html', '.json', '.pdf']) expect(readFileSync(saved(ending)).includes(secret)).toBe(false);
  });

  it('saves an evidence bundle that verifies without Blackstart', async () => {
    await press(page, page.getByRole('button', { name: 'Save evidence bundle' }));
    await page.getByText(/blackstart-.*\.zip/u).waitFor();
    const bundle = await written('.zip');
    const unpacked = join(papers, 'unpacked');
    execFileSync(PYTHON, ['-m', 'zipfile', '-e', bundle, unpacked]);
    expect(execFileSync(PYTHON, [join(unpacked, 'verify.py')], { encoding: 'utf8' })).toMatch(/\nVERIFIED\n$/u);
    const place = { env: { PATH: process.env['PATH'] ?? '', HOME: papers, BLACKSTART_DATA: dataDir }, cwd: papers };
    const judged = await blackstart(['audit-log', 'verify', '--json'], place);
    expect(z.object({ ok: z.boolean(), problems: z.array(z.unknown()) }).parse(judged.json())).toEqual({
      ok: true,
      problems: [],
    });
    expect((await blackstart(['audit-log', 'verify-bundle', bundle], place)).status).toBe(0);
    for (const secret of [GATE_PASSWORD, VAULT_KEY, OPERATOR.passphrase, ADA.passphrase, JONAS.passphrase])
      expect(filesWith(dataDir, secret)).toEqual([]);
  });

  it('prints a checkpoint', async () => {
    await goTo(page, 'Settings');
    await page.getByRole('button', { name: 'Verify audit log' }).press('Enter');
    await page.getByText(TEXTS.recordIntact).waitFor();
    await look('record');
    await press(page, page.getByRole('button', { name: 'Create checkpoint…', exact: true }));
    await page.locator('.words-big').waitFor();
    await press(page, dialog.getByRole('button', { name: CHECKPOINT.print }));
    const saved = await dialog.getByText(/checkpoint-\d+\.pdf$/u).innerText();
    expect(readFileSync(saved).subarray(0, 5).toString()).toBe('%PDF-');
    await page.keyboard.press('Escape');
    expect(opened.complaints).toEqual([]);
  });
});
