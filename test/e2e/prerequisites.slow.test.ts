// @needs hosts, postgres, docker
/** Follows a real Compose project from its first nightly run, through drift, to a refresh on its page. */
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { NightlyResult } from '../../electron/contract/nightly.ts';
import { SNAPSHOT_CREDENTIAL } from '../../electron/contract/snapshot.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { takeSnapshot } from '../../electron/engine/features/refresh/take-snapshot.ts';
import { SnapshotCatalog } from '../../electron/engine/snapshots/store/catalog.ts';
import { saveSnapshotRecipient } from '../../electron/engine/snapshots/store/key.ts';
import { openSource } from '../../electron/engine/platforms/open-source.ts';
import { PREREQUISITES, SNAPSHOT } from '../../renderer/src/screens/system/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { BLACKSTART } from '../integration/command-line.ts';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { keepAnsweringCredentialPrompt } from '../support/credential-prompt.ts';
import { launchConsole } from '../support/electron.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { installShop, SHOP } from '../support/hosts/projects/shop.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { rebuildFiles } from '../support/rebuild-files.ts';
import { SAMPLE_KEY, SAMPLE_RECIPIENT } from '../support/snapshots.ts';
import { EDIT, ROWS } from '../../renderer/src/screens/system/settings/texts.ts';
import { goToTab } from '../support/go-to.ts';

const VAULT = ['--vault-passphrase-env', 'VAULT'];
const LONG = { timeout: 300_000 };

let lab: HostLab;
let cli: CommandFolder;
let host: Host;
let env: Record<string, string>;

beforeAll(async () => {
  lab = await startHostLab();
  env = { PATH: await pathWithCompose(), ...lab.env, BLACKSTART_CREDENTIALS: 'vault', VAULT: 'a long passphrase' };
  cli = commandFolder(env);
  host = await lab.startHost({ engine: 'docker' });
  await (await installShop(lab, host)).backUp(join(cli.folder, 'nas'));
  await cli.run('credentials', 'set', SNAPSHOT_CREDENTIAL, '--value-file', cli.write('key', SAMPLE_KEY), ...VAULT);
  saveSnapshotRecipient(cli.data, SAMPLE_RECIPIENT);
  const places = { server: { ssh: `root@${host.address}` } };
  const exclude = { 'folder:/var/backups/shop': 'It only has a log' };
  const settings = { compose: 'shop', on: 'server', paused: ['worker'], exclude };
  const folder = openDataFolder({
    dataDir: cli.data,
    runbookDirs: [],
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: BLACKSTART,
    env,
  });
  const source = openSource(folder, { settings, definition: { places }, baseDir: cli.folder });
  await takeSnapshot(folder, { system: 'shop', source, by: 'Kim', signal: AbortSignal.timeout(200_000) });
  await folder.close();
  const at = (name: string): string => join(cli.folder, 'nas', `shop-${name}-*`);
  const fields = {
    system: 'shop',
    places,
    snapshot: settings,
    master_key: { secret: 'APP_KEY' },
    targets: { rto: '2h', rpo: '24h' },
    backups: { database: { at: at('db'), rows: { orders: 1 } }, files: { at: at('files'), holds: ['invoice.txt'] } },
    works: { http: `https://${SHOP.hostName}/`, contains: SHOP.order, within: '60s' },
  };
  const restores = [
    { backup: 'database', item: 'database:db/shop' },
    { backup: 'files', item: 'volume:uploads' },
  ];
  const snapshot = new SnapshotCatalog(cli.data).latest('shop') ?? expect.fail('no snapshot');
  mkdirSync(join(cli.folder, 'shop'));
  for (const [name, text] of Object.entries(rebuildFiles(snapshot, fields, restores)))
    cli.write(join('shop', name), text);
  const added = await cli.run('runbook', 'add', 'shop', '--link', '--sign', '--by', 'Kim', ...VAULT);
  expect(added.status, added.stdout + added.stderr).toBe(0);
}, FIRST_START_MS);

afterAll(async () => {
  await lab.close();
  cli.remove();
});

it('the first nightly run rehearses the snapshot, which makes the system ready', LONG, async () => {
  const { status, stdout } = await cli.run('prove', '--all', '--older-every', '0', '--json', ...VAULT);
  const { backups, systems } = NightlyResult.parse(JSON.parse(stdout));
  expect(systems, stdout).toMatchObject([
    { verdict: 'ready', refresh: { outcome: 'unchanged' }, rehearsal: { outcome: 'pass' } },
  ]);
  expect((await cli.run('status')).stdout).toContain('It has the snapshot key of Shop.');
  expect([status, backups.length, lab.mail.messages.length]).toEqual([0, 2, 1]);
  expect((await cli.run('status', 'shop')).stdout).toMatch(
    /^Shop: Ready[^]*, full rehearsal on this laptop \(RTO 2 h\)/u,
  );
});

it('the window shows drift, refreshes the snapshot, and records what is not needed', LONG, async () => {
  await host.run(`echo '# A change' >> ${SHOP.folder}/compose.yaml`);
  await cli.run('system', 'refresh', 'shop', '--check');
  await cli.run('ready', 'shop-rebuild', ...VAULT);
  const opened = await launchConsole({ dataDir: cli.data, env });
  onTestFinished(() => opened.close());
  const { page } = opened;
  await keepAnsweringCredentialPrompt(page, 'a long passphrase');
  const look = async (name: string): Promise<void> => {
    await takePictures(opened, join(ROOT, 'screenshots', 'prerequisites'), name);
    await expectAccessible(page, name);
  };
  const row = (label: string) =>
    page.locator('.prerequisites > li').filter({ has: page.getByRole('heading', { name: label }) });
  const dialog = page.getByRole('dialog');

  await page.getByRole('button', { name: 'Refresh the snapshot of Shop' }).first().waitFor();
  await look('home');
  await page.getByRole('button', { name: 'Shop', exact: true }).click();
  await row('Config').getByText('Warning').waitFor();
  await look('drift');
  await page.locator('[data-primary]', { hasText: SNAPSHOT.refresh }).click();
  await page.getByText('A new snapshot was stored.').waitFor({ timeout: 90_000 });
  await row('Config').getByText('OK', { exact: true }).waitFor({ timeout: 90_000 });
  await page.getByRole('button', { name: PREREQUISITES.show.certificates }).click();
  await dialog.getByRole('cell', { name: SHOP.hostName }).first().waitFor();
  await look('certificate');
  await page.keyboard.press('Escape');

  await goToTab(page, 'settings');
  await page.getByText('It only has a log').waitFor();
  await look('settings');
  await page.getByRole('button', { name: ROWS.not_needed }).click();
  await dialog.getByLabel('TLS').fill('TLS ends at the load balancer');
  await dialog.getByLabel('Your name').fill('Kim');
  await dialog.getByRole('button', { name: EDIT.save }).click();
  await dialog.waitFor({ state: 'hidden' });
  await goToTab(page, 'overview');
  await row('TLS').getByText('TLS ends at the load balancer').waitFor();
  expect(readFileSync(join(cli.folder, 'shop', 'system.yaml'), 'utf8')).toContain('not_needed');
  await row('Keys').getByRole('button', { name: PREREQUISITES.check.keys }).waitFor();
  await look('refreshed');
  expect(opened.complaints).toEqual([]);
});
