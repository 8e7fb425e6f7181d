/** Works through incidents in the real window, then takes over a run from a failed laptop. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { IncidentConductor } from '../../electron/engine/features/start-incident/conductor.ts';
import { WALK_LABELS } from '../../electron/contract/run/walk.ts';
import { CLOSING } from '../../renderer/src/screens/completion/close/texts.ts';
import { OPEN_WORK } from '../../renderer/src/screens/home/texts.ts';
import { END, FIGURES } from '../../renderer/src/screens/completion/texts.ts';
import { INCIDENT, INTERRUPTED, MEMBER, NEEDS, REMOVE_MEMBER } from '../../renderer/src/screens/incident/texts.ts';
import { HANDOVER } from '../../renderer/src/screens/run/dialogs/texts.ts';
import { NEXT_ACTION } from '../../renderer/src/screens/run/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { primaryLabel, stepHeading, typeHere } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { enginePids } from '../support/engine-processes.ts';
import { pick, write } from '../support/fill-in.ts';
import { goTo } from '../support/go-to.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { submitStart } from '../support/start-run.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { enterToHide, enterToShow, pressEnter, pressToShow } from '../support/press-once.ts';

const FIXTURE = join(ROOT, 'test', 'fixtures', 'incident');
const pictures = join(ROOT, 'screenshots', 'incident');
const NINA = { name: 'Nina Vogt', passphrase: 'nina starts the night' };
const TOMAS = { name: 'Tomas Berg', passphrase: 'tomas ends the night' };
let cli: CommandFolder;
let opened: LaunchedConsole;
let page: Page;
let dialog: Locator;

async function launch(): Promise<void> {
  mkdirSync(pictures, { recursive: true });
  opened = await launchConsole({ dataDir: cli.data });
  page = opened.page;
  dialog = page.getByRole('dialog');
}
function openFolder(dataDir: string, runbookDirs: string[] = []) {
  const host = { clock: systemClock(), nodePath: process.execPath, launcher: 'blackstart', env: process.env };
  return openDataFolder({ dataDir, runbookDirs, ...host });
}
async function quit(): Promise<void> {
  await opened.close();
  cli.remove();
}
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') await page.screenshot({ path: join(pictures, 'failure.png') });
});

async function look(name: string): Promise<void> {
  await takePictures(opened, pictures, name);
  await expectAccessible(page, name);
}
async function command(...argv: string[]): Promise<string> {
  const { status, stdout, stderr } = await cli.run(...argv);
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}
const text = async (where: Locator): Promise<string> => (await where.innerText()).replace(/\s+/gu, ' ');
const row = (name: string): Locator =>
  page.locator('.system-rows tr', { has: page.getByRole('button', { name, exact: true }) });
const shownSystem = (): Promise<string> => page.locator('.member-heading b').innerText();
const sendDialog = (): Promise<void> => enterToHide(page, dialog);
const expectPrimary = (label: string): Promise<void> => expect.poll(() => primaryLabel(page)).toBe(label);
async function fromMenu(item: string): Promise<void> {
  await page.getByRole('button', { name: INCIDENT.menu, exact: true }).click();
  await page.getByRole('menuitem', { name: item }).click();
}
const pressPrimary = (label: string): Promise<void> => pressEnter(page, label);

describe('an incident of three systems', () => {
  const at = (name: string): string => join(cli.folder, name);

  /** Adds a system that restores a file backup, runs one step, and then checks the restored file. */
  async function addSystem(system: string, title: string, step: object, depends_on: string[] = []): Promise<void> {
    const backup = at(`${system}-1.tar`);
    execFileSync('tar', ['-cf', backup, '-C', cli.folder, 'data.txt']);
    const made = new Date(Date.now() - 5 * 3_600_000);
    utimesSync(backup, made, made);
    const steps = [
      { id: 'restore', kind: 'restore', backup: 'files', on: 'live', replace: false },
      { id: 'work', budget: '5m', ...step },
      { id: 'health', kind: 'run', budget: '1m', run: ['cat', at(`${system}-live/data.txt`)], restores_service: true },
    ];
    const runbook = runbookText(`${system}-restore`, steps, { system, title: `Restore ${system}`, pace: 'lines' })
      .replace('## Steps', '## Restore data')
      .replace('Step 1', 'Restore the files')
      .replace('Step 2', title)
      .replace('### Step 3', '## Health check\n\n### Read the restored data');
    const places = { live: { folder: at(`${system}-live`) } };
    const backups = { files: { at: at(`${system}-*.tar`) } };
    const fields = { system, title: system, depends_on, targets: { rto: '2h', rpo: '24h' }, backups, places };
    await command(
      'runbook',
      'add',
      writeSystem(at(system), fields, { [`${system}-restore`]: runbook }),
      '--link',
      '--sign',
      '--by',
      NINA.name,
    );
    await command('ready', `${system}-restore`);
  }

  async function resume(): Promise<void> {
    await expectPrimary(INTERRUPTED.resume);
    await enterToShow(page, dialog);
    await typeHere(page, NINA.passphrase);
    await sendDialog();
    await page.locator('.needs').getByText(NEEDS.title(2)).waitFor();
  }

  beforeAll(async () => {
    cli = commandFolder({ NINA: NINA.passphrase, TOMAS: TOMAS.passphrase });
    await command('people', 'enroll', NINA.name, '--role', 'operator', '--passphrase-env', 'NINA');
    await command('people', 'enroll', TOMAS.name, '--role', 'operator', '--passphrase-env', 'TOMAS');
    cli.write('data.txt', 'restored');
    await addSystem('login', 'Load the signing key', { kind: 'run', run: ['cat', at('signing.key')] });
    await addSystem('shop', 'Switch the traffic', { kind: 'manual', confirm: 'The traffic is switched.' }, ['login']);
    await addSystem('wiki', 'Rebuild the search index', { kind: 'manual', confirm: 'The search finds a page.' });
    const data = openFolder(cli.data);
    const conductor = new IncidentConductor(data, { pace: 'step', isContinuous: true });
    await conductor.start({
      systems: ['shop', 'wiki', 'login'],
      outage_at: '20 min ago',
      what: 'The disk of the server died',
      mode: 'live',
      operator: NINA.name,
      passphrase: NINA.passphrase,
    });
    const needs = () => conductor.show('last').members.filter(({ needs_operator }) => needs_operator !== undefined);
    await vi.waitUntil(() => needs().length === 2, { timeout: 30_000 });
    await conductor.close();
    await data.close();
    await launch();
  });
  afterAll(quit);

  it('shows a failure with the system that it blocks, while an independent system continues', async () => {
    await resume();
    expect(await text(row('Login'))).toMatch(/Step failed.*Restore data.*Holds up Shop.*Load the signing key/u);
    expect(await text(row('Shop'))).toMatch(/Waiting for Login/u);
    expect(await text(row('Wiki'))).toMatch(/Action needed.*2 of 3.*Rebuild the search index.*left \(RTO 2 h\)/u);
    expect(existsSync(at('shop-live/data.txt'))).toBe(false);
    await page.locator('.need', { hasText: 'Login' }).click();
    await page.locator('.now-step').getByText('No such file or directory').first().waitFor();
    await expectPrimary(NEXT_ACTION.tryAgain);
    await look('failure');
    await page.keyboard.press('ArrowDown');
    await page.getByText(MEMBER.startsWhen(true)).waitFor();
    await expectPrimary(INCIDENT.goTo('login'));
    await look('blocked');
  });

  it('shows all steps of one run with one key, and returns', async () => {
    await page.keyboard.press('ArrowDown');
    await expectPrimary(NEXT_ACTION.confirmAsDone);
    await pressToShow(page, 'i', page.locator('.line-list'));
    expect(await stepHeading(page)).toContain('Rebuild the search index');
    expect(await page.locator('.system-rows tbody tr').count()).toBe(1);
    await look('steps');
    await pressToShow(page, 'i', page.locator('.needs'));
  });

  it('is resumed with one passphrase after the window was killed', async () => {
    const window = opened.app.process();
    for (const pid of enginePids(cli.data)) process.kill(pid, 'SIGKILL');
    window.kill('SIGKILL');
    await once(window, 'exit');
    await launch();
    await page.getByRole('heading', { name: INTERRUPTED.title }).waitFor();
    await look('interrupted');
    await goTo(page, 'Systems');
    await page.getByText(OPEN_WORK.interrupted).waitFor();
    await look('home');
    await page.getByRole('button', { name: OPEN_WORK.back(false) }).click();
    await resume();
  });

  it('is handed over with all its systems', async () => {
    await fromMenu(INCIDENT.handOver);
    expect(await dialog.getByLabel(HANDOVER.whatIsRunning).inputValue()).toContain('Shop: Waiting for Login.');
    await write(page, dialog.getByLabel(HANDOVER.concerns.label), 'The signing key is in the safe');
    await pick(page, dialog.getByLabel(HANDOVER.person), TOMAS.name);
    await write(page, dialog.getByLabel(HANDOVER.oldPassphrase), NINA.passphrase);
    await write(page, dialog.getByLabel(HANDOVER.newPassphrase), TOMAS.passphrase);
    await sendDialog();
    await page.getByText(`Operator: ${TOMAS.name}`).waitFor();
  });

  it('starts the dependent system after a retry, and never puts another question under the Enter key', async () => {
    cli.write('signing.key', 'key');
    await page.locator('.need', { hasText: 'Login' }).click();
    await pressPrimary(NEXT_ACTION.tryAgain);
    await expect.poll(() => text(row('Shop')), { timeout: 90_000 }).toMatch(/Action needed.*Switch the traffic/u);
    await page.waitForTimeout(2_000); // Longer than the pause after which the operator counts as idle.
    expect(await shownSystem()).toBe('Login');
    await look('next');
    await pressPrimary(INCIDENT.goTo('shop'));
    await expect.poll(shownSystem).toBe('Shop');
    await expectPrimary(NEXT_ACTION.confirmAsDone);
    await look('manual');
    await pressPrimary(NEXT_ACTION.confirmAsDone);
    await expect.poll(() => text(row('Shop'))).toMatch(/Recovered/u);
    await pressPrimary(INCIDENT.goTo('wiki'));
    await pressPrimary(NEXT_ACTION.confirmAsDone);
  });

  it('ends with its measurements, and is closed and signed with one passphrase', async () => {
    await expectPrimary(END.close);
    expect(await text(page.locator('.outcome.c-green'))).toMatch(/^Recovery complete Login, .* are recovered/u);
    const figure = (name: string): Promise<string> => text(page.getByRole('region', { name }));
    expect(await figure(FIGURES.recoveryTime)).toMatch(/RTO met 2\d min.*Shop 2\d min.*RTO 2 h/u);
    expect(await figure(FIGURES.dataLoss)).toMatch(/RPO met 4 h \d+ min/u);
    expect(await figure(FIGURES.health)).toMatch(/Passed 3 of 3/u);
    await look('end');
    await pressPrimary(END.close);
    await page.getByLabel(CLOSING.passphrase).waitFor();
    expect(await page.getByLabel(CLOSING.what).count()).toBe(0);
    await typeHere(page, TOMAS.passphrase);
    await look('closing');
    await pressPrimary(CLOSING.submit(true));
    await page.getByText(`Closed by ${TOMAS.name}`).waitFor();
    await pressPrimary(END.report);
    await page.frameLocator('iframe.sheet').getByText('The disk of the server died').first().waitFor();
    await page.locator('.parts').getByText(TOMAS.name).first().waitFor();
    expect(await primaryLabel(page)).toMatch(/^Save evidence bundle/u);
    expect(opened.complaints).toEqual([]);
  });
});

