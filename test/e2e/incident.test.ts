// @long
/** Rehearses the simultaneous loss of three systems in the real window, then takes over a run from a failed laptop. */
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../electron/engine/console/data-folder/open-data-folder.ts';
import { ROOT } from '../../scripts/places.mjs';
import { enterUntil, pressUntil, primaryLabel, stepHeading } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { choose, press, write } from '../support/fill-in.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { CLOCKS, INCIDENT, MEMBER } from '../../renderer/src/screens/incident/texts.ts';
import { JOIN } from '../../renderer/src/screens/start/texts.ts';
import { submitStart } from '../support/start-run.ts';
import { CLOSING } from '../../renderer/src/screens/closing/texts.ts';
import { OUTAGES } from '../../renderer/src/screens/reports/texts.ts';
import { goTo } from '../support/go-to.ts';

const folder = mkdtempSync(join(tmpdir(), 'blackstart-incident-'));
const dataDir = join(folder, 'data');
const FIXTURE = join(ROOT, 'test', 'fixtures', 'incident');
const pictures = join(ROOT, 'screenshots', 'incident');
let opened: LaunchedConsole;
let page: Page;
let dialog: Locator;

beforeAll(async () => {
  mkdirSync(pictures, { recursive: true });
  cpSync(FIXTURE, join(dataDir, 'runbooks', 'harbour'), { recursive: true });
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
  rmSync(folder, { recursive: true, force: true });
});

async function look(name: string, options: { iframes?: boolean } = {}): Promise<void> {
  await takePictures(opened, pictures, name);
  await expectAccessible(page, name, options);
}
const card = (name: string): Locator => page.getByRole('region', { name, exact: true });
const text = async (where: Locator): Promise<string> => (await where.innerText()).replace(/\s+/gu, ' ');
async function sendDialog(): Promise<void> {
  await enterUntil(page, async () => !(await dialog.isVisible()));
}
/** Selects an item from the More menu at the top. */
async function more(item: string): Promise<void> {
  await page.getByRole('button', { name: 'More' }).click();
  await page.getByRole('menuitem', { name: item }).click();
}
async function tick(label: RegExp): Promise<void> {
  const box = dialog.getByRole('checkbox', { name: label });
  await box.focus();
  await page.keyboard.press('Space');
  expect(await box.isChecked()).toBe(true);
}
/** Performs the action that the run is waiting for, until it moves to another step. */
async function confirmStep(heading: string): Promise<void> {
  await expect.poll(() => stepHeading(page)).toContain(heading);
  await enterUntil(page, async () => !(await stepHeading(page)).includes(heading));
}
/** Same as `confirmStep`, but for the last step. */
async function confirmLast(heading: string): Promise<void> {
  await expect.poll(() => stepHeading(page)).toContain(heading);
  await enterUntil(page, async () => (await primaryLabel(page))?.startsWith('Open report') === true);
}
async function backToIncident(): Promise<void> {
  await pressUntil(page, 'Control+i', page.locator('.members'));
}

