// @needs postgres, ssss
/**
 * Runs Ampora's rehearsal in the window by keyboard, from the readiness checks to the report. Uses the built-in
 * runbook, the real app under the lab account, a real PostgreSQL whose primary is lost, and a real pgBackRest
 * repository. The master key is left out of the kit so that it has to be typed. The CLI then reads the same audit log.
 */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { READINESS } from '../../renderer/src/screens/readiness/texts.ts';
import { RUNBOOK } from '../../renderer/src/screens/runbooks/texts.ts';
import { z } from 'zod';
import { Report } from '../../electron/contract/report.ts';
import { parseAnswers } from '../../electron/engine/recovery/run/manager/answers.ts';
import { ROOT } from '../../scripts/places.mjs';
import { blackstart, RunAnswer, stepOf, type CommandResult } from '../integration/command-line.ts';
import { missingForLab, REHEARSAL_PORT, startAmporaLab, TENANTS, type AmporaLab } from '../lab/ampora/ampora-lab.ts';
import { asLabAccount, giveToLab } from '../lab/lab-account.ts';
import { stepHeading, tabTo } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { driveLines, expectLinesToFit } from '../support/drive-lines.ts';
import { takePictures } from '../support/look.ts';
import { TEXTS } from '../support/texts.ts';
import { press, write } from '../support/fill-in.ts';
import { CLOCKS } from '../../renderer/src/screens/run/texts.ts';
import { answerStart, showExamples, submitStart } from '../support/start-run.ts';
import { goToChecks, goToRunbook } from '../support/go-to.ts';
import { enterToHide, enterToShow } from '../support/press-once.ts';

const missing = missingForLab();
if (missing.length > 0)
  process.stderr.write(`Ampora's rehearsal in the window is left out, this machine lacks ${missing.join(', ')}\n`);
const pictures = join(ROOT, 'screenshots', 'ampora');

