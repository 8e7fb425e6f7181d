// @needs hosts
/** A PowerDNS server is rebuilt without the consent to correct its records. The operator gives it when a health check fails, by keyboard. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { END } from '../../renderer/src/screens/completion/texts.ts';
import { HANDOVER } from '../../renderer/src/screens/run/rebuild/texts.ts';
import { SERVER } from '../../renderer/src/screens/start/target/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { tabTo } from '../support/drive-console.ts';
import { keepAnsweringCredentialPrompt } from '../support/credential-prompt.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { choose, press, write } from '../support/fill-in.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL, OPERATOR_ENV, PASSPHRASE } from '../support/hosts/operator.ts';
import { POWERDNS_PACKAGES, SET_UP_POWERDNS } from '../support/hosts/projects/name-servers.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { enterToHide, pressEnter } from '../support/press-once.ts';
import { answerStart } from '../support/start-run.ts';
import { TEXTS } from '../support/texts.ts';

const IMAGE = { debian: 13, systemd: 'bare' } as const;
const SLOW = { timeout: 120_000 };
const PICTURES = join(ROOT, 'screenshots', 'dns-correction');
const BACKUP_JOB = '0 2 * * * root rsync -a /var/lib/powerdns store@nas.brook.test:/srv/backup\n';

async function look(opened: LaunchedConsole, name: string): Promise<void> {
  await takePictures(opened, PICTURES, name);
  await expectAccessible(opened.page, name);
}

it('corrects the records after a failed health check', { timeout: FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const laptop = laptopFor(lab, 'names');
  onTestFinished(() => laptop.remove());
  const old = await lab.startHost({ ...IMAGE, name: 'names', packages: POWERDNS_PACKAGES });
  const records = ['ns', 'wiki', 'mail'].map((name) => `pdnsutil add-record brook.test ${name} A 60 ${old.address}`);
  const listen = `sed -i 's/127.0.0.1/${old.address}/; s/5300/53/' /etc/powerdns/pdns.d/site.conf`;
  await old.run([SET_UP_POWERDNS, listen, ...records, 'systemctl reset-failed; systemctl restart pdns'].join('\n'));
  await old.write('/etc/cron.d/backup', BACKUP_JOB);
  mkdirSync(laptop.nas);
  await old.run('tar -C / -cz var/lib/powerdns', { outputFile: join(laptop.nas, 'names-files.tar.gz') });
  await laptop.add(old, '--project', 'names', '--no-rehearse');
  await old.destroy();
  const fresh = await lab.startHost(IMAGE);
  await laptop.run(...ENROLL);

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
  const form = await answerStart(first.page, { runbook: 'names', mode: 'live' });
  await choose(first.page, form.locator('.server-choice'), 'New server');
  await write(first.page, form.getByLabel(SERVER.address(old.address)), `root@${fresh.address}`);
  await first.page.keyboard.press('Tab');
  const offer = form.getByRole('checkbox', { name: /^Correct the old addresses in the zones of PowerDNS/u });
  await offer.waitFor(SLOW);
  await tabTo(first.page, offer);
  await first.page.keyboard.press('Space');
  await expect.poll(() => offer.isChecked()).toBe(true);
  await form.getByText('Changes on machines that survived (1)').click(SLOW);
  await look(first, 'start');
  await first.close();

  const answers = laptop.write('answers.yaml', 'confirmations: { review: {}, fence: {} }\n');
  const start = ['--incident-start', 'now', '--operator', 'Kim', '--answers', answers, '--proceed-not-ready', 'A test'];
  await laptop.run('recover', 'names', '--to', fresh.url, ...start);
  const opened = await launch();
  const { page } = opened;
  const fix = page.getByRole('button', { name: HANDOVER.fix });
  await fix.waitFor(SLOW);
  await look(opened, 'failed');
  await press(page, fix);
  const dialog = page.getByRole('dialog').filter({ hasText: 'wiki.brook.test' });
  await dialog.getByText(/^Commands that correct/u).click();
  await look(opened, 'fix');
  await press(page, dialog.getByRole('button', { name: HANDOVER.correct }));
  // The run was paused in the terminal, so the choice resumes it.
  await page.getByRole('dialog').getByLabel(TEXTS.passphrase).fill(PASSPHRASE);
  await enterToHide(page, page.getByRole('dialog'));
  const served = page.getByText(`${fresh.address}: mail.brook.test, ns.brook.test and wiki.brook.test`);
  const stage = page.getByRole('button', { name: /^(?:Continue|Start) stage/u });
  await vi.waitUntil(
    async () => {
      await stage.or(served).first().waitFor(SLOW);
      if (await stage.isVisible()) await page.keyboard.press('Enter');
      return served.isVisible();
    },
    { ...SLOW, interval: 1_000 },
  );
  await served.scrollIntoViewIfNeeded();
  await look(opened, 'corrected');
  expect(await fresh.run('pdnsutil list-zone brook.test')).not.toContain(old.address);
  await pressEnter(page, HANDOVER.confirm);
  await page.getByRole('button', { name: END.close }).waitFor(SLOW);
  await press(page, page.getByRole('button', { name: 'Switch DNS' }));
  await page.getByRole('dialog').getByText('It is not known yet whether the names resolve').waitFor();
  await look(opened, 'switch');
  expect(opened.complaints).toEqual([]);
});
