// @needs age, ssss
/**
 * Tests enrollment by typing in the real window: shares with a token, one of which is corrected, and a paperkey
 * printout.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ENROL_KEY, TYPE_ENTRY } from '../../renderer/src/screens/keys/dialogs/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { filesWith, wholePage } from '../support/secret-traces.ts';

const pictures = join(ROOT, 'screenshots', 'escrow-from-paper');
let folder: string;
let opened: LaunchedConsole;
let page: Page;

const dialog = (): Locator => page.getByRole('dialog').last();
const click = (name: string | RegExp): Promise<void> => dialog().getByRole('button', { name }).last().click();
const linesOf = (name: string): string[] => readFileSync(join(folder, name), 'utf8').trim().split('\n');

async function look(name: string): Promise<void> {
  await takePictures({ app: opened.app, page }, pictures, name);
  await expectAccessible(page, name, { iframes: false });
}

async function begin(key: string, scheme: string): Promise<void> {
  await page.keyboard.press('e');
  await dialog().getByLabel(ENROL_KEY.id.label).fill(key);
  await dialog().getByLabel(ENROL_KEY.whatCustodiansHold).selectOption(scheme);
  await dialog().getByLabel('Your name').fill('Jonas Weidmann');
}

async function typeHidden(button: string | RegExp, text: string): Promise<void> {
  await click(button);
  await dialog()
    .getByRole('textbox', { name: /, hidden, /u })
    .focus();
  await page.keyboard.type(text);
}

describe('a key stored in a safe', { timeout: 600_000 }, () => {
  beforeAll(async () => {
    mkdirSync(pictures, { recursive: true });
    folder = mkdtempSync(join(tmpdir(), 'blackstart-paper-'));
    const make = `age-keygen | grep SECRET > id; echo orders | age -r "$(age-keygen -y id)" > erp.sql.age
      ssss-split -q -t 3 -n 5 -w backup < id > shares
      gpg --batch --passphrase '' --quick-generate-key safe@example.org future-default default never; gpg --export > public.gpg
      gpg --batch --export-secret-keys | paperkey | grep '^ *[0-9]' > printed; gpgconf --kill all`;
    execFileSync('sh', ['-ec', make], { cwd: folder, stdio: 'pipe', env: { PATH: process.env['PATH'], HOME: folder } });
    opened = await launchConsole({ dataDir: join(folder, 'data') });
    page = opened.page;
    await page.getByRole('navigation', { name: 'Main' }).getByRole('button', { name: /^Keys/u }).click();
    await page
      .getByRole('button', { name: /^Enroll/u })
      .first()
      .waitFor();
  });
  afterAll(async () => {
    await opened.close();
    rmSync(folder, { recursive: true, force: true });
  });

  it('is enrolled from three typed shares, which are not marked as verified', async () => {
    const shares = linesOf('shares').slice(0, 3);
    await begin('erp', 'ssss');
    await dialog().getByText(ENROL_KEY.isRandom).click();
    for (const [index, share] of shares.entries()) {
      await typeHidden(ENROL_KEY.type(false), index === 2 ? `${share.slice(0, 152)}zzzz${share.slice(156)}` : share);
      await click(TYPE_ENTRY.keep('share'));
    }
    await look('three-typed');
    await click(/^Enroll 3 shares/u);
    await dialog()
      .getByText(/Cannot enroll share entry 3/u)
      .waitFor();
    await typeHidden(/^Edit 157 characters/u, '');
    await page.keyboard.press('ArrowUp');
    await page.keyboard.press('Control+g');
    await dialog().getByText('zzzz').waitFor();
    await look('one-group');
    await page.keyboard.press('Control+Backspace');
    await page.keyboard.type(shares[2]?.slice(152, 156) ?? '');
    expect(await wholePage(page)).not.toContain(shares[2]?.slice(148, 156));
    await click(TYPE_ENTRY.keep('share'));
    await click(/^Enroll 3 shares/u);
    await dialog()
      .getByText(/^The shares are not verified/u)
      .waitFor();
    await click(/^Close/u);
    await page.getByText('No shares verified yet', { exact: false }).waitFor();
    await look('not-verified');
  });

  it('is verified when the same shares decrypt a backup', async () => {
    await page
      .getByRole('button', { name: /^Change/u })
      .first()
      .click();
    await page.getByRole('menuitem', { name: /^Correct enrollment/u }).click();
    await dialog().getByLabel('Your name').fill('Jonas Weidmann');
    for (const share of linesOf('shares').slice(0, 3)) {
      await typeHidden(ENROL_KEY.type(false), share);
      await click(TYPE_ENTRY.keep('share'));
    }
    await dialog().getByLabel(ENROL_KEY.backups.label).fill(join(folder, 'erp.sql.age'));
    await click(/^Enroll 3 shares/u);
    await dialog()
      .getByText(/decrypts erp\.sql\.age/u)
      .waitFor();
    await click(/^Close/u);
    await page.getByText('3 of 5 shares available and verified', { exact: false }).waitFor();
    expect(filesWith(join(folder, 'data'), linesOf('shares')[0]?.slice(9, 60) ?? '')).toEqual([]);
  });

  it('is enrolled from the lines of a printout, after the line with a typo was named', async () => {
    const lines = linesOf('printed').map((line) => line.trim());
    await begin('mail', 'openpgp');
    await page.locator('[data-picker=public-key]').setInputFiles(join(folder, 'public.gpg'));
    await typeHidden(ENROL_KEY.type(true), `${lines.with(5, `${lines[5] ?? ''}11`).join('\n')}\n`);
    await click(TYPE_ENTRY.keep('key'));
    await click(/^Enroll key/u);
    await dialog()
      .getByText(/line 6 of the paperkey printout/u)
      .waitFor();
    await look('line-named');
    await typeHidden(/^Edit \d+ characters/u, '');
    await page.keyboard.press('ArrowUp');
    await page.keyboard.press('Control+g');
    await look('one-line');
    await page.keyboard.press('Backspace');
    await page.keyboard.press('Backspace');
    await click(TYPE_ENTRY.keep('key'));
    await click(/^Enroll key/u);
    await page.getByText('The key is not split into shares.', { exact: true }).waitFor();
  });
});
