// @needs hosts, postgres
/** Recovers three systems after two poisoned nights, on an empty server: in the terminal, and in the window. */
import { once } from 'node:events';
import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { CLOSING } from '../../renderer/src/screens/completion/close/texts.ts';
import { HOME } from '../../renderer/src/screens/home/texts.ts';
import { END } from '../../renderer/src/screens/completion/texts.ts';
import { INTERRUPTED } from '../../renderer/src/screens/incident/texts.ts';
import { PREFLIGHT, SERVER } from '../../renderer/src/screens/start/target/texts.ts';
import { CONFIRM, HEADLINE, MODES, OUTAGE } from '../../renderer/src/screens/start/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { readPrompt, typeHere } from '../support/drive-console.ts';
import { answerCredentialPrompt, credentialPrompt } from '../support/credential-prompt.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { enginePids } from '../support/engine-processes.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { PASSPHRASE } from '../support/hosts/operator.ts';
import { SHOP } from '../support/hosts/projects/shop.ts';
import { expectCleanData, liveThroughAttack, type RansomwareNight } from '../support/hosts/ransomware-night.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { TEXTS } from '../support/texts.ts';
import { answerPrompt, enterToHide, enterToShow } from '../support/press-once.ts';
import { HANDOVER } from '../../renderer/src/screens/run/rebuild/texts.ts';

const PICTURES = join(ROOT, 'screenshots', 'ransomware-night');
const SLOW = { timeout: 900_000, interval: 300 };
const LONG = { timeout: 1_800_000 };

let lab: HostLab;
let night: RansomwareNight;
let empty: Host;

const laptopEnv = () => ({ ...lab.env, PATH: process.env['PATH'] ?? '', BLACKSTART_CREDENTIALS: 'vault' });

/** The backups stay in place, because a copied file is no longer the one that was tested. */
function copyLaptop(from: string, to: string): void {
  for (const name of readdirSync(from).filter((one) => one !== 'nas')) {
    rmSync(join(to, name), { recursive: true, force: true });
    cpSync(join(from, name), join(to, name), { recursive: true, preserveTimestamps: true });
  }
}

beforeAll(async () => {
  lab = await startHostLab();
  night = await liveThroughAttack(lab);
  copyLaptop(night.cli.folder, join(lab.folder, 'morning'));
}, FIRST_START_MS);

beforeEach(async () => {
  copyLaptop(join(lab.folder, 'morning'), night.cli.folder);
  empty = await lab.startHost({ engine: 'docker', isKnown: false });
  return () => empty.destroy();
});

afterAll(async () => {
  await lab.close();
  night.cli.remove();
});

async function expectTrueReport(): Promise<void> {
  await night.cli.run('incident', 'report', '-o', 'incident.html');
  const html = readFileSync(join(night.cli.folder, 'incident.html'), 'utf8');
  const text = html.replace(/<(style|script)[^]*?<\/\1>|<[^>]+>/gu, ' ').replace(/\s+/gu, ' ');
  const [pageOne = ''] = text.split('Device key fingerprint'); // The footer of the first page.
  expect(pageOne).toMatch(/After an attack, all 3 systems were recovered in \d+ (?:min|s)/u);
  expect(html).toContain('<title>Incident report: ');
  expect(pageOne).toContain('50 of 50 old rows changed');
  expect(pageOne).toContain('the last clean one');
  expect(pageOne).toContain(`${empty.address}, instead of ${night.oldAddress}`);
  expect(pageOne).toMatch(/Data loss .*Open items .*Rotate the secrets and certificates/u);
  for (const name of ['APP_KEY', 'DB_PASSWORD', 'privkey.pem']) expect(text).toContain(name);
  expect(pageOne).not.toContain('--accept');
  expect(html).not.toContain(SHOP.databasePassword);
}

it('in the terminal, with one command', LONG, async () => {
  const { cli } = night;
  expect((await cli.run('status')).stdout).toContain('Signs of ransomware');
  const args = ['recover', '--all', '--incident-start', 'now', '--data-dir', cli.data];
  const terminal = spawnInTerminal(args, { env: laptopEnv(), cwd: cli.folder, patienceMs: SLOW.timeout });
  const answers: Record<string, string> = {
    'New server (': `root@${empty.address}`,
    'Passphrase for Kim': PASSPHRASE,
    'Number or time': '',
    'Type yes to accept this key': 'yes',
    'Start the recovery?': 'yes',
    'Type yes to confirm': 'yes',
  };
  const unwanted = ['Reason for starting anyway', 'Parameter to change', 'Select an action', 'Press Enter to'];
  const asked: string[] = [];
  for (;;) {
    const question = await terminal.atAny([...Object.keys(answers), ...unwanted, 'To close it later']);
    expect(unwanted).not.toContain(question);
    if (!(question in answers)) break;
    asked.push(question);
    terminal.press(`${answers[question] ?? ''}\r`);
  }
  const { shown, status } = await terminal.end();
  expect(status, shown).toBe(0);
  expect(asked, shown).toEqual([...new Set(asked)]);
  expect(shown).toMatch(/Cutover of Login, Shop and Wiki.*DNS records to change:.*shop\.example\.com/su);
  await cli.run('incident', 'close', '--by', 'Kim', '--recovered', 'yes');
  await expectCleanData(lab, empty);
  await expectTrueReport();
});

