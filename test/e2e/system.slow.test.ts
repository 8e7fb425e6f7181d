/**
 * Tests a system's page in the real window: running a restore test, and forms that edit and re-sign the system's files.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Page } from 'playwright';
import { ROOT } from '../../scripts/places.mjs';
import { PRACTISE } from '../../renderer/src/screens/exercises/texts.ts';
import { SYSTEMS } from '../../renderer/src/screens/home/texts.ts';
import { NIGHTS, PAPER, SYSTEM } from '../../renderer/src/screens/system/texts.ts';
import { commandFolder } from '../support/command-folder.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { write } from '../support/fill-in.ts';
import { goTo, goToTab } from '../support/go-to.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { READINESS } from '../../renderer/src/screens/readiness/texts.ts';
import { ACTIONS, SAVING } from '../../renderer/src/screens/editor/texts.ts';
import { RUNBOOKS } from '../../renderer/src/screens/runbooks/texts.ts';
import { CONTACT, EDIT, ROWS, VALUES } from '../../renderer/src/screens/system/settings/texts.ts';
import { describeSaved } from '../../electron/contract/system-settings.ts';
import { enterToHide, enterToShow } from '../support/press-once.ts';

const RUNBOOK = `---
blackstart: 1
id: wiki-restore
title: Bring the wiki back
system: wiki
severity: high
scenario: The server of the wiki is lost.
---

## Restore

### Restore the pages

\`\`\`yaml step
{ id: restore, kind: restore, backup: pages, on: site, restores_service: true }
\`\`\`
`;

const cli = commandFolder();

async function addWiki(): Promise<void> {
  for (const folder of ['wiki', 'site']) mkdirSync(join(cli.folder, folder));
  cli.write('index.md', 'The first page');
  execFileSync('tar', ['-czf', 'pages.tar.gz', 'index.md'], { cwd: cli.folder });
  cli.write('wiki/wiki-restore.runbook.md', RUNBOOK);
  cli.write(
    'wiki/system.yaml',
    `blackstart: 1
system: wiki
title: Pages and pictures
owner: platform
reviewed: 2026-10-01
targets: { rto: 2h, rpo: 24h }
secrets: { admin_password: { sources: [prompt] } }
backups:
  pages: { at: ${cli.folder}/pages.tar.gz, holds: [index.md] }
places:
  site: { folder: ${cli.folder}/site }
`,
  );
  const added = await cli.run('runbook', 'add', join(cli.folder, 'wiki'), '--link', '--sign', '--by', 'Nina Vogt');
  expect(added.status, added.stdout + added.stderr).toBe(0);
}

let opened: LaunchedConsole;
let page: Page;

beforeAll(async () => {
  await addWiki();
  opened = await launchConsole({ dataDir: cli.data });
  ({ page } = opened);
});
afterAll(async () => {
  await opened.close();
  cli.remove();
});

const look = (name: string): Promise<void> => takePictures(opened, join(ROOT, 'screenshots', 'system'), name);
const save = (): Promise<void> => enterToHide(page, page.getByRole('dialog'));
const file = (name: string): string => readFileSync(join(cli.folder, 'wiki', name), 'utf8');

async function fillIn(button: string, fields: Record<string, string>): Promise<void> {
  await page.getByRole('button', { name: button }).click();
  for (const [label, text] of Object.entries({ ...fields, 'Your name': 'Nina Vogt' }))
    await write(page, page.getByRole('dialog').getByLabel(label), text);
}

async function openWiki(): Promise<void> {
  await goTo(page, 'Systems');
  await page.getByRole('button', { name: 'Wiki', exact: true }).click();
}

it('changes a target and signs again; the start page has it, and leads to the recovery', async () => {
  await openWiki();
  await goToTab(page, 'settings');
  await fillIn(ROWS.objectives, { [EDIT.rto.label]: '4 hours', [EDIT.every.label]: '3 months' });
  await save();
  await page.getByText(describeSaved(true)).waitFor();
  expect(file('system.yaml')).toContain('rto: 4h, rpo: 24h');
  await page.getByText(VALUES.every('3 months')).waitFor();
  await goToTab(page, 'overview');
  await fillIn(PAPER.say, { [PAPER.keepers.system.label]: 'Wiki' });
  await look('kept');
  await save();
  await page.getByText('is stored only in Pages and pictures itself').scrollIntoViewIfNeeded();
  await look('circle');
  await expectAccessible(page, 'system');
  await goTo(page, 'Systems');
  await page.locator('.sys').getByText(SYSTEMS.unmeasured('RTO', 14_400)).waitFor();
  await openWiki();
  await page.getByRole('button', { name: SYSTEM.recover }).click();
  await page.getByRole('heading', { level: 1, name: /^Restore Wiki to /u }).waitFor();
  expect(await page.locator('.rail [aria-current=page]').textContent()).toContain('Recover');
  expect(opened.complaints).toEqual([]);
});

it('rejects an invalid objective, and changes a target and a contact', async () => {
  await openWiki();
  await goToTab(page, 'settings');
  await fillIn(ROWS.objectives, { [EDIT.rto.label]: 'soon' });
  await enterToShow(page, page.getByText('"soon" is not a valid duration'));
  await look('edit');
  await write(page, page.getByRole('dialog').getByLabel(EDIT.rto.label), '3 h');
  await save();
  await fillIn(ROWS.targets, { 'Target site (path)': join(cli.folder, 'spare') });
  await save();
  expect(file('system.yaml')).toMatch(/folder: \S+spare/u);
  await fillIn(ROWS.contacts, { [CONTACT.name]: 'Aylin Kaya', [CONTACT.phone]: '+49 30 5550100' });
  await look('contacts');
  await save();
  await page.getByText('Aylin Kaya, +49').waitFor();
  expect(file('contacts.yaml')).toContain('+49 30 5550100');
  await look('system');
  await goTo(page, 'Exercises');
  await page.getByRole('button', { name: PRACTISE.rehearseNamed('Bring the wiki back') }).waitFor();
  await look('exercises');
  await goTo(page, 'Systems');
  await look('systems');
  await goTo(page, 'Recover');
  await page.locator('.start-actions').waitFor();
  await look('recover');
  await goTo(page, 'Settings');
  await page.locator('[data-primary]').waitFor();
  await look('laptop');
});

it('expands a prerequisite to its checks, adds a step, and shows the history', async () => {
  await openWiki();
  await page.locator('[data-primary]').click();
  await page.getByRole('button', { name: 'Backups', expanded: false }).press('Enter');
  await page.getByText(/of the \d h RTO/u).waitFor();
  await look('checks');
  await expectAccessible(page, 'checks');
  await goToTab(page, 'history');
  await page
    .getByRole('region', { name: NIGHTS.label })
    .getByRole('img', { name: /^1 verified/u })
    .waitFor();
  await look('history');
  await goToTab(page, 'runbooks');
  await page.locator('.runbook-head').getByRole('button', { name: RUNBOOKS.edit }).click();
  await page.getByRole('button', { name: ACTIONS.addStep.label }).click();
  await page.keyboard.type('Warn the editors');
  await page.getByRole('button', { name: ACTIONS.up.label }).click();
  await look('add-step');
  await page.getByRole('button', { name: SAVING.save, exact: true }).click();
  await page.getByRole('button', { name: /^1\s*Warn the editors/u }).waitFor();
  await look('runbooks');
  await expectAccessible(page, 'runbooks');
});

it('counts and runs a required check of another runbook of the system', async () => {
  const check =
    '{ id: spare, title: The spare is on, kind: command, run: [echo, ok], verify: [{ stdout: { contains: ok } }], severity: blocker, expires: 1d }';
  const second = RUNBOOK.replace('wiki-restore', 'wiki-spare').replace('Bring the wiki back', 'Use the spare');
  cli.write('wiki/wiki-spare.runbook.md', `${second}\n\`\`\`yaml check\n${check}\n\`\`\`\n`);
  const added = await cli.run('runbook', 'add', join(cli.folder, 'wiki'), '--link', '--sign', '--by', 'Nina Vogt');
  expect(added.status, added.stdout + added.stderr).toBe(0);
  await openWiki();
  const notice = page.getByText(READINESS.openIn(1, 'Use the spare'));
  const passed = page.getByText('Checks passed', { exact: true });
  await notice.waitFor();
  expect(await passed.count()).toBe(0);
  await look('other-runbook');
  await page.getByRole('button', { name: READINESS.checkAll(null) }).click();
  await passed.waitFor();
  expect(await notice.count()).toBe(0);
});
