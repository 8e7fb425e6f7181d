// @needs hosts
/** The choices of a server's rebuild in the window, by keyboard: the accepted version, a renewal, and production's host keys. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator } from 'playwright';
import { expect, it, onTestFinished } from 'vitest';
import { END } from '../../renderer/src/screens/completion/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { tabTo } from '../support/drive-console.ts';
import { keepAnsweringCredentialPrompt } from '../support/credential-prompt.ts';
import { launchConsole } from '../support/electron.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL, OPERATOR_ENV, PASSPHRASE } from '../support/hosts/operator.ts';
import { ADD_CERTIFICATE } from '../support/hosts/projects/mill.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { enterToHide, pressEnter } from '../support/press-once.ts';
import { TEXTS } from '../support/texts.ts';

const IMAGE = { debian: 13, systemd: 'bare' } as const;
const SLOW = { timeout: 180_000 };
const PICTURES = join(ROOT, 'screenshots', 'server-offers');
const START_FILE = '/etc/profile.d/planted.sh';
const IS_RENEWED = 'openssl x509 -in /etc/clock/tls.crt -noout -checkend 500000 >/dev/null';
const SHOW_HOST_KEY = "ssh-keyscan -t ed25519 127.0.0.1 2>&1 | grep -o 'AAAA.*'";

it(
  "leaves out a new start file, renews a certificate, and keeps production's host key",
  { timeout: FIRST_START_MS },
  async () => {
    const lab = await startHostLab();
    onTestFinished(() => lab.close());
    const laptop = laptopFor(lab, 'desk');
    onTestFinished(() => laptop.remove());
    const old = await lab.startHost({ ...IMAGE, name: 'desk', packages: ['cron', 'openssl'] });
    const backUp = () => old.run('tar -C / -cz srv', { outputFile: join(laptop.nas, 'desk-files.tar.gz') });
    await old.write('/srv/desk/rota.txt', 'Monday\n');
    await old.run(`${ADD_CERTIFICATE}\necho '0 4 30 2 * root /etc/clock/renew' >/etc/cron.d/renew`);
    mkdirSync(laptop.nas);
    await backUp();
    await laptop.add(old, '--project', 'desk', '--no-rehearse');
    await old.write(START_FILE, ':\n');
    await backUp();
    await laptop.run('system', 'refresh', 'desk', '--skip-checks');
    const oldHostKey = await old.run(SHOW_HOST_KEY);
    await old.destroy();

    const fresh = await lab.startHost(IMAGE);
    await laptop.run(...ENROLL);
    const answers = laptop.write('answers.yaml', 'confirmations: {}\n');
    const start = ['--incident-start', 'now', '--operator', 'Kim', '--answers', answers];
    await laptop.run('recover', 'desk', '--to', fresh.url, ...start);

    const opened = await launchConsole({ dataDir: laptop.data, env: { ...lab.env, ...OPERATOR_ENV } });
    const { page } = opened;
    onTestFinished(async ({ task }) => {
      if (task.result?.state === 'fail') await page.screenshot({ path: join(PICTURES, 'failure.png') });
      await opened.close();
    });
    await keepAnsweringCredentialPrompt(page, PASSPHRASE);
    const press = async (name: RegExp): Promise<Locator> => {
      const offer = page.getByRole('checkbox', { name });
      await offer.waitFor(SLOW);
      await tabTo(page, offer);
      await page.keyboard.press('Space');
      return offer;
    };
    const confirm = async (name: string, offer: Locator): Promise<void> => {
      await expect.poll(() => offer.isChecked(), SLOW).toBe(true);
      await takePictures(opened, PICTURES, name);
      await expectAccessible(page, name);
      await enterToHide(page, offer);
    };

    const acceptedVersion = await press(/^Use the accepted version/u);
    // The run was paused in the terminal, so the choice resumes it.
    await page.getByRole('dialog').getByLabel(TEXTS.passphrase).fill(PASSPHRASE);
    await enterToHide(page, page.getByRole('dialog'));
    await confirm('review', acceptedVersion);
    await page.getByText('The old site is stopped or fenced.').waitFor(SLOW);
    await pressEnter(page, 'Confirm as done');
    const renewal = page.getByRole('checkbox', { name: /Renew it now with renew$/u });
    await renewal.waitFor(SLOW);
    await takePictures(opened, PICTURES, 'renewal');
    await press(/Renew it now/u);
    await expect.poll(() => fresh.run(`${IS_RENEWED} || echo due`), SLOW).toBe('');
    await renewal.waitFor({ ...SLOW, state: 'detached' });
    await confirm('cutover', await press(/^Use production's SSH host keys/u));
    await page.getByRole('button', { name: END.close }).waitFor(SLOW);
    expect(await fresh.run(`test ! -e ${START_FILE}; ${SHOW_HOST_KEY}`)).toBe(oldHostKey);
    expect(opened.complaints).toEqual([]);
  },
);
