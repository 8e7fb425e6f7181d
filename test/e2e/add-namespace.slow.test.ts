// @needs hosts, postgres
/** Adds a Helm release whose database has an encrypted pgBackRest repository in S3, in the terminal and the window. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { WITHOUT_SANDBOX } from '../../electron/contract/add-system.ts';
import { FIELDS } from '../../renderer/src/components/texts.ts';
import { ADD_SYSTEM, ADDED, DATA, NIGHTLY, SETTINGS, SOURCE } from '../../renderer/src/screens/add-system/texts.ts';
import { ACCESS } from '../../renderer/src/screens/restore-test/texts.ts';
import { CLUSTER } from '../../renderer/src/screens/start/target/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder } from '../support/command-folder.ts';
import { launchConsole } from '../support/electron.ts';
import { BUCKET_KEYS } from '../support/hosts/bucket.ts';
import { PGBACKREST } from '../support/hosts/database-host.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { type Cluster, startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { installHelmShop, startOutsideDatabase } from '../support/hosts/projects/helm-shop.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { answerStart } from '../support/start-run.ts';
import { enterToHide } from '../support/press-once.ts';
import { USES } from '../../electron/contract/uses.ts';

const PASSPHRASE = 'a long passphrase of Kim';
const SLOW = { timeout: 240_000 };

let lab: HostLab;
let prod: Cluster;
let endpoint: string;
let nas: string;
let databaseImage: string;

const shellEnv = () => ({ ...prod.env, ...BUCKET_KEYS, BLACKSTART_CREDENTIALS: 'vault', NO_PROXY: '*', no_proxy: '*' });

beforeAll(async () => {
  lab = await startHostLab();
  const outside = startOutsideDatabase(lab);
  prod = await startCluster(lab, { context: 'prod', storageClass: 'fast', ingressClass: 'public' });
  const [shop] = await Promise.all([
    installHelmShop(lab, prod, await outside),
    startCluster(lab, { context: 'dr', storageClass: 'disk', ingressClass: 'traefik' }),
  ]);
  [endpoint, nas] = [(await outside).bucket.endpoint, join(lab.folder, 'nas')];
  await shop.backUp(nas);
  await shop.registry.push('postgres');
  databaseImage = `${shop.registry.address}/library/postgres:15`;
}, FIRST_START_MS);

afterAll(() => lab.close());

it(
  'takes six answers in the terminal, and the nightly run needs nothing from the shell',
  { timeout: 600_000 },
  async () => {
    const cli = commandFolder({ HOME: prod.env.HOME, PATH: prod.env.PATH });
    onTestFinished(cli.remove);
    const common = ['--vault-passphrase-file', cli.write('vault', PASSPHRASE)];
    const kim = spawnInTerminal(
      [
        'system',
        'add',
        'shop',
        '--from',
        'kubernetes://prod/shop',
        '--sign',
        '--no-rehearse',
        '--no-nightly',
        '--data-dir',
        cli.data,
        ...common,
      ],
      { cwd: cli.folder, env: shellEnv(), patienceMs: SLOW.timeout },
    );
    await kim.at('Where are the backups?', PGBACKREST.url);
    await kim.at('S3 endpoint', endpoint);
    await kim.at('CA certificate file', lab.authority);
    await kim.at('Passphrase:', PGBACKREST.passphrase);
    await kim.at('the path of its backup', nas);
    await kim.at('Press Enter to add', '');
    const { shown, status } = await kim.end();
    expect(status, shown).toBe(0);
    expect(shown).toContain('must contain "Storm lantern"');
    expect(shown).toMatch(/Shop: Not rehearsed[^]*sandbox cluster[^]*system\s+add\s+shop\s+--image/u);
    const nightly = await cli.run('prove', '--all', '--dry-run', ...common);
    expect(nightly.status, nightly.stdout + nightly.stderr).toBe(0);
  },
);

it('adds it in the window, and checks a new cluster in the start form', { timeout: 900_000 }, async () => {
  const opened = await launchConsole({ dataDir: join(lab.folder, 'data'), env: shellEnv() });
  const { page } = opened;
  onTestFinished(() => opened.close());
  const button = (name: string) => page.getByRole('button', { name });
  const look = async (name: string): Promise<void> => {
    await takePictures(opened, join(ROOT, 'screenshots', 'add-namespace'), name);
    await expectAccessible(page, name);
  };

  await button(USES.system.action).waitFor(SLOW);
  await look('welcome');
  await button(USES.system.action).click();
  await page.getByRole('radio', { name: 'Kubernetes' }).check();
  await expect.poll(() => page.getByLabel(SOURCE.context).inputValue()).toBe('prod');
  await look('source');
  await button(SOURCE.scan).click();

  const location = page.getByRole('textbox', { name: DATA.where.label });
  await location.fill(PGBACKREST.url, SLOW);
  await page.getByLabel(ACCESS.endpoint.label).fill(endpoint);
  await page.getByLabel(ACCESS.ca.label).fill(lab.authority);
  await look('scanned');
  await button(DATA.find).click();
  await button(DATA.unlock).waitFor(SLOW);
  expect(await location.inputValue()).toBe(PGBACKREST.url);
  await button(DATA.unlock).click();
  await page.getByLabel(DATA.passphrase).fill(PGBACKREST.passphrase);
  await enterToHide(page, page.getByRole('dialog'));
  await expect.poll(() => page.getByLabel(SETTINGS.text).inputValue(), SLOW).toBe('Storm lantern');
  await button(DATA.actionFor(DATA.select, 'uploads')).click();
  await page.getByRole('dialog').getByRole('textbox', { name: DATA.where.label }).fill(nas);
  await button(DATA.use).click();
  await button(DATA.actionFor(DATA.change, 'uploads')).waitFor(SLOW);
  await look('proposal');
  const lack = page.getByText('A full rehearsal requires: An image');
  await lack.scrollIntoViewIfNeeded();
  await look('lack');
  await page.getByLabel(SETTINGS.images.label).fill(databaseImage);
  await lack.waitFor({ state: 'detached' });
  await look('images');
  // It would install a scheduled job on this machine.
  await page.getByRole('region', { name: NIGHTLY.title }).getByRole('checkbox').uncheck();

  await button(ADD_SYSTEM.add).click();
  for (const label of [FIELDS.newPassphrase, FIELDS.repeatPassphrase])
    await page.getByLabel(label, { exact: true }).fill(PASSPHRASE);
  await enterToHide(page, page.getByLabel(FIELDS.repeatPassphrase));
  await button(ADDED.open).waitFor(SLOW);
  await look('added');
  expect.soft(await page.locator('h1').textContent()).toBe(ADDED.headline('Shop', 'Not rehearsed'));
  expect.soft(await page.innerText('main')).toContain(WITHOUT_SANDBOX);
  expect.soft(await page.innerText('main')).not.toContain('--image');
  await button(ADDED.open).click();
  await button('View images').waitFor();
  await look('system');

  const outage = new Date().toISOString().slice(0, 19).replace('T', ' ');
  const form = await answerStart(page, { runbook: 'shop', mode: 'live', outage });
  await form.locator('.targets select').selectOption('dr');
  await expect.poll(() => form.getByLabel(CLUSTER.replace('storage_classes', 'fast')).inputValue(), SLOW).toBe('disk');
  await form.getByLabel(CLUSTER.imageSource).selectOption('laptop');
  await form.getByLabel(CLUSTER.laptopAddress.label).waitFor();
  await form.locator('.target-details').scrollIntoViewIfNeeded();
  await look('start');
  expect(opened.complaints).toEqual([]);
});
