// @needs hosts, postgres, docker, poppler, ssss
/**
 * Two journeys in the window, on real hosts. Kim protects a Compose project, starting at the first launch. Then the
 * server, Kim's laptop and the backups are lost, and Tomas rebuilds the project from the kit and two share sheets.
 */
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { Page } from 'playwright';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { SIGNER_MATCH } from '../../electron/contract/kit-import.ts';
import { UNTESTED_REASON } from '../../electron/contract/vocabulary.ts';
import { ROOT } from '../../scripts/places.mjs';
import { FIELDS, FINDINGS, PUBLIC_KEY, REBUILT_SITE } from '../../renderer/src/components/texts.ts';
import * as ADD from '../../renderer/src/screens/add-system/texts.ts';
import { MAKE, PEOPLE } from '../../renderer/src/screens/keys/create/texts.ts';
import { SHEET } from '../../renderer/src/screens/keys/sheet/texts.ts';
import { CHECKLIST, TO_DO } from '../../renderer/src/screens/home/texts.ts';
import { HEADLINE, KIT, PACK } from '../../renderer/src/screens/kit/texts.ts';
import { NIGHTLY } from '../../renderer/src/screens/laptop/texts.ts';
import { FROM_KIT } from '../../renderer/src/screens/recover-from-kit/texts.ts';
import { PLAN, PLAN_LABELS } from '../../renderer/src/screens/recovery-plan/texts.ts';
import { CONTACT, EDIT } from '../../renderer/src/screens/system/settings/texts.ts';
import { SNAPSHOT } from '../../renderer/src/screens/system/texts.ts';
import { HOST_KEY } from '../../renderer/src/screens/run/questions/texts.ts';
import { HANDOVER, REHEARSAL } from '../../renderer/src/screens/run/rebuild/texts.ts';
import { PREFLIGHT, SERVER } from '../../renderer/src/screens/start/target/texts.ts';
import { CONFIRM, ESTIMATE, LOCATE, MODES, OUTAGE, WARNINGS } from '../../renderer/src/screens/start/texts.ts';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { countClicks } from '../support/count-clicks.ts';
import { goAnywhere, readPrompt, tabTo } from '../support/drive-console.ts';
import { assignCustodians, saveSheets, scanOfPdf, selectSheets } from '../support/drive-sheets.ts';
import { answerCredentialPrompt, credentialPrompt } from '../support/credential-prompt.ts';
import { answerOpenDialogs, answerSaveDialogs, launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { enginePids } from '../support/engine-processes.ts';
import { choose, press, write } from '../support/fill-in.ts';
import { goTo, goToTab } from '../support/go-to.ts';
import { FIRST_START_MS, type HostLab, sshConfigFor, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { listLeftovers } from '../support/hosts/kept-site.ts';
import { ATTACHMENT, type Project } from '../support/hosts/projects/project.ts';
import { installShop, SHOP } from '../support/hosts/projects/shop.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { isLongRun } from '../support/property-seed.ts';
import { filesWith } from '../support/secret-traces.ts';
import { attachToViewer, expectConfined, pressF6 } from '../support/site-viewer.ts';
import { answerStart, submitStart } from '../support/start-run.ts';
import { TEXTS } from '../support/texts.ts';
import { openFolder } from '../support/till.ts';
import { mountUsbDriveStandIn } from '../support/small-disk.ts';
import { answerPrompt, enterToHide, pressEnter } from '../support/press-once.ts';
import { USES } from '../../electron/contract/uses.ts';

const PASSPHRASES = { kim: 'a long passphrase of Kim', tomas: 'four unrelated words here' };
const PICTURES = join(ROOT, 'screenshots', 'rebuild');
const MATCHES = 'The rebuild matches production.';
const LONG = { timeout: 900_000 };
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
/** Replaces this machine's scheduler. It only logs its arguments, and reports that lingering is on. */
const SCHEDULER_STAND_IN = '#!/bin/sh\necho "$*" >>"$0.log"\necho Linger=yes\n';

/** A kit on the laptop's own disk would not count. */
let usb: ReturnType<typeof mountUsbDriveStandIn>;
let lab: HostLab;
/** Kim's laptop. */
let cli: CommandFolder;
let old: Host;
let fresh: Host;
let shop: Project;
let opened: LaunchedConsole | undefined;
let page: Page;
let outage: string;
let scans: string[];

const at = (...names: string[]): string => join(lab.folder, ...names);
const button = (name: string | RegExp) => page.getByRole('button', { name }).last();
const dialog = () => page.getByRole('dialog').last();
const shown = (): LaunchedConsole => opened ?? expect.fail('No window is open.');
const readClipboard = (): Promise<string> => shown().app.evaluate(({ clipboard }) => clipboard.readText());

async function launch(dataDir = cli.data, HOME = lab.env.HOME): Promise<void> {
  await opened?.close();
  const PATH = [at('scheduler-stand-in'), await pathWithCompose()].join(delimiter);
  const account = { HOME, XDG_CONFIG_HOME: join(HOME, '.config'), SSH_AUTH_SOCK: '' };
  opened = await launchConsole({ dataDir, env: { ...account, PATH, BLACKSTART_CREDENTIALS: 'vault' } });
  page = opened.page;
  await page.locator('[data-primary]').waitFor(SLOW);
}

const picture = (name: string): Promise<void> => takePictures(shown(), PICTURES, name);

async function look(name: string): Promise<void> {
  await picture(name);
  await expectAccessible(page, name);
}

async function choosePassphrase(passphrase: string): Promise<void> {
  for (const label of [FIELDS.newPassphrase, FIELDS.repeatPassphrase])
    await write(page, page.getByLabel(label, { exact: true }), passphrase);
}

/** Answers each prompt with Enter, and returns the prompts. */
async function drive(passphrase: string, isThere: () => Promise<boolean>): Promise<string[]> {
  const asked = async (): Promise<string> =>
    (await credentialPrompt(page).isVisible()) ? 'unlock' : (await readPrompt(page)).question;
  const stops: string[] = [];
  for (;;) {
    const question = await vi.waitUntil(async () => (await isThere()) || (await asked()), SLOW);
    // The goal can be a prompt that appeared between the two looks.
    if (question === true || (await isThere())) return stops;
    if (question === 'unlock') {
      stops.push(question);
      await answerCredentialPrompt(page, passphrase);
      continue;
    }
    const [step = '', , what = ''] = question.split(' ');
    const hasMoved = async (): Promise<boolean> => (await asked()) !== question;
    // A process that outlived the window ends by itself.
    if (what === 'outcome') {
      await vi.waitUntil(hasMoved, SLOW);
      continue;
    }
    expect(what, await page.locator('.now-step').innerText()).not.toBe('answer');
    stops.push(`${step} ${what}`);
    if (step === 'check-target' || step === 'review') await look(`${step}-${what}`);
    await answerPrompt(page, hasMoved, SLOW);
  }
}

const leftovers = (): string[] => listLeftovers(cli.data);

async function visitRebuiltSite(): Promise<void> {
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

async function openComparison(): Promise<void> {
  for (const name of ['Shop', 'Comparison']) await page.getByRole('button', { name, exact: true }).first().click();
}

beforeAll(async () => {
  usb = mountUsbDriveStandIn();
  lab = await startHostLab();
  cli = commandFolder({ ...lab.env, PATH: process.env['PATH'] ?? '', BLACKSTART_CREDENTIALS: 'vault' });
  old = await lab.startHost({ engine: 'docker', isKnown: false });
  shop = await installShop(lab, old);
  await old.write('/run/login.conf', LOGIN_PAGES);
  await old.run(`cd ${SHOP.folder}; sed -i '/server_name/r /run/login.conf' nginx.conf; docker compose restart proxy`);
  await old.run('docker run --detach --name scratch nginx:1.22 sleep 1d');
  await shop.backUp(at('nas'));
  for (const folder of ['scheduler-stand-in', 'paper']) mkdirSync(at(folder));
  for (const program of ['systemctl', 'loginctl', 'crontab'])
    writeFileSync(at('scheduler-stand-in', program), SCHEDULER_STAND_IN, { mode: 0o755 });
}, FIRST_START_MS);

afterEach(async ({ task }) => {
  if (task.result?.state !== 'fail') return;
  console.error(await opened?.page.innerText('body').catch(String));
  await opened?.page.screenshot({ path: join(PICTURES, `failed-${task.id}.png`) }).catch(String);
});

afterAll(async () => {
  await opened?.close();
  await lab.close();
  cli.remove();
  usb.remove();
});

describe('Kim, with no terminal and one passphrase', () => {
  it('gets from the first launch to a Ready server', LONG, async () => {
    await launch();
    await look('welcome');
    await button(USES.system.action).click();
    await page.getByLabel(ADD.SOURCE.address.label).fill(`root@${old.address}`);
    await page.getByLabel(FIELDS.yourName).fill('Kim');
    await look('source');
    await button(ADD.SOURCE.scan).click();
    await page.getByText(old.fingerprint).waitFor(SLOW);
    await page.getByLabel(HOST_KEY.compared).check();
    await button(ADD.SOURCE.trust).click();

    await page.getByRole('textbox', { name: ADD.DATA.where.label }).fill(at('nas'), SLOW);
    await look('scanned');
    await pressEnter(page, ADD.DATA.find);
    await button(ADD.DATA.find).waitFor({ ...SLOW, state: 'hidden' });
    const text = page.getByLabel(ADD.SETTINGS.text);
    await button(ADD.ADD_SYSTEM.add).waitFor(SLOW);
    await look('proposal');
    // The checklist offers it again, with an alert.
    await page.getByRole('region', { name: ADD.NIGHTLY.title }).getByRole('checkbox').uncheck();

    await page.getByRole('checkbox', { name: 'Scratch' }).press('Space');
    await button(ADD.DECISIONS.select('Scratch')).waitFor();
    await button(ADD.NIGHTLY.changeTitle).click();
    await page.getByRole('dialog').getByLabel('RTO').fill('2h');
    await button(ADD.NIGHTLY.apply).click();
    await button(ADD.ROWS.detailsOf('Shop')).click();
    await expect.poll(() => page.getByLabel('RTO').inputValue()).toBe('2h');
    await look('details');

    const check = page.getByLabel(ADD.SETTINGS.check, { exact: true });
    expect(await check.inputValue()).toBe('none');
    await check.selectOption('page');
    await page.getByLabel(ADD.SETTINGS.url, { exact: true }).fill(`https://${SHOP.hostName}/`);
    await text.fill('Set up your shop');
    await button(ADD.ADD_SYSTEM.add).click();
    await page.getByRole('alertdialog', { name: ADD.SETTINGS.unverified }).waitFor(SLOW);
    await page.keyboard.press('Escape');
    await text.fill(SHOP.order);
    await button(ADD.ADD_SYSTEM.add).click();
    await choosePassphrase(PASSPHRASES.kim);
    await enterToHide(page, page.getByLabel(FIELDS.repeatPassphrase));

    // The rehearsal is still running.
    await page.getByRole('button', { name: /^Sign as/u }).click(SLOW);
    await page.getByText(ADD.ADDED.signed, { exact: true }).waitFor();
    await button(ADD.ADDED.open).waitFor(SLOW);
    await look('added');
    await expect.poll(() => page.locator('h1').textContent()).toBe(ADD.ADDED.headline('Shop', 'Ready'));
  });

  it('shows the system, and what is not protected', LONG, async () => {
    await button(ADD.ADDED.open).click();
    await page.getByRole('region', { name: SNAPSHOT.requirements('server') }).scrollIntoViewIfNeeded();
    await picture('requirements');
    await goToTab(page, 'settings');
    await page.getByText(SHOP.order).waitFor();
    await picture('settings');

    await goTo(page, 'Systems');
    const accept = page.getByRole('region', { name: TO_DO.title }).getByRole('button', { name: /^Accept.*scratch/u });
    await accept.waitFor();
    await look('not-protected');
    const ignore = async (): Promise<void> => {
      await accept.click();
      await page.getByLabel(FINDINGS.reason.label).fill('An experiment');
      await enterToHide(page, page.getByRole('dialog'));
      await accept.waitFor({ state: 'detached' });
    };
    await ignore();
    await page.locator('.systems-foot summary').click();
    await page.getByRole('button', { name: /^Withdraw.*scratch/u }).click();
    await button(FINDINGS.withdraw.label).click();
    await ignore();

    // The notice of the rehearsal's site must not cover the button that starts the next run.
    await page.getByText(REBUILT_SITE.running('shop', false)).waitFor();
    await answerStart(page, { runbook: 'shop', mode: 'rehearsal' });
    await page.locator('.start-actions [data-primary]').hover();
    await picture('again');
    await button(REBUILT_SITE.remove).click();
    await page.getByText(REBUILT_SITE.running('shop', false)).waitFor({ state: 'hidden' });
  });

  it('sets up nightly tests and contacts from the checklist', LONG, async () => {
    await goTo(page, 'Systems');
    await button(CHECKLIST.nightly.action).waitFor();
    await picture('checklist');
    await button(CHECKLIST.nightly.action).click();
    await dialog().getByLabel(NIGHTLY.webhook.label).fill(`https://${old.address}/alerts`);
    await dialog().getByLabel('Passphrase', { exact: true }).fill(PASSPHRASES.kim);
    await button(NIGHTLY.submit).click();
    await dialog().waitFor({ state: 'hidden', timeout: 120_000 });
    await button(CHECKLIST.nightly.action).waitFor({ state: 'hidden' });
    expect(readFileSync(at('scheduler-stand-in', 'systemctl.log'), 'utf8')).toContain(
      '--user enable blackstart-prove-',
    );
    expect(await old.run('cat /root/.ssh/authorized_keys')).toContain('command=');

    await button(CHECKLIST.contacts.action).click();
    await dialog().getByLabel(CONTACT.name).fill('Tomas');
    await dialog().getByLabel(CONTACT.phone).fill('+44 20 7946 0123');
    await button(EDIT.save).click();
    await button(CHECKLIST.contacts.action).waitFor({ state: 'detached' });
  });

  it('prints key shares, creates the kit and prints the plan, which completes the checklist', LONG, async () => {
    await answerSaveDialogs(shown().app, at('paper'));
    await button(CHECKLIST.kit.action).click();
    await button(KIT.printShares).click();
    await assignCustodians(page, ['Kim', 'Tomas', 'Ada'], 2);
    await button(PEOPLE.submit).click();
    await saveSheets(page);
    scans = [1, 2, 3].map((x) => scanOfPdf(at('paper', 'snapshots-sheets.pdf'), x));
    await selectSheets(page, scans);
    await button(MAKE.done).click();

    await button(KIT.pack(false)).click();
    await dialog().getByLabel(PACK.folder.label, { exact: true }).fill(join(usb.path, 'kit'));
    await dialog().getByLabel(PACK.keptAt.label).fill('the office safe');
    await button(PACK.submit(false)).click();
    await button(KIT.done).click(SLOW);
    await page.getByRole('heading', { name: HEADLINE.recovers(1, 1) }).waitFor();
    await page.getByLabel(PLAN.organisation.label).fill('Example Ltd');
    await button(PLAN.savePdf).click();
    await page.getByRole('region', { name: PLAN.title }).getByText(PLAN_LABELS.current.word, { exact: true }).waitFor();
    await picture('kit');

    await goTo(page, 'Systems');
    await page.getByRole('heading', { name: 'Shop is ready' }).waitFor();
    await look('set-up');
    expect(await page.getByRole('list', { name: CHECKLIST.title }).allInnerTexts()).toEqual([]);
    expect(shown().complaints).toEqual([]);
  });
});

describe('later, on the same laptop', () => {
  it('a rehearsal needs one start and the passphrase, and says what it verified', LONG, async () => {
    await launch();
    const form = await answerStart(page, { runbook: 'shop', mode: 'rehearsal' });
    await form.getByRole('heading', { name: /^Rehearse restoring Shop to/u }).waitFor();
    await look('rehearsal-start');
    await submitStart(page);
    expect.soft(await page.locator('.line-list').innerText()).not.toMatch(/fence|overwrite/u);
    const stops = await drive(PASSPHRASES.kim, () => page.locator('.outcome').isVisible());
    await look('rehearsal-end');
    expect.soft(stops).toEqual(['unlock']);
    expect.soft(await page.locator('.outcome h1').innerText()).toBe('Rehearsal passed');
    expect
      .soft(await page.getByRole('region', { name: REHEARSAL.verified }).innerText())
      .toContain(REHEARSAL.health(`https://${SHOP.hostName}/`, true));
    expect.soft(await page.locator('.run-comparison h2').first().innerText()).toBe(MATCHES);
    const compared = await page.locator('.compared-item').allInnerTexts();
    expect.soft(compared.join()).toContain(`https://${SHOP.hostName}/`);
    const result = await page.locator('.outcome').innerText();
    await visitRebuiltSite();
    expect.soft(await page.locator('.outcome').innerText()).toBe(result);
    await press(page, page.getByRole('button', { name: 'Open report' }));
    await press(page, page.locator('.parts').getByRole('button', { name: 'Rebuilt site' }));
    const report = page.frameLocator('iframe');
    expect.soft(await report.locator('img').evaluate((image: HTMLImageElement) => image.naturalWidth)).toBe(1280);
    expect.soft(await report.locator('body').innerText()).toContain('after the run, then removed, removal verified');
    await picture('rehearsal-report');
    await goTo(page, 'Systems');
    await page.getByRole('heading', { name: 'Shop is ready' }).waitFor();
    await picture('home');
    await openComparison();
    await expect.poll(() => page.locator('.compared-item').allInnerTexts()).toEqual(expect.arrayContaining(compared));
    await picture('comparison');
  });

  it.runIf(isLongRun)('a rehearsal starts in order to open the site, and quitting removes it', LONG, async () => {
    await launch();
    await openComparison();
    await press(page, page.getByRole('button', { name: REBUILT_SITE.open }));
    expect(await drive(PASSPHRASES.kim, () => page.locator('.outcome').isVisible())).toEqual(['unlock']);
    await page.getByText(REBUILT_SITE.running('shop', true)).waitFor();
    await (await attachToViewer(cli.data)).site.getByText(SHOP.order).waitFor();
    await opened?.close();
    await expect.poll(leftovers).toEqual([]);
  });

  it('the start form reports a lost server, an unfit new one and a changed snapshot', LONG, async () => {
    await opened?.close();
    await old.run(`cd ${SHOP.folder}; sed -i '/^services:/a\\  search: { image: "nginx:1.22" }' compose.yaml
    docker compose up --detach --no-recreate`);
    expect((await cli.run('system', 'refresh', 'shop')).status).toBe(0);
    await shop.backUp(at('nas'));
    await old.destroy();
    fresh = await lab.startHost({ engine: 'docker', isKnown: false });
    await fresh.startDaemon('squatter', '/usr/sbin/sshd -D -p 443 -o PidFile=/run/squatter.pid');

    await launch();
    // With one system, the form opens at once, and its checks need the snapshot key.
    await goAnywhere(page, 'Start recovery');
    await answerCredentialPrompt(page, PASSPHRASES.kim);
    outage = new Date().toISOString().slice(0, 19).replace('T', ' ');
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
    await look('start');
  });
});

// A variant of kit-recovery.slow.test.ts, with a pasted key, a host that has Docker, and a crash.
describe.runIf(isLongRun)('Tomas, with only the kit and two sheets', () => {
  const earlierCopy = `/var/lib/blackstart-kept/shop/before_20260301_101500_a1B2c3${SHOP.folder}/.env`;

  it('reaches the first command in at most 8 clicks', LONG, async () => {
    await opened?.close();
    for (const lost of [cli.folder, lab.env.HOME, at('nas')]) rmSync(lost, { recursive: true });
    await fresh.run(`install -D /dev/null ${earlierCopy}`);
    // The images must still be loading when the next test kills the window.
    await fresh.throttle(10);
    // OpenSSH ignores HOME, and would look for its default files in the real home folder.
    const ssh = at('tomas', '.ssh');
    mkdirSync(ssh, { recursive: true });
    writeFileSync(join(ssh, 'config'), sshConfigFor(ssh), { mode: 0o600 });
    await launch(at('tomas', 'data'), at('tomas'));
    await answerOpenDialogs(shown().app, usb.path);
    page.once('filechooser', (chooser) => void chooser.setFiles(scans.slice(1)));
    const listClicks = await countClicks(page);

    await button(FROM_KIT.button).click();
    await button(SHEET.choose).click();
    await page.getByText(SIGNER_MATCH).waitFor();
    await write(page, page.getByLabel(FIELDS.yourName), 'Tomas');
    await choosePassphrase(PASSPHRASES.tomas);
    await page.getByText(/^Kit 1, packed/u).waitFor();
    await picture('recover-from-kit');
    await button(FROM_KIT.submit.open).click();
    await page.getByRole('region', { name: LOCATE.title }).getByText(`found at ${usb.path}`).first().waitFor(SLOW);
    await write(page, page.getByLabel(OUTAGE.label(null)), outage);
    await look('kit-opened');
    await button(PUBLIC_KEY.copy).click();
    await page.getByText(/^ssh-ed25519 /u).waitFor();
    // Tomas pastes the key into the provider's order form.
    await fresh.write('/root/.ssh/authorized_keys', await readClipboard(), '600');
    await write(page, page.getByLabel(SERVER.address(old.address)), `root@${fresh.address}`);
    await page.keyboard.press('Enter');
    await page.getByText(fresh.fingerprint).waitFor(SLOW);
    await button(PREFLIGHT.acceptKey).click();
    await page.getByText('443 available').waitFor(SLOW);
    await page.getByLabel(CONFIRM.fenced([old.address])).click();
    await picture('kit-start');
    expect
      .soft(await page.locator('.start-warning').allInnerTexts())
      .toEqual([expect.stringContaining(WARNINGS.untested)]);
    await button(MODES.live.start).click();

    const loading = page
      .locator('.line-item', { hasText: 'Load images' })
      .getByText(/MB of .* MB/u)
      .first();
    expect(await drive(PASSPHRASES.tomas, () => loading.isVisible())).toEqual([]);
    const clicks = await listClicks();
    expect(clicks.at(-1)).toContain(MODES.live.start);
    expect(clicks.length, clicks.join('\n')).toBeLessThanOrEqual(8);
    expect(shown().complaints).toEqual([]);
  });

  it('completes the recovery, although the window is killed', LONG, async () => {
    await look('run');
    await fresh.setLink('down');
    const window = shown().app.process();
    for (const pid of enginePids(at('tomas', 'data'))) process.kill(pid, 'SIGKILL');
    window.kill('SIGKILL');
    await once(window, 'exit');
    opened = undefined;
    await fresh.throttle(null);
    await fresh.setLink('up');

    await launch(at('tomas', 'data'), at('tomas'));
    await pressEnter(page, 'Resume');
    await dialog().getByText('rebuild steps are repeated automatically').waitFor();
    await write(page, dialog().getByLabel(TEXTS.passphrase), PASSPHRASES.tomas);
    await enterToHide(page, dialog());
    const records = page.getByRole('region', { name: HANDOVER.dnsToChange });
    const stops = await drive(PASSPHRASES.tomas, () => page.locator('.now-step[data-asked^="cutover "]').isVisible());
    await records.waitFor();
    expect.soft(stops.length, stops.join()).toBeLessThanOrEqual(2);
    expect
      .soft(await records.locator('td').allTextContents())
      .toEqual([expect.stringContaining(SHOP.hostName), 'A', old.address, fresh.address, REBUILT_SITE.preview]);
    expect.soft(await page.locator('.run-comparison').innerText()).toContain(MATCHES);
    await look('cutover');
    expect
      .soft(await drive(PASSPHRASES.tomas, () => page.locator('.outcome').isVisible()))
      .toEqual(['cutover confirmation']);

    const list = page.getByRole('region', { name: 'Return to normal' });
    await list.getByText('No open findings.').waitFor();
    await look('end');
    await page.getByRole('cell', { name: earlierCopy }).scrollIntoViewIfNeeded();
    await look('kept');
    expect.soft(await page.locator('.outcome h1').innerText()).toBe('Recovery complete');
    expect.soft(await page.locator('.figures-trio').innerText()).toMatch(/RTO met.*Health checks\s+Passed\s+1 of 1/su);
    expect.soft(filesWith(at('tomas'), PASSPHRASES.tomas)).toEqual([]);
  });

  it('finds the data on the new server, and releases the paused worker', LONG, async () => {
    const list = page.getByRole('region', { name: 'Return to normal' });
    const openNext = (name: string): Promise<void> => press(page, list.getByRole('button', { name }));
    await press(page, list.getByRole('button', { name: 'Switch DNS' }));
    await press(page, page.getByRole('button', { name: HANDOVER.copyRecords }));
    await expect.poll(readClipboard).toBe(`${SHOP.hostName}. IN A ${fresh.address}\n`);
    expect.soft(await shop.logInAndOpenAttachment(fresh.address)).toBe(ATTACHMENT);
    await page.keyboard.press('Escape');
    expect.soft(await fresh.run('docker ps')).not.toContain('worker');
    await openNext('Release worker');
    await dialog().waitFor();
    await enterToHide(page, dialog());
    await list.getByText(/^Released by/u).waitFor();
    expect.soft(await fresh.run('docker ps')).toContain('worker');
    if (isLongRun) {
      await openNext('Refresh from the new site');
      await dialog().waitFor();
      await dialog().locator('[data-primary]').click();
      await dialog().waitFor({ ...SLOW, state: 'hidden' });
      await list.getByText(/^Refreshed on/u).waitFor();
      await openNext('Verify the first new backup');
      await dialog().locator('[data-primary]').click();
      await list.getByText(/The latest backup .*is from before the rebuild/u).waitFor(SLOW);
    }

    await press(page, page.getByRole('button', { name: 'Open report' }));
    const part = page.frameLocator('iframe').locator('body');
    await expect
      .poll(() => part.innerText(), SLOW)
      .toMatch(new RegExp(`New server\\s+root@${fresh.address}\\s+Snapshot\\s+\\d{8}T.*${old.address}.*worker`, 'su'));
    await press(page, page.locator('.parts').getByRole('button', { name: 'Rebuild', exact: true }));
    await picture('report');
  });

  it('has no failed step in the audit log, which says that the start was untested', async () => {
    await shown().close();
    const { journal } = openFolder({ data: at('tomas', 'data') });
    const read = (...types: string[]) => [...journal.events({ types })].map(({ data }) => data);
    expect(read('run.created')).toMatchObject([
      { readiness: 'NEEDS_VERIFICATION', proceeded_not_ready: UNTESTED_REASON },
    ]);
    expect(read('step.result')).not.toEqual([]);
    expect(read('step.result').filter(({ ok }) => ok !== true)).toEqual([]);
    expect(read('step.halted', 'step.overridden')).toEqual([]);
  });
});
