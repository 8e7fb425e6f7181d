// @needs ssss
/**
 * Tests key escrow in the real window by keyboard: enrollment, a 3-of-5 ceremony with one wrong share, signatures and
 * the audit log.
 */
import { createCipheriv, createHash, randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright';
import encodeQR from 'qr';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';
import { primaryLabel, signAll, tabTo } from '../support/drive-console.ts';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { filesWith, wholePage } from '../support/secret-traces.ts';
import { ssssShares, vaultShares } from '../support/shares.ts';
import { TEXTS } from '../support/texts.ts';
import { write } from '../support/fill-in.ts';
import { COVERAGE, REFUSED_SHARE } from '../../renderer/src/screens/keys/texts.ts';
import { KEY_OPENS } from '../support/escrow-texts.ts';
import { CUSTODY, ENROL_KEY, START_CEREMONY } from '../../renderer/src/screens/keys/dialogs/texts.ts';
import { CEREMONY, IN_RUN, VERDICT } from '../../renderer/src/screens/keys/ceremony/texts.ts';
import { SECRET } from '../../renderer/src/screens/run/questions/texts.ts';
import { startRun } from '../support/start-run.ts';
import { enterToHide, enterToShow } from '../support/press-once.ts';
import { WALK_LABELS } from '../../electron/contract/run/walk.ts';

const pictures = join(ROOT, 'screenshots', 'escrow');
const secret = randomBytes(32);
const holders = ['Anders Holm', 'Mei Tanaka', 'Olu Bankole', 'Katrin Vogel', 'David Moreau'];
const passphrases = { JONAS: 'copper lantern harbour tide', RUTH: 'wide amber ferry gate' };
let kit: CommandFolder;
let stick: string;
let shares: string[];
let opened: LaunchedConsole;
let page: Page;

/** Changes the last hex digit to simulate a misread share. */
function misread(share: string): string {
  return `${share.slice(0, -1)}${share.endsWith('7') ? '1' : '7'}`;
}

/** Encrypts a value like the log's database: `enc:v1:` prefix and AES-256-GCM, keyed with the SHA-256 of the key. */
function sealed(key: Buffer): string {
  const nonce = randomBytes(12);
  const cipher = createCipheriv('aes-256-gcm', createHash('sha256').update(key).digest(), nonce);
  return `enc:v1:${Buffer.concat([nonce, cipher.update('harbour log'), cipher.final(), cipher.getAuthTag()]).toString('base64url')}`;
}

const ANSWER =
  '{ kind: aead, alg: aes-256-gcm, key: { encoding: raw, kdf: sha256 }, prefix: "enc:v1:", encoding: base64url, layout: "nonce:12,ct,tag:16" }';

const RUNBOOK = wikiRunbook(
  `## Work\n${wikiStep('key', 'kind: secret\nsecret: master_key')}${wikiStep('told', 'kind: manual\nconfirm: The key is there')}`,
  'secrets:\n  master_key: { sources: [{ escrow: ampora-master }], prompt: The master key of Ampora }\n',
);

async function ok(...argv: string[]): Promise<void> {
  const { status, stderr } = await kit.run(...argv);
  expect(status, stderr).toBe(0);
}

/**
 * Enrolls a key with two backups. It decrypts one set; the latest backup of the other was encrypted with an unknown
 * key.
 */
async function enrolHarbourLog(): Promise<void> {
  const key = randomBytes(32);
  const dir = mkdtempSync(join(kit.folder, 'log-'));
  const files = await vaultShares(key, 3, 2);
  files.forEach((share, index) => {
    writeFileSync(join(dir, `share-${index + 1}`), share);
  });
  for (const [name, sealing] of [
    ['daily-old', key],
    ['daily-new', key],
    ['copy-old', key],
    ['copy-new', randomBytes(32)],
  ] as const)
    kit.write(`${name}.enc`, sealed(sealing));
  const answer = kit.write('answer.yaml', ANSWER);
  await ok(
    'keys',
    'enroll',
    '--key',
    'harbour-log',
    '--scheme',
    'vault',
    '--threshold',
    '2',
    '--from-dir',
    dir,
    '--generated',
    '--title',
    'Harbour log key',
    '--algorithm',
    'AES-256-GCM',
    '--by',
    'Jonas Weidmann',
  );
  for (const [set, title] of [
    ['daily', 'Daily dumps'],
    ['copy', 'Cross-region copy'],
  ] as const)
    await ok(
      'keys',
      'backup-set',
      '--key',
      'harbour-log',
      '--set',
      set,
      '--title',
      title,
      '--canary',
      answer,
      '--oldest',
      join(kit.folder, `${set}-old.enc`),
      '--latest',
      join(kit.folder, `${set}-new.enc`),
      '--by',
      'Jonas Weidmann',
    );
  expect((await kit.run('keys', 'verify', '--key', 'harbour-log', '--shares', dir, '--backups')).status).toBe(1); // The latest backup cannot be decrypted.
  rmSync(dir, { recursive: true });
}

beforeAll(async () => {
  mkdirSync(pictures, { recursive: true });
  kit = commandFolder(passphrases);
  await ok('people', 'enroll', 'Jonas Weidmann', '--role', 'operator', '--passphrase-env', 'JONAS');
  await ok('people', 'enroll', 'Ruth Adeyemi', '--role', 'audit', '--passphrase-env', 'RUTH');
  await enrolHarbourLog();
  stick = mkdtempSync(join(tmpdir(), 'blackstart-stick-')); // Outside the data folder, which must hold no trace of it.
  shares = ssssShares(secret.toString('hex'), 5, 3, ['-x', '-s', '256']).map((share) =>
    share.toString('latin1').trim(),
  );
  shares.forEach((share, index) => {
    writeFileSync(join(stick, `share-${index + 1}.txt`), `${share}\n`);
  });
  writeFileSync(join(stick, 'card-4.gif'), encodeQR(shares[3] ?? '', 'gif', { scale: 6, border: 4 }));
  mkdirSync(join(kit.data, 'runbooks', 'wiki'), { recursive: true });
  writeFileSync(join(kit.data, 'runbooks', 'wiki', 'wiki.runbook.md'), RUNBOOK);
  opened = await launchConsole({ dataDir: kit.data });
  page = opened.page;
  await page.locator('.bar').waitFor();
});
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') await page.screenshot({ path: join(pictures, `failed-${Date.now()}.png`) });
});
afterAll(async () => {
  await opened.close();
  kit.remove();
  rmSync(stick, { recursive: true, force: true });
});

