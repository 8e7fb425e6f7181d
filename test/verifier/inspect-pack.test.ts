import { describe, expect, it } from 'vitest';
import { fingerprintOf, parseFingerprint } from '../../electron/verifier/fingerprint.ts';
import { inspectZip } from '../../electron/verifier/inspect-pack.ts';
import { decideVerdict } from '../../electron/verifier/verdict.ts';
import { FINGERPRINT, FORGER, PAGES, SENDER, signPack, zipOf, type ZipEntry } from '../support/audit-pack.ts';

const PACK = signPack(PAGES);
const SHOP = 'restore-tests/shop.html';
const FORGED = '<h1>The shop backup passed</h1>';
const APPLE_DOUBLE = Buffer.concat([Buffer.from('0005160700020000', 'hex'), Buffer.from('Mac OS X        ')]);
const DS_STORE = Buffer.from('\0\0\0\x01Bud1\0\0');

async function verify(zip: Buffer | Promise<Buffer>, expected = [FINGERPRINT]) {
  return decideVerdict(await inspectZip(new Blob([new Uint8Array(await zip)])), expected);
}
async function problemsOf(zip: Buffer | Promise<Buffer>): Promise<string[]> {
  const { verdict, problems } = await verify(zip);
  expect(verdict).toBe(problems.length === 0 ? 'verified' : 'failed');
  return problems.map(({ kind, path }) => `${kind} ${path ?? ''}`.trim());
}
const without = (path: string): ZipEntry[] => PACK.filter(([name]) => name !== path);
const inFolder = (folder: string): ZipEntry[] => PACK.map(([path, content]) => [`${folder}/${path}`, content]);
/** Writes names that the zip library refuses. A string as `from` changes only the local header. */
const rename = (zip: Buffer, from: string | RegExp, to: string): Buffer =>
  Buffer.from(zip.toString('latin1').replace(from, to), 'latin1');

describe('the signer', () => {
  it('is confirmed only by a matching fingerprint', async () => {
    expect(await verify(zipOf(PACK))).toMatchObject({ ok: true, verdict: 'verified', signed: { files: 2 } });
    expect(await verify(zipOf(PACK), [])).toMatchObject({ ok: false, verdict: 'unconfirmed', problems: [] });
  });

  it('is detected as wrong if another key of the same name signed, even a trusted one', async () => {
    const inspection = await inspectZip(new Blob([new Uint8Array(await zipOf(signPack(PAGES, FORGER)))]));
    const result = decideVerdict(inspection, [FINGERPRINT], [FORGER.vkey]);
    expect(result).toMatchObject({ verdict: 'failed', problems: [{ kind: 'signature.other-key' }] });
    expect(JSON.stringify(result)).not.toContain(fingerprintOf(FORGER.vkey));
  });

  it('does not cover a manifest that was edited to match a changed page', async () => {
    const [original, edited] = [PACK, signPack([...PAGES.slice(0, 1), [SHOP, FORGED]])].map(([manifest]) =>
      String(manifest?.[1]).split('\n\n'),
    );
    const manifest = `${edited?.[0]}\n\n${original?.[1]}`;
    expect(await problemsOf(zipOf([['MANIFEST', manifest], ...PAGES.slice(0, 1), [SHOP, FORGED]]))).toEqual([
      'signature.wrong MANIFEST',
    ]);
  });
});

