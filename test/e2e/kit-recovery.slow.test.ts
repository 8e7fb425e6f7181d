// @needs hosts, ssss
/**
 * The worst night, in the window. Tomas has only the kit, two sheets, an empty home folder, and a bare server with a root
 * password. Ransomware has encrypted the backups.
 */
import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { FIELDS, REBUILT_SITE } from '../../renderer/src/components/texts.ts';
import { SHEET } from '../../renderer/src/screens/keys/sheet/texts.ts';
import { FROM_KIT, SIGNER } from '../../renderer/src/screens/recover-from-kit/texts.ts';
import { HANDOVER, STOLEN } from '../../renderer/src/screens/run/rebuild/texts.ts';
import { LOGIN, PREFLIGHT, SERVER } from '../../renderer/src/screens/start/target/texts.ts';
import { CONFIRM, MODES, OUTAGE, START } from '../../renderer/src/screens/start/texts.ts';
import { NOTES } from '../../renderer/src/screens/start/timeline/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { countClicks } from '../support/count-clicks.ts';
import { answerOpenDialogs, launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { FIRST_START_MS, type HostLab, sshConfigFor, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { laptopFor } from '../support/hosts/laptop.ts';
import { BOARD, installBoard, SMALL_SERVER, startSmallServer } from '../support/hosts/projects/small-server.ts';
import { runProgram } from '../support/hosts/shell.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { enterToHide } from '../support/press-once.ts';
import { pack } from '../support/second-laptop.ts';
import { filesWith } from '../support/secret-traces.ts';
import { attachToViewer } from '../support/site-viewer.ts';
import { typedPage } from '../support/paper-sheets.ts';

const PASSPHRASE = 'four unrelated words here';
const ROOT_PASSWORD = 'made-up-password-of-the-provider';
const SITE = 'staff.example.com';
const PICTURES = join(ROOT, 'screenshots', 'kit-recovery');
const LONG = { timeout: 900_000 };
const AS_DELIVERED = `rm -r /root/.ssh; echo root:${ROOT_PASSWORD} | chpasswd
echo 'PermitRootLogin yes' >/etc/ssh/sshd_config.d/provider.conf; systemctl reload ssh`;

let lab: HostLab;
let old: Host;
let fresh: Host;
let opened: LaunchedConsole;
let page: Page;
let listClicks: () => Promise<string[]>;

const at = (...names: string[]): string => join(lab.folder, ...names);
const sheet = (x: number): string => at(`sheet-${x}.txt`);
const button = (name: string) => page.getByRole('button', { name }).last();

async function look(name: string): Promise<void> {
  await takePictures(opened, PICTURES, name);
  await expectAccessible(page, name);
}

/** Kim's laptop is lost afterwards. */
async function prepareKit(): Promise<void> {
  const laptop = laptopFor(lab, '--all');
  const source = ['--from', old.url, '--backups', at('nas')];
  const added = await laptop.run(
    'system',
    'add',
    '--all',
    ...source,
    '--yes',
    '--sign',
    '--by',
    'Kim',
    '--no-rehearse',
  );
  expect(added.stdout, added.stderr).toContain('Stored the snapshots and files of 2 systems');
  const split = ['--people', 'Kim,Tomas,Ada', '--threshold', '2', '--folder', at('sheets')];
  await laptop.run('keys', 'create', '--snapshot-key', ...split);
  for (const x of [1, 2, 3])
    writeFileSync(sheet(x), typedPage(x, readFileSync(at('sheets', `sheet-${x}.html`), 'utf8')));
  await laptop.run('keys', 'read-back', '--key', 'snapshots', '--sheets', ...[1, 2, 3].map(sheet));
  await pack(laptop, at('drive', 'kit'), '--with-backups');
  laptop.remove();
}

beforeAll(async () => {
  lab = await startHostLab();
  const ssh = at('tomas', '.ssh');
  for (const folder of [ssh, at('drive')]) mkdirSync(folder, { recursive: true });
  old = await startSmallServer(lab, at('nas'), { engine: 'docker' });
  await old.run(`sed -i 's/root /server_name ${SITE}; &/' /etc/nginx/sites-available/default; systemctl reload nginx`);
  await installBoard(old, at('nas'));
  await prepareKit();
  for (const name of readdirSync(at('nas'))) writeFileSync(at('nas', name), randomBytes(4_096));
  await old.destroy();
  fresh = await lab.startHost({ systemd: 'bare', isKnown: false });
  await fresh.run(AS_DELIVERED);

  // OpenSSH ignores HOME, and would look for its default files in the real home folder.
  writeFileSync(join(ssh, 'config'), sshConfigFor(ssh), { mode: 0o600 });
  const env = { HOME: at('tomas'), SSH_AUTH_SOCK: '', BLACKSTART_CREDENTIALS: 'vault' };
  opened = await launchConsole({ dataDir: at('tomas', 'data'), env });
  page = opened.page;
  page.setDefaultTimeout(180_000);
  await page.locator('[data-primary]').waitFor();
  listClicks = await countClicks(page);
}, FIRST_START_MS);

afterEach(async ({ task }) => {
  if (task.result?.state !== 'fail') return;
  console.error(await page.innerText('body'));
  await page.screenshot({ path: join(PICTURES, 'failed.png') });
});

afterAll(async () => {
  try {
    await opened.close();
  } finally {
    await lab.close();
  }
});

async function openKit(): Promise<void> {
  await answerOpenDialogs(opened.app, at('drive'));
  page.once('filechooser', (chooser) => void chooser.setFiles([2, 3].map(sheet)));
  await button(FROM_KIT.button).click();
  await button(SHEET.choose).click();
  await page.getByLabel(SIGNER.isSame).click();
  await page.getByLabel(FIELDS.yourName).fill('Tomas');
  for (const label of [FIELDS.newPassphrase, FIELDS.repeatPassphrase])
    await page.getByLabel(label, { exact: true }).fill(PASSPHRASE);
  await page.getByText(/^Kit 1, packed/u).waitFor();
  await button(FROM_KIT.submit.open).click();
}

async function start(): Promise<void> {
  await page.getByLabel(OUTAGE.label(null)).fill(new Date().toISOString().slice(0, 19).replace('T', ' '));
  await page.getByLabel(START.isAttack).click();
  await page.getByText(NOTES.failed).waitFor();
  await button(NOTES.stop).waitFor({ state: 'detached' });
  await page.getByText(/^The server that replaces \S+ needs Debian \d+ on /u).waitFor();
  await page.getByLabel(SERVER.address(old.address)).fill(`root@${fresh.address}`);
  await page.keyboard.press('Tab');
  await page.getByText(fresh.fingerprint).waitFor();
  await button(PREFLIGHT.acceptKey).click();
  await page.getByLabel(LOGIN.password(`root@${fresh.address}`)).fill(ROOT_PASSWORD);
  await look('password');
  await button(LOGIN.submit).click();
  await page.getByText('8080 available').first().waitFor();
  await page.getByLabel(CONFIRM.fenced([old.address])).click();
  await look('start');
  await button(MODES.live.start).click();
}

async function cutOver(): Promise<void> {
  const question = page.getByText('That stops the clock for Depot and Board.');
  await question.or(page.locator('.need')).first().waitFor(LONG);
  expect(await page.locator('.need').allInnerTexts()).toEqual([expect.stringContaining('Cutover')]);
  await question.waitFor();
  await button(STOLEN.open).waitFor();
  await look('cutover');
  await button(REBUILT_SITE.previewOf(SITE)).click();
  await (await attachToViewer(at('tomas', 'data'))).site.getByText('Lunch is at noon.').waitFor();
  await button(HANDOVER.confirm).click();
}

it('recovers the server with at most 12 clicks and no terminal', { timeout: FIRST_START_MS }, async () => {
  await openKit();
  await start();
  await cutOver();
  const list = page.getByRole('region', { name: 'Return to normal' });
  await page.locator('.outcome h1').getByText('Recovery complete').waitFor();
  await look('end');
  const clicks = await listClicks();
  expect(clicks.length, clicks.join('\n')).toBeLessThanOrEqual(12);

  const request = (port: number) => runProgram(['curl', '-fsS', '--noproxy', '*', `http://${fresh.address}:${port}/`]);
  expect([await request(80), await request(8080)]).toEqual([SMALL_SERVER.page, BOARD.notice]);
  expect(await fresh.run('cat /srv/share/offer.txt')).toBe('Offer\n');
  expect([ROOT_PASSWORD, PASSPHRASE].flatMap((secret) => filesWith(at('tomas'), secret))).toEqual([]);

  await list.getByRole('button', { name: 'Release tidy' }).click();
  await page.getByRole('dialog').waitFor();
  await enterToHide(page, page.getByRole('dialog'));
  await list.getByText(/^Released by/u).waitFor();
  expect(await fresh.run('crontab -lu mara')).toMatch(/^0 3/u);
  expect(opened.complaints).toEqual([]);
});
