// @needs ssss
/**
 * Tests key escrow in the real window by keyboard: a backup, a single custodian with a photo, mnemonic shares, an
 * unsplit key, statements for the audit log, and the printed documents. `escrow.slow.test.ts` covers the other ceremonies.
 */
import { createCipheriv, createHash, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Encrypter, generateIdentity, identityToRecipient } from 'age-encryption';
import type { Locator, Page } from 'playwright';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { defineBackupSet } from '../../electron/engine/keys/register/backup-sets.ts';
import { setCustody } from '../../electron/engine/keys/register/custodians.ts';
import { enrollFromShares, enrollKmsKey, enrollWholeKey } from '../../electron/engine/keys/register/enroll.ts';
import { findInstallation } from '../../electron/engine/base/tool/installation.ts';
import { ROOT } from '../../scripts/places.mjs';
import { primaryLabel, signAll, tabTo } from '../support/drive-console.ts';
import { answerSaveDialogs, launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { filesWith, wholePage } from '../support/secret-traces.ts';
import { slip39Shares, vaultShares } from '../support/shares.ts';
import { TEXTS } from '../support/texts.ts';
import { write } from '../support/fill-in.ts';
import { KEY_OPENS } from '../support/escrow-texts.ts';
import {
  BACKUP_SET,
  DESTROYED,
  GOAL_LABELS,
  RETIRE,
  START_CEREMONY,
} from '../../renderer/src/screens/keys/dialogs/texts.ts';
import { CEREMONY, VERDICT, RECORD_SIDE } from '../../renderer/src/screens/keys/ceremony/texts.ts';
import { KEYS_HEAD, KEY_SERVICE, SEAL_WORD } from '../../renderer/src/screens/keys/texts.ts';
import { enterToHide, enterToShow } from '../support/press-once.ts';

const pictures = join(ROOT, 'screenshots', 'escrow-more');
const BY = 'Jonas Weidmann';
const PASSPHRASE = {
  'Jonas Weidmann': 'copper lantern harbour tide',
  'Ruth Adeyemi': 'wide amber ferry gate',
} as const;
const WHITE_POINT = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg==',
  'base64',
);
const logKey = randomBytes(32);
let folder: string;
let data: string;
let tide: string; // An age identity.
let logShares: Buffer[];
let wordShares: Buffer[];
let opened: LaunchedConsole;
let page: Page;

/** Encrypts a value like the log's backups: AES-256-GCM, keyed with the SHA-256 of the key. */
function sealed(key: Buffer): string {
  const nonce = randomBytes(12);
  const cipher = createCipheriv('aes-256-gcm', createHash('sha256').update(key).digest(), nonce);
  return `enc:v1:${Buffer.concat([nonce, cipher.update('harbour log'), cipher.final(), cipher.getAuthTag()]).toString('base64url')}`;
}

const ANSWER =
  'kind: aead\nalg: aes-256-gcm\nkey: { encoding: raw, kdf: sha256 }\nprefix: "enc:v1:"\nencoding: base64url\nlayout: "nonce:12,ct,tag:16"';
const at = (...names: string[]): string => join(folder, ...names);

/**
 * Enrolls two share sets for the log key (the older one superseded), mnemonic shares, an age identity and a KMS-managed
 * key.
 */
