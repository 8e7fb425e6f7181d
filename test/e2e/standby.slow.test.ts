// @needs hosts
/** The operator sets a standby in the window, sees its age, and fails over to it, by keyboard. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { FIELDS } from '../../renderer/src/components/texts.ts';
import { SERVER } from '../../renderer/src/screens/start/target/texts.ts';
import { EDIT, ROWS, SANDBOX, STANDBY } from '../../renderer/src/screens/system/settings/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { keepAnsweringCredentialPrompt } from '../support/credential-prompt.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { choose, press, write } from '../support/fill-in.ts';
import { goToTab } from '../support/go-to.ts';
import { ALLOW_SANDBOX } from '../support/hosts/allow-sandbox.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL, OPERATOR_ENV, PASSPHRASE } from '../support/hosts/operator.ts';
import { startSmallServer } from '../support/hosts/projects/small-server.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { answerStart } from '../support/start-run.ts';
import { tabTo } from '../support/drive-console.ts';

const SLOW = { timeout: 120_000 };
const PICTURES = join(ROOT, 'screenshots', 'standby');

async function look(opened: LaunchedConsole, name: string): Promise<void> {
  await takePictures(opened, PICTURES, name);
  await expectAccessible(opened.page, name);
}

it('sets a standby, and offers its data when the backups are gone', { timeout: FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const laptop = laptopFor(lab, '--all');
  onTestFinished(() => laptop.remove());
  const [old, spare] = await Promise.all([startSmallServer(lab, laptop.nas), lab.startHost({ systemd: 'bare' })]);
  await spare.run(ALLOW_SANDBOX);
  await laptop.add(old, '--no-rehearse');
  await laptop.run(...ENROLL);
  const address = `root@${spare.address}`;

  async function launch(): Promise<LaunchedConsole> {
    const launched = await launchConsole({ dataDir: laptop.data, env: { ...lab.env, ...OPERATOR_ENV } });
    onTestFinished(async ({ task }) => {
      if (launched.page.isClosed()) return;
      if (task.result?.state === 'fail') await launched.page.screenshot({ path: join(PICTURES, 'failure.png') });
      await launched.close();
    });
    await keepAnsweringCredentialPrompt(launched.page, PASSPHRASE);
    return launched;
  }

  const first = await launch();
  await press(first.page, first.page.locator('.sys').getByText('Depot', { exact: true }));
  await goToTab(first.page, 'settings');
  await press(first.page, first.page.getByRole('button', { name: EDIT.buttonOf(EDIT.edit, ROWS.standby) }));
  const dialog = first.page.getByRole('dialog', { name: STANDBY.title });
  await write(first.page, dialog.getByLabel(STANDBY.address.label), address);
  await write(first.page, dialog.getByLabel(FIELDS.yourName), 'Kim');
  await look(first, 'dialog');
  await press(first.page, dialog.getByRole('button', { name: SANDBOX.save }));
  await dialog.waitFor({ state: 'detached', ...SLOW });
  await first.page.getByText(address, { exact: true }).scrollIntoViewIfNeeded();
  await look(first, 'settings');
  await first.close();

  expect((await laptop.run('rehearse', 'depot')).status).toBe(0);
  await old.destroy();
  rmSync(laptop.nas, { recursive: true });
  const opened = await launch();
  const { page } = opened;
  await page.getByText(`standby ${address}: data from`).waitFor();
  await look(opened, 'home');
  const form = await answerStart(page, { runbook: 'depot', mode: 'live' });
  await choose(page, form.locator('.server-choice'), 'New server');
  await tabTo(page, form.getByRole('checkbox', { name: SERVER.toStandby }));
  await page.keyboard.press('Space');
  await form.getByText("only the standby's data is offered").waitFor(SLOW);
  await form.getByText('pre-flight checks passed').waitFor(SLOW);
  expect(await form.getByLabel(SERVER.address(old.address)).inputValue()).toBe(address);
  await look(opened, 'start');
  expect(opened.complaints).toEqual([]);
});
