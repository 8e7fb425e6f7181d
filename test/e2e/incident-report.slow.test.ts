// @needs poppler
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { summariseIncident } from '../../electron/contract/summarise-incident.ts';
import { reportPaper } from '../../electron/engine/reports/run-report/html.ts';
import { nightClosing, nightFacts, nightRun } from '../support/attack-night.ts';
import { fullReport } from '../support/full-report.ts';
import { stepView } from '../support/run-view.ts';
import { ROOT } from '../../scripts/places.mjs';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { htmlOf } from '../support/paper.ts';

const folder = mkdtempSync(join(tmpdir(), 'bs-incident-report-'));
const pictures = join(ROOT, 'screenshots', 'incident-report');
let opened: LaunchedConsole;

beforeAll(async () => {
  mkdirSync(pictures, { recursive: true });
  opened = await launchConsole({ dataDir: join(folder, 'data') });
});
afterAll(async () => {
  await opened.close();
  rmSync(folder, { recursive: true, force: true });
});

/** Prints the report of a night in which something went wrong for every system, and returns the text of each page. */
async function printNight(systems: readonly string[]): Promise<string[]> {
  const runs = systems.map((system) => {
    const title = `Stop the workers of ${system}`;
    return nightRun(system, {
      steps: [stepView({ id: 'stop', number: 1, title, state: 'skipped', by_person: true })],
      created_roles: [{ name: `${system}_web`, how: 'nopassword' }],
      interruptions: 1,
    });
  });
  const closing = nightClosing(Object.fromEntries(systems.map((system) => [system, 'yes'] as const)), {
    note: 'I logged in, placed an order and edited a page',
    kept: systems.map((system) => `New step: systemctl restart ${system}`),
  });
  const html = htmlOf(reportPaper({ ...fullReport(), outage: summariseIncident(runs, closing, nightFacts(systems)) }));
  const pdf = await opened.app.evaluate(async ({ BrowserWindow }, encoded) => {
    const window = new BrowserWindow({ show: false, webPreferences: { partition: 'a-browser' } });
    await window.loadURL(`data:text/html;charset=utf-8;base64,${encoded}`);
    const bytes = await window.webContents.printToPDF({ preferCSSPageSize: true, printBackground: true });
    window.destroy();
    return bytes.toString('base64');
  }, Buffer.from(html).toString('base64'));
  const path = join(pictures, `${systems.length}-systems.pdf`);
  writeFileSync(path, pdf, 'base64');
  return execFileSync('pdftotext', ['-layout', path, '-'], { encoding: 'utf8' }).split('\f');
}

it('prints the summary of three systems on one page', async () => {
  const [first, second] = await printNight(['login', 'shop', 'wiki']);
  expect(first).toMatch(/After an attack[^]*Device key fingerprint[^]*Blackstart \d/u);
  expect(second?.trim()).toMatch(/^Annex: the incident/u);
});

it('prints the summary of thirty systems on two pages', async () => {
  const others = Array.from({ length: 27 }, (_, index) => `service-${index + 1}`);
  const [first, , third] = await printNight(['login', 'shop', 'wiki', ...others]);
  expect(first).toMatch(/all 30 systems[^]*more open items/u);
  expect(third?.trim()).toMatch(/^Annex: the incident/u);
});