async function enrol(): Promise<void> {
  const { node, launcher } = findInstallation(process.execPath);
  const open = openDataFolder({
    dataDir: data,
    clock: systemClock(),
    nodePath: node,
    launcher,
    env: process.env,
    runbookDirs: [],
  });
  try {
    const { host } = open.escrow;
    for (const [name, role] of [
      [BY, 'operator'],
      ['Ruth Adeyemi', 'audit'],
    ] as const)
      await open.people.enroll({ name, roles: [role], passphrase: PASSPHRASE[name] });
    const split = async (as: 'new' | 'reshare'): Promise<Buffer[]> => {
      const shares = await vaultShares(logKey, 3, 2);
      await enrollFromShares(
        host,
        { key: 'harbour-log', title: 'Harbour log key', algorithm: 'AES-256-GCM', as, by: BY },
        {
          set: {
            scheme: 'vault',
            threshold: 2,
            shares: shares.map((bytes, index) => ({ label: String(index + 1), bytes })),
          },
          total: 3,
          method: 'sha256',
        },
      );
      return shares;
    };
    await split('new');
    logShares = (await split('reshare')).sort((a, b) => numberOf(a) - numberOf(b));
    for (const [index, custodian] of ['Anders Holm', 'Mei Tanaka', 'Olu Bankole'].entries())
      setCustody(host, { key: 'harbour-log', x: numberOf(logShares[index]) }, { custodian, bag: `B-${index + 1}` }, BY);
    wordShares = slip39Shares(randomBytes(16), [[2, 3]]).flat();
    await enrollFromShares(
      host,
      { key: 'beacon', title: 'Beacon key', as: 'new', by: BY },
      {
        set: {
          scheme: 'slip39',
          threshold: null,
          shares: wordShares.map((bytes, index) => ({ label: String(index + 1), bytes })),
        },
        total: 3,
        method: 'sha256',
      },
    );
    await enrollWholeKey(
      host,
      { key: 'tide-gauge', title: 'Tide gauge key', as: 'new', by: BY, witnesses: 1 },
      { format: 'age', bytes: Buffer.from(`${tide}\n`) },
    );
    setCustody(host, { key: 'tide-gauge', x: 1 }, { custodian: 'Mei Tanaka', bag: 'T-1' }, BY);
    defineBackupSet(
      host,
      'tide-gauge',
      {
        id: 'daily',
        title: 'Daily dumps',
        answer: { kind: 'age' },
        samples: at('tide-*.age'),
        oldest: null,
        newest: null,
      },
      BY,
    );
    enrollKmsKey(host, { key: 'cloud', title: 'Cloud key', as: 'new', by: BY }, randomBytes(184), {
      arn: 'arn:aws:kms:eu-central-1:111122223333:key/1234abcd-12ab-34cd-56ef-1234567890ab',
      keyVersion: '3',
      lastUnwrappedAt: '2026-09-01T10:00:00Z',
    });
  } finally {
    await open.close();
  }
}

const numberOf = (share: Buffer | undefined): number => Buffer.from(share?.toString() ?? '', 'base64').at(-1) ?? 0;

async function seal(name: string, day: string): Promise<void> {
  const encrypter = new Encrypter();
  encrypter.addRecipient(await identityToRecipient(tide));
  writeFileSync(at(name), await encrypter.encrypt('low water'));
  utimesSync(at(name), new Date(day), new Date(day));
}

beforeAll(async () => {
  mkdirSync(pictures, { recursive: true });
  folder = mkdtempSync(join(tmpdir(), 'blackstart-more-'));
  data = mkdtempSync(join(tmpdir(), 'blackstart-data-')); // Separate from the key files, which must leave no trace here.
  tide = await generateIdentity();
  for (const [name, key] of [
    ['log-old.enc', logKey],
    ['log-new.enc', logKey],
  ] as const)
    writeFileSync(at(name), sealed(key));
  await seal('tide-1.age', '2026-10-01');
  await seal('tide-2.age', '2026-11-01');
  writeFileSync(at('tide.key'), `${tide}\n`);
  await enrol();
  writeFileSync(at('seal.png'), WHITE_POINT);
  opened = await launchConsole({ dataDir: data });
  page = opened.page;
  await page.locator('.bar').waitFor();
  await tabTo(page, page.getByRole('navigation', { name: 'Main' }).getByRole('button', { name: /^Keys/u }));
  await page.keyboard.press('Enter');
});
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') await page.screenshot({ path: join(pictures, `failed-${Date.now()}.png`) });
});
afterAll(async () => {
  await opened.close();
  for (const made of [folder, data]) rmSync(made, { recursive: true, force: true });
});

/** Runs axe only on the few screens that no other test opens. */
async function look(name: string, judged = true): Promise<void> {
  await takePictures({ app: opened.app, page }, pictures, name);
  if (judged) await expectAccessible(page, name, { iframes: false });
}

const fill = (field: Locator, text: string): Promise<void> => write(page, field, text);

async function press(name: string | RegExp, of: Locator | Page = page): Promise<void> {
  await tabTo(page, of.getByRole('button', { name }));
  await page.keyboard.press('Enter');
}

const dialog = (): Locator => page.getByRole('dialog').or(page.getByRole('alertdialog')).last();
const heading = (name: string | RegExp): Locator => page.getByRole('heading', { level: 1, name });
const enterTo = (name: string | RegExp): Promise<void> => enterToShow(page, heading(name));

async function menu(button: string, item: RegExp): Promise<void> {
  await page.getByRole('button', { name: button, exact: true }).press('Enter');
  await page.getByRole('menuitem', { name: item }).press('Enter');
}

/** Stubs the native open dialog to always return this file. */
async function systemChooses(path: string): Promise<void> {
  await opened.app.evaluate(({ dialog: system }, file) => {
    system.showOpenDialog = () => Promise.resolve({ canceled: false, filePaths: [file] });
  }, path);
}

