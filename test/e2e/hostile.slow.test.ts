/**
 * Tests that malicious text in a runbook, a parameter, a person's name or tool output is rendered as plain text, and
 * that an output flood does not freeze the renderer.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { primaryLabel, tabTo, typeHere } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { TEXTS } from '../support/texts.ts';
import { answerStart, submitStart } from '../support/start-run.ts';
import { goTo, goToTab } from '../support/go-to.ts';
import { enterToShow, pressEnter } from '../support/press-once.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'blackstart-hostile-'));
const ATTACK = '<img src=x onerror="document.title=`owned`"><script>document.title="owned"</script>';
const PRINTF = String.raw`\033]0;owned\007\033]2;owned\033\\\033]8;;https://example.invalid/\033\\a link\033]8;;\033\\ \033[?1003h\033[c\033[6n\033]52;c;b3duZWQ=\007 <script>document.title="owned"</script> %s the end\n`;
const RUNBOOK = `---
blackstart: 1
id: hostile
title: 'Hostile ${ATTACK.replaceAll("'", "''")}'
system: hostile
owner: nobody
reviewed: 2026-11-01
severity: low
scenario: 'Lost ${ATTACK}'
targets: { rto: 10m }
roles: { operator: {} }
params:
  word: { type: string, default: '${ATTACK}', prompt: 'A word ${ATTACK}' }
---
Introduction ${ATTACK} [a link](javascript:document.title='owned') ![a picture](https://example.invalid/p.png)

## Phase ${ATTACK}

### Print ${ATTACK}

<iframe srcdoc="<script>parent.document.title='owned'</script>"></iframe>

<svg onload="document.title='owned'"></svg>

\`\`\`yaml step
id: print
kind: run
budget: 10s
run: [printf, '${PRINTF.replaceAll("'", "''")}', '{{word}}']
verify:
  - { title: 'It ends ${ATTACK}', stdout: { contains: the end } }
\`\`\`

### Flood

\`\`\`yaml step
id: flood
kind: run
budget: 1m
run: [seq, '1', '2500000']
\`\`\`

### Stop

\`\`\`yaml step
id: stop
kind: manual
confirm: 'Done ${ATTACK}'
\`\`\`
`;
let opened: LaunchedConsole;
let page: Page;

beforeAll(async () => {
  mkdirSync(join(dataDir, 'runbooks', 'hostile'), { recursive: true });
  writeFileSync(join(dataDir, 'runbooks', 'hostile', 'hostile.runbook.md'), RUNBOOK);
  writeFileSync(
    join(dataDir, 'runbooks', 'hostile', 'reversed.runbook.md'),
    RUNBOOK.replace('id: hostile', 'id: reversed').replace('Introduction', 'Intro\u202Eduction'),
  );
  opened = await launchConsole({ dataDir });
  page = opened.page;
  await page.getByRole('heading', { level: 1 }).waitFor();
});
afterAll(async () => {
  await opened.close();
  rmSync(dataDir, { recursive: true, force: true });
});

/** Asserts that the payload created no element, ran no script and did not change the window title. */
async function expectInert(): Promise<void> {
  expect(await page.title()).toBe('Blackstart');
  expect(
    await page
      .locator(
        'main img, main iframe, main script, main a[href], aside img, nav img, [role=dialog] img, [role=dialog] a[href], [onerror], [onload]',
      )
      .count(),
  ).toBe(0);
  expect(
    await opened.app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows().map((window) => window.getTitle())),
  ).toEqual(['Blackstart']);
}

describe('hostile text', () => {
  it('is escaped in the list and in the reading view', async () => {
    await page.getByRole('button', { name: 'Hostile', exact: true }).click();
    await goToTab(page, 'runbooks');
    const entry = page.locator('.table button.plain', { hasText: 'Hostile <img' });
    await entry.waitFor();
    expect(await page.locator('.table tr', { hasText: 'reversed.runbook.md' }).textContent()).toContain('U+202E');
    await expectInert();
    await tabTo(page, entry);
    await page.keyboard.press('Enter');
    await page.getByText('[image: a picture]').waitFor();
    expect(await page.locator('.doc').textContent()).toContain('<script>document.title="owned"</script>');
    await expectInert();
  });

  it('is escaped in a person’s name', async () => {
    await goTo(page, 'Settings');
    await enterToShow(page, page.getByRole('dialog'));
    const dialog = page.getByRole('dialog');
    await typeHere(page, 'Mallory <img src=x>');
    for (const field of [dialog.getByLabel(TEXTS.newPassphrase), dialog.getByLabel(TEXTS.repeatPassphrase)]) {
      await tabTo(page, field);
      await page.keyboard.type('copper lantern harbour tide');
    }
    await pressEnter(page);
    await dialog.filter({ hasNot: page.getByRole('alert') }).waitFor({ state: 'hidden' });
    await expectInert();
    if (await dialog.isVisible()) await page.keyboard.press('Escape'); // Rejecting the name is also acceptable.
  });

  it('is escaped in a run: title, parameter, command, prose and tool output', async () => {
    const screen = await answerStart(page, { runbook: 'hostile', mode: 'rehearsal' });
    await screen.locator('summary').click();
    await expectInert();
    await tabTo(page, screen.locator('[data-primary]'));
    await submitStart(page);
    await pressEnter(page, 'Run step 1');
    // The selection follows the run as it advances, so wait until the run is idle before selecting a step.
    await expect.poll(() => primaryLabel(page)).toMatch(/^Run step 2/u);
    await page.locator('.line-step', { hasText: 'Print' }).click();
    await expect.poll(() => page.locator('.xterm-rows').textContent()).toContain('the end');
    expect(await page.locator('.xterm-rows').textContent()).toContain('<script>document.title="owned"</script>');
    expect(await page.locator('.xterm-rows').textContent()).toContain('a link');
    await page.keyboard.press('o');
    await page.locator('.fulloutput').waitFor();
    await expect.poll(() => page.locator('.fulloutput').textContent()).toContain('the end');
    await expectInert();
    await page.keyboard.press('Escape');
  });
});

describe('a flood of output', () => {
  it('keeps the page responsive, and ends with the last line', async () => {
    await page.locator('.now-step').focus();
    await pressEnter(page, 'Go to step 2');
    await pressEnter(page, 'Run step 2');
    await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
    // The step may already have finished, in which case the run waits at the next step, which shows no terminal.
    await expect.poll(() => primaryLabel(page), { timeout: 90_000 }).toMatch(/^Done/u);
    await page.locator('.line-step', { hasText: 'Flood' }).click();
    await expect.poll(() => page.locator('.xterm-rows').textContent()).toContain('2500000');
    expect(opened.complaints).toEqual([]);
  }, 180_000);
});
