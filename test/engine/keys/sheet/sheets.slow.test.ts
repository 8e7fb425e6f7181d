// @needs age, imagemagick, poppler, ssss, xxd, zbar
/** Tests share sheets against the tools that they refer to: ssss-combine, xxd, age, sha256sum and zbarimg. */
import { execFileSync, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { ssss } from '../../../../electron/engine/keys/share/ssss.ts';
import { isShareFault } from '../../../../electron/engine/keys/share/share.ts';
import { readPicture } from '../../../../electron/engine/keys/sheet/read-picture.ts';
import { joinPages } from '../../../../electron/contract/join-pages.ts';
import { keyFingerprint } from '../../../../electron/engine/audit-log/journal/hash-to-words.ts';
import { readKitFingerprint, readSheet } from '../../../../electron/engine/keys/sheet/read-sheet.ts';
import { sheetContent, type SheetContent } from '../../../../electron/engine/keys/sheet/sheet-content.ts';
import { sheetsAsHtml } from '../../../../electron/engine/keys/sheet/sheet-html.ts';
import { sheetAsPdf } from '../../../../electron/engine/keys/sheet/sheet-pdf.ts';
import { keyOfFile, splitKey } from '../../../../electron/engine/keys/sheet/split-key.ts';
import { withSheets } from '../../../../electron/engine/keys/sheet/with-sheets.ts';
import { describeStockRestore } from '../../../../electron/engine/restore/staging/sheet-instructions.ts';
import { isLongRun } from '../../../support/property-seed.ts';
import { linesOfPage, photograph, typedPage, withTypo } from '../../../support/paper-sheets.ts';

const folder = mkdtempSync(join(tmpdir(), 'sheets-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const env = { PATH: process.env['PATH'] ?? '' };
const FACTS = {
  id: 'shop',
  title: 'Shop <backups>',
  organisation: 'Nordkai',
  printedAt: Date.UTC(2026, 8, 8),
  threshold: 3,
  people: ['Nina', 'Tomas', 'Aylin', 'Jonas', 'Mira'],
  isReplacement: false,
  restore: describeStockRestore({ at: '/mnt/backups' }, null, 'passphrase'),
};

async function sheetsOf(key: Buffer): Promise<SheetContent[]> {
  const { shares, wrapped } = await splitKey(key, 3, 5, env);
  return shares.map((share, at) => sheetContent(FACTS, at + 1, { share, wrapped }));
}

const pagesOf = async (key: Buffer): Promise<string[]> => (await sheetsOf(key)).map((sheet) => sheetsAsHtml([sheet]));
const digitsOf = (page: string, label: RegExp): string[] =>
  linesOfPage(page).flatMap((line) => (label.test(line.label) ? [line.groups] : []));

/** Reconstructs the key by following the instructions on the sheets. */
function byStockPrograms(pages: readonly string[]): Buffer {
  const input = [2, 4, 5]
    .map(
      (x) =>
        `${x}-${digitsOf(pages[x - 1] ?? '', /^\d/u)
          .join('')
          .replaceAll(' ', '')}\n`,
    )
    .join('');
  const { stderr } = spawnSync('ssss-combine', ['-t', '3'], { input, encoding: 'latin1' });
  const shown = /Resulting secret: (.*)\n/u.exec(stderr)?.[1] ?? '';
  const [page = ''] = pages;
  const command = /<pre>(xxd .*?)<\/pre>/u.exec(page)?.[1]?.replaceAll('&#x26;', '&');
  if (command === undefined) return Buffer.from(shown, 'latin1');
  writeFileSync(join(folder, 'unwrap.txt'), `${shown}\n`);
  writeFileSync(join(folder, 'wrapped.txt'), `${digitsOf(page, /^W/u).join('\n')}\n`);
  execFileSync('sh', ['-c', command], { cwd: folder });
  return readFileSync(join(folder, 'key.txt'));
}

async function byBlackstart(texts: readonly string[], isWrapped = false): Promise<Buffer | string> {
  const shares = texts.map((text) => Buffer.from(text));
  const reader = withSheets(ssss(true), { shares, isWrapped });
  const read = shares.map((bytes) => reader.parse(bytes)).flatMap((one) => (isShareFault(one) ? [] : one.slice(0, 1)));
  return reader.combine(read, { passphrase: null });
}

async function expectBothGiveBack(key: Buffer, isWrapped: boolean): Promise<void> {
  const pages = await pagesOf(key);
  expect(digitsOf(pages[0] ?? '', /^W/u).length > 0).toBe(isWrapped);
  expect(byStockPrograms(pages)).toEqual(key);
  expect(await byBlackstart([1, 2, 4].map((x) => typedPage(x, pages[x - 1] ?? '')))).toEqual(key);
}

const text = (length: number): Buffer => Buffer.from(randomBytes(length).map((byte) => 0x21 + (byte % 94)));

describe('three of five sheets reconstruct the key, with and without Blackstart', () => {
  it.each([
    ['one letter', Buffer.from('a'), false],
    ['an odd length', text(41), false],
    ['words', Buffer.from('correct horse battery staple'), false],
    ['128 bytes', text(128), false],
    ['129 bytes', text(129), true],
    ['a blank at its end', Buffer.from('lantern '), true],
    ['letters outside ASCII', Buffer.from('Schlüssel für alle'), true],
    ['a zero byte first', Buffer.from('\0lantern'), true],
    ['several lines', Buffer.from('one\r\ntwo\n'), true],
  ])('%s', (_, key, isWrapped) => expectBothGiveBack(key, isWrapped));

  it.runIf(isLongRun)('of every length, as text and as bytes', { timeout: 600_000 }, async () => {
    for (let length = 1; length <= 130; length += 1) await expectBothGiveBack(text(length), length > 128);
    for (const length of [...Array.from({ length: 300 }, (_, at) => at), 4095, 8191])
      await expectBothGiveBack(Buffer.concat([Buffer.of(0), randomBytes(length)]), true);
  });

  it('reports a missing wrapped key, and does not mistake the identity for the key', async () => {
    const shares = (await sheetsOf(text(200))).slice(0, 3).map(({ tables }) => tables[0]?.code ?? '');
    expect(await byBlackstart(shares, true)).toContain('the wrapped key is missing');
  });
});

describe('the key in a file', () => {
  const identity = `AGE-SECRET-KEY-1${'Q'.repeat(58)}`;
  it.each([
    ['lantern\r\n', 'lantern'],
    [' lantern \n', ' lantern '],
    [`# created: today\n# public key: age1\n${identity}\n`, identity],
    ['one\ntwo\n', 'one\ntwo\n'],
    ['\0\x01\n', '\0\x01\n'],
  ])('%j', (file, key) => expect(keyOfFile(Buffer.from(file)).toString()).toBe(key));
});

describe('a typed sheet', async () => {
  const [page = ''] = await pagesOf(Buffer.from('lantern'));
  const lines = linesOfPage(page);
  const share = `1-${lines.map(({ groups }) => groups.replaceAll(' ', '')).join('')}`;
  const read = (...typed: string[]) => readSheet(Buffer.from(typed.join('\n')));
  const rows = lines.map(({ label, groups, check }) => `${label} ${groups} ${check}`);

  it('has check groups that sha256sum confirms, and escapes markup in names', () => {
    const command = /printf \w+ \| sha256sum/u.exec(page)?.[0] ?? 'false';
    expect(execFileSync('sh', ['-c', command], { encoding: 'utf8' }).slice(0, 4)).toBe(lines[0]?.check);
    expect(page).not.toContain('<backups>');
  });

  it('is read in capitals, in a table, without line numbers, and with O for 0', () => {
    for (const typed of [
      ['Line Share number 1 Check', ...rows.map((row) => row.toUpperCase().replaceAll('0', 'O'))],
      ['Sheet 1 of 5', '2026-09-08', ...lines.map(({ label, groups, check }) => `| ${label} | ${groups} | ${check} |`)],
      ['1-', ...lines.map(({ groups, check }) => `${groups} ${check}`)],
    ])
      expect(read(...typed)).toMatchObject({ share });
  });

  it('names the line of a typo or a gap, and asks for the number of the sheet', () => {
    expect(read('Sheet 1', ...rows.with(2, `3 ${withTypo(rows[2]?.slice(2) ?? '')}`))).toEqual({
      code: 'checksum',
      detail: expect.stringMatching(/^line 3 has a typo/u),
    });
    expect(read('Sheet 1', ...rows.toSpliced(1, 1))).toEqual({ code: 'structure', detail: 'line 2 is missing' });
    expect(read(...rows)).toMatchObject({ code: 'structure' });
  });

  it('leaves other numbered shares to their own reader', () => {
    expect(read(...lines.map(({ label, groups }) => `${label} ${groups} abcd`))).toBeNull();
  });
});

describe('a sheet that opens the kit', () => {
  const facts = { ...FACTS, kitSigner: 'device/laptop+01234567+AQ' };
  const words = keyFingerprint(facts.kitSigner);
  const key = text(74);

  it('has the fingerprint in print and in its QR code, and still works with ssss', async () => {
    const { shares } = await splitKey(key, 3, 5, env);
    const sheets = shares.map((share, at) => sheetContent(facts, at + 1, { share, wrapped: null }));
    const pages = sheets.map((sheet) => sheetsAsHtml([sheet]));
    expect(pages[0]).toContain(words);
    expect(pages[0]).toContain('<figure class="dense">');
    expect(byStockPrograms(pages)).toEqual(key);
    const [pdf = Buffer.of()] = sheets.map((sheet) => sheetAsPdf(sheet).bytes());
    const photo = readPicture(photograph(pdf, 1, join(folder, 'kit.jpg'))) ?? Buffer.of();
    const typed = typedPage(2, pages[1] ?? '');
    const older = `3-${shares[2] ?? ''}`;
    const given = [photo.toString(), typed, older];
    expect(given.map((one) => readKitFingerprint(Buffer.from(one)))).toEqual([words, null, null]);
    expect(await byBlackstart(given)).toEqual(key);
  });

  it('also has it as a sealed copy, and has none if two differ', () => {
    const code = sheetContent(facts, 1, { key, text: null }).tables[0]?.code ?? '';
    expect(readSheet(Buffer.from(code))).toMatchObject({ key });
    expect(readKitFingerprint(Buffer.from(code))).toBe(words);
    expect(readKitFingerprint(Buffer.from(`${code}\nKIT-SIGNER:${'0'.repeat(33)}`))).toBeNull();
  });
});

it('joins the pages of a sheet, and keeps different sheets apart', () => {
  const more = 'WRAPPED-FROM-W1:AB';
  const joined = joinPages([more, '1-aa', '2-bb', more].map((page) => ({ bytes: Buffer.from(page) })));
  expect(joined.map(({ bytes }) => Buffer.from(bytes).toString())).toEqual([`${more}\n1-aa`, `2-bb\n${more}`]);
});

describe('a photo of a printed sheet', () => {
  it.each([11, ...(isLongRun ? [-33, 90, 172] : [])])('is read when rotated by %d degrees', async (degrees) => {
    const { shares, wrapped } = await splitKey(Buffer.from('Schlüssel für alle'), 3, 5, env);
    const sheet = sheetContent(FACTS, 1, { share: shares[0] ?? '', wrapped });
    const codes = readPicture(photograph(sheetAsPdf(sheet).bytes(), 1, join(folder, 'photo.jpg'), degrees));
    expect(readSheet(codes ?? Buffer.alloc(0))).toEqual({ share: `1-${shares[0] ?? ''}`, wrapped, key: null });
  });
});