it('in the window, with five clicks and four fields, although it is killed', LONG, async () => {
  let opened: LaunchedConsole = await launchConsole({ dataDir: night.cli.data, env: laptopEnv() });
  let { page } = opened;
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') await page.screenshot({ path: join(PICTURES, 'failure.png') });
    await opened.close();
  });
  const look = async (name: string): Promise<void> => {
    await takePictures(opened, PICTURES, name);
    await expectAccessible(page, name);
  };
  const button = (name: string): Locator => page.getByRole('button', { name });
  page.setDefaultTimeout(120_000);

  const start = button(HOME.recover(['login', 'shop', 'wiki'].map((system) => ({ system }))));
  await start.waitFor();
  await look('alarm');
  await start.click(); // Click 1
  await page.getByLabel(OUTAGE.label(null)).fill(new Date().toISOString().slice(0, 19).replace('T', ' ')); // Field 1
  await page.getByText(HEADLINE.claims['last-clean']).waitFor();
  await page.getByLabel(SERVER.address(night.oldAddress)).fill(`root@${empty.address}`); // Field 2
  await page.keyboard.press('Tab');
  await page.getByText(empty.fingerprint).waitFor();
  await button(PREFLIGHT.acceptKey).click(); // Click 2
  await page.getByText('9443 available').waitFor();
  await look('start');
  await page.getByText(CONFIRM.fenced([night.oldAddress])).click(); // Click 3
  await page.getByLabel(TEXTS.passphrase).fill(PASSPHRASE); // Field 3
  await button(MODES.live.start).click(); // Click 4
  const row = (name: string): Locator => page.locator('.system-rows tr', { hasText: new RegExp(`^${name}`, 'u') });
  await row('Shop').getByText('Waiting for Login').waitFor();
  await answerUntil(page, () => row('Shop').getByText('Load images').isVisible()); // Field 4 and click 5 unlock the keys.
  await look('running');

  const window = opened.app.process();
  for (const pid of enginePids(night.cli.data)) process.kill(pid, 'SIGKILL');
  window.kill('SIGKILL');
  await once(window, 'exit');
  opened = await launchConsole({ dataDir: night.cli.data, env: laptopEnv() });
  ({ page } = opened);
  await page.getByRole('heading', { name: INTERRUPTED.title }).waitFor(SLOW);
  await enterToShow(page, page.getByRole('dialog'));
  await typeHere(page, PASSPHRASE);
  await enterToHide(page, page.getByRole('dialog'));
  await answerUntil(page, () => button(END.close).isVisible());
  expect(await page.locator('.outcome h1').innerText()).toBe('Recovery complete');
  await look('end');

  await button(END.close).click();
  await page.getByLabel(CLOSING.passphrase).waitFor();
  await typeHere(page, PASSPHRASE);
  await enterToShow(page, page.getByText('Closed by Kim'));
  await expectCleanData(lab, empty);
  await expectTrueReport();
});

/** Unlocks the credential file and confirms each cutover. Fails if a step fails. */
async function answerUntil(page: Page, isThere: () => Promise<boolean>): Promise<void> {
  const describePrompt = async (): Promise<string> =>
    JSON.stringify([await page.locator('.member-heading b').allTextContents(), await readPrompt(page)]);
  const answer = async (): Promise<boolean> => {
    if (await isThere()) return true;
    expect(await page.locator('.system-rows').allInnerTexts()).not.toContainEqual(expect.stringMatching(/failed/u));
    const prompt = await describePrompt();
    const { label } = await readPrompt(page);
    if (await credentialPrompt(page).isVisible()) await answerCredentialPrompt(page, PASSPHRASE);
    else if (label.startsWith('Go to ') || label === HANDOVER.confirm)
      await answerPrompt(page, async () => (await describePrompt()) !== prompt);
    return false;
  };
  await vi.waitUntil(answer, { ...SLOW, interval: 1_000 });
}
