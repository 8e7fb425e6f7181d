// @needs hosts
/** Two servers share a script that was added in the window. It fails after their recovery, and is decided once. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { HEALTH_TEXTS } from '../../electron/contract/health-table.ts';
import { HEALTH } from '../../renderer/src/screens/health/texts.ts';
import { INTERRUPTED } from '../../renderer/src/screens/incident/texts.ts';
import { HANDOVER } from '../../renderer/src/screens/run/rebuild/texts.ts';
import { CHECKS, EDIT, NEW_CHECK, ROWS } from '../../renderer/src/screens/system/settings/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { keepAnsweringCredentialPrompt } from '../support/credential-prompt.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { pick, press, sendWords, write } from '../support/fill-in.ts';
import { goToTab } from '../support/go-to.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL, OPERATOR_ENV, PASSPHRASE, UNLOCK } from '../support/hosts/operator.ts';
import { BACK_UP_ROOT, SHRINK } from '../support/hosts/projects/mill.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { enterToHide, pressEnter } from '../support/press-once.ts';
import { filesWith } from '../support/secret-traces.ts';
import { TEXTS } from '../support/texts.ts';

const NAMES = ['ferry', 'tickets'] as const;
type Site = Record<(typeof NAMES)[number], Host>;

const IMAGE = { debian: 13, systemd: 'bare' } as const;
const SLOW = { timeout: 120_000 };
const PICTURES = join(ROOT, 'screenshots', 'health-checks');
const STAFF_CODE = 'made-up-staff-8Kd';
const SCRIPT = `#!/bin/bash
report() { if [ "$1" = 0 ]; then echo "ok - $2"; else echo "not ok - $2"; fi; }
while read -r host page title; do curl -fsS -o /dev/null "http://$host.pier.test/$page" 2>error; report $? "$title"; cat error; done <pages.txt
[ "\${#STAFF_CODE}" = ${STAFF_CODE.length} ]; report $? 'Staff have their code'
`;
const PAGES = `ferry times Passengers see the timetable
ferry map Passengers see the route
tickets prices Passengers see the prices
tickets terms Passengers can read the terms
tickets shop Passengers can buy a ticket
`;

const setUp = (name: string): string => `${SHRINK}
mkdir -p /srv/www/office; cd /srv/www; for page in index.html times map prices terms shop; do echo "$page" >"$page"; done
echo 'server { listen 80; server_name ${name}.pier.test; root /srv/www; location /office/ { deny all; } }' >/etc/nginx/sites-enabled/default
systemctl restart nginx`;

describe('health checks in the window', { timeout: FIRST_START_MS }, () => {
  let lab: HostLab;
  let laptop: Laptop;
  let old: Site;
  let fresh: Site;
  let opened: LaunchedConsole | undefined;
  let page: Page;

  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const heading = (name: string) => page.getByRole('heading', { name, exact: true });
  const resultsOf = (name: string) =>
    page.getByRole('row').filter({ hasText: name, hasNotText: 'Step failed' }).allInnerTexts();

  async function launch(): Promise<void> {
    opened = await launchConsole({ dataDir: laptop.data, env: { ...lab.env, ...OPERATOR_ENV } });
    ({ page } = opened);
    await keepAnsweringCredentialPrompt(page, PASSPHRASE);
  }

  async function look(name: string): Promise<void> {
    if (opened !== undefined) await takePictures(opened, PICTURES, name);
    await expectAccessible(page, name);
  }

  async function backUp(): Promise<void> {
    for (const name of NAMES) {
      mkdirSync(join(laptop.nas, name), { recursive: true });
      await old[name].run(BACK_UP_ROOT, { outputFile: join(laptop.nas, name, 'root.tar') });
    }
  }

  async function save(result: Locator): Promise<void> {
    await press(page, page.getByRole('dialog').locator('[data-primary][aria-disabled=false]'));
    await result.waitFor(SLOW);
  }

  beforeAll(async () => {
    lab = await startHostLab();
    laptop = laptopFor(lab, '--all');
    const start = (name: string) => lab.startHost({ ...IMAGE, name, packages: ['nginx'] });
    old = { ferry: await start('ferry'), tickets: await start('tickets') };
    for (const name of NAMES) await old[name].run(setUp(name));
    await backUp();
    for (const name of NAMES) {
      const options = ['--backups', join(laptop.nas, name), '--yes', '--sign', '--by', 'Kim', '--no-rehearse'];
      await laptop.run('system', 'add', '--all', '--from', old[name].url, ...options);
    }
    await laptop.run(...ENROLL);
    return async () => {
      await lab.close();
      laptop.remove();
    };
  }, FIRST_START_MS);

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail')
      await opened?.page.screenshot({ path: join(PICTURES, `failure-${task.id}.png`) });
    const complaints = opened?.complaints ?? [];
    await opened?.close();
    opened = undefined;
    expect(complaints).toEqual([]);
  });

  it('adds a page and a script of the site, and marks the page as safe', async () => {
    await launch();
    await press(page, button('Ferry'));
    await goToTab(page, 'settings');
    const dialog = page.getByRole('dialog');
    const field = (label: string) => dialog.getByLabel(label, { exact: true });
    await press(page, button(EDIT.buttonOf(CHECKS.add, ROWS.checks)));
    await write(page, field(NEW_CHECK.url), 'http://ferry.pier.test/office/');
    await field(NEW_CHECK.refused).press('Space');
    await write(page, field(NEW_CHECK.name.label), 'The office is closed');
    await look('add-page');
    await save(page.getByText(CHECKS.notSafe));
    await press(page, button(EDIT.buttonOf(CHECKS.safe.button, 'The office is closed')));
    await look('mark-safe');
    await save(button(EDIT.buttonOf(CHECKS.unsafe.button, 'The office is closed')));
    await expect.poll(() => resultsOf('The office is closed'), SLOW).toEqual([expect.stringContaining('Passed')]);

    await press(page, button(EDIT.buttonOf(CHECKS.add, ROWS.checks)));
    await pick(page, field(NEW_CHECK.kind), NEW_CHECK.kinds.script);
    await write(page, field(NEW_CHECK.script), laptop.write('smoke.sh', SCRIPT));
    await press(page, button(NEW_CHECK.addFile));
    await write(page, field(NEW_CHECK.file(1)), laptop.write('pages.txt', PAGES));
    await press(page, button(NEW_CHECK.addVariable));
    await write(page, field(NEW_CHECK.variable(1)), 'STAFF_CODE');
    await write(page, field(NEW_CHECK.value(1)), STAFF_CODE);
    await field('Tickets').press('Space');
    await look('add-script');
    await save(page.getByText(CHECKS.shared(['tickets'])));
    await page.getByText(CHECKS.shared(['tickets'])).scrollIntoViewIfNeeded();
    await look('settings');
    expect(filesWith(laptop.folder, STAFF_CODE)).toEqual([]);
  });

  it('shows the results of a rehearsal, with the rows of the script once', async () => {
    const { stdout, stderr } = await laptop.run('rehearse', '--all');
    expect(stdout, stderr).toContain('All 9 health checks passed.');
    const { stdout: status } = await laptop.run('status', 'ferry');
    expect(status).toMatch(
      /Passed +Passed +Your check +The office is closed\n[^]*Passed +Not run +Your script +Staff/u,
    );
    await launch();
    await press(page, button('Ferry'));
    await page.getByRole('region', { name: HEALTH_TEXTS.title }).scrollIntoViewIfNeeded();
    await look('overview');
    await press(page, button(HEALTH_TEXTS.morePassed(2)));
    expect(await resultsOf('Staff have their code')).toEqual([expect.stringMatching(/Not run\s+Passed/u)]);
  });

  it('holds both cutovers, and lists each failure once', async () => {
    await old.tickets.run('cd /srv/www; rm prices shop terms');
    await backUp();
    const replace = (name: keyof Site) => old[name].destroy().then(() => lab.startHost(IMAGE));
    fresh = { ferry: await replace('ferry'), tickets: await replace('tickets') };
    const targets = NAMES.flatMap((name) => ['--to', `${old[name].address}=${fresh[name].url}`]);
    const answers = laptop.write('answers.yaml', 'confirmations: { review: {}, fence: {} }\n');
    const start = ['--incident-start', 'now', '--operator', 'Kim', '--answers', answers];
    const { stdout, stderr } = await laptop.run('recover', '--all', ...targets, ...start);
    expect(stdout.match(/Failed +Not run +Your script +Passengers see the prices/gu), stdout + stderr).toHaveLength(1);
  });

  it('runs the checks of both servers again with one answer in the terminal', async () => {
    const { incidents } = z
      .object({ incidents: z.tuple([z.object({ id: z.string() })]) })
      .parse((await laptop.run('status', '--json')).json());
    const argv = ['resume', incidents[0].id, '--operator', 'Kim', ...UNLOCK, '--data-dir', laptop.data];
    const env = { ...lab.env, ...OPERATOR_ENV, PATH: process.env['PATH'] ?? '' };
    const terminal = spawnInTerminal(argv, { env, cwd: laptop.folder, patienceMs: SLOW.timeout });
    await terminal.at('Passphrase for Kim:', PASSPHRASE);
    await terminal.at('share a script');
    await fresh.tickets.run('echo terms >/srv/www/terms');
    await terminal.at('Select an action', 'r');
    await terminal.at('2 of 9 health checks failed.');
    await terminal.at('Select an action', 'q');
    await terminal.at('2 of ');
    await terminal.at('Select an action', 'q');
    expect((await terminal.end()).shown.match(/2 of 9 health checks failed/gu)).toHaveLength(1);
  });

  it('runs the checks again and overrides them in the window, once for both servers', async () => {
    await launch();
    await page.locator('[data-primary]').waitFor(SLOW);
    await pressEnter(page, INTERRUPTED.resume);
    const passphrase = page.getByRole('dialog').getByLabel(TEXTS.passphrase);
    await passphrase.fill(PASSPHRASE);
    await enterToHide(page, passphrase);
    await heading('2 of 9 health checks failed.').waitFor(SLOW);
    expect(await resultsOf('Passengers see the prices')).toEqual([expect.stringContaining('404')]);
    await look('failed');
    await fresh.tickets.run('echo prices >/srv/www/prices');
    await pressEnter(page, HEALTH_TEXTS.retry);
    await heading('1 of 9 health checks failed.').waitFor(SLOW);
    await page.getByText(/share a script/u).waitFor(SLOW);
    await press(page, button(HEALTH.override));
    const dialog = page.getByRole('alertdialog');
    await look('override');
    await sendWords(page, dialog, dialog.getByLabel(HEALTH.reason), 'The counter sells tickets today');
    await page.getByRole('button', { name: HANDOVER.confirm }).waitFor(SLOW);
    await look('cutover');
    // Each server has its own cutover, and Enter also leads from one to the other.
    const next = page.locator('.actions [data-primary][aria-disabled=false]');
    await vi.waitUntil(
      async () => {
        if (await next.isVisible()) await next.click({ timeout: 2_000 }).catch(String);
        return heading('Recovery not verified').isVisible();
      },
      { ...SLOW, interval: 2_000 },
    );
    await heading('1 of 9 health checks failed.').scrollIntoViewIfNeeded();
    await look('end');
  });
});
