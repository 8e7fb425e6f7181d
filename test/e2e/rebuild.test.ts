// @needs hosts, postgres, docker
/** Rehearses the rebuild of a real Compose project in the window, and then rebuilds it on an empty host. */
import { once } from 'node:events';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { REBUILT_SITE } from '../../renderer/src/components/texts.ts';
import { CREDENTIALS } from '../../renderer/src/screens/record/texts.ts';
import { SECRET } from '../../renderer/src/screens/run/questions/texts.ts';
import { HANDOVER, REHEARSAL } from '../../renderer/src/screens/run/rebuild/texts.ts';
import { PREFLIGHT, SERVER } from '../../renderer/src/screens/start/target/texts.ts';
import { CONFIRM, ESTIMATE, WARNINGS } from '../../renderer/src/screens/start/texts.ts';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { enterUntil, tabTo, typeHere } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { enginePids } from '../support/engine-processes.ts';
import { choose, press, write } from '../support/fill-in.ts';
import { goTo } from '../support/go-to.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { listLeftovers } from '../support/hosts/kept-site.ts';
import { largeImages } from '../support/hosts/large-images.ts';
import { ATTACHMENT, type Project } from '../support/hosts/projects/project.ts';
import { installShop, SHOP } from '../support/hosts/projects/shop.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { isLongRun } from '../support/property-seed.ts';
import { attachToViewer, expectConfined, pressF6 } from '../support/site-viewer.ts';
import { answerStart, submitStart } from '../support/start-run.ts';
import { TEXTS } from '../support/texts.ts';

const PASSPHRASE = 'a long passphrase of Kim';
const PICTURES = join(ROOT, 'screenshots', 'rebuild');
const MATCHES = 'The rebuild matches production.';
const SLOW = { timeout: 300_000, interval: 200 };
/** Like many applications, this login redirects to production's address and sets a secure cookie. */
const LOGIN_PAGES = `default_type text/html;
location = /login { return 200 '<form method=post action=/session><input name=user><button>Log in</button></form>'; }
location = /session { add_header Set-Cookie '__Host-user=kim; Secure; Path=/'; return 303 https://${SHOP.hostName}/account; }
location = /account { return 200 'Logged in with $http_cookie'; }
location = /admin {
  add_header WWW-Authenticate 'Basic realm=admin' always;
  if ($remote_user = '') { return 401; }
  return 200 'Administrator $remote_user';
}
`;

let lab: HostLab;
let cli: CommandFolder;
let old: Host;
let shop: Project;
let opened: LaunchedConsole | undefined;

async function launch(): Promise<LaunchedConsole['page']> {
  const PATH = await pathWithCompose();
  opened = await launchConsole({ dataDir: cli.data, env: { ...lab.env, PATH, BLACKSTART_CREDENTIALS: 'vault' } });
  opened.page.setDefaultTimeout(60_000);
  await opened.page.locator('[data-primary]').waitFor(SLOW);
  return opened.page;
}

async function look(name: string): Promise<void> {
  if (opened === undefined) return;
  await takePictures(opened, PICTURES, name);
  await expectAccessible(opened.page, name);
}

/** Answers each prompt with Enter, and returns the prompts. */
async function drive(page: LaunchedConsole['page'], isThere: () => Promise<boolean>): Promise<string[]> {
  const asked = (): Promise<string> =>
    page.locator('.now-step').evaluateAll(([step]) => step?.getAttribute('data-asked') ?? '');
  const stops: string[] = [];
  for (;;) {
    const question = await vi.waitUntil(async () => (await isThere()) || (await asked()), SLOW);
    // The goal can be a prompt that appeared between the two looks.
    if (question === true || (await isThere())) return stops;
    const [step = '', , what = ''] = question.split(' ');
    const hasMoved = async (): Promise<boolean> => (await asked()) !== question;
    // A process that outlived the window ends by itself, and one unlock answers all steps that wait for the secret.
    if (what === 'outcome' || (what === 'secret' && stops.some((stop) => stop.endsWith(' secret')))) {
      await vi.waitUntil(hasMoved, SLOW);
      continue;
    }
    expect(what, await page.locator('.now-step').innerText()).not.toBe('answer');
    stops.push(`${step} ${what}`);
    if (what === 'secret') await page.getByLabel(CREDENTIALS.passphrase).waitFor();
    if (step === 'check-target' || step === 'review') await look(`${step}-${what}`);
    if (what === 'secret') await typeHere(page, PASSPHRASE);
    await enterUntil(page, async () => (await hasMoved()) || page.getByText(SECRET.unlocking).isVisible());
    await vi.waitUntil(hasMoved, SLOW);
  }
}

