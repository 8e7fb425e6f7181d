// @needs hosts
/** A provisioning script and a DNS script are set in the window, whose start screen runs the first, and whose cutover the second. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { HANDOVER } from '../../renderer/src/screens/run/rebuild/texts.ts';
import { SERVER } from '../../renderer/src/screens/start/target/texts.ts';
import { CONFIRM, PROVISION } from '../../renderer/src/screens/start/texts.ts';
import { CHECKS, EDIT, NEW_CHECK, ROWS, SCRIPTS } from '../../renderer/src/screens/system/settings/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { keepAnsweringCredentialPrompt } from '../support/credential-prompt.ts';
import { launchConsole } from '../support/electron.ts';
import { press, write } from '../support/fill-in.ts';
import { goToTab } from '../support/go-to.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL, OPERATOR_ENV, PASSPHRASE } from '../support/hosts/operator.ts';
import { addPierServer, PIER_IMAGE } from '../support/hosts/projects/pier.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { answerStart, submitStart } from '../support/start-run.ts';
import { TEXTS } from '../support/texts.ts';

const SLOW = { timeout: 180_000 };
const PICTURES = join(ROOT, 'screenshots', 'team-scripts');

it('sets the scripts, provisions the new server, and switches DNS', { timeout: FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const laptop = laptopFor(lab, '--all');
  onTestFinished(() => laptop.remove());
  const old = await addPierServer(lab, laptop, 'ferry');
  await laptop.run(...ENROLL);
  const check = ['--check-page', 'http://ferry.pier.test/', '--expect', 'Timetable'];
  await laptop.run('system', 'set', 'ferry', ...check, '--by', 'Kim');
  const opened = await launchConsole({ dataDir: laptop.data, env: { ...lab.env, ...OPERATOR_ENV } });
  const { page } = opened;
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') await page.screenshot({ path: join(PICTURES, 'failure.png') });
    await opened.close();
  });
  await keepAnsweringCredentialPrompt(page, PASSPHRASE);
  const dialog = page.getByRole('dialog');
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const look = async (name: string): Promise<void> => {
    await takePictures(opened, PICTURES, name);
    await expectAccessible(page, name);
  };
  const submit = async (): Promise<void> => {
    await press(page, dialog.locator('[data-primary][aria-disabled=false]'));
  };

  const machines = join(lab.folder, 'machines');
  await press(page, button('Ferry'));
  await goToTab(page, 'settings');
  await page.getByText(CHECKS.expects('Timetable')).first().scrollIntoViewIfNeeded();
  await look('checks');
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

  await form.getByLabel(CONFIRM.fenced([old.address])).press('Space', SLOW);
  await form.getByLabel(TEXTS.passphrase).fill(PASSPHRASE);
  await submitStart(page);
  await page.getByText('Confirm to switch DNS with dns.sh.').waitFor(SLOW);
  await look('cutover');
  await page.getByText('The script dns.sh switches the DNS records').scrollIntoViewIfNeeded();
  await look('cutover-effects');
  await press(page, page.getByRole('button', { name: HANDOVER.confirm }));
  await page.locator('.outcome').waitFor(SLOW);
  await look('end');
  expect(opened.complaints).toEqual([]);
});