async function look(name: string): Promise<void> {
  await takePictures({ app: opened.app, page }, pictures, name);
  await expectAccessible(page, name, { iframes: false });
}

const fill = (field: Locator, text: string): Promise<void> => write(page, field, text);

const dialog = (): Locator => page.getByRole('dialog').or(page.getByRole('alertdialog')).last();
const heading = (name: string | RegExp): Locator => page.getByRole('heading', { level: 1, name });
const enterTo = (name: string | RegExp): Promise<void> => enterToShow(page, heading(name));

async function menu(button: string | RegExp, item: RegExp): Promise<void> {
  await page
    .getByRole('button', { name: button, exact: typeof button === 'string' })
    .first()
    .press('Enter');
  await page.getByRole('menuitem', { name: item }).press('Enter');
}

/** Completes the seal check for one custodian's bag and stops at the share input field. */
async function openBag(number: number): Promise<void> {
  await heading(new RegExp(`${holders[number - 1] ?? ''}: check the seal`, 'u')).waitFor();
  await fill(page.getByLabel(TEXTS.bagNumber), `B-2041${number}`);
  await tabTo(page, page.getByRole('radio').first());
  await page.keyboard.press('Space');
  await tabTo(page, page.getByRole('checkbox', { name: /Ruth Adeyemi is present/u }));
  await page.keyboard.press('Space');
  await enterTo(/^Type the share/u);
}

async function typeShare(text: string): Promise<void> {
  await tabTo(page, page.getByRole('textbox', { name: /^Share, hidden/u }));
  await page.keyboard.type(text);
}

async function sealAgain(number: number): Promise<void> {
  await enterTo(/^Seal share/u);
  await enterNewBag(number);
}

async function enterNewBag(number: number): Promise<void> {
  await fill(page.getByLabel(TEXTS.newBagNumber), `C-3041${number}`);
  await enterTo(/is sealed in new bag/u);
}