describe('an incident of 30 systems from the command “incident open”', () => {
  const systems = Array.from({ length: 30 }, (_, index) => `service-${index + 1}`);

  beforeAll(async () => {
    cli = commandFolder();
    const step = { id: 'start', kind: 'manual', budget: '5m', confirm: 'It answers.', restores_service: true };
    mkdirSync(join(cli.data, 'runbooks'), { recursive: true });
    for (const system of systems) {
      const front = { system, owner: 'platform', reviewed: '2026-10-01', targets: { rto: '4h' } };
      cli.write(`data/runbooks/${system}.runbook.md`, runbookText(system, [step], front));
    }
    await command('incident', 'open', 'Power loss', '--mode', 'rehearsal', '--by', NINA.name, '--runbook', ...systems);
    await launch();
  });
  afterAll(quit);

  it('starts and removes systems, and keeps the selected row in view', async () => {
    await page.locator('.needs').getByText(NEEDS.title(30)).waitFor();
    await enterToShow(page, page.locator('.startpage'));
    await submitStart(page);
    await pressPrimary(WALK_LABELS.done);
    await expect.poll(() => text(row('Service 1'))).toMatch(/Recovered/u);
    for (const _ of systems) await page.keyboard.press('j');
    await expect.poll(shownSystem).toBe('Service 30');
    const box = await row('Service 30').boundingBox();
    expect((box?.y ?? Infinity) + (box?.height ?? 0)).toBeLessThanOrEqual(await page.evaluate(() => innerHeight));
    await look('thirty');
    await page.getByRole('button', { name: MEMBER.remove }).click();
    await write(page, dialog.getByLabel(REMOVE_MEMBER.reason), 'It has its own power supply');
    await write(page, dialog.getByLabel('Your name'), NINA.name);
    await sendDialog();
    await row('Service 30').waitFor({ state: 'detached' });
  });

  it('takes the time of the restored data, and ends red if it is closed while systems are down', async () => {
    await fromMenu(INCIDENT.close);
    const hourAgo = new Date(Date.now() - 3_600_000).toISOString().slice(11, 16);
    await write(page, page.getByLabel(CLOSING.dataAsOf.label), hourAgo);
    const since = page.getByLabel(CLOSING.since.label);
    await write(page, since, new Date(Date.now() + 600_000).toISOString().slice(0, 16));
    await expect.poll(() => since.getAttribute('aria-invalid')).toBe('true');
    await takePictures(opened, pictures, 'time-ahead');
    await since.clear();
    await write(page, page.getByLabel('Your name'), NINA.name);
    await look('thirty-closing');
    await enterToShow(page, page.locator('.outcome'));
    expect(await command('runs', '--json')).toMatch(new RegExp(`"stated_by": ?"${NINA.name}"`, 'u'));
    expect(await text(page.locator('.outcome.c-red'))).toMatch(/Rehearsal failed.*24 other systems are not recovered/u);
    await look('thirty-end');
    expect(opened.complaints).toEqual([]);
  });
});

