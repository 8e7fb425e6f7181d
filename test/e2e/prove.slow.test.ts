// @needs sqlite3
/** Takes a folder of encrypted SQLite backups from drag-and-drop on Home to a runbook, a test report and a schedule. */
import { TASK } from '../../renderer/src/components/texts.ts';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import type { Page } from 'playwright';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import {
  ACCESS,
  CHOOSE,
  CHOSEN,
  COMPARED,
  KEEP,
  OLDER,
  PICK,
  RESULT,
  STOP,
  TABLES,
  TREE,
} from '../../renderer/src/screens/restore-test/texts.ts';
import { CHECKLIST } from '../../renderer/src/screens/home/texts.ts';
import { NIGHTLY } from '../../renderer/src/screens/laptop/texts.ts';
import { RESTORE_TESTS } from '../../renderer/src/screens/reports/texts.ts';
import { blackstart } from '../integration/command-line.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { goToProve } from '../support/go-to.ts';
import { ADD_SYSTEM, ADDED, ANSWERS, NIGHTLY as OFFER, SETTINGS } from '../../renderer/src/screens/add-system/texts.ts';
import { enterToHide } from '../support/press-once.ts';
import { TEXTS } from '../support/texts.ts';
import { CONTROLS } from '../../renderer/src/components/texts.ts';

const PASSPHRASE = 'four words of a kind';
const folder = mkdtempSync(join(tmpdir(), 'blackstart-prove-'));
const at = (...path: string[]): string => join(folder, ...path);
const day = (age: number): string => new Date(Date.now() - age * 86_400_000).toISOString().slice(0, 10);
let opened: LaunchedConsole;
let page: Page;

/** Backups from yesterday onwards are missing the sessions. */
function writeCopy(age: number, orders = 1342): void {
  const file = at(`${age}.db`);
  rmSync(file, { force: true });
  const database = new DatabaseSync(file);
  database.exec(`CREATE TABLE orders (id, created_at TIMESTAMP); CREATE TABLE sessions (id);
    WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${orders}) INSERT INTO orders
      SELECT i, iif(i = ${orders}, '${day(age)}', '${day(30)}') || ' 00:00:00' FROM n;
    INSERT INTO sessions SELECT 1 WHERE ${age} > 1;`);
  database.close();
  const copy = at('nas', `shop-${day(age)}.db.enc`);
  execFileSync('openssl', ['enc', '-aes-256-cbc', '-pbkdf2', '-pass', 'stdin', '-in', file, '-out', copy], {
    input: PASSPHRASE,
  });
}

beforeAll(async () => {
  for (const name of ['nas', 'bin']) mkdirSync(at(name));
  for (const age of [2, 1, 0]) writeCopy(age);
  writeFileSync(at('nas', 'logo.png'), 'an upload');
  // Stub systemctl so that the test does not touch the host's timers.
  writeFileSync(at('bin', 'systemctl'), '#!/bin/sh\n', { mode: 0o755 });
  opened = await launchConsole({
    dataDir: at('data'),
    env: { PATH: [at('bin'), process.env['PATH']].join(delimiter), XDG_CONFIG_HOME: at('config') },
  });
  ({ page } = opened);
});
afterAll(async () => {
  await opened.close();
  rmSync(folder, { recursive: true, force: true });
});

const button = (name: string) => page.getByRole('button', { name });
const heading = (name: string) => page.getByRole('heading', { name });

async function look(name: string): Promise<void> {
  await takePictures(opened, join(ROOT, 'screenshots', 'prove'), name);
  await expectAccessible(page, name, { iframes: false });
}

/** Replaces the temporary folder's path in the displayed text, for screenshots that the manual shows. */
async function hideTemporaryFolder(): Promise<void> {
  for (const frame of page.frames())
    await frame.evaluate((path) => {
      const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
      for (let text = texts.nextNode(); text !== null; text = texts.nextNode())
        if (text.nodeValue?.includes(path) === true) text.nodeValue = text.nodeValue.replaceAll(path, '/mnt');
    }, folder);
}

