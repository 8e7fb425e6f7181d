/** The start page with ten systems on two servers. Recorded results stand in for their rehearsals. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { recordNightlyRehearsal } from '../../electron/engine/rebuild/nightly-rehearsals.ts';
import { FINDINGS } from '../../renderer/src/components/texts.ts';
import { CHECKLIST, HOME, TO_DO } from '../../renderer/src/screens/home/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { primaryLabel, typeHere } from '../support/drive-console.ts';
import { launchConsole } from '../support/electron.ts';
import { press, write } from '../support/fill-in.ts';
import { goTo } from '../support/go-to.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { enterToHide } from '../support/press-once.ts';
import { addSmallSystem } from '../support/small-systems.ts';
import { REBUILT } from '../support/system-row.ts';
import { openFolder } from '../support/till.ts';

const READY = ['billing', 'chat', 'forum', 'gitea', 'login', 'photos', 'shop', 'wiki'];
const NOT_NEEDED = { keys: 'Static pages', tls: 'Static pages', images: 'Static pages', config: 'Static pages' };

/** The servers do not exist, so their checks must open no connection. */
function pathWithSshStandIn(): string {
  const folder = mkdtempSync(join(tmpdir(), 'ssh-stand-in-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'ssh'), '#!/bin/sh\nexit 255\n', { mode: 0o755 });
  return `${folder}:${process.env['PATH'] ?? ''}`;
}

/** The blog is not checked, and the proxy is not rehearsed. */
async function addTenSystems(cli: CommandFolder): Promise<void> {
  for (const [index, system] of [...READY, 'proxy', 'blog'].entries()) {
    const places = {
      server: { ssh: `root@app${1 + (index % 2)}.invalid` },
      site: { folder: '/srv/pages', on: 'server' },
    };
    await addSmallSystem(cli, system, { places, not_needed: NOT_NEEDED });
    if (system !== 'blog') await cli.run('ready', system);
  }
  const folder = openFolder(cli);
  for (const system of READY)
    recordNightlyRehearsal(folder.journal, {
      system,
      outcome: 'pass',
      coverage: { ...REBUILT, snapshot: null },
      seconds: 540,
    });
  await folder.close();
}

it('shows ten systems, their findings and the setup at once, and each button does what it says', async () => {
  const env = { PATH: pathWithSshStandIn() };
  const cli = commandFolder(env);
  onTestFinished(cli.remove);
  await addTenSystems(cli);
  const opened = await launchConsole({ dataDir: cli.data, env });
  onTestFinished(() => opened.close());
  const { page } = opened;
  const button = (name: string) => page.getByRole('button', { name });
  const look = async (name: string): Promise<void> => {
    await takePictures(opened, join(ROOT, 'screenshots', 'start-page'), name);
    await expectAccessible(page, name);
  };

  await button(CHECKLIST.kit.action).waitFor();
  await look('ten');
  expect(await page.locator('h1').innerText()).toBe('8 of 10 systems are ready');
  expect(await primaryLabel(page)).toBe(HOME.recover([]));
  expect(await page.locator('.sys tbody th b').allInnerTexts()).toEqual(['app2.invalid', 'app1.invalid']);
  expect(
    await page
      .locator('.sys tbody th')
      .first()
      .evaluate((row) => row.getBoundingClientRect().bottom),
  ).toBeLessThanOrEqual(800);
  expect((await page.locator('.map-item b').allInnerTexts()).toSorted()).toEqual([
    'This laptop',
    'app1.invalid',
    'app2.invalid',
  ]);

  await press(page, button(FINDINGS.accept.button).first());
  await typeHere(page, 'The laptop has a backup');
  await write(page, page.getByLabel('Your name'), 'Kim');
  await look('accept');
  await enterToHide(page, page.getByRole('dialog'));
  await page.getByText(TO_DO.settled(1)).waitFor();

  await press(page, button(FINDINGS.actions.check));
  await page.getByRole('heading', { name: 'Blog is not rehearsed' }).waitFor();
  await page.getByText('The laptop has a backup').waitFor();
  await look('system');
  await press(page, button(FINDINGS.withdraw.button));
  await button(FINDINGS.withdraw.label).click();
  await button(FINDINGS.withdraw.button).first().waitFor({ state: 'detached' });

  await goTo(page, 'Systems');
  await press(page, button('Rehearse the recovery of Proxy'));
  await page.getByRole('heading', { level: 1, name: /^Rehearse.* Proxy/u }).waitFor();
  expect(opened.complaints).toEqual([]);
});

it('shows on the map what a loss would cost, and plans a tabletop about it, by keyboard', async () => {
  const env = { PATH: pathWithSshStandIn() };
  const cli = commandFolder(env);
  onTestFinished(cli.remove);
  const needs = { core: [], db: ['core'], mail: ['core'], shop: ['db', 'core'], wiki: ['db'] };
  for (const [system, dependsOn] of Object.entries(needs)) {
    const places = { server: { ssh: `root@${system}.invalid` }, site: { folder: '/srv/pages', on: 'server' } };
    const remote = system === 'core' ? {} : { backups: { pages: { at: `sftp://nas.invalid/${system}` } } };
    await addSmallSystem(cli, system, { places, depends_on: dependsOn, not_needed: NOT_NEEDED, ...remote });
  }
  await cli.run('ready', 'core');
  const opened = await launchConsole({ dataDir: cli.data, env });
  onTestFinished(() => opened.close());
  const { page } = opened;

  await page.locator('.map-item').first().focus();
  for (const key of ['ArrowRight', 'Enter']) await page.keyboard.press(key);
  await page.getByText(/Without it, .*Wiki.* cannot be recovered/u).waitFor();
  await page.locator('.map-selection').scrollIntoViewIfNeeded();
  await takePictures(opened, join(ROOT, 'screenshots', 'start-page'), 'map');
  await expectAccessible(page, 'map');

  for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
  await page
    .getByText(/one thing that it needs is gone too: (?:every backup of Core|the backup store “nas.invalid”)/u)
    .waitFor();
  expect(opened.complaints).toEqual([]);
});