// Each test depends on the state left by the previous one, so retries are disabled.
describe.skipIf(missing.length > 0)('the rehearsal of Ampora in the window', () => {
  let lab: AmporaLab;
  let values: AmporaLab['values'];
  let masterKey: string;
  let dataDir: string;
  let opened: LaunchedConsole;
  let page: Page;

  beforeAll(async () => {
    mkdirSync(pictures, { recursive: true });
    lab = await startAmporaLab();
    masterKey = readFileSync(join(lab.kit, 'master.key'), 'utf8').trim();
    ({ values } = lab.copyKit((kit) => {
      rmSync(join(kit, 'master.key'));
    }));
    dataDir = mkdtempSync(join(lab.folder, 'blackstart', 'd-'));
    giveToLab(dataDir);
    const home = join(lab.folder, 'home');
    opened = await launchConsole({
      dataDir,
      through: startAsLabAccount,
      env: { ...lab.env, XDG_CONFIG_HOME: join(home, 'config'), XDG_RUNTIME_DIR: home },
    });
    page = opened.page;
    await page.getByRole('heading', { name: TEXTS.nothingSetUp }).waitFor();
    await showExamples(page, dataDir);
  }, 480_000); // May have to wait for the unit test to release the lab.
  afterAll(async () => {
    await opened.close();
    await lab.remove();
  });

  /** PostgreSQL refuses to run as root, so the app runs under the account that owns the servers. */
  function startAsLabAccount(executable: string): string {
    const file = join(lab.folder, 'start-console');
    writeFileSync(file, `#!/bin/sh\nexec ${asLabAccount([executable]).join(' ')} "$@"\n`, { mode: 0o755 });
    return file;
  }

  async function look(name: string): Promise<void> {
    await takePictures(opened, pictures, name);
  }

  const fill = (field: Locator, text: string): Promise<void> => write(page, field, text);

  /** Selects an option by typing the start of its label. */
  async function choose(field: Locator, words: string): Promise<void> {
    await field.locator('option', { hasText: words }).waitFor({ state: 'attached' });
    await tabTo(page, field);
    await page.keyboard.type(words);
    await expect.poll(() => field.locator('option:checked').textContent()).toContain(words);
  }

  /** Fills the parameter form with the lab's values. */
  async function fillValues(form: Locator): Promise<void> {
    for (const [name, value] of Object.entries(values)) {
      const field = form
        .locator('.field')
        .filter({ has: page.getByText(`“${name}”`) })
        .getByRole('textbox');
      await fill(field, value);
    }
    await tabTo(page, form.locator('[data-primary]'));
  }

  it('leads from a runbook to one of its parts, which has fewer steps', async () => {
    await goToRunbook(page, 'Restore Kravn from a database backup and its encryption key');
    const parts = page.getByRole('navigation', { name: RUNBOOK.parts });
    const steps = page.getByRole('navigation', { name: RUNBOOK.steps }).getByRole('button');
    await parts.waitFor();
    await look('parts');
    const ofWhole = await steps.count();
    await press(page, parts.getByRole('button', { name: /SQLite/u }));
    await parts.getByRole('button', { name: RUNBOOK.whole }).waitFor();
    expect(await steps.count()).toBeLessThan(ofWhole);
  });

  it('opens in the reading view, with everything that the kit must contain', async () => {
    await goToRunbook(page, 'Rebuild Ampora after total loss');
    await page.getByRole('heading', { level: 3, name: 'Tear down the sandbox' }).waitFor();
    await look('runbook');
  });

  it("checks readiness with this laptop's parameters and a typed key", async () => {
    await goToChecks(page, 'Rebuild Ampora after total loss');
    await page.getByRole('heading', { level: 1, name: 'Ampora' }).waitFor();
    await tabTo(page, page.getByRole('button', { name: READINESS.changeValues }));
    await page.keyboard.press('Enter');
    const dialog = page.getByRole('dialog');
    await dialog.locator('.params').waitFor();
    await fillValues(dialog);
    await look('readiness-values');
    await enterToHide(page, dialog);
    await press(page, page.getByRole('button', { name: 'Backups', exact: true, expanded: false }));
    await press(page, page.getByRole('button', { name: 'Provide secret…' }));
    await dialog.waitFor();
    await choose(dialog.getByLabel('Secret name'), 'master');
    await tabTo(page, dialog.getByLabel('Secret', { exact: true }));
    await page.keyboard.type(masterKey);
    await enterToHide(page, dialog);
    await tabTo(page, page.locator('[data-primary]'));
    await enterToShow(page, page.getByRole('button', { name: 'Cancel' }));
    await page.locator('.task').waitFor({ state: 'detached', timeout: 90_000 });
    await look('readiness');
    await expect.poll(() => page.locator('.page-head, main').first().textContent()).toContain('Checks passed');
    await press(page, page.getByRole('button', { name: 'Backup restores successfully', exact: true }));
    const rungs = page.locator('.rungs li');
    expect(await rungs.count()).toBeGreaterThanOrEqual(4);
    for (const rung of (await rungs.all()).slice(0, 4))
      expect(await rung.getAttribute('class')).toMatch(/^(?:on|counts)$/u);
  }, 150_000);

  it('starts as a rehearsal with the same parameters', async () => {
    await answerStart(page, { runbook: 'ampora-total-loss', mode: 'rehearsal', outage: lab.outageAt, values });
    await look('start');
    await submitStart(page);
  });

  it('completes stage by stage, with no keystrokes beyond its prompts', async () => {
    const stops = await driveLines(opened, {
      answers: {
        ...parseAnswers(readFileSync(lab.answers, 'utf8'), lab.answers),
        secrets: { master_key: { env: 'KEY' } },
      },
      env: { KEY: masterKey },
      onStop: async ({ step }) => {
        if (['choose-place', 'render-overlay'].includes(step)) await look(step);
        await expectLinesToFit(page);
      },
    });
    expect(await page.locator('.line-head').count()).toBe(6);
    expect(stops.filter(({ asked }) => asked === 'line' || asked === 'start')).toEqual([]);
    await look('end');
    expect(await page.getByRole('region', { name: CLOCKS.recoveryTime }).textContent()).toContain('RTO 4 h');
    expect(await page.getByRole('region', { name: CLOCKS.dataLoss }).textContent()).toMatch(
      /RPO met\d+ s.*RPO 15 min/u,
    );
  }, 240_000);

  it('shows the evidence for each step', async () => {
    const shown = await walkSteps();
    expect(shown.get('Verify the restore by counting a small table')).toMatch(
      new RegExp(`at least ${TENANTS}[^]*${TENANTS}`, 'u'),
    );
    for (const [title, proof] of [
      ['Verify the backup', /is intact/u],
      ['Verify the certificate', /the chain is valid/u],
      ['Restore to the target time', /recovery\.signal/u],
      ['Verify that the key decrypts the restored data', /decrypts the stored values/u],
      ['/health/live and /health/ready return 200', /with all subsystems healthy/u],
      ['Verify the agent CA', /openssl verify/u],
      ['Tear down the sandbox', /no such file/u],
    ] as const) {
      expect.soft(shown.get(title), title).toMatch(/Done, automated/u);
      expect.soft(shown.get(title), title).toMatch(proof);
    }
    expect(shown.get('Provision the new environment')).toMatch(/Not part of a rehearsal run/u);
    expect([...shown.values()].filter((text) => /\{\{|does not hold/u.test(text))).toEqual([]);
  });

  /** Returns the displayed text of every step, keyed by step title. */
  async function walkSteps(): Promise<Map<string, string>> {
    const shown = new Map<string, string>();
    // A finished run shows its result until a step is selected.
    await page.keyboard.press('j');
    for (let heading = await stepHeading(page), before = ''; heading !== before; heading = await stepHeading(page)) {
      const parts = await page
        .locator('.now-step .step-head, .now-step .notice, .now-step .asserts, .now-step .captures')
        .allInnerTexts();
      shown.set(heading.replace(/^\d+\s/u, ''), parts.join('\n'));
      before = heading;
      await page.keyboard.press('j');
    }
    return shown;
  }

  it('shows the same results in the report', async () => {
    await enterToShow(page, page.locator('iframe.sheet'));
    const frame = page.frameLocator('iframe.sheet');
    await frame.getByText(TEXTS.rehearsalBanner).waitFor();
    await look('report');
    const text = await frame.locator('body').innerText();
    expect(text).toMatch(/rehearsal with steps left out; \d+ steps not tested/u);
    expect(text).toMatch(/Data loss \(RPO 15 min\)\s+\d+ s\s+✓ Met/u);
    expect(text).toMatch(/Result checks\s+(\d+) of \1 passed/u);
    for (const proof of [
      String(TENANTS),
      'The key master_key decrypts the stored values.',
      'Not part of a rehearsal run',
    ])
      expect(text).toContain(proof);
    expect(text).not.toContain(masterKey);
  });

  it('shows the same results on the command line, and the audit log is intact', async () => {
    const command = (...argv: string[]): Promise<CommandResult> =>
      blackstart([...argv, '--data-dir', dataDir], { env: lab.env, cwd: lab.folder, as: asLabAccount });
    const { runs } = Runs.parse((await command('runs', '--json')).json());
    expect(runs).toMatchObject([
      { mode: 'rehearsal', state: 'succeeded', rto: { met: true }, rpo: { target_s: 900, met: true } },
    ]);
    const answer = RunAnswer.parse((await command('status', runs[0]?.id ?? '', '--json')).json());
    expect(stepOf(answer, 'count-tenants').assertions[0]?.actual).toContain(String(TENANTS));
    expect(answer.run.rpo.achieved_s).toBeCloseTo(
      (Date.parse(lab.outageAt) - Date.parse(answer.run.rpo.newest_at ?? '')) / 1000,
      3,
    );
    const file = join(lab.folder, 'blackstart', 'report.json');
    expect((await command('report', answer.run.id, '--format', 'json', '-o', file)).status).toBe(0);
    const report = Report.parse(JSON.parse(readFileSync(file, 'utf8')));
    expect(report.results).toMatchObject({
      rto: { met: true },
      rpo: { achieved_s: answer.run.rpo.achieved_s, met: true },
    });
    expect(report.data.backups.map(({ level }) => level)).toContain('key-proven');
    expect(report.data.keys.find(({ secret }) => secret === 'master_key')).toMatchObject({
      source: 'prompt',
      length: masterKey.length,
    });
    const verified = await command('audit-log', 'verify', '--json');
    expect(verified.json()).toMatchObject({ ok: true, problems: [] });
  });

  it('leaves no server, no scratch folder and no secret behind', () => {
    const scratch = join(dataDir, 'scratch');
    expect(existsSync(scratch) ? readdirSync(scratch) : []).toEqual([]);
    expect(
      readFileSync('/proc/net/tcp', 'utf8')
        .split('\n')
        .filter((line) => line.includes(`:${REHEARSAL_PORT.toString(16).toUpperCase()} 00000000:0000 0A`)),
    ).toEqual([]);
    const secrets = [masterKey, readFileSync(join(lab.kit, 'pg-password'), 'utf8').trim()];
    const forms = secrets.flatMap((secret) => [
      secret,
      Buffer.from(secret).toString('base64'),
      Buffer.from(secret).toString('hex'),
    ]);
    const files = readdirSync(dataDir, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name));
    expect(files.length).toBeGreaterThan(10);
    expect(
      files.filter((file) => {
        const bytes = readFileSync(file);
        return forms.some((form) => bytes.includes(form));
      }),
    ).toEqual([]);
  });

  it('logged no errors', () => {
    expect(opened.complaints).toEqual([]);
  });
});

const Runs = z.looseObject({ runs: z.array(z.looseObject({ id: z.string() })) });