describe('an incident', () => {
  it('is opened with what is lost, under one outage time', async () => {
    await goTo(page, 'Multiple systems');
    await page.getByRole('heading', { name: INCIDENT.title }).waitFor();
    await look('none');
    await enterUntil(page, () => dialog.isVisible());
    await write(page, dialog.getByLabel('Summary'), 'The machine hall burns');
    await choose(page, dialog.locator('.radios'), 'Rehearsal');
    const outage = new Date(Date.now() - 25 * 60_000).toISOString().slice(0, 16).replace('T', ' ');
    await write(page, dialog.getByLabel(/Started at, UTC/u), outage);
    for (const name of [/Name Service/u, /Ledger/u, /Booking Portal/u]) await tick(name);
    await write(page, dialog.getByLabel('Your name'), 'Ruth Adeyemi');
    await look('open-dialog');
    await sendDialog();
    await card('Name Service').waitFor();
    expect(await page.evaluate('document.body.dataset.mode')).toBe('rehearsal');
    expect(await text(card('Ledger'))).toMatch(/Ready to start.*RTO 2 h/u);
    expect(await text(page.getByRole('region', { name: CLOCKS.label }))).toMatch(
      /Since incident start 2\d min.*0 of 3/u,
    );
  });

  it('has an order: what depends on another waits, and the forecast of the whole says so', async () => {
    await press(page, card('Booking Portal').getByRole('button', { name: MEMBER.orderNamed('Booking Portal') }));
    await dialog.waitFor();
    for (const name of [/Name Service/u, /Ledger/u]) await tick(name);
    await write(page, dialog.getByLabel('Your name'), 'Ruth Adeyemi');
    await look('order-dialog');
    await sendDialog();
    await expect
      .poll(() => text(card('Booking Portal')))
      .toMatch(/Waiting for dependency.*Waiting for Name Service and Ledger\. Earliest start/u);
    expect(await text(page.getByRole('region', { name: 'Critical path' }))).toMatch(
      /1 Ledger.*Recovery can start now\. Booking Portal depends on it.*2 Booking Portal.*Recovery can start once Ledger has recovered/u,
    );
    await look('ordered');
  });

  it('starts its runs from the keyboard, each under the incident’s outage, and comes back', async () => {
    await page.keyboard.press('1');
    await page.getByText('Add this run to incident').waitFor();
    await look('start-dialog');
    await submitStart(page);
    await expect.poll(() => stepHeading(page)).toContain('Count the zones');
    await confirmStep('Count the zones');
    await confirmStep('Start the name service');
    await backToIncident();
    await expect.poll(() => text(card('Name Service'))).toMatch(/Recovered, steps remain.*2\d min/u);
    await page.keyboard.press('2');
    await submitStart(page);
    await expect.poll(() => stepHeading(page)).toContain('Fetch the dump');
    await confirmStep('Fetch the dump');
    await backToIncident();
    await expect
      .poll(() => text(card('Ledger')))
      .toMatch(/Action needed.*Step 2 of 2: Restore the ledger\. Estimated recovery at/u);
  }, 180_000);

  it('lets what depends on another begin only with a reason and a name, which stand on it from then on', async () => {
    await press(page, card('Booking Portal').getByRole('button', { name: 'Start anyway: Booking Portal' }));
    await page.getByText('Booking Portal depends on Ledger, which has not recovered yet.').waitFor();
    expect(await page.locator('.missing').innerText()).toBe(JOIN.needReason('Ledger'));
    await write(page, page.getByLabel(JOIN.reason), 'Bookings can wait on paper');
    await write(page, page.getByLabel(JOIN.by), 'Jonas Weidmann');
    await look('despite-dialog');
    await submitStart(page);
    await expect.poll(() => stepHeading(page)).toContain('Install the portal');
    await look('run');
    await backToIncident();
    await expect
      .poll(() => text(card('Booking Portal')))
      .toContain(MEMBER.startedEarly('Ledger', 'Jonas Weidmann', 'Bookings can wait on paper'));
    await look('side-by-side');
    await page.keyboard.press('3'); // The number key opens that system's run.
    await expect.poll(() => stepHeading(page)).toContain('Install the portal');
    await backToIncident();
  }, 180_000);

  it('comes first on the start page', async () => {
    await goTo(page, 'Systems');
    await page.getByRole('heading', { name: 'Incident rehearsal in progress: The machine hall burns' }).waitFor();
    expect(await primaryLabel(page)).toMatch(/^View incident/u);
    await look('home');
    await enterUntil(page, () => page.locator('.members').isVisible());
  });

  it('is measured as a whole when the last is back, and says what decided that', async () => {
    await page.keyboard.press('2');
    await confirmLast('Restore the ledger');
    await backToIncident();
    await page.keyboard.press('3');
    await confirmStep('Install the portal');
    await confirmLast('Book a berth');
    await backToIncident();
    await expect
      .poll(() => text(page.getByRole('region', { name: CLOCKS.label })))
      .toMatch(/Total recovery time 2\d min.*3 of 3 every RTO \(recovery time objective\) met.*Booking Portal/u);
    await more('Report');
    const sheet = page.frameLocator('iframe.sheet');
    await sheet.getByText('Annex: the incident').waitFor();
    expect((await sheet.locator('body').innerText()).replace(/\s+/gu, ' ')).toMatch(
      /REHEARSAL.*all 3 systems were recovered in 2\d min.*Name Service.*✓ .* met.*Started before harbour-ledger/u,
    );
    await look('report', { iframes: false });
    await backToIncident();
  }, 180_000);

  it('is closed with a reason while a run goes on, and stays to be read', async () => {
    await more(INCIDENT.closeIncident);
    await page.getByRole('heading', { name: CLOSING.title }).waitFor();
    for (const system of ['name-service', 'ledger', 'booking-portal'])
      await page
        .getByRole('group', { name: CLOSING.works(system) })
        .getByRole('radio')
        .first()
        .check();
    await write(page, page.getByLabel(CLOSING.unfinished), 'The label can wait');
    await write(page, page.getByLabel('Your name'), 'Ruth Adeyemi');
    await enterUntil(page, () => page.getByRole('heading', { name: CLOSING.closed }).isVisible());
    await goTo(page, 'Reports');
    await page.getByRole('region', { name: OUTAGES.label }).getByText(OUTAGES.attempts(3)).waitFor();
    await look('reports');
    await press(page, page.getByRole('button', { name: 'The machine hall burns', exact: true }));
    await page.getByText('Closed by Ruth Adeyemi').waitFor();
    expect(await page.evaluate('document.body.dataset.mode ?? null')).toBeNull();
    await look('closed');
  });
});

describe('the run of a laptop that died', () => {
  /** Runs the same runbooks on a second laptop until a program is in progress. Only the run's bundle survives. */
  async function dyingLaptop(): Promise<{ run: string; bundle: string }> {
    const data = openDataFolder({
      dataDir: join(folder, 'other'),
      runbookDirs: [FIXTURE],
      clock: systemClock(),
      nodePath: process.execPath,
      launcher: 'blackstart',
      env: process.env,
    });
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
      const bundle = join(folder, 'ferry.zip');
      await data.record.exportRun(live.id, bundle);
      return { run: live.id, bundle };
    } finally {
      await data.close();
    }
  }

  it('is imported, taken over by name and reason, and asks how that ended which was under way', async () => {
    const { run, bundle } = await dyingLaptop();
    await opened.app.evaluate(({ dialog: native }, path) => {
      native.showOpenDialog = () => Promise.resolve({ canceled: false, filePaths: [path] });
    }, bundle);
    await goTo(page, 'Reports');
    await page.getByRole('button', { name: /Import evidence bundle/u }).click();
    const take = page.getByRole('button', { name: new RegExp(`^Take over .*${run}`, 'u') });
    await take.waitFor({ timeout: 30_000 });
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
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
    await page
      .getByText(/Taken over from device/u)
      .first()
      .waitFor();
    await look('taken-over');
  }, 180_000);

  it('is not taken over twice', async () => {
    await goTo(page, 'Reports');
    await page.getByRole('button', { name: /Open the run that took over/u }).waitFor();
    expect(await page.getByRole('button', { name: /^Take over/u }).count()).toBe(0);
    expect(opened.complaints).toEqual([]);
  });
});
