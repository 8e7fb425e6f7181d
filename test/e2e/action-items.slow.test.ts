/**
 * Tests the post-run flow in the real window by keyboard: the debrief, an action item that stays open until it is
 * retested, and audit log replication.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { blackstart, RunAnswer } from '../integration/command-line.ts';
import { wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { tabTo } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { pick, press, write } from '../support/fill-in.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { startS3StandIn, type S3StandIn } from '../support/s3-stand-in.ts';
import { TEXTS } from '../support/texts.ts';
import { ITEM_FORM, LONG_TEXTS } from '../../renderer/src/screens/action-items/texts.ts';
import { COPIES, COPY } from '../../renderer/src/screens/audit-log/texts.ts';
import { NAVIGATION } from '../../renderer/src/app/texts.ts';
import { goTo, goToChecks } from '../support/go-to.ts';
import { enterToHide, enterToShow } from '../support/press-once.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'blackstart-findings-'));
const pictures = join(ROOT, 'screenshots', 'findings');
const DAY = 86_400_000;
const BOOK = wikiRunbook(
  `## Work\n${wikiStep('greet', 'kind: run\nrun: [echo, hello]\nverify: [{ stdout: { equals: hello } }]')}`,
  'drills: [{ kind: rehearsal, title: Wiki drill, every: 3mo }]\n',
);
const runs: string[] = [];
let store: S3StandIn;
let opened: LaunchedConsole;
let page: Page;
let dialog: Locator;

async function command(...argv: string[]): Promise<unknown> {
  const done = await blackstart([...argv, '--json', '--data-dir', dataDir, '--runbooks', join(dataDir, 'runbooks')], {
    cwd: dataDir,
    env: { PATH: process.env['PATH'] ?? '', PASS: 'four quiet words here' },
  });
  if (done.status !== 0) throw new Error(done.stderr);
  return done.json();
}

beforeAll(async () => {
  mkdirSync(pictures, { recursive: true });
  mkdirSync(join(dataDir, 'runbooks', 'wiki'), { recursive: true });
  writeFileSync(join(dataDir, 'runbooks', 'wiki', 'wiki.runbook.md'), BOOK);
  for (const [name, role] of [
    ['Jonas Weidmann', 'operator'],
    ['Ruth Adeyemi', 'witness'],
  ] as const)
    await command('people', 'enroll', name, '--role', role, '--passphrase-env', 'PASS');
  for (const _ of [1, 2])
    runs.push(RunAnswer.parse(await command('rehearse', 'wiki-restore', '--operator', 'jonas-weidmann')).run.id);
  store = await startS3StandIn();
  opened = await launchConsole({
    dataDir,
    env: { AWS_ACCESS_KEY_ID: 'AKIDOFNOBODY', AWS_SECRET_ACCESS_KEY: 'a-secret-access-key-of-no-value' },
  });
  page = opened.page;
  dialog = page.getByRole('dialog');
  await page.getByRole('navigation', { name: 'Main' }).waitFor();
}, 240_000);
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') await page.screenshot({ path: join(pictures, 'failure.png') });
});
afterAll(async () => {
  await opened.close();
  await store.stop();
  rmSync(dataDir, { recursive: true, force: true });
});

async function look(name: string, iframes = true): Promise<void> {
  await takePictures(opened, pictures, name);
  await expectAccessible(page, name, { iframes });
}
const sends = (): Promise<void> => enterToHide(page, dialog);
const day = (from: number): string => new Date(Date.now() + from * DAY).toISOString().slice(0, 10);

describe('the end of a run', () => {
  it('prompts for the hot wash immediately', async () => {
    await goTo(page, 'Reports');
    await press(page, page.getByRole('button', { name: 'Bring the wiki back', exact: true }).last()); // The older of the two runs.
    await page.getByRole('button', { name: /^Record debrief/u }).waitFor();
    await look('run-end');
    await page.keyboard.press('w');
    await dialog.getByText('Ask all participants').waitFor();
    await write(
      page,
      dialog.getByLabel('What was planned', { exact: true }),
      'The wiki back within an hour, with two people.',
    );
    await write(page, dialog.getByLabel('What went well'), 'The dump was whole.');
    await write(page, dialog.getByLabel('What went wrong'), 'The key came 22 minutes late.');
    await write(page, dialog.getByLabel('Why it happened'), 'Nobody knew the drawer.');
    await write(page, dialog.getByLabel('Your name'), 'Ruth Adeyemi');
    await look('hot-wash', false);
    await tabTo(page, dialog.locator('[data-primary]'));
    await sends();
    await page.getByText('Debrief recorded by Ruth Adeyemi.').waitFor();
  });

  it('raises a finding next to the report, which includes both', async () => {
    await press(page, page.getByRole('button', { name: 'Add action item…' }));
    await write(page, dialog.getByLabel('Title'), 'The key came late');
    await pick(page, dialog.getByLabel('Severity'), 'High');
    await write(page, dialog.getByLabel('Your name'), 'Ruth Adeyemi');
    await write(page, dialog.getByLabel('Owner'), 'Jonas Weidmann');
    await write(page, dialog.getByLabel('Due'), '2026-13-40');
    await dialog.getByText(TEXTS.dateForm).waitFor();
    await write(page, dialog.getByLabel('Due'), day(-12));
    await write(page, dialog.getByLabel('Root cause'), 'No register of keys');
    await write(page, dialog.getByLabel(LONG_TEXTS.action), 'Keep a register of keys and drawers');
    await look('raise', false);
    await tabTo(page, dialog.locator('[data-primary]'));
    await sends();
    const report = page.frameLocator('iframe.sheet');
    await report.getByText('The key came 22 minutes late.').waitFor();
    await report.getByText('Keep a register of keys and drawers').first().waitFor();
    await page.locator('.parts').getByRole('button', { name: 'The key came late' }).waitFor();
    await look('report', false);
    await press(page, page.locator('.parts').getByRole('button', { name: 'Action items' }));
    await look('report-findings', false);
  });
});

describe('a finding', () => {
  it("is counted in the sidebar, and listed with its runbook's checks as a non-blocking warning", async () => {
    await goTo(page, 'Systems');
    await page.locator('.rail').getByTitle(NAVIGATION.overdueItems(1)).waitFor();
    await look('home');
    await goToChecks(page, 'Bring the wiki back');
    await page
      .getByText('Action item “The key came late” (high) is open, 12 days overdue; owner Jonas Weidmann.')
      .waitFor();
    await look('readiness');
  });

  it('is listed first in the improvement plan, and needs a retest or a reason to be closed', async () => {
    await goTo(page, 'Action items');
    const plan = page.getByRole('region', { name: 'Improvement plan' });
    await plan.waitFor();
    expect(await plan.getByRole('row').nth(1).innerText()).toContain('The key came late');
    await look('plan');
    await press(page, page.getByRole('button', { name: 'Edit: The key came late' }));
    await pick(page, dialog.getByLabel('Status'), 'Done');
    await write(page, dialog.getByLabel('Your name'), 'Jonas Weidmann');
    await write(page, dialog.getByLabel(ITEM_FORM.reasonForChange), 'The register hangs in the control room');
    await dialog.getByText(TEXTS.retestMissing).waitFor();
    await look('change');
    await tabTo(page, dialog.locator('[data-primary]'));
    await page.keyboard.press('Enter');
    expect(await dialog.isVisible()).toBe(true);
  });

  it('is closed with the run that retested it, and keeps its history', async () => {
    await pick(page, dialog.getByLabel(ITEM_FORM.retestedInRun), 'Bring the wiki back');
    await tabTo(page, dialog.locator('[data-primary]'));
    await sends();
    const closed = page.getByRole('region', { name: 'Closed' });
    await closed.getByText('The key came late').waitFor();
    expect(await closed.getByRole('row').nth(1).innerText()).toContain(runs[1] ?? '');
    await press(page, page.getByRole('button', { name: 'Edit: The key came late' }));
    await dialog.getByText('2 audit log entries').scrollIntoViewIfNeeded();
    await dialog.getByText('status open → done').waitFor();
    await look('history');
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
  });
});

describe('an audit log replica', () => {
  async function ask(endpoint: string): Promise<void> {
    await press(page, page.getByRole('button', { name: COPIES.copyRecord }));
    await write(page, dialog.getByLabel(COPY.bucketAndPrefix.label), 's3://records/laptops');
    await write(page, dialog.getByLabel('Endpoint'), endpoint);
    await write(page, dialog.getByLabel('Your name'), 'Ruth Adeyemi');
  }

  it('reports that the store is unreachable', async () => {
    await goTo(page, 'Settings');
    await ask('http://127.0.0.1:9');
    await tabTo(page, dialog.locator('[data-primary]'));
    await enterToShow(page, dialog.getByText('is unreachable'));
    await look('copy-unreachable');
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
  });

  it('is uploaded once the store is up, read back, and listed with time, location and last entry', async () => {
    await ask(store.endpoint);
    await tabTo(page, dialog.locator('[data-primary]'));
    await enterToShow(page, dialog.getByText('All files are verified and locked'));
    await look('copied');
    await sends();
    const copies = page.getByRole('region', { name: COPIES.title });
    const rows = await copies.getByRole('row').allInnerTexts();
    expect(rows[1]).toMatch(/Ruth Adeyemi[\s\S]*s3:\/\/records\/laptops\/[\s\S]*Copied and verified/u);
    expect(rows[2]).toContain('Failed');
    expect(store.versions.length).toBeGreaterThan(5);
    await look('record');
  });

  it('logged no errors', () => {
    expect(opened.complaints).toEqual([]);
  });
});