async function open(path: string): Promise<void> {
  await goToProve(page);
  await page.getByPlaceholder(CHOOSE.example).fill(path);
  await button(CHOOSE.open).click();
}

// Each test depends on the state left by the previous one.
describe('testing a backup in the window', { timeout: 180_000 }, () => {
  it('recognises a folder that is dropped on Home, and asks until the passphrase is right', async () => {
    await heading(TEXTS.nothingSetUp).waitFor();
    await look('home');
    const devtools = await page.context().newCDPSession(page);
    for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
      await devtools.send('Input.dispatchDragEvent', {
        type,
        x: 600,
        y: 400,
        data: { items: [], files: [at('nas')], dragOperationsMask: 1 },
      });
    const passphrase = page.getByLabel(ACCESS.passphrase, { exact: true });
    await page.locator('[type=password]:focus').waitFor();
    await passphrase.fill('another one');
    await button(CHOOSE.open).click();
    await page.getByText(ACCESS.stillClosed).waitFor();
    await look('encrypted');
    await passphrase.fill(PASSPHRASE);
    await button(CHOOSE.open).click();
    await heading('SQLite').waitFor();
    await look('recognised');
  });

  it('shows the restored data', async () => {
    await enterToHide(page, button(CHOSEN.start));
    expect(await page.getByRole('region', { name: TABLES.label }).innerText()).toMatch(
      /orders\s+1,342.*sessions\s+empty/su,
    );
    await page.getByText(CHOSEN.uncovered(1)).waitFor();
    await look('came-back');
  });

  it('adds a system with a changed limit and the nightly test, and keeps the answers after an error', async () => {
    const limit = page.getByLabel(/^Threshold: At least .* in orders/u);
    await limit.fill('many');
    await page.getByText(KEEP.needLimits).waitFor();
    await limit.fill('1,111');
    await enterToHide(page, heading(KEEP.checks));
    await heading(ANSWERS.title).waitFor();
    await page.getByLabel(/^Target host/u).fill('root@shop.example.com');
    await page.getByLabel(/^Your name/u).fill('Kim Lee');
    const nightly = page.getByLabel(OFFER.offer(''));
    expect(await nightly.isChecked()).toBe(true);
    // Only systemd is stubbed.
    await nightly.setChecked(process.platform === 'linux');
    const output = page.getByLabel(SETTINGS.into, { exact: true });
    await output.fill(folder);
    await look('keep');
    writeFileSync(at('shop.runbook.md'), 'mine');
    await button(ADD_SYSTEM.add).click();
    await page.getByText('already exists').waitFor();
    await button(ADD_SYSTEM.cancel).click();
    await button('Save as system').click();
    expect(await output.inputValue()).toBe(folder);
    await output.fill(at('own'));
    await enterToHide(page, button(ADD_SYSTEM.add));
    await button(ADDED.open).waitFor({ timeout: 90_000 });
    await page.getByText('Backup shop is verified until').waitFor();
    await page.getByText(ADDED.unsaved).waitFor();
    await page.locator('.rail-task').waitFor({ state: 'detached' });
    await look('kept');
    const system = readFileSync(at('own', 'shop.system.yaml'), 'utf8');
    expect(system).toContain('orders: 1111');
    expect(system).not.toContain(PASSPHRASE);
    await button(ADDED.sign('Kim Lee')).press('Space');
    await page.getByText(ADDED.signed, { exact: true }).waitFor();
    if (process.platform === 'linux') await page.getByText(OFFER.scheduled('03:30')).waitFor();
    await button(ADDED.test).click();
  });

  it('finds when a table became empty', async () => {
    await button(OLDER.search).click();
    const older = page.getByRole('region', { name: OLDER.title });
    await older
      .locator('.row', { hasText: day(1) })
      .getByText('Failed')
      .waitFor({ timeout: 90_000 });
    await older
      .locator('.row', { hasText: day(2) })
      .getByText(/Verified/u)
      .waitFor();
    await look('searched');
  });

  it.runIf(process.platform === 'linux')(
    'schedules the nightly run, and warns that it cannot prompt for the passphrase',
    async () => {
      await button(NIGHTLY.configure).click();
      await button(NIGHTLY.remove).click();
      await page.getByText(NIGHTLY.notScheduled).waitFor();
      await button(NIGHTLY.configure).click();
      await page.getByLabel(NIGHTLY.at).fill('04:10');
      await hideTemporaryFolder();
      await look('nightly');
      await button(NIGHTLY.submit).click();
      await page.getByText(`${OFFER.scheduled('04:10')} It may fail`).waitFor();
      await page.getByText(/Secret \w+ is not available/u).waitFor();
      await look('nightly-warning');
      expect(readdirSync(at('config', 'systemd', 'user'))).toContainEqual(expect.stringMatching(/\.timer$/u));
    },
  );

  it('includes the auditor’s words in the test report', async () => {
    await button(RESULT.again).click();
    await page.getByLabel('Auditor’s sample').check();
    await expect.poll(() => page.getByLabel(CHOSEN.name).inputValue()).toBe('Kim Lee');
    await page.getByLabel(PICK.words).fill('blue heron 42');
    await button(CHOSEN.start).click();
    await button(RESULT.page).click();
    await page.frameLocator('iframe.sheet').getByText('blue heron 42').first().waitFor();
    await hideTemporaryFolder();
    await look('page');
  });

  it('runs the saved checks of a backup whose path is pasted', async () => {
    writeCopy(0, 5);
    await page.keyboard.press('Control+h');
    const checklist = page.getByRole('list', { name: CHECKLIST.title });
    await expect.poll(() => checklist.innerText()).toMatch(/nightly tests.*contacts.*kit/su);
    await opened.app.evaluate(({ clipboard }, text) => clipboard.writeText(text), at('nas'));
    await page.keyboard.press('Control+v');
    await button(CHOSEN.start).click();
    await page
      .locator('.page-head')
      .getByText(/expected at least 1111/u)
      .waitFor();
  });

  it('reports a truncated backup, and offers no checks for it', async () => {
    writeFileSync(at('cut.db'), readFileSync(at('1.db')).subarray(0, 20_000));
    await open(`"${at('cut.db')}"`);
    await button(CHOSEN.start).click();
    await page.getByText(RESULT.failed).waitFor();
    expect(await heading(KEEP.checks).count()).toBe(0);
    await page.getByText(CONTROLS.troubleshooting).press('Enter');
    await page.getByText('applies to a backup that is truncated').waitFor();
    await look('failed');
  });

  it('shows which part of an archive is corrupt, on screen and in the test report', async () => {
    execFileSync('tar', ['-czf', 'shop.tar.gz', '1.db', 'cut.db'], { cwd: folder });
    await open(at('shop.tar.gz'));
    await button(CHOSEN.start).click();
    const rows = page.getByRole('region', { name: TREE.label }).getByRole('row');
    expect(await rows.filter({ hasText: 'shop.tar.gz' }).innerText()).toContain('Part failed');
    expect(await rows.filter({ hasText: '1.db' }).innerText()).toMatch(/Verified.*1,342 rows/su);
    expect(await rows.filter({ hasText: 'cut.db' }).innerText()).toContain('Failed');
    await look('tree');
    await button(RESULT.page).click();
    await page
      .frameLocator('iframe.sheet')
      .getByRole('row', { name: /cut\.db.*Failed/u })
      .waitFor();
    await look('tree-page');
  });

  it('compares a backup with the previous one, and lets the user accept the change', async () => {
    const pack = (script: string, age: number): void =>
      void execFileSync(
        'sh',
        [
          '-ec',
          `mkdir -p site; ${script}; tar -czf site-${day(age)}.tar.gz site; touch -d '${age} days ago' site-${day(age)}.tar.gz`,
        ],
        { cwd: folder },
      );
    pack('cp 1.db site/shop.db; echo KEY=1 > site/.env', 1);
    await blackstart(['prove', at(`site-${day(1)}.tar.gz`), '--no-save', '--data-dir', at('data')], {
      cwd: folder,
      env: { PATH: process.env['PATH'] ?? '' },
    });
    pack('rm site/.env; sqlite3 site/shop.db "DELETE FROM orders WHERE id > 107"; echo text > site/page', 0);
    await open(at(`site-${day(0)}.tar.gz`));
    await button(CHOSEN.start).click();
    await page.getByRole('row', { name: /Rows in orders 1,342 107 −92 %/u }).waitFor();
    await look('compared');
    await button(COMPARED.intended).click();
    await page.getByLabel(COMPARED.by).fill('the operator');
    await look('compared-accept');
    await button(COMPARED.accept).click();
    await page.getByText(COMPARED.acceptedBy('the operator')).waitFor();
    await button(RESULT.page).click();
    await page
      .frameLocator('iframe.sheet')
      .getByRole('row', { name: /Rows in orders.*−92 %/u })
      .waitFor();
    await look('compared-page');
  });

  it('cancels a restore, removes its data, and lists it as not verified', async () => {
    writeFileSync(
      at('slow.sql'),
      `--\n-- PostgreSQL database dump\n--\n\nCREATE TABLE public.pages (id integer);\nCOPY public.pages (id) FROM stdin;\n1\n\\.\nSELECT pg_catalog.pg_sleep(150);\n\n--\n-- PostgreSQL database dump complete\n--\n`,
    );
    await open(at('slow.sql'));
    await button(CHOSEN.start).click();
    await page.locator('.task .is-running').getByText('Restore the backup').waitFor({ timeout: 90_000 });
    await look('restoring');
    // CLI commands and the nightly run must work while the window is open and restoring.
    const place = { env: { PATH: process.env['PATH'] ?? '', BLACKSTART_DATA: at('data') }, cwd: folder };
    expect((await blackstart(['prove', at('1.db'), '--no-save'], place)).status).toBe(0);
    expect((await blackstart(['prove', '--all', '--json'], place)).json()).toMatchObject({
      backups: [{ runbook: 'shop-restore' }],
    });
    await button(TASK.cancel).waitFor();
    await page.keyboard.press('Control+h');
    await button('Testing slow').click();
    await button(TASK.cancel).click();
    await heading(STOP.stopped.title).waitFor();
    expect(readdirSync(at('data', 'scratch'))).toEqual([]);
    await goToProve(page);
    const stopped = page.getByRole('row', { name: /slow\.sql/u });
    expect(await stopped.innerText()).toMatch(/slow\.sql\s+Not verified/u);
    await look('earlier');
    expect((await blackstart(['prove', at('2.db'), '--no-save'], place)).status).toBe(0);
    await page
      .getByRole('region', { name: RESTORE_TESTS.title })
      .getByRole('button', { name: '2.db', exact: true })
      .waitFor();
    await stopped.getByRole('button', { name: 'slow.sql' }).click();
    await page.getByText(RESULT.unknown).waitFor();
    await look('unknown');
    expect(opened.complaints).toEqual([]);
  });
});

it('shows the invisible characters in the names of a backup and its tables as codes', async () => {
  mkdirSync(at('odd'));
  const database = new DatabaseSync(at('odd', `till\u202ebd\u001b-${day(0)}.db`));
  database.exec('CREATE TABLE "sa\u202eles" (id); INSERT INTO "sa\u202eles" VALUES (1)');
  database.close();
  const shown = (): Promise<unknown> =>
    page.evaluate(`document.body.innerText + [...document.querySelectorAll('[title]')].map((one) => one.title).join()`);
  await open(at('odd'));
  await heading('SQLite').waitFor();
  expect(await shown()).not.toMatch(/[\u001b\u202e]/u);
  await enterToHide(page, button(CHOSEN.start));
  await page.getByRole('region', { name: TABLES.label }).getByText('sa‹U+202E›les').waitFor();
  await look('odd-names');
  expect(await shown()).not.toMatch(/[\u001b\u202e]/u);
});
