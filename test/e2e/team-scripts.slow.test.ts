// @needs hosts
/** A provisioning script and a DNS script are set in the window, whose start screen then runs the first. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { STORE } from '../../renderer/src/components/texts.ts';
import { CREDENTIALS } from '../../renderer/src/screens/record/texts.ts';
import { SERVER } from '../../renderer/src/screens/start/target/texts.ts';
import { PROVISION } from '../../renderer/src/screens/start/texts.ts';
import { EDIT, NEW_CHECK, ROWS, SCRIPTS } from '../../renderer/src/screens/system/settings/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { tabTo } from '../support/drive-console.ts';
import { launchConsole } from '../support/electron.ts';
import { press, write } from '../support/fill-in.ts';
import { goToTab } from '../support/go-to.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL, OPERATOR_ENV, PASSPHRASE } from '../support/hosts/operator.ts';
import { addPierServer, PIER_IMAGE } from '../support/hosts/projects/pier.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { enterToHide } from '../support/press-once.ts';
import { answerStart } from '../support/start-run.ts';
import { TEXTS } from '../support/texts.ts';

const SLOW = { timeout: 180_000 };
const PICTURES = join(ROOT, 'screenshots', 'team-scripts');

it('sets the scripts, and takes the new address from provisioning', { timeout: FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const laptop = laptopFor(lab, '--all');
  onTestFinished(() => laptop.remove());
  const old = await addPierServer(lab, laptop, 'ferry');
  await laptop.run(...ENROLL);
  const opened = await launchConsole({ dataDir: laptop.data, env: { ...lab.env, ...OPERATOR_ENV } });
  const { page } = opened;
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') await page.screenshot({ path: join(PICTURES, 'failure.png') });
    await opened.close();
  });
  const unlock = page.getByLabel(CREDENTIALS.passphrase).or(page.getByLabel(STORE.passphrase, { exact: true }));
  await page.addLocatorHandler(unlock, async () => {
    await unlock.fill(PASSPHRASE);
    await enterToHide(page, unlock);
  });
  const dialog = page.getByRole('dialog');
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const look = async (name: string): Promise<void> => {
    await takePictures(opened, PICTURES, name);
    await expectAccessible(page, name);
  };
  const submit = async (): Promise<void> => {
    await tabTo(page, dialog.locator('[data-primary][aria-disabled=false]'));
    await page.keyboard.press('Space');
  };

  const machines = join(lab.folder, 'machines');
  await press(page, button('Ferry'));
  await goToTab(page, 'settings');
  await press(page, button(EDIT.buttonOf(SCRIPTS.add, ROWS.provision)));
  const script = laptop.write('provision.sh', `#!/bin/sh\ncat '${machines}' >"$TARGETS_FILE"\n`);
  await write(page, dialog.getByLabel(NEW_CHECK.script, { exact: true }), script);
  await write(page, dialog.getByLabel(SCRIPTS.rehearsal.label, { exact: true }), laptop.write('plan.sh', 'true\n'));
  await look('add');
  await submit();
  await page.getByText(SCRIPTS.rehearsed('plan.sh')).waitFor(SLOW);
  await press(page, button(EDIT.buttonOf(SCRIPTS.add, ROWS.dns)));
  await write(
    page,
    dialog.getByLabel(NEW_CHECK.script, { exact: true }),
    laptop.write('dns.sh', 'cat "$RECORDS_FILE"\n'),
  );
  await submit();
  await page.getByText(SCRIPTS.rehearsed(undefined)).waitFor(SLOW);
  await page.getByText(SCRIPTS.rehearsed(undefined)).scrollIntoViewIfNeeded();
  await look('settings');
  expect(readFileSync(join(laptop.folder, 'ferry.system.yaml'), 'utf8')).toMatch(/^scripts:/mu);

  await old.destroy();
  const fresh = await lab.startHost(PIER_IMAGE);
  writeFileSync(machines, `ferry=${fresh.url}\n`);
  const outage = new Date().toISOString().slice(0, 19).replace('T', ' ');
  const form = await answerStart(page, { runbook: 'ferry', mode: 'live', outage });
  await press(page, button(PROVISION.open));
  await dialog.getByLabel(TEXTS.passphrase).fill(PASSPHRASE);
  await look('provision');
  await submit();
  const address = form.getByLabel(SERVER.address(old.address));
  await expect.poll(() => address.inputValue(), SLOW).toContain(fresh.address);
  await address.scrollIntoViewIfNeeded();
  await look('provisioned');
  expect(opened.complaints).toEqual([]);
});