describe('escrow in the window', () => {
  it('shows which backups the recovery keys decrypt, and an unannounced rotation', async () => {
    await tabTo(page, page.getByRole('navigation', { name: 'Main' }).getByRole('button', { name: /^Keys/u }));
    await page.keyboard.press('Enter');
    const matrix = page.getByRole('region', { name: COVERAGE.title });
    await matrix
      .getByText('No enrolled key decrypts the latest backup of “Cross-region copy”', { exact: false })
      .waitFor();
    await heading('1 recovery key is not reliable: Harbour log key').waitFor();
    expect(await matrix.getByRole('cell', { name: KEY_OPENS }).innerText()).toMatch(
      /opens oldest and newest, \d+ \w+$/u,
    );
    await look('escrow-silent-rotation');
  });

  it('enrols a key from the files of its shares', async () => {
    await page.keyboard.press('e');
    await dialog().getByLabel(ENROL_KEY.id.label).waitFor();
    await fill(dialog().getByLabel(ENROL_KEY.id.label), 'ampora-master');
    await fill(dialog().getByLabel('Display name'), 'Ampora master key');
    await dialog().getByLabel(ENROL_KEY.whatCustodiansHold).selectOption('ssss');
    await fill(dialog().getByLabel('Your name'), 'Jonas Weidmann');
    await page
      .locator('[data-picker=shares]')
      .setInputFiles([1, 2, 3, 4, 5].map((number) => join(stick, `share-${number}.txt`)));
    await fill(dialog().getByLabel(ENROL_KEY.custodianOf('share-3.txt')), 'Noor Haddad');
    await look('enrol-key');
    await enterToHide(page, dialog());
    await page
      .getByRole('region', { name: 'Custodians of version 1' })
      .getByText('5 of 5 shares available', { exact: false })
      .waitFor();
    await page.getByRole('row', { name: /^3 Noor Haddad enrolled from file “share-3\.txt”/u }).waitFor();
  });

  it('says who holds which share, and what is left while one is away', async () => {
    for (const [index, name] of holders.entries()) {
      await menu(`Share ${index + 1}`, index === 2 ? /Edit custodian/u : /Assign custodian/u);
      await fill(dialog().getByLabel(CUSTODY.custodian), name);
      await fill(dialog().getByLabel('Storage location'), index === 1 ? 'Munich, bank deposit' : 'Frankfurt, safe 2');
      await fill(dialog().getByLabel('Bag number'), `B-2041${index + 1}`);
      await fill(dialog().getByLabel('Your name'), 'Jonas Weidmann');
      if (index === 1) await look('custody');
      await enterToHide(page, dialog());
    }
    await menu('Share 5', /Mark custodian as away/u);
    await fill(dialog().getByLabel('Your name'), 'Jonas Weidmann');
    await look('away');
    await enterToHide(page, dialog());
    await page
      .getByRole('row', { name: /David Moreau/u })
      .getByText('away', { exact: true })
      .waitFor();
    await look('escrow-enrolled');
  });

  it('starts a ceremony only under dual control, and logs the network state', async () => {
    await tabTo(page, page.locator('[data-primary]'));
    await enterToShow(page, dialog());
    await dialog()
      .getByText(/^This laptop is (?:offline|online)\.$/u)
      .waitFor();
    await dialog().getByText(START_CEREMONY.needOperator).waitFor();
    await dialog()
      .getByText(/reconstructs the key from 3 shares.*decrypts no backup/u)
      .first()
      .waitFor();
    await dialog().getByRole('combobox', { name: TEXTS.whoRuns }).selectOption('jonas-weidmann');
    await dialog().getByText(START_CEREMONY.needWitnesses(1)).waitFor();
    expect(
      await dialog()
        .getByRole('checkbox', { name: /Jonas Weidmann/u })
        .count(),
    ).toBe(0);
    await tabTo(page, dialog().getByRole('checkbox', { name: /Ruth Adeyemi/u }));
    await page.keyboard.press('Space');
    const why = dialog().getByLabel(/Reason for continuing online/u);
    if (await why.isVisible()) await fill(why, 'The test laptop cannot be cut off');
    await look('ceremony-start');
    await enterTo(/Anders Holm: check the seal/u);
    await look('ceremony-seal');
  });

  it('refuses a share in any other field: it is neither shown nor kept', async () => {
    const [share = ''] = shares;
    await tabTo(page, page.getByLabel(TEXTS.bagNumber));
    await page.keyboard.insertText(share);
    await dialog().getByText(REFUSED_SHARE.cleared(REFUSED_SHARE.ssssShare)).waitFor();
    await look('refused-share');
    await enterToHide(page, dialog());
    expect(await page.getByLabel(TEXTS.bagNumber).inputValue()).toBe('');
    await tabTo(page, page.getByLabel(TEXTS.bagNumber));
    await page.keyboard.type(share);
    await dialog().getByText(REFUSED_SHARE.cleared(REFUSED_SHARE.ssssShare)).waitFor();
    await enterToHide(page, dialog());
    expect(await page.getByLabel(TEXTS.bagNumber).inputValue()).not.toContain(share.slice(0, 16));
  });

  it('masks a typed share, confirms that it matches, and reseals it in a new bag', async () => {
    const [share = ''] = shares;
    await openBag(1);
    await typeShare(share.slice(0, 26));
    expect(await primaryLabel(page)).toContain('Verify share');
    await page.getByText('40 characters remaining').waitFor();
    await page.keyboard.press('Enter'); // Must not skip the custodian.
    await page.keyboard.press('Control+Backspace');
    await page.getByText('42 characters remaining').waitFor();
    await look('ceremony-entry');
    await page.keyboard.press('Escape');
    await enterTo(/^Type the share/u); // Pausing and resuming clears the input.
    await page.getByText('Nothing has been entered yet.').waitFor();
    await typeShare(share);
    await enterTo('Share 1 is unchanged');
    expect(await wholePage(page)).not.toContain(share);
    await look('ceremony-match');
    await enterTo(/^Seal share 1/u);
    await look('ceremony-new-bag');
    await enterNewBag(1);
    await look('ceremony-between');
  });

  it('names a mismatched share, and offers to re-enter it or continue', async () => {
    await enterTo(/Mei Tanaka: check the seal/u);
    await openBag(2);
    const wrong = misread(shares[1] ?? '');
    await typeShare(wrong);
    await enterTo('Share 2 does not match');
    await page.getByText('Mei Tanaka.').waitFor();
    expect(await primaryLabel(page)).toContain(VERDICT.enterItAgain);
    await look('ceremony-no-match');
    await enterTo('Correct or retype the share');
    await page.keyboard.press('ArrowUp');
    await page.keyboard.press('Control+g');
    await page
      .getByRole('textbox', { name: /^Share, hidden/u })
      .getByText(wrong.slice(60, 64))
      .waitFor();
    expect(await wholePage(page)).not.toContain(wrong.slice(56, 64));
    await look('ceremony-correct');
    await enterTo('Share 2 does not match');
    await page.getByRole('button', { name: /^Accept result/u }).press('Enter');
    await heading(/^Seal share 2/u).waitFor();
    await enterNewBag(2);
  });

  it('reads a share from a file, and one from a picture of its QR code', async () => {
    await enterTo(/Olu Bankole: check the seal/u);
    await openBag(3);
    await page.locator('[data-picker=share]').setInputFiles(join(stick, 'share-3.txt'));
    await page.getByText(`67 ${TEXTS.contentHidden}`).waitFor();
    await look('ceremony-file');
    await enterTo('Share 3 is unchanged');
    await sealAgain(3);
    await enterTo(/Katrin Vogel: check the seal/u);
    await openBag(4);
    await page.locator('[data-picker=share]').setInputFiles(join(stick, 'card-4.gif'));
    await page.getByText(`66 ${TEXTS.contentHidden}`).waitFor();
    await enterTo('Share 4 is unchanged');
    await sealAgain(4);
  });

  it('reconstructs the key from three matching shares, and needs a reason to skip a custodian', async () => {
    expect(await primaryLabel(page)).toContain('Reconstruct key from 3 shares');
    await enterTo(TEXTS.keyRebuilt);
    await page.getByText('Enter a reason why 1 share was not checked.').waitFor();
    await fill(page.getByLabel('Reason why share 5 was not checked'), 'David Moreau is travelling');
    await look('ceremony-quorum');
    await enterTo(TEXTS.ceremonyRecorded);
  });

  it('is signed by whoever ran it and by the witness, each with their own passphrase', async () => {
    await tabTo(page, page.getByLabel('Blackstart passphrase for Jonas Weidmann'));
    await page.keyboard.type('not the passphrase');
    await enterToShow(page, page.getByText(`${TEXTS.notThePassphrase} for Jonas Weidmann`));
    await tabTo(page, page.getByLabel('Blackstart passphrase for Jonas Weidmann'));
    await page.keyboard.type(passphrases.JONAS);
    await look('ceremony-sign');
    await enterToShow(page, page.getByLabel('Blackstart passphrase for Ruth Adeyemi'));
    await tabTo(page, page.getByLabel('Blackstart passphrase for Ruth Adeyemi'));
    await page.keyboard.type(passphrases.RUTH);
    await enterTo(/^Not all checks passed. Recorded and signed by Jonas Weidmann and Ruth Adeyemi/u); // Because of share 2.
    await look('ceremony-finished');
  });

  it('logs everything that an auditor needs, and returns to the register', async () => {
    await page.getByRole('button', { name: /^View verification record/u }).press('Enter');
    const sheet = page.frameLocator('iframe.escrow-sheet');
    await sheet.getByText('ampora-master version 1', { exact: false }).first().waitFor();
    const text = await sheet.locator('body').innerText();
    for (const said of ['Mei Tanaka', 'Ruth Adeyemi', 'C-30411', 'David Moreau is travelling'])
      expect(text).toContain(said);
    await look('record');
    await page.keyboard.press('Escape');
    await enterToShow(page, page.getByRole('region', { name: 'Verifications', exact: true }));
    await page.getByRole('region', { name: 'Verifications', exact: true }).getByText('Ruth Adeyemi').waitFor();
    await page
      .getByRole('row', { name: /Mei Tanaka/u })
      .getByText(/^Did not match/u)
      .waitFor();
    await look('escrow-after');
  });

  it('gives the key to a run’s step by the same ceremony, and never to the page', async () => {
    await startRun(page, { runbook: 'wiki-restore', mode: 'rehearsal' });
    await expect.poll(() => primaryLabel(page)).toContain(SECRET.startCeremony);
    await look('run-secret');
    await enterToShow(page, dialog().getByText(START_CEREMONY.title('Ampora master key', 1)));
    await dialog().getByRole('combobox', { name: TEXTS.whoRuns }).selectOption('jonas-weidmann');
    await dialog()
      .getByRole('checkbox', { name: /Ruth Adeyemi/u })
      .press('Space');
    await dialog()
      .getByText(/^This laptop is (?:offline|online)\.$/u)
      .waitFor();
    const why = dialog().getByLabel(/Reason for continuing online/u);
    if (await why.isVisible()) await fill(why, 'The test laptop cannot be cut off');
    await enterTo(/Anders Holm: check the seal/u);
    for (const number of [1, 3, 4]) {
      await page
        .getByRole('navigation', { name: CEREMONY.stepsOfCeremony })
        .getByRole('button', { name: new RegExp(holders[number - 1] ?? '', 'u') })
        .press('Enter');
      await openBag(number);
      await page.locator('[data-picker=share]').setInputFiles(join(stick, `share-${number}.txt`));
      await page.getByText(TEXTS.contentHidden).waitFor();
      if (number === 3) await look('run-ceremony');
      await enterTo(`Share ${number} is unchanged`);
      await sealAgain(number);
    }
    await enterTo(TEXTS.keyRebuilt);
    await fill(page.getByLabel('Reason why share 2 and share 5 were not checked'), 'Not needed for this drill');
    await enterTo(TEXTS.ceremonyRecorded);
    await signAll(page, [
      ['Jonas Weidmann', passphrases.JONAS],
      ['Ruth Adeyemi', passphrases.RUTH],
    ]);
    await heading(/^Recorded and signed by/u).waitFor();
    expect(await primaryLabel(page)).toContain(IN_RUN.deliver);
    await enterToHide(page, dialog());
    await expect.poll(() => primaryLabel(page)).toContain(WALK_LABELS.done);
    await look('run-after');
  });

  it('left no share and no key in the page or in the data folder', async () => {
    const hidden = [...shares, secret.toString('hex'), secret.toString('base64')];
    const tree = await wholePage(page);
    for (const text of hidden) {
      expect(tree).not.toContain(text);
      expect(filesWith(kit.data, text)).toEqual([]);
    }
    expect(readFileSync(join(stick, 'share-1.txt'), 'utf8').trim()).toBe(shares[0]);
    expect(opened.complaints).toEqual([]);
  });

  // A heap snapshot of the renderer takes almost a minute.
  if (process.env['BLACKSTART_LONG_TESTS'] === '1') {
    it('left no share and no key in the memory of the page', async () => {
      const memory = await heapOf(page);
      expect(memory.includes('Bring the wiki back')).toBe(true); // Confirms that this is the renderer's heap.
      for (const text of [...shares, secret.toString('hex'), secret.toString('base64')])
        expect(memory.includes(text)).toBe(false);
    });
  }
});

/**
 * Returns every string on the renderer's heap after garbage collection, including typed input, port messages and
 * rendered text.
 */
async function heapOf(of: Page): Promise<string> {
  const session = await of.context().newCDPSession(of);
  const parts: string[] = [];
  session.on('HeapProfiler.addHeapSnapshotChunk', ({ chunk }) => {
    parts.push(chunk);
  });
  await session.send('HeapProfiler.enable');
  await session.send('HeapProfiler.collectGarbage');
  await session.send('HeapProfiler.takeHeapSnapshot', { reportProgress: false });
  await session.detach();
  return parts.join('');
}
