// @needs postgres
/** Tests a live recovery in the window that deviates from its runbook, by keyboard. */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { HEALTH_TEXTS } from '../../electron/contract/health-table.ts';
import { CLOSING, OPEN_WORK } from '../../renderer/src/screens/completion/close/texts.ts';
import { END } from '../../renderer/src/screens/completion/texts.ts';
import { ENROL } from '../../renderer/src/screens/people/texts.ts';
import { ABORT, HANDOVER, OUTCOME } from '../../renderer/src/screens/run/dialogs/texts.ts';
import { NEXT_ACTION } from '../../renderer/src/screens/run/texts.ts';
import {
  CHANGE,
  COMMAND,
  READING,
  STATUS,
  STEP_PARAMS,
  TOOLS,
} from '../../renderer/src/screens/run/unplanned/texts.ts';
import { PREFLIGHT } from '../../renderer/src/screens/start/target/texts.ts';
import { HEADLINE, OUTAGE, START, WARNINGS } from '../../renderer/src/screens/start/texts.ts';
import { NOTES, TYPED_TIME } from '../../renderer/src/screens/start/timeline/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { copyOfDay, KIM, prepareDatedCopies } from '../support/dated-copies.ts';
import { goAnywhere, primaryLabel, tabTo } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { enginePids } from '../support/engine-processes.ts';
import { choose, more, press, sendWords, write } from '../support/fill-in.ts';
import { goTo } from '../support/go-to.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { type NightlyRun, NINA, prepareNight, ROLE_PASSWORD } from '../support/night.ts';
import { isLongRun } from '../support/property-seed.ts';
import { filesWith, wholePage } from '../support/secret-traces.ts';
import { answerStart, submitStart } from '../support/start-run.ts';
import { TEXTS } from '../support/texts.ts';
import { enterToHide, enterToShow, pressEnter, pressToShow } from '../support/press-once.ts';

const pictures = join(ROOT, 'screenshots', 'nightly-run');
const PORT_LABEL = 'Target db (port)';

async function look(opened: LaunchedConsole, name: string): Promise<void> {
  await takePictures(opened, pictures, name);
  await expectAccessible(opened.page, name, { iframes: false });
}

const expectPrimary = ({ page }: LaunchedConsole, label: string): Promise<void> =>
  expect.poll(() => primaryLabel(page), { timeout: 60_000 }).toBe(label);

async function startFillingCache({ page }: LaunchedConsole): Promise<void> {
  await pressEnter(page, NEXT_ACTION.run(2));
  await page.locator('.step-head', { hasText: /Fill the cache\s*Running/u }).waitFor();
}

async function sendDialog({ page }: LaunchedConsole): Promise<void> {
  await enterToHide(page, page.getByRole('dialog'));
}

async function openStart({ page }: LaunchedConsole): Promise<void> {
  await page.getByRole('navigation', { name: 'Main' }).waitFor();
  await goAnywhere(page, 'Start recovery');
  await page.getByLabel(START.happened.label).waitFor(); // The only system is already selected.
  await press(page, page.getByRole('button', { name: OUTAGE.ago(600) }));
  await write(page, page.getByLabel(START.happened.label), 'The disk died');
}

async function startFromProvenCopy(opened: LaunchedConsole): Promise<void> {
  const { page } = opened;
  await openStart(opened);
  await page.getByText(NOTES.failed).waitFor({ timeout: 60_000 }); // The form tests the latest backup unasked.
  await page.getByText(/is verified\. You will lose at least 5 h [45]\d min/u).waitFor();
  await page.getByText(PREFLIGHT.unanswered).waitFor(); // The operator continues anyway.
  await look(opened, 'start');
  await page.getByRole('slider').press('End');
  await page.getByText(HEADLINE.claims.failed).waitFor({ timeout: 60_000 });
  await page.getByRole('slider').press('ArrowLeft');
  await page.getByLabel(WARNINGS.whyNotReady).waitFor({ state: 'detached' });
  await write(page, page.getByLabel(TEXTS.passphrase), NINA.passphrase);
  await submitStart(page);
}