const leftovers = (): string[] => listLeftovers(cli.data);

async function visitRebuiltSite(page: LaunchedConsole['page']): Promise<void> {
  await press(page, page.getByRole('button', { name: REBUILT_SITE.open }));
  await page.getByText(REBUILT_SITE.running('shop', true)).waitFor();
  const { frame, site } = await attachToViewer(cli.data);
  const enter = async (label: string, text: string): Promise<void> => {
    await frame.getByLabel(label).fill(text);
    await frame.keyboard.press('Enter');
  };
  await site.getByText(SHOP.order).waitFor();
  await pressF6(site);
  await frame.locator('#address:focus').waitFor();
  await enter('Address', '/login');
  await site.getByRole('button', { name: 'Log in' }).click();
  await site.getByText('Logged in with __Host-user=kim').waitFor();
  await enter('Address', `${SHOP.hostName}/admin`);
  await frame.locator('#user:focus').waitFor();
  await enter('User', 'ada');
  await site.getByText('Administrator ada').waitFor();
  await expectConfined(site, cli.write('private.txt', 'private'));
  expect(await frame.title()).toBe('Rehearsal: rebuilt site of Shop');
  const locking = await cli.run('system', 'snapshots', 'shop', '--accept', '--by', 'Kim');
  expect(locking.status, locking.stderr).toBe(0);
  expect(leftovers()).not.toEqual([]);
  // The viewer exits before it confirms the click.
  await frame.getByRole('link', { name: 'Close and remove' }).click().catch(String);
  await page.getByText(REBUILT_SITE.running('shop', true)).waitFor({ state: 'hidden' });
  expect(leftovers()).toEqual([]);
}

async function openComparison(page: LaunchedConsole['page']): Promise<void> {
  for (const name of ['Shop', 'Comparison']) await page.getByRole('button', { name, exact: true }).first().click();
}

beforeAll(async () => {
  lab = await startHostLab();
  cli = commandFolder({ ...lab.env, PATH: process.env['PATH'] ?? '', BLACKSTART_CREDENTIALS: 'vault', PASSPHRASE });
  old = await lab.startHost({ engine: 'docker' });
  shop = await installShop(lab, old);
  await old.write('/run/login.conf', LOGIN_PAGES);
  await old.run(`cd ${SHOP.folder}; sed -i '/server_name/r /run/login.conf' nginx.conf; docker compose restart proxy`);
  await shop.backUp(join(cli.folder, 'nas'));
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSPHRASE');
  const added = await cli.run(
    'system',
    'add',
    'shop',
    '--from',
    old.url,
    '--backups',
    'nas',
    '--yes',
    '--sign',
    '--no-rehearse',
    '--health-check',
    `https://${SHOP.hostName}/`,
    '--expect',
    SHOP.order,
    '--vault-passphrase-env',
    'PASSPHRASE',
  );
  expect(added.status, added.stdout + added.stderr).toBe(0);
}, FIRST_START_MS);

afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') {
    console.error(await opened?.page.innerText('body').catch(String));
    await opened?.page.screenshot({ path: join(PICTURES, 'failure.png') }).catch(String);
  }
  await opened?.close();
});

afterAll(async () => {
  await lab.close();
  cli.remove();
});

it('a rehearsal needs one start and the passphrase, and says what it verified', { timeout: 600_000 }, async () => {
  const page = await launch();
  const form = await answerStart(page, { runbook: 'shop', mode: 'rehearsal' });
  await form.getByRole('heading', { name: /^Rehearse restoring Shop to/u }).waitFor();
  await look('rehearsal-start');
  await submitStart(page);
  expect.soft(await page.locator('.line-list').innerText()).not.toMatch(/fence|overwrite/u);
  const stops = await drive(page, () => page.locator('.outcome').isVisible());
  await look('rehearsal-end');
  expect.soft(stops).toEqual(['check-target start', 'check-target secret']);
  expect.soft(await page.locator('.outcome h1').innerText()).toBe('Rehearsal complete');
  expect
    .soft(await page.getByRole('region', { name: REHEARSAL.verified }).innerText())
    .toContain(REHEARSAL.health(`https://${SHOP.hostName}/`, true));
  expect.soft(await page.locator('.run-comparison h2').first().innerText()).toBe(MATCHES);
  const compared = await page.locator('.compared-item').allInnerTexts();
  expect.soft(compared.join()).toContain(`https://${SHOP.hostName}/`);
  const result = await page.locator('.outcome').innerText();
  await visitRebuiltSite(page);
  expect.soft(await page.locator('.outcome').innerText()).toBe(result);
  await press(page, page.getByRole('button', { name: 'Open report' }));
  await press(page, page.locator('.parts').getByRole('button', { name: 'Rebuilt site' }));
  const report = page.frameLocator('iframe');
  expect.soft(await report.locator('img').evaluate((image: HTMLImageElement) => image.naturalWidth)).toBe(1280);
  expect.soft(await report.locator('body').innerText()).toContain('after the run, then removed, removal verified');
  if (opened !== undefined) await takePictures(opened, PICTURES, 'rehearsal-report');
  await goTo(page, 'Systems');
  await page.getByRole('heading', { name: 'Shop is ready' }).waitFor();
  if (opened !== undefined) await takePictures(opened, PICTURES, 'home');
  await openComparison(page);
  await expect.poll(() => page.locator('.compared-item').allInnerTexts()).toEqual(expect.arrayContaining(compared));
  if (opened !== undefined) await takePictures(opened, PICTURES, 'comparison');
});

