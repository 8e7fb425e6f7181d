/**
 * Tests setting, locking and unlocking the device key and credentials in the real window. No typed secret may be left
 * behind.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { tabTo } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { choose, pick, press, write } from '../support/fill-in.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { filesWith, wholePage } from '../support/secret-traces.ts';
import { openedByAge } from '../support/open-by-age.ts';
import { TEXTS } from '../support/texts.ts';
import { ADD_CREDENTIAL, CREDENTIALS, KEYS, UNLOCK } from '../../renderer/src/screens/audit-log/texts.ts';
import { FIELDS } from '../../renderer/src/components/texts.ts';
import { goTo } from '../support/go-to.ts';
import { enterToHide, enterToShow } from '../support/press-once.ts';

const folder = mkdtempSync(join(tmpdir(), 'blackstart-guards-'));
const dataDir = join(folder, 'data');
const pictures = join(ROOT, 'screenshots', 'screens');
const DEVICE = 'four slow grey herons';
const VAULT = 'under the harbour wall';
const VALUE = 'AKIAMARKERMARKER:wJalrXUtnFEMImarker';
/** Makes the keyring unreachable so that the screen is the same on every machine. */
const env = { DBUS_SESSION_BUS_ADDRESS: 'unix:path=/nowhere', HOME: folder };

let opened: LaunchedConsole;
async function open(): Promise<void> {
  opened = await launchConsole({ dataDir, env });
}
beforeAll(async () => {
  mkdirSync(pictures, { recursive: true });
  await open();
});
afterAll(async () => {
  await opened.close();
  rmSync(folder, { recursive: true, force: true });
});

async function goToRecord(): Promise<void> {
  await goTo(opened.page, 'Settings');
  await opened.page.getByRole('heading', { name: KEYS.signingKey }).waitFor();
}

async function look(name: string): Promise<void> {
  await takePictures(opened, pictures, name);
  await expectAccessible(opened.page, name);
}

/** Screenshots, axe in both themes and a restart can take minutes on a loaded machine. */
describe('key and credential protection', { timeout: 240_000 }, () => {
  it('is shown in Settings, where the key can be protected', async () => {
    await goToRecord();
    const { page } = opened;
    await page.getByText('Not protected. Anyone who').waitFor();
    await look('guards');
    await press(page, page.getByRole('button', { name: 'Protect key…' }));
    const dialog = page.getByRole('dialog');
    await choose(page, dialog, /^Passphrase/u);
    await write(page, dialog.getByLabel('New passphrase'), DEVICE);
    await write(page, dialog.getByLabel(TEXTS.repeatPassphrase), `${DEVICE}x`);
    await look('protect-key');
    await tabTo(page, dialog.getByLabel(TEXTS.repeatPassphrase));
    await enterToShow(page, dialog.getByText(FIELDS.passphrasesDiffer));
    await write(page, dialog.getByLabel('New passphrase'), DEVICE);
    await write(page, dialog.getByLabel(TEXTS.repeatPassphrase), DEVICE);
    await enterToHide(page, dialog);
    await page.getByText(TEXTS.wrappedByPassphrase).waitFor();
    expect(await wholePage(page)).not.toContain(DEVICE);
  });

  it('stores a credential in a file that the age CLI can decrypt', async () => {
    const { page } = opened;
    await press(page, page.getByRole('button', { name: CREDENTIALS.add }));
    const dialog = page.getByRole('dialog');
    await write(page, dialog.getByLabel('Name', { exact: true }), 'blackstart-s3/default');
    await write(page, dialog.getByLabel(/^Value/u), VALUE);
    await pick(page, dialog.getByLabel(ADD_CREDENTIAL.saveItIn, { exact: true }), 'Encrypted file');
    await write(page, dialog.getByLabel(FIELDS.yourName), 'Kim Lee');
    await enterToShow(page, dialog.getByLabel(FIELDS.newPassphrase));
    await write(page, dialog.getByLabel(FIELDS.newPassphrase), VAULT);
    await write(page, dialog.getByLabel(TEXTS.repeatPassphrase), VAULT);
    await look('credential-set');
    await enterToHide(page, dialog.getByLabel(FIELDS.newPassphrase));
    await dialog.waitFor({ state: 'detached' });
    for (const name of ['blackstart-s3/default', 'Kim Lee'])
      await page.getByRole('cell', { name, exact: true }).waitFor();
    await look('credentials');
    const shown = await wholePage(page);
    for (const secret of [VALUE, VAULT, DEVICE]) expect(shown).not.toContain(secret);
    expect(await openedByAge(join(dataDir, 'vault.age'), VAULT)).toMatchObject({
      entries: { 'blackstart-s3/default': { text: VALUE } },
    });
  });

  it('is shown as locked at the next start, and unlocks only with the passphrase', async () => {
    await opened.close();
    await open();
    await goToRecord();
    const { page } = opened;
    await page.getByText(/The key is locked: .*Nothing is signed until it is unlocked/u).waitFor();
    await look('key-locked');
    await press(page, page.getByRole('button', { name: 'Create checkpoint…', exact: true }));
    await page
      .getByRole('dialog')
      .getByText(/Cannot sign, because the device key is locked/u)
      .waitFor();
    await page.keyboard.press('Escape');
    await press(page, page.getByRole('button', { name: 'Unlock…' }));
    const dialog = page.getByRole('dialog');
    await write(page, dialog.getByLabel(UNLOCK.passphraseOfKey), 'three quick grey herons');
    await enterToShow(page, dialog.getByText(`The key is still locked: ${TEXTS.notItsPassphrase}.`));
    await write(page, dialog.getByLabel(UNLOCK.passphraseOfKey), DEVICE);
    await look('unlock-key');
    await enterToHide(page, dialog);
    await page.getByText(TEXTS.wrappedByPassphrase, { exact: true }).waitFor();
    await press(page, page.getByRole('button', { name: 'Create checkpoint…', exact: true }));
    await page.locator('.words-big').waitFor();
    await page.keyboard.press('Escape');
    expect(opened.complaints).toEqual([]);
  });

  it('leaks no typed secret into any file, argument or environment', async () => {
    const { page } = opened;
    await opened.close();
    expect(page.isClosed()).toBe(true);
    for (const secret of [DEVICE, VAULT, VALUE, 'wJalrXUtnFEMImarker'])
      expect(filesWith(folder, secret), secret).toEqual([]);
    // Check that the search can find a planted value.
    writeFileSync(join(folder, 'planted'), Buffer.from(VALUE).toString('base64'));
    expect(filesWith(folder, VALUE)).toEqual([join(folder, 'planted')]);
    expect(existsSync(join(dataDir, 'keys', 'device.sealed'))).toBe(true);
    expect(
      execFileSync('stat', ['-c', '%a', join(dataDir, 'vault.age'), join(dataDir, 'keys', 'device.sealed')], {
        encoding: 'utf8',
      }),
    ).toBe('600\n600\n');
  });
});