async function changePort(opened: LaunchedConsole, night: NightlyRun): Promise<void> {
  const { page } = opened;
  const dialog = page.getByRole('dialog');
  await pressEnter(page, NEXT_ACTION.run(1));
  await expectPrimary(opened, TOOLS.change);
  await page.locator('.clocks').getByText('Blocked at step').waitFor();
  await look(opened, 'failed');
  await press(page, page.locator('.ways-on').getByRole('button', { name: PORT_LABEL }));
  // Typed into the host field, the number would be tested as a network address.
  expect(await dialog.locator('option:checked').innerText()).toBe(`${PORT_LABEL}: ${Number(night.port) + 1}`);
  await write(page, dialog.getByLabel(CHANGE.now), night.port);
  await write(page, dialog.getByLabel(CHANGE.reason.label), 'The spare server has another port');
  await dialog.getByText('Connected and authenticated').waitFor();
  await look(opened, 'change');
  await sendDialog(opened);
}

async function mendPort(opened: LaunchedConsole, night: NightlyRun): Promise<void> {
  await changePort(opened, night);
  await startFillingCache(opened);
}

async function resume(opened: LaunchedConsole): Promise<void> {
  const { page } = opened;
  const dialog = page.getByRole('dialog');
  await enterToShow(page, dialog.getByLabel(TEXTS.passphrase));
  await write(page, dialog.getByLabel(TEXTS.passphrase), NINA.passphrase);
  await sendDialog(opened);
  await page.getByText('The check passed: The cache is there').waitFor();
  await enterToShow(page, dialog);
  await look(opened, 'looked');
  await sendDialog(opened);
  await expectPrimary(opened, HEALTH_TEXTS.retry);
}

async function tellBossAndAddRole(opened: LaunchedConsole): Promise<void> {
  const { page } = opened;
  const dialog = page.getByRole('dialog');
  await pressToShow(page, 'u', dialog);
  await write(page, dialog.getByLabel(STATUS.back.label), '20');
  await write(page, dialog.getByLabel(STATUS.whom.label), 'Aylin, by phone');
  expect(await dialog.getByLabel(STATUS.text.label).inputValue()).toMatch(
    /The disk died.*We expect service to be restored.*6 h 5\d min/u,
  );
  await look(opened, 'status');
  await sendDialog(opened);
  await pressToShow(page, 'b', page.getByLabel(READING.region));
  await look(opened, 'runbook');
  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'detached' });
  await pressToShow(page, 'x', dialog);
  await write(page, dialog.locator('textarea'), "CREATE ROLE shop_web LOGIN PASSWORD '$PASSWORD'");
  await write(page, dialog.getByLabel(COMMAND.password, { exact: true }), ROLE_PASSWORD);
  await enterToShow(page, dialog.getByText('Succeeded'));
  await write(page, dialog.locator('textarea'), 'GRANT SELECT ON orders TO shop_web');
  await enterToShow(page, dialog.getByText('Succeeded').nth(1));
  await look(opened, 'command');
  expect(await wholePage(page)).not.toContain(ROLE_PASSWORD);
  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'detached' });
  await pressEnter(page, HEALTH_TEXTS.retry);
  await expectPrimary(opened, END.close);
  await look(opened, 'end');
}