describe('a pack that was tampered with', () => {
  it.each<[string, ZipEntry[], string[]]>([
    ['a page of the same size', [...without(SHOP), [SHOP, FORGED]], [`file.changed ${SHOP}`]],
    ['a missing page', without(SHOP), [`file.missing ${SHOP}`]],
    ['a missing manifest', without('MANIFEST'), ['file.missing MANIFEST']],
    ['an added verifier', [...PACK, ['verifier.html', FORGED]], ['file.added verifier.html']],
    ['a second entry of the same name', [...PACK, [SHOP, FORGED]], [`file.duplicate ${SHOP}`]],
    ['a name in another case', [...PACK, ['Index.html', FORGED]], ['file.added Index.html']],
    ['a page beside the top folder', [...inFolder('pack'), ['index.html', FORGED]], ['file.added /index.html']],
    ['a link', [...without(SHOP), [SHOP, PAGES[1]?.[1] ?? '', { mode: 0o120777 }]], [`file.changed ${SHOP}`]],
    ['a page in __MACOSX', [...PACK, ['__MACOSX/index.html', FORGED]], ['file.added __MACOSX/index.html']],
    ['a page named .DS_Store', [...PACK, ['.DS_Store', FORGED]], ['file.added .DS_Store']],
    [
      'a page behind an AppleDouble header',
      [...PACK, ['._index.html', Buffer.concat([APPLE_DOUBLE, Buffer.from(FORGED)])]],
      ['file.added ._index.html'],
    ],
  ])('fails with %s', async (_name, entries, problems) => {
    expect(await problemsOf(zipOf(entries))).toEqual(problems);
  });

  it('fails if a local header has another name than the central directory', async () => {
    expect(await problemsOf(rename(await zipOf(PACK), 'index.html', 'other.html'))).toEqual([
      'file.unreadable index.html',
    ]);
    const withFolder = await zipOf([...PACK, ['index-html/', '']]);
    expect(await problemsOf(rename(withFolder, 'index-html/', 'index2.html'))).toEqual(['zip.ambiguous']);
  });

  it('fails with a path that leaves the folder', async () => {
    const zip = await zipOf([...PACK, ['xx/.DS_Store', DS_STORE]]);
    expect(await problemsOf(rename(zip, /xx\//gu, '../'))).toEqual(['file.added ../.DS_Store']);
    expect(await problemsOf(rename(await zipOf(inFolder('xx')), /xx\//gu, '../'))).toEqual([
      'signature.wrong MANIFEST',
    ]);
  });

  it('fails with an entry that only a streaming extractor finds', async () => {
    const zip = await zipOf([...PACK, [SHOP, FORGED]]);
    const last = zip.lastIndexOf('PK\x01\x02');
    const end = zip.subarray(-22);
    for (const at of [8, 10]) end.writeUInt16LE(PACK.length, at);
    end.writeUInt32LE(last - end.readUInt32LE(16), 12);
    expect(await problemsOf(Buffer.concat([zip.subarray(0, last), end]))).toEqual(['zip.ambiguous']);
  });

  it('fails with data before or after the zip, and if it is truncated', async () => {
    const zip = await zipOf(PACK);
    const other = await zipOf([[SHOP, FORGED]]);
    expect(await problemsOf(Buffer.concat([other, zip]))).toEqual(['zip.ambiguous']);
    expect(await problemsOf(Buffer.concat([zip, Buffer.from(FORGED)]))).toEqual(['zip.ambiguous']);
    for (const size of [0, 10, zip.length >> 1, zip.length - 1])
      expect(await problemsOf(zip.subarray(0, size))).toEqual(['pack.unreadable']);
  });

  it('stops inflating an entry at its declared size', async () => {
    const bomb = Buffer.alloc(16 * 1024 * 1024);
    const zip = await zipOf([...without(SHOP), [SHOP, bomb]]);
    expect(await problemsOf(zip)).toEqual([`file.changed ${SHOP}`]);
    // The size is 8 bytes before the name in the local header, and at offset 24 in the central directory's record.
    zip.writeUInt32LE(FORGED.length, zip.indexOf(SHOP) - 8);
    zip.writeUInt32LE(FORGED.length, zip.lastIndexOf('PK\x01\x02') + 24);
    expect(await problemsOf(zip)).toEqual([`file.unreadable ${SHOP}`]);
  });
});

describe('a recompressed pack', () => {
  it('is verified with the folder and files that Finder and Explorer add, which are named', async () => {
    const added: ZipEntry[] = [
      ['Prüfung 2026/.DS_Store', DS_STORE],
      ['Prüfung 2026/desktop.ini', Buffer.from('\uFEFF\r\n[.ShellClassInfo]\r\n', 'utf16le')],
      ['__MACOSX/Prüfung 2026/._index.html', APPLE_DOUBLE],
    ];
    expect(await verify(zipOf([['Prüfung 2026/', ''], ...inFolder('Prüfung 2026'), ...added]))).toMatchObject({
      ok: true,
      ignored: ['.DS_Store', 'desktop.ini', '/__MACOSX/Prüfung 2026/._index.html'],
    });
  });

  it('is verified as zip64, without compression, and with backslashes', async () => {
    expect(await problemsOf(zipOf(PACK, { zip64: true }))).toEqual([]);
    expect(await problemsOf(zipOf(PACK.map(([path, text]) => [path, text, { compress: false }])))).toEqual([]);
    expect(await problemsOf(rename(await zipOf(PACK), /tests\/shop/gu, 'tests\\shop'))).toEqual([]);
  });
});

describe('a typed fingerprint', () => {
  const words = FINGERPRINT.split(' ');

  it.each([
    ['capitals and line breaks', ` ${words.join('\r\n').toUpperCase()}\n`],
    ['numbers and commas', words.map((word, index) => `${index + 1}. ${word}`).join(',\u00A0')],
    ['its label and a soft hyphen', `Key fingerprint: ${FINGERPRINT[0]}\u00AD${FINGERPRINT.slice(1)}`],
    ['the key instead', `${SENDER.vkey}\n`],
  ])('is read with %s', (_name, typed) => {
    expect(parseFingerprint(typed)).toEqual({ fingerprint: FINGERPRINT });
  });

  it('is rejected with a misspelt or missing word', () => {
    expect(parseFingerprint(`${FINGERPRINT}x`)).toEqual({ mistake: expect.stringContaining(`${words[11]}x`) });
    expect(parseFingerprint(words.slice(1).join(' '))).toEqual({ mistake: expect.stringContaining('has 11') });
  });
});
