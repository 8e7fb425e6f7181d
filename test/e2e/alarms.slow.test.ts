/**
 * Tests that ransomware alerts and systems that are still down stay at the top of the start page until the user clears
 * them.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { MARK_UP } from '../../renderer/src/screens/home/texts.ts';
import { SYSTEM } from '../../renderer/src/screens/system/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder } from '../support/command-folder.ts';
import { launchConsole } from '../support/electron.ts';
import { goTo } from '../support/go-to.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { FINDINGS } from '../../renderer/src/components/texts.ts';

it('shows both alarms, and clears them', { timeout: 240_000 }, async () => {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  const shell = (script: string) => execFileSync('bash', ['-ec', script], { cwd: cli.folder });
  shell(`mkdir up nas; for n in $(seq 20); do seq $n 200 > up/$n.txt; done
    old=nas/shop-$(date -d yesterday +%F).tar; tar -cf $old up; touch -d '20 hours ago' $old`);
  await cli.run('prove', 'nas', '--save', '--no-rehearse', '--name', 'shop', '--into', 'kept');
  shell('for f in up/*; do head -c 700 /dev/urandom > $f; done; tar -cf nas/shop-$(date +%F).tar up');
  await cli.run('prove', 'nas', '--no-save');
  const opened = await launchConsole({ dataDir: cli.data });
  onTestFinished(() => opened.close());
  const { page } = opened;
  const see = async (heading: RegExp, name?: string): Promise<void> => {
    await page.getByRole('heading', { name: heading }).first().waitFor();
    if (name === undefined) return;
    await takePictures(opened, join(ROOT, 'screenshots', 'alarms'), name);
    await expectAccessible(page, name);
  };
  const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click();
  const confirm = async (button: string): Promise<void> => {
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel(/name/iu).fill('Kim Lee');
    await dialog.getByRole('button', { name: button }).click();
  };

  await goTo(page, 'Systems');
  await see(/^Signs of ransomware in the backups of Shop/u, 'home');
  await press('Shop');
  await page.getByRole('button', { name: SYSTEM.seeFailure }).waitFor();
  await see(/^Signs of ransomware in the backups of Shop/u, 'system');
  await press(SYSTEM.seeFailure);
  await see(/^Signs of ransomware in shop/iu, 'test');
  await goTo(page, 'Systems');
  await page
    .getByRole('listitem')
    .filter({ hasText: /ransomware/u })
    .getByRole('button', { name: FINDINGS.accept.button })
    .click();
  await page.getByText(FINDINGS.ransomware).waitFor();
  await page.getByLabel(FINDINGS.reason.label).fill('We encrypted them');
  await confirm(FINDINGS.accept.label);
  await press('Shop');
  await see(/^Shop: data only/u);

  await cli.run(
    'incident',
    'open',
    'Lost',
    '--incident-start',
    '1 h ago',
    '--runbook',
    'shop-restore',
    '--by',
    'Kim Lee',
  );
  await cli.run('incident', 'close', '--recovered', 'no', '--by', 'Kim Lee');
  await goTo(page, 'Systems');
  await page.getByRole('button', { name: MARK_UP.open }).waitFor();
  await see(/^Shop is down/u, 'down');
  await press(MARK_UP.open);
  await confirm(MARK_UP.submit);
  await see(/^0 of 1 system/u);
  expect(opened.complaints).toEqual([]);
});

it('moves the health check in the start form when the host changes', { timeout: 120_000 }, async () => {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  // No step logs in to the server, so the form opens no connection.
  const system = { values: { host: 'old.invalid' }, places: { server: { ssh: 'root@{{host}}' } } };
  const steps = [
    { id: 'look', kind: 'manual', confirm: 'Is {{host}} up?', budget: '1m' },
    { id: 'works', kind: 'check', check: 'works' },
  ];
  const works = { http: 'http://old.invalid:8003/health' };
  const folder = writeSystem(join(cli.folder, 'shop'), { ...system, works }, { book: runbookText('book', steps) });
  await cli.run('runbook', 'add', folder, '--link');
  const opened = await launchConsole({ dataDir: cli.data });
  onTestFinished(() => opened.close());
  const { page } = opened;
  await goTo(page, 'Systems');
  await page.getByRole('button', { name: 'Shop', exact: true }).click();
  await page.getByRole('button', { name: SYSTEM.recover }).click();
  await page.locator('.startpage summary').click();
  const host = page.getByLabel(/^host/iu);
  const address = page.getByLabel('Health check address');
  await host.fill('new.invalid');
  await host.blur();
  await expect.poll(() => address.inputValue()).toBe('http://new.invalid:8003/health');
  await address.fill('http://old.invalid:8003/up');
  await address.blur();
  await page.getByText('the health check uses old.invalid').waitFor();
  await takePictures(opened, join(ROOT, 'screenshots', 'alarms'), 'start');
});