async function concludeIncident(opened: LaunchedConsole): Promise<void> {
  const { page } = opened;
  await enterToShow(page, page.getByRole('heading', { name: CLOSING.title }));
  await write(page, page.getByLabel(CLOSING.note), 'I placed an order');
  await press(page, page.getByRole('button', { name: OPEN_WORK.add, exact: true }));
  await write(page, page.getByLabel(OPEN_WORK.what(1)), 'Point the backups at the new server');
  for (const offer of await page.getByRole('checkbox').all()) {
    await tabTo(page, offer);
    await page.keyboard.press('Space');
  }
  await write(page, page.getByLabel(CLOSING.passphrase), NINA.passphrase);
  await page.getByRole('dialog').getByText('The restore created the role reporting with NOLOGIN').waitFor();
  await page.locator('.check', { hasText: /GRANT SELECT.*CREATE ROLE shop_web.*cannot be saved/u }).waitFor();
  await look(opened, 'closing');
  expect(await page.getByLabel(CLOSING.page).evaluate((card) => card.scrollWidth - card.clientWidth)).toBe(0);
  await enterToShow(page, page.getByText('Closed by'));
  await enterToShow(page, page.locator('iframe.sheet'));
  const report = page.frameLocator('iframe.sheet');
  for (const answer of [
    /Shop was down for 1\d min(?: \d+ s)?\. Service is restored/u,
    /^6 h 5\d min/u,
    /Point the backups at the new server \(Nina/u,
  ])
    await report.getByText(answer).first().waitFor();
  await page.getByText(/^Optional: auditors may ask/u).waitFor();
  await look(opened, 'report');
  await goTo(page, 'Reports');
  await page.locator('.runs .attempt').waitFor();
  await takePictures(opened, pictures, 'reports');
}

it(
  'completes despite a truncated latest backup, a wrong port, a missing role and a killed window',
  { timeout: 400_000 },
  async () => {
    mkdirSync(pictures, { recursive: true });
    const night = await prepareNight();
    const dataDir = night.cli.data;
    let opened = await launchConsole({ dataDir });
    onTestFinished(() => opened.close());
    try {
      await startFromProvenCopy(opened);
      await mendPort(opened, night);
      await night.slowStepBegun();
      for (const pid of [opened.app.process().pid, ...enginePids(dataDir)])
        if (pid !== undefined) process.kill(pid, 'SIGKILL');
      await night.finishSlowStep();

      opened = await launchConsole({ dataDir });
      await resume(opened);
      await tellBossAndAddRole(opened);
      await concludeIncident(opened);
    } catch (thrown) {
      await opened.page.screenshot({ path: join(pictures, 'failure.png') });
      throw thrown;
    }

    expect(filesWith(dataDir, ROLE_PASSWORD)).toEqual([]);
    const { data, approval, outage } = await night.report();
    expect(data.backups).toMatchObject([{ id: night.copies.proven }]);
    expect(outage).toMatchObject({ systems: [{ state: 'back' }], attempts: [{ interruptions: 1, aborted: null }] });
    expect(approval.signatures).toHaveLength(1);
    expect(night.read('shop/system.yaml')).toContain(`port: ${night.port},`);
    expect(opened.complaints).toEqual([]);
  },
);

it.runIf(isLongRun)(
  'offers a parameter changed in an aborted run to the next attempt',
  { timeout: 200_000 },
  async () => {
    mkdirSync(pictures, { recursive: true });
    const night = await prepareNight();
    const opened = await launchConsole({ dataDir: night.cli.data });
    onTestFinished(() => opened.close());
    const { page } = opened;
    await startFromProvenCopy(opened);
    await mendPort(opened, night);

    await more(page, 'Abort run…');
    const abort = page.getByRole('alertdialog');
    await write(page, abort.getByLabel(ABORT.confirm), 'abort');
    await sendWords(page, abort, abort.getByLabel(ABORT.why), 'The cache takes too long');
    await expect.poll(() => primaryLabel(page), { timeout: 30_000 }).toBe(END.startAgain(null));
    await enterToShow(page, page.locator('.startpage'));

    expect(await page.locator('.startpage').getByLabel(PORT_LABEL).inputValue()).toBe(night.port);
    await page.getByText('Connected and authenticated').waitFor();
    await page.getByText(START.knownCause('The disk died')).waitFor();
    await page.getByText(/free, about [\d.]+ \w+ required/u).waitFor();
    await look(opened, 'start-again');
    await look(opened, 'again');
  },
);

it.runIf(isLongRun)('deselects the recommended backup when a cutoff time is typed', { timeout: 200_000 }, async () => {
  mkdirSync(pictures, { recursive: true });
  const cli = await prepareDatedCopies();
  const opened = await launchConsole({ dataDir: cli.data });
  onTestFinished(() => opened.close());
  const { page } = opened;
  await page.getByRole('navigation', { name: 'Main' }).waitFor();
  const screen = await answerStart(page, { runbook: 'after-attack', mode: 'live', outage: '2026-03-04 00:00' });
  const chosen = (day: number) => screen.getByRole('heading', { name: ` ${day} Mar` }).waitFor();
  await chosen(3);
  await press(page, screen.locator('summary'));
  await write(page, screen.getByLabel('Trust backups up to this time'), '2026-03-02T12:00:00Z');
  await write(page, page.getByLabel(TEXTS.passphrase), KIM.passphrase);
  await chosen(2);
  expect(await screen.locator('.point').count()).toBe(2);
  await look(opened, 'start-before');
  await submitStart(page);
});

it('takes a point in time, and selects the backup before it', async () => {
  mkdirSync(pictures, { recursive: true });
  const opened = await launchConsole({ dataDir: (await prepareDatedCopies()).data });
  onTestFinished(() => opened.close());
  const { page } = opened;
  await page.getByRole('navigation', { name: 'Main' }).waitFor();
  const screen = await answerStart(page, { runbook: 'restore-files', mode: 'live', outage: '2026-03-04 00:00' });
  await press(page, screen.getByRole('button', { name: TYPED_TIME.open }));
  await page.keyboard.type('2026-03-02 25:00');
  await page.keyboard.press('Enter');
  await screen.getByText('is not a valid time').waitFor();
  await write(page, screen.getByLabel(TYPED_TIME.field.label), '2026-03-02 12:00');
  await page.keyboard.press('Enter');
  await press(page, screen.locator('summary'));
  await screen.locator(`.copies .radio.on[title$="${copyOfDay(2)}"]`).waitFor();
  await look(opened, 'start-point-in-time');
});

it.runIf(isLongRun)('warns about a backup from after the outage began, until an older one is selected', async () => {
  mkdirSync(pictures, { recursive: true });
  const cli = await prepareDatedCopies();
  const opened = await launchConsole({ dataDir: cli.data });
  onTestFinished(() => opened.close());
  const { page } = opened;
  await page.getByRole('navigation', { name: 'Main' }).waitFor();
  const screen = await answerStart(page, { runbook: 'restore-files', mode: 'live', outage: '2026-03-02 12:00' });
  const late = screen.getByText('was taken after the incident started');
  await screen.getByRole('slider').press('End');
  await late.waitFor();
  await screen.getByText('The data loss is unknown').waitFor();
  await look(opened, 'start-late');
  await screen.getByRole('slider').press('ArrowLeft');
  await screen.getByText('at least 10 h of data').waitFor();
  await late.waitFor({ state: 'detached' });
});

async function takeAnotherCopy(opened: LaunchedConsole): Promise<void> {
  const { page } = opened;
  const dialog = page.getByRole('dialog');
  await page.getByText('the dump is truncated').first().waitFor();
  await look(opened, 'failed-copy');
  await press(page, page.locator('.ways-on').getByRole('button', { name: STEP_PARAMS.otherCopy }));
  await choose(page, dialog.locator('.copies'), /min data loss\s*Verified/u);
  await write(page, dialog.getByLabel(CHANGE.reason.label), 'The newest copy is cut off');
  await look(opened, 'other-copy');
  await sendDialog(opened);
  await startFillingCache(opened);
}

const TOMAS = { name: 'Tomas Berg', passphrase: 'tomas takes the night' };

async function handOverToSomeoneElse(opened: LaunchedConsole): Promise<void> {
  const { page } = opened;
  const dialog = page.getByRole('dialog', { name: HANDOVER.title });
  const enrolment = page.getByRole('dialog', { name: ENROL.title });
  await pressToShow(page, 'w', dialog);
  await write(page, dialog.getByLabel(HANDOVER.concerns.label), 'The cache is slow');
  await press(page, dialog.getByRole('button', { name: HANDOVER.someoneElse }));
  await write(page, enrolment.getByLabel(ENROL.name, { exact: true }), TOMAS.name);
  await write(page, enrolment.getByLabel(TEXTS.newPassphrase), TOMAS.passphrase);
  await write(page, enrolment.getByLabel(TEXTS.repeatPassphrase), TOMAS.passphrase);
  await look(opened, 'someone-else');
  await enterToHide(page, enrolment);
  await expect.poll(() => primaryLabel(page)).toContain(HANDOVER.submitTo(TOMAS.name));
  await write(page, dialog.getByLabel(HANDOVER.oldPassphrase), NINA.passphrase);
  await write(page, dialog.getByLabel(HANDOVER.newPassphrase), TOMAS.passphrase);
  await look(opened, 'hand-over');
  await sendDialog(opened);
}

it.runIf(isLongRun)(
  'switches backups, hands over to a new person, and reports the edited runbook as unsigned',
  { timeout: 400_000 },
  async () => {
    mkdirSync(pictures, { recursive: true });
    const night = await prepareNight();
    const opened = await launchConsole({ dataDir: night.cli.data });
    const { page } = opened;
    onTestFinished(async ({ task }) => {
      if (task.result?.state === 'fail') await page.screenshot({ path: join(pictures, 'failure.png') });
      await opened.close();
    });
    await openStart(opened);
    await page.getByText(NOTES.failed).waitFor({ timeout: 60_000 });
    await page.getByRole('slider').press('End');
    await write(page, page.getByLabel(WARNINGS.whyNotReady), 'It is the newest copy');
    await write(page, page.getByLabel(TEXTS.passphrase), NINA.passphrase);
    await submitStart(page);
    await changePort(opened, night);
    await takeAnotherCopy(opened);
    await handOverToSomeoneElse(opened);
    await night.ask('CREATE ROLE shop_web LOGIN; GRANT SELECT ON orders TO shop_web');
    await night.finishSlowStep();
    await expectPrimary(opened, END.close);

    // Saving the new port must not also sign changes that someone else has made in the folder.
    night.cli.write('shop/system.yaml', `${night.read('shop/system.yaml')}# Ask Aylin.\n`);
    await enterToShow(page, page.getByRole('heading', { name: CLOSING.title }));
    await page.getByRole('checkbox').press('Space');
    await write(page, page.getByLabel(CLOSING.passphrase), TOMAS.passphrase);
    await enterToShow(page, page.getByText('Closed by'));
    await page.getByText('Runbook shop-restore was updated but is not signed yet.').waitFor();
    await look(opened, 'closed');

    expect((await night.cli.run('runbook', 'list')).stdout).not.toMatch(/shop-restore +signed/u);
    const { data, outage } = await night.report();
    expect(data.backups).toMatchObject([{ id: night.copies.proven }]);
    expect(outage).toMatchObject({ attempts: [{ operators: [NINA.name, TOMAS.name] }] });
    expect(opened.complaints).toEqual([]);
  },
);

it.runIf(isLongRun)('needs no reason for a retry that is known to be safe', { timeout: 200_000 }, async () => {
  mkdirSync(pictures, { recursive: true });
  const { cli, port, copies, report } = await prepareNight();
  const standIns = join(cli.folder, 'stand-ins');
  mkdirSync(standIns);
  const hangs = `#!/bin/sh
case $BLACKSTART_STEP in */restore/*) cd ${standIns}; touch begun; while [ -e begun ]; do sleep 0.1; done; exit 1 ;; esac
PATH=\${PATH#*:} exec psql "$@"
`;
  writeFileSync(join(standIns, 'psql'), hangs, { mode: 0o755 });
  const values = ['--param', `db_port=${port}`, '--param', `copy_of_database=${copies.proven}`];
  const live = ['--operator', NINA.name, '--proceed-not-ready', 'A test', '--json'];
  const killed = spawnInTerminal(['recover', 'shop-restore', ...live, ...values, '--data-dir', cli.data], {
    env: { PATH: `${standIns}:${process.env['PATH'] ?? ''}` },
    cwd: cli.folder,
  });
  await expect.poll(() => existsSync(join(standIns, 'begun')), { timeout: 60_000 }).toBe(true);
  killed.kill();
  await killed.end();
  rmSync(join(standIns, 'begun'));

  const opened = await launchConsole({ dataDir: cli.data });
  onTestFinished(() => opened.close());
  const { page } = opened;
  const dialog = page.getByRole('dialog');
  await enterToShow(page, dialog.getByLabel(TEXTS.passphrase));
  await write(page, dialog.getByLabel(TEXTS.passphrase), NINA.passphrase);
  await sendDialog(opened);
  await page.getByText('it is safe to retry').first().waitFor();
  await enterToShow(page, dialog);
  expect(await dialog.getByLabel(OUTCOME.reason.label).count()).toBe(0);
  await look(opened, 'safe');
  await sendDialog(opened);
  await opened.close();
  await cli.run('abort', 'last', '--reason', 'Enough', '--by', NINA.name);
  expect(JSON.stringify(await report())).toMatch(/Automatic check: The command has exited.*it is safe to retry/u);
});