async function choose(key: string): Promise<void> {
  const button = page
    .getByRole('navigation', { name: 'Keys' })
    .getByRole('button', { name: new RegExp(`${key}$`, 'u') });
  await tabTo(page, button);
  await page.keyboard.press('Enter');
  await expect.poll(() => button.getAttribute('aria-current')).toBe('true');
  await page
    .locator('main, body')
    .first()
    .evaluate(() => {
      if (document.activeElement instanceof HTMLElement) document.activeElement.blur();
    });
}

async function begin(goal: string, { signed = false, isDefault = false } = {}): Promise<void> {
  await tabTo(page, page.locator('[data-primary]'));
  await enterToShow(page, dialog());
  await dialog()
    .getByText(/^This laptop is (?:offline|online)\.$/u)
    .waitFor();
  await tabTo(page, dialog().getByText(START_CEREMONY.details, { exact: true }));
  await page.keyboard.press('Space');
  if (isDefault) expect(await dialog().getByRole('radio', { name: goal }).isChecked()).toBe(true);
  await tabTo(page, dialog().getByRole('radio', { checked: true }).first());
  while (!(await dialog().getByRole('radio', { name: goal }).isChecked())) await page.keyboard.press('ArrowDown');
  if (signed) {
    await dialog().getByRole('combobox', { name: TEXTS.whoRuns }).selectOption('jonas-weidmann');
    await tabTo(page, dialog().getByRole('checkbox', { name: /Ruth Adeyemi/u }));
    await page.keyboard.press('Space');
  }
  const why = dialog().getByLabel(/Reason for continuing online/u);
  if (await why.isVisible()) await fill(why, 'The test laptop cannot be cut off');
}

/** Completes the seal check for one bag and stops at the input field for its contents. */
async function openBag(bag: string, photo: string | null = null): Promise<void> {
  await fill(page.getByLabel(TEXTS.bagNumber), bag);
  await tabTo(page, page.getByRole('radio').first());
  await page.keyboard.press('Space');
  for (const box of await page.getByRole('checkbox', { name: /has inspected the bag and seal/u }).all()) {
    await tabTo(page, box);
    await page.keyboard.press('Space');
  }
  if (photo !== null) {
    const chooser = page.waitForEvent('filechooser'); // The native dialog that Chromium opens for a file input.
    await press(/^Add seal photo/u);
    await (await chooser).setFiles(photo);
    await page.getByText('seal.png').waitFor();
    await tabTo(page, page.locator('[data-primary]')); // Enter on the photo button would add another photo.
  }
  await enterTo(/^(?:Type|Select)/u);
}

/** The field only gets focus once its step has rendered. Anything typed earlier is lost. */
async function typeHidden(secret: string): Promise<void> {
  await tabTo(page, page.getByRole('textbox', { name: /, hidden, /u }));
  await page.keyboard.type(secret);
}

async function sealAgain(bag: string): Promise<void> {
  await enterTo(/^Seal /u);
  await fill(page.getByLabel(TEXTS.newBagNumber), bag);
  await enterTo(/is sealed in new bag/u);
}

/** Completes the last step of a ceremony and returns to the register. */
async function recordIt(reason: RegExp | null, done: RegExp): Promise<void> {
  if (reason !== null) await fill(page.getByLabel(reason), 'Not needed today');
  await enterTo(done);
}

async function toRegister(): Promise<void> {
  await enterToShow(page, page.getByRole('region', { name: 'Verifications', exact: true }));
}

