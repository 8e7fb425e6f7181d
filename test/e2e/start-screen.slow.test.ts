/** Goes from a ransomware alarm to the first command of three local systems, in the real window. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { HOME } from '../../renderer/src/screens/home/texts.ts';
import { ESTIMATE, HEADLINE, MODES, OUTAGE, START, VALUES, WARNINGS } from '../../renderer/src/screens/start/texts.ts';
import { NOTES, TIMELINE, TYPED_TIME } from '../../renderer/src/screens/start/timeline/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { KIM } from '../support/dated-copies.ts';
import { typeHere } from '../support/drive-console.ts';
import { launchConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { TEXTS } from '../support/texts.ts';
import { enterToHide } from '../support/press-once.ts';

const SYSTEMS = { login: [], billing: ['login'], shop: ['login', 'billing'] };
const PICTURES = join(ROOT, 'screenshots', 'start-screen');

/** The backups are 50, 26 and 2 hours old. The first was never tested, and the shop's last one is encrypted. */
async function prepareAttack(): Promise<CommandFolder> {
  const cli = commandFolder({ PASS: KIM.passphrase });
  onTestFinished(() => cli.remove());
  const shell = (script: string) => execFileSync('bash', ['-ec', script], { cwd: cli.folder });
  const backUp = (hours: number) =>
    shell(`for s in ${Object.keys(SYSTEMS).join(' ')}; do
      echo ${hours} > $s-data/age.txt; at=$(date -u -d '${hours} hours ago' +%FT%H:00:00Z); file=nas/$s-\${at%T*}.tar
      tar -cf $file -C $s-data .; touch -d $at $file; done`);
  shell(
    'mkdir nas; for s in login billing shop; do mkdir $s-data; for n in $(seq 20); do seq $n 200 > $s-data/$n.txt; done; done',
  );
  backUp(50);
  backUp(26);
  await cli.run('people', 'enroll', KIM.name, '--role', 'operator', '--passphrase-env', 'PASS');
  for (const [system, depends_on] of Object.entries(SYSTEMS)) {
    const definition = {
      system,
      title: system,
      depends_on,
      targets: { rto: '4h', rpo: '48h' },
      backups: { files: { at: join(cli.folder, 'nas', `${system}-*.tar`) } },
      places: { here: 'laptop', live: { folder: join(cli.folder, 'live', system), on: 'here' } },
    };
    const step = { id: 'restore', kind: 'restore', backup: 'files', on: 'live', replace: false };
    const id = `${system}-restore`;
    const folder = writeSystem(join(cli.folder, system), definition, {
      [id]: runbookText(id, [step], { system, pace: 'lines' }),
    });
    const added = await cli.run('runbook', 'add', folder, '--link', '--sign', '--by', KIM.name);
    expect(added.status, added.stdout + added.stderr).toBe(0);
    await cli.run('ready', id);
  }
  shell('for f in shop-data/*; do head -c 700 /dev/urandom > $f; done');
  backUp(2);
  for (const system of Object.keys(SYSTEMS)) await cli.run('ready', `${system}-restore`);
  return cli;
}

it('proposes the last clean restore point, and starts all systems from it', { timeout: 480_000 }, async () => {
  const cli = await prepareAttack();
  const opened = await launchConsole({ dataDir: cli.data });
  const { page } = opened;
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') await page.screenshot({ path: join(PICTURES, 'failure.png') });
    await opened.close();
  });
  const button = (name: string) => page.getByRole('button', { name });
  const claim = (text: string) => page.locator('.page-head').getByText(text).waitFor({ timeout: 120_000 });
  const look = async (name: string): Promise<void> => {
    await takePictures(opened, PICTURES, name);
    await expectAccessible(page, name);
  };

  await button(HOME.recover(Object.keys(SYSTEMS).map((system) => ({ system })))).click();
  await claim(HEADLINE.needsOutage);
  await button(OUTAGE.ago(1800)).click();
  await claim(HEADLINE.claims['last-clean']);
  expect(await page.locator('.page-head').innerText()).toMatch(/^Restore 3 systems to .*lose at least (25 h|26 h)/su);
  expect(await page.locator('.who b').allInnerTexts()).toEqual(['Login', 'Billing', 'Shop']);
  expect(await page.getByLabel(START.isAttack, { exact: true }).isChecked()).toBe(true);
  await page.getByText(ESTIMATE.unchecked).waitFor({ state: 'detached' });
  expect(await page.locator('main').evaluate((main) => main.scrollTop)).toBe(0);
  await look('proposed');

  const timeline = page.getByRole('slider');
  await timeline.press('ArrowRight');
  await claim(HEADLINE.claims.unclean);
  await page.getByLabel(WARNINGS.whyNotReady).waitFor();
  await page.getByText('shows signs of tampering').first().waitFor();
  await look('tampered');

  await timeline.press('Home');
  await claim(HEADLINE.claims.untested);
  await button(NOTES.test).click();
  await claim(HEADLINE.claims.clean);

  await button(TYPED_TIME.open).click();
  await typeHere(page, '10 h ago');
  await page.keyboard.press('Enter');
  await expect.poll(() => page.locator('.point').count()).toBe(4);
  expect(await page.locator('.typed-time').innerText()).not.toContain('WAL');
  await button(TIMELINE.backToProposed).click();

  await button(VALUES.ofEachSystem).click();
  await page.locator('summary', { hasText: 'Billing' }).click();
  await page.locator('.copies .radio').last().click();
  await claim(', except Billing');
  await look('overridden');

  await button(MODES.live.change).click();
  await look('systems');
  await page.keyboard.press('Escape');
  await claim(', except Billing');
  await page.getByLabel(WARNINGS.whyNotReady).waitFor({ state: 'detached' });
  await page.getByLabel(TEXTS.passphrase).fill(KIM.passphrase);
  await enterToHide(page, page.locator('.startpage'));

  const restoredAge = (system: string): string | null => {
    const file = join(cli.folder, 'live', system, 'age.txt');
    return existsSync(file) ? readFileSync(file, 'utf8').trim() : null;
  };
  await expect.poll(() => Object.keys(SYSTEMS).map(restoredAge), { timeout: 120_000 }).toEqual(['26', '50', '26']);
  expect(opened.complaints).toEqual([]);
});
