// @needs root, sshd
/** Tests how the window handles a step on a host whose SSH key has changed. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { HOST_KEY } from '../../renderer/src/screens/run/questions/texts.ts';
import { tabTo } from '../support/drive-console.ts';
import { launchConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { CAN_RUN_SSHD, SshLab } from '../support/ssh-host.ts';
import { startRun } from '../support/start-run.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { enterToHide, enterToShow } from '../support/press-once.ts';

it.runIf(CAN_RUN_SSHD)(
  'shows both fingerprints, and continues only when the new one is accepted',
  { timeout: 300_000 },
  async () => {
    const lab = new SshLab();
    onTestFinished(() => lab.close());
    const host = await lab.onLoopback();
    const former = host.fingerprint();
    writeFileSync(lab.knownHosts, `${host.name} ${host.publicKey()}\n`);
    await host.rebuild();
    const dataDir = join(lab.folder, 'data');
    const system = {
      places: { server: { ssh: 'root@shop.invalid' } },
      rehearsal: { places: { server: { ssh: `root@${host.address}`, port: host.port } } },
    };
    const steps = [{ id: 'greet', kind: 'run', on: 'server', run: ['echo', 'hello'] }];
    writeSystem(join(dataDir, 'runbooks', 'shop'), system, { 'shop-back': runbookText('shop-back', steps) });
    const opened = await launchConsole({ dataDir, env: { HOME: lab.home } });
    onTestFinished(() => opened.close());
    const { page } = opened;
    await page.getByRole('navigation', { name: 'Main' }).waitFor({ timeout: 60_000 });
    await startRun(page, { runbook: 'shop-back', mode: 'rehearsal' });
    const question = page.locator('.ask', { hasText: HOST_KEY.hasChanged(host.name) });
    await enterToShow(page, question);
    await page.keyboard.press('Enter');
    expect(await question.locator('code').allTextContents()).toEqual([host.fingerprint(), former]);
    await takePictures(opened, join(ROOT, 'screenshots'), 'host-key');
    await expectAccessible(page, 'host-key');
    expect(host.logins()).toBe(0);
    await tabTo(page, page.getByLabel(HOST_KEY.compared));
    await page.keyboard.press('Space');
    await enterToHide(page, question);
    await expect.poll(() => host.logins(), { timeout: 60_000 }).toBe(1);
  },
);