it.runIf(isLongRun)(
  'a rehearsal starts in order to open the site, and quitting removes it',
  { timeout: 600_000 },
  async () => {
    const page = await launch();
    await openComparison(page);
    await press(page, page.getByRole('button', { name: REBUILT_SITE.open }));
    expect(await drive(page, () => page.locator('.outcome').isVisible())).toEqual(['check-target secret']);
    await page.getByText(REBUILT_SITE.running('shop', true)).waitFor();
    await (await attachToViewer(cli.data)).site.getByText(SHOP.order).waitFor();
    await opened?.close();
    await expect.poll(leftovers).toEqual([]);
  },
);

it('rebuilds on an empty host, although the window is killed', { timeout: 1_200_000 }, async () => {
  // Production gains a service whose image takes a while to load.
  const [{ tag, archive } = expect.fail('no image')] = await largeImages(250, 1);
  await old.run('docker load', { inputFile: archive });
  await old.run(`cd ${SHOP.folder}; sed -i '/^services:/a\\  search: { image: "${tag}" }' compose.yaml
    docker compose up --detach --no-recreate`);
  expect((await cli.run('system', 'refresh', 'shop')).status).toBe(0);
  await shop.backUp(join(cli.folder, 'nas'));
  await old.destroy();
  const fresh = await lab.startHost({ engine: 'docker', isKnown: false });
  const earlierCopy = `/var/lib/blackstart-kept/shop/before_20260301_101500_a1B2c3${SHOP.folder}/.env`;
  await fresh.run(`install -D /dev/null ${earlierCopy}`);
  await fresh.startDaemon('squatter', '/usr/sbin/sshd -D -p 443 -o PidFile=/run/squatter.pid');

  let page = await launch();
  const outage = new Date().toISOString().slice(0, 19).replace('T', ' ');
  const form = await answerStart(page, { runbook: 'shop', mode: 'live', outage });
  await choose(page, form.locator('.server-choice'), 'Original server');
  await form.getByText(SERVER.isGone('server', 1)).waitFor(SLOW);
  await form.getByText(PREFLIGHT.unanswered).waitFor();
  await look('original');
  const findings = await form.locator('.server-findings > li').allInnerTexts();
  expect.soft(findings, findings.join('\n')).toHaveLength(1);
  await page.keyboard.press('ArrowDown');
  await write(page, form.getByLabel(SERVER.address(old.address)), `root@${fresh.address}`);
  await page.keyboard.press('Tab');
  await form.getByText(fresh.fingerprint).waitFor(SLOW);
  await form.getByText(PREFLIGHT.hostKey).first().waitFor();
  await look('host-key');
  await press(page, form.getByRole('button', { name: PREFLIGHT.acceptKey }));
  await form.getByText('Port 443/tcp is in use').waitFor(SLOW);
  await form.getByText(ESTIMATE.failed).waitFor();
  await look('problems');
  const despite = form.getByLabel(CONFIRM.despitePreflight);
  await despite.press('Space');
  await write(page, form.getByLabel(SERVER.address(old.address)), `root@${fresh.address}:2`);
  await page.keyboard.press('Tab');
  await form.getByText(PREFLIGHT.unanswered).waitFor(SLOW);
  expect.soft(await despite.isChecked()).toBe(false);
  await write(page, form.getByLabel(SERVER.address(old.address)), `root@${fresh.address}`);
  await page.keyboard.press('Tab');
  await form.getByText('Port 443/tcp is in use').waitFor(SLOW);
  await fresh.run('kill "$(cat /run/squatter.pid)"');
  await press(page, form.getByRole('button', { name: 'Check again' }));
  await form.getByText('443 available').waitFor(SLOW);
  expect.soft(await form.innerText()).toContain('Service search was added');
  expect.soft(await form.innerText()).toContain(`${old.address} does not answer`);
  for (const statement of [CONFIRM.reviewed, CONFIRM.fenced([old.address])]) {
    await tabTo(page, form.getByLabel(statement));
    await page.keyboard.press('Space');
  }
  const reason = form.getByLabel(WARNINGS.whyNotReady);
  if (await reason.isVisible()) await write(page, reason, 'Production is gone');
  await write(page, form.getByLabel(TEXTS.passphrase), PASSPHRASE);
  await look('start');
  await submitStart(page);

  const loading = page
    .locator('.line-item', { hasText: 'Load images' })
    .getByText(/MB of .* MB/u)
    .first();
  expect.soft(await drive(page, () => loading.isVisible())).toEqual(['check-target secret']);
  await fresh.setLink('down');
  await look('run');
  const window = opened?.app.process() ?? expect.fail('no window');
  for (const pid of enginePids(cli.data)) process.kill(pid, 'SIGKILL');
  window.kill('SIGKILL');
  await once(window, 'exit');
  await fresh.setLink('up');

  page = await launch();
  const dialog = page.getByRole('dialog');
  await enterUntil(page, () => dialog.isVisible());
  await dialog.getByText('rebuild steps are repeated automatically').waitFor();
  await write(page, dialog.getByLabel(TEXTS.passphrase), PASSPHRASE);
  await enterUntil(page, async () => !(await dialog.isVisible()));
  const records = page.getByRole('region', { name: HANDOVER.dnsToChange });
  const stops = await drive(page, () => page.locator('.now-step[data-asked^="cutover "]').isVisible());
  await records.waitFor();
  expect.soft(stops.length, stops.join()).toBeLessThanOrEqual(2);
  expect.soft(await records.locator('td').allTextContents()).toEqual([SHOP.hostName, 'A', old.address, fresh.address]);
  expect.soft(await page.locator('.run-comparison').innerText()).toContain(MATCHES);
  await look('cutover');
  expect.soft(await drive(page, () => page.locator('.outcome').isVisible())).toEqual(['cutover confirmation']);

  const list = page.getByRole('region', { name: 'Return to normal' });
  await list.getByText('No differences.').waitFor();
  await look('end');
  await page.getByRole('cell', { name: earlierCopy }).scrollIntoViewIfNeeded();
  await look('kept');
  expect.soft(await page.locator('.outcome h1').innerText()).toBe('Recovery complete');
  expect.soft(await page.locator('.figures-trio').innerText()).toMatch(/RTO met.*Health checks\s+Passed\s+1 of 1/su);
  await press(page, list.getByRole('button', { name: 'Switch DNS' }));
  await press(page, page.getByRole('button', { name: HANDOVER.copyRecords }));
  await expect
    .poll(() => opened?.app.evaluate(({ clipboard }) => clipboard.readText()))
    .toBe(`${SHOP.hostName}. IN A ${fresh.address}\n`);
  expect.soft(await shop.logInAndOpenAttachment(fresh.address)).toBe(ATTACHMENT);
  await page.keyboard.press('Escape');
  await press(page, list.getByRole('button', { name: 'Release worker' }));
  await dialog.waitFor();
  await enterUntil(page, async () => !(await dialog.isVisible()));
  await list.getByText(/^Released by/u).waitFor();
  expect.soft(await fresh.run('docker ps')).toContain('worker');
  if (isLongRun) {
    await press(page, list.getByRole('button', { name: 'Refresh from the new site' }));
    await dialog.waitFor();
    await enterUntil(page, async () => !(await dialog.isVisible()));
    await list.getByText(/^Refreshed on/u).waitFor(SLOW);
    await press(page, list.getByRole('button', { name: 'Verify the first new backup' }));
    await list.getByText(/The latest backup is from before the rebuild/u).waitFor(SLOW);
  }

  await press(page, page.getByRole('button', { name: 'Open report' }));
  const part = page.frameLocator('iframe').locator('body');
  await expect
    .poll(() => part.innerText(), SLOW)
    .toMatch(new RegExp(`New server\\s+root@${fresh.address}\\s+Snapshot\\s+\\d{8}T.*${old.address}.*worker`, 'su'));
  await press(page, page.locator('.parts').getByRole('button', { name: 'Rebuild', exact: true }));
  if (opened !== undefined) await takePictures(opened, PICTURES, 'report');
});