describe('backups and other key types in the window', () => {
  it('defines a backup, with located parse errors and the system file dialog', async () => {
    await choose('Harbour log key');
    await page.keyboard.press('b');
    await fill(dialog().getByLabel(BACKUP_SET.place.label, { exact: true }), at('nothing-here'));
    await fill(dialog().getByLabel('Display name'), 'Daily dumps');
    await fill(dialog().getByLabel('Your name'), BY);
    await dialog().getByText(BACKUP_SET.found(0)).waitFor();
    await look('set-without-samples');
    await dialog().getByText(BACKUP_SET.otherEncryption).press('Enter');
    await fill(dialog().getByLabel(BACKUP_SET.knownAnswer.label), ANSWER.replace('aes-256-gcm', 'aes-255-gcm'));
    for (const which of ['old', 'new'] as const) {
      await systemChooses(at(`log-${which}.enc`));
      await press(new RegExp(`^Choose… ${which === 'old' ? 'Oldest' : 'Latest'}`, 'u'), dialog());
      await dialog().getByText(`log-${which}.enc (created`, { exact: false }).waitFor();
    }
    await tabTo(page, dialog().locator('[data-primary]'));
    await enterToShow(page, dialog().getByText('Line 2: alg', { exact: false }));
    await look('set-refused');
    await fill(dialog().getByLabel(BACKUP_SET.knownAnswer.label), ANSWER);
    await dialog().getByText(BACKUP_SET.found(2), { exact: true }).waitFor();
    expect(await dialog().getByText('Line 2: alg', { exact: false }).count()).toBe(0);
    await look('set-defined', false);
    await tabTo(page, dialog().locator('[data-primary]'));
    await enterToHide(page, dialog());
    await page.getByRole('columnheader', { name: /Daily dumps/u }).waitFor();
  });

  it('verifies a single share, and logs a photo of its seal', async () => {
    await begin(GOAL_LABELS.L1);
    await enterTo(/Anders Holm: check the seal/u);
    await openBag('B-1', at('seal.png'));
    await page.getByText(RECORD_SIDE.sealState(SEAL_WORD.whole, true)).waitFor();
    await typeHidden(logShares[0]?.toString().trim() ?? '');
    await enterTo(/^Share \d+ is unchanged/u);
    await sealAgain('C-1');
    await page
      .getByRole('navigation', { name: CEREMONY.stepsOfCeremony })
      .getByRole('button', { name: 'Record the result' })
      .press('Enter');
    await heading('1 of 1 share matched').waitFor();
    await recordIt(/^Reason why share/u, /Recorded/u);
    await press(/^View verification record/u);
    const sheet = page.frameLocator('iframe.escrow-sheet');
    await sheet.getByText(/, photo [0-9a-f]{16}…/u).waitFor();
    await page.keyboard.press('Escape');
    await toRegister();
  });

  it("decrypts the new set's backups with the reconstructed key", async () => {
    await begin(GOAL_LABELS.L4, { isDefault: true });
    await enterTo(/check the seal/u);
    for (const [index, name] of ['Anders Holm', 'Mei Tanaka'].entries()) {
      if (index > 0) await enterTo(new RegExp(`${name}: check the seal`, 'u'));
      await openBag(index === 0 ? 'C-1' : 'B-2');
      await typeHidden(logShares[index]?.toString().trim() ?? '');
      await enterTo(/^Share \d+ is unchanged/u);
      await sealAgain(`D-${index + 1}`);
    }
    expect(await primaryLabel(page)).toContain('Reconstruct key from 2 shares');
    await enterTo(TEXTS.keyRebuilt);
    await page.getByText('log-old.enc').waitFor();
    await recordIt(/^Reason why share/u, /Recorded/u);
    await toRegister();
    await page.getByRole('cell', { name: KEY_OPENS }).getByText('opens oldest and newest', { exact: false }).waitFor();
  });

  it('changes the set, and removes it with a reason', async () => {
    await menu('Edit backups', /^Edit Daily dumps/u);
    await fill(dialog().getByLabel('Display name'), 'Nightly dumps');
    expect(await dialog().getByLabel(BACKUP_SET.knownAnswer.label).inputValue()).toContain('alg: aes-256-gcm');
    await fill(dialog().getByLabel('Your name'), BY);
    await tabTo(page, dialog().locator('[data-primary]'));
    await enterToHide(page, dialog());
    await page.getByRole('columnheader', { name: /Nightly dumps/u }).waitFor();
    await page.getByRole('cell', { name: KEY_OPENS }).waitFor();
    await look('register', false);
    await menu('Edit backups', /^Remove Nightly dumps/u);
    await fill(dialog().getByLabel('Reason'), 'The log is no longer backed up');
    await fill(dialog().getByLabel('Your name'), BY);
    await look('set-remove', false);
    await enterToHide(page, dialog());
    await page.getByRole('columnheader', { name: /no backups yet/u }).waitFor();
  });

  it('logs the destruction of the shares from an earlier split', async () => {
    await menu('Change', /^Record destroyed shares/u);
    await fill(dialog().getByLabel(DESTROYED.method.label), 'Shredded, ash stirred');
    await fill(dialog().getByLabel('Your name'), BY);
    await fill(dialog().getByLabel('Witness'), 'Ruth Adeyemi');
    await look('destroyed', false);
    await enterToHide(page, dialog());
    await expect.poll(() => page.getByText('not recorded as destroyed', { exact: false }).count()).toBe(0);
  });

  it('saves a printable custodian card', async () => {
    await answerSaveDialogs(opened.app, folder);
    await menu('Export', /^Custodian cards/u);
    await page.frameLocator('iframe.escrow-sheet').getByText('Anders Holm').waitFor();
    await look('cards', false);
    await enterToShow(page, dialog().getByText('Saved:'));
    const paper = readFileSync(at('cards-harbour-log-v1.pdf')).toString('latin1');
    expect(paper.slice(0, 5)).toBe('%PDF-');
    expect(paper.match(/\/Type \/Page\b/gu)?.length).toBe(3); // One page per custodian.
    await page.keyboard.press('Escape');
    await dialog().waitFor({ state: 'hidden' });
  });

  it('accepts mnemonic shares, and retires a version that is no longer needed', async () => {
    await choose('Beacon key');
    await begin(GOAL_LABELS.L3);
    for (const [index, words] of wordShares.slice(0, 2).entries()) {
      await enterTo(/^Type the share/u);
      await typeHidden(words.toString().trim());
      await page.getByRole('textbox', { name: /^Share, hidden, 20 words typed/u }).waitFor();
      if (index === 0) await look('words', false);
      await enterTo(/is unchanged/u);
    }
    await enterTo(TEXTS.keyRebuilt);
    await recordIt(null, /Recorded/u);
    expect(await wholePage(page)).not.toContain(wordShares[0]?.toString().trim().split(' ').slice(4, 8).join(' '));
    await toRegister();
    await menu('Change', /^Retire v1/u);
    await fill(dialog().getByLabel('Reason'), 'Its last backup was deleted');
    await fill(dialog().getByLabel(RETIRE.confirm(1)), 'v1');
    await fill(dialog().getByLabel('Your name'), BY);
    await look('retire', false);
    await enterToHide(page, dialog());
    await page.getByRole('rowheader').getByText('retired, until', { exact: false }).waitFor();
    await page.getByText(KEYS_HEAD.status('Beacon key', TEXTS.allVersionsRetired)).waitFor();
    expect(await primaryLabel(page)).toBeNull();
  });

  it('verifies an unsplit key, tests it on the backups, and does not store it', async () => {
    await choose('Tide gauge key');
    expect(await primaryLabel(page)).toContain(KEYS_HEAD.startCeremony);
    await begin(GOAL_LABELS.L4, { signed: true });
    expect(await dialog().getByRole('radio', { name: GOAL_LABELS.L1 }).count()).toBe(0);
    await look('whole-start', false);
    await enterTo(/Mei Tanaka: check the seal/u);
    await openBag('T-1');
    await typeHidden(await generateIdentity());
    await look('whole-entry');
    await enterTo('The whole key does not match');
    await look('whole-no-match', false);
    await enterTo('Correct or retype the key');
    await page.locator('[data-picker=share]').setInputFiles(at('tide.key'));
    await page.getByText(TEXTS.contentHidden).waitFor();
    await enterTo('The whole key matches');
    await page.getByText(VERDICT.opensBackups(2)).waitFor();
    await look('whole-match');
    await sealAgain('T-2');
    await enterTo('The key matches the enrolled key');
    await look('whole-end', false);
    await enterTo(TEXTS.ceremonyRecorded);
    await signAll(page, Object.entries(PASSPHRASE));
    await heading(/^Recorded and signed by/u).waitFor();
    await press(/^View verification record/u);
    const sheet = page.frameLocator('iframe.escrow-sheet');
    await sheet
      .getByText(/Key tide-gauge version 1 decrypts .*tide-1\.age.*tide-2\.age/u)
      .first()
      .waitFor();
    expect(await sheet.locator('body').innerText()).toMatch(/the whole key\s+✓ match/u);
    await look('whole-record', false);
    await page.keyboard.press('Escape');
    await toRegister();
    await look('whole-register', false);
  });

  it('explains what cannot be verified for a wrapped key, and offers no input', async () => {
    await choose('Cloud key');
    await page.getByText(KEY_SERVICE.notTestable).waitFor();
    expect(await primaryLabel(page)).toBeNull();
    await look('wrapped');
  });

  it('leaves no share or key data in the page or the data folder', async () => {
    const tree = await wholePage(page);
    for (const text of [
      tide,
      logKey.toString('base64'),
      ...logShares.map((share) => share.toString().trim()),
      ...wordShares.map((share) => share.toString().trim()),
    ]) {
      expect(tree).not.toContain(text);
      expect(filesWith(data, text)).toEqual([]);
    }
    expect(existsSync(at('tide.key'))).toBe(true);
    expect(opened.complaints).toEqual([]);
  });
});