describe('a run from a failed laptop', () => {
  beforeAll(async () => {
    cli = commandFolder();
    cpSync(FIXTURE, join(cli.data, 'runbooks', 'harbour'), { recursive: true });
    await launch();
  });
  afterAll(quit);

  /** Runs the same runbooks on a second laptop until a program is in progress. Only the run's bundle survives. */
  async function dyingLaptop(): Promise<{ run: string; bundle: string }> {
    const data = openFolder(join(cli.folder, 'other'), [FIXTURE]);
    try {
      const live = await data.runs.start(
        {
          id: 'harbour-ferry',
          mode: 'rehearsal',
          params: {},
          outage_at: new Date(Date.now() - 50 * 60_000).toISOString(),
          operator: 'Mira Holm',
        },
        'auto',
      );
      const state = (id: string): string | undefined =>
        data.runs.view(live.id).steps.find((step) => step.id === id)?.state;
      await expect.poll(() => state('quay')).toBe('waiting');
      await data.runs.executeCommand(live.id, { do: 'decide', step: 'quay', option: 'north' });
      await expect.poll(() => state('print')).toBe('running');
      const bundle = join(cli.folder, 'ferry.zip');
      await data.record.exportRun(live.id, bundle);
      return { run: live.id, bundle };
    } finally {
      await data.close();
    }
  }

  it('is imported, taken over with a name and reason, and asks how the interrupted step ended', async () => {
    const { run, bundle } = await dyingLaptop();
    await opened.app.evaluate(({ dialog: native }, path) => {
      native.showOpenDialog = () => Promise.resolve({ canceled: false, filePaths: [path] });
    }, bundle);
    await goTo(page, 'Reports');
    await page.getByRole('button', { name: /Import evidence bundle/u }).click();
    const take = page.getByRole('button', { name: new RegExp(`^Take over .*${run}`, 'u') });
    await take.waitFor();
    await look('imported');
    await take.click();
    await dialog.waitFor();
    await write(page, dialog.getByLabel('New operator'), 'Jonas Weidmann');
    await write(page, dialog.getByLabel(/^Reason(?! for)/u), 'The first laptop smokes');
    await write(page, dialog.getByLabel(/Reason for trusting the other laptop/u), 'Mira handed me the stick');
    await look('takeover-dialog');
    await page.getByRole('button', { name: /^Take over run/u }).click();
    await expect.poll(() => stepHeading(page)).toContain('Print the sheets');
    expect(await text(page.locator('.step-head').first())).toContain('Outcome unknown');
    await page.keyboard.press('v');
    expect(await text(dialog.locator('.other-clocks'))).toMatch(/^Elapsed 5\d min/u);
    expect(await dialog.textContent()).toContain('Taken over from device');
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
    await look('taken-over');
  });

  it('is not taken over twice', async () => {
    await goTo(page, 'Reports');
    await page.getByRole('button', { name: /Open the run that took over/u }).waitFor();
    expect(await page.getByRole('button', { name: /^Take over/u }).count()).toBe(0);
    expect(opened.complaints).toEqual([]);
  });
});
