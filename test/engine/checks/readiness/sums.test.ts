/** Tests the checksum formats written by the tools of three operating systems, using one small file. */
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { makeBench, type Bench } from '../../../support/probe.ts';
import { TEXTS } from '../../../support/texts.ts';

const CONTENT = 'lantern oil\n';
const digest = (algorithm: string, text = CONTENT): string => createHash(algorithm).update(text).digest('hex');
const sha256 = digest('sha256');
const upper = sha256.toUpperCase();
const grouped = (text: string, size: number): string[] => text.match(new RegExp(`.{1,${size}}`, 'gu')) ?? [];

let bench: Bench;
const judge = async (sums: string | Buffer, name = 'sums'): Promise<string> => {
  writeFileSync(join(bench.folder, name), sums);
  const { outcome, summary } = await bench.probe({ kind: 'file', path: 'store/oil.img', sums: name });
  return `${outcome}: ${summary}`;
};
beforeEach(() => {
  bench = makeBench();
  mkdirSync(join(bench.folder, 'store'));
  writeFileSync(join(bench.folder, 'store/oil.img'), CONTENT);
});
afterEach(() => bench.remove());

const FORMS: [string, string | Buffer][] = [
  ['sha256sum', `${sha256}  store/oil.img\n`],
  ['sha256sum -b', `${sha256} *oil.img\n`],
  ['sha256sum < FILE', `${sha256}  -\n`],
  [
    'sha256sum of an absolute path elsewhere',
    `${sha256}  /srv/nightly/store/oil.img\n${digest('sha256', 'other')}  /srv/nightly/oil.img\n`,
  ],
  ['a digest alone', `${upper}\n`],
  ['FreeBSD', `SHA256 (store/oil.img) = ${sha256}\n`],
  ['OpenSSL 1.0', `(stdin)= ${sha256}\n`],
  ['OpenSSL 1.1', `SHA256(oil.img)= ${sha256}\n`],
  ['OpenSSL 3', `SHA2-256(oil.img)= ${sha256}\n`],
  ['OpenSSL with colons', `SHA2-256(oil.img)= ${grouped(sha256, 2).join(':')}\n`],
  ['SHA-512 by OpenSSL 3', `SHA2-512(oil.img)= ${digest('sha512')}\n`],
  ['b2sum', `${digest('blake2b512')}  oil.img\n`],
  ['GnuPG', `oil.img: ${grouped(upper, 8).slice(0, 6).join(' ')}\n         ${grouped(upper, 8).slice(6).join(' ')}\n`],
  [
    'certutil',
    `SHA256 hash of E:\\My Store\\oil.img:\r\n${sha256}\r\nCertUtil: -hashfile command completed successfully.\r\n`,
  ],
  [
    'certutil of Windows 7 in German',
    `SHA256-Hash der Datei oil.img:\r\n${grouped(sha256, 2).join(' ')}\r\nCertUtil: -hashfile-Befehl wurde erfolgreich ausgeführt.\r\n`,
  ],
  [
    'PowerShell, table',
    `\r\nAlgorithm       Hash                 Path\r\n---------       ----                 ----\r\nSHA256          ${upper}       E:\\My Store\\oil.img\r\n\r\n`,
  ],
  [
    'PowerShell, list in UTF-16',
    Buffer.from(
      `\ufeff\r\nAlgorithm : SHA256\r\nHash      : ${upper}\r\nPath      : E:\\My\r\n             Store\\oil.img\r\n\r\n`,
      'utf16le',
    ),
  ],
  ['PowerShell, CSV', `"Algorithm","Hash","Path"\r\n"SHA256","${upper}","E:\\oil.img"\r\n`],
  ['a path of Windows after a byte-order mark', `\ufeff${sha256}  .\\store\\oil.img\r\n`],
  [
    'a message signed by GnuPG',
    `-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA512\n\n# oil.img: 12 bytes\n${sha256}  oil.img\n-----BEGIN PGP SIGNATURE-----\n\niQ\n-----END PGP SIGNATURE-----\n`,
  ],
  ['sha256sum before the file was renamed', `${digest('sha256', 'other')}  wick.img\n${sha256}  oil-2026.img\n`],
  ['a line for each night', `${digest('sha256', 'yesterday')}  store/oil.img\n${sha256}  store/oil.img\n`],
];

describe('a checksum file', () => {
  it('matches a name padded with spaces, and a name that ends in a space', async () => {
    writeFileSync(join(bench.folder, 'store/wick.img '), CONTENT);
    writeFileSync(join(bench.folder, 'sums'), `${sha256}   store/oil.img \t\n${sha256}  store/wick.img \n`);
    expect(await bench.probe({ kind: 'dir', path: 'store', sums: 'sums' })).toMatchObject({
      outcome: 'pass',
      evidence: { checked: 2 },
    });
  });

  it.each(FORMS)('is parsed as written by %s, and detects a changed file', async (_name, sums) => {
    expect(await judge(sums)).toBe('pass: oil.img exists: 12 bytes, checksum matches.');
    writeFileSync(join(bench.folder, 'store/oil.img'), CONTENT.replace('l', 'L'));
    expect(await judge(sums)).toMatch(
      /^fail: (?:oil\.img is corrupt or was modified|sums has no checksum for oil\.img)/u,
    );
  });

  it('reports the limits of a weak checksum', async () => {
    expect(await judge(`${digest('md5')}  oil.img\n`)).toMatch(/^warn: .* MD5 detects corruption but not tampering/u);
    expect(await judge(`SHA1(oil.img)= ${digest('sha1')}\n`)).toMatch(
      /^warn: .* SHA-1 detects corruption but not tampering/u,
    );
    expect(await judge(`${digest('md5', 'other')}  oil.img\n`)).toMatch(/^fail: /u);
    expect(await judge(`${digest('md5')}  oil.img\n${sha256}  oil.img\n`)).toMatch(/^pass: /u);
  });

  it('that is unusable is never blamed on the checked file', async () => {
    for (const sums of [
      `SM3(oil.img)= ${sha256}\n`,
      `${digest('sha256', 'one')}\n${digest('sha256', 'other')}\n`,
      `${digest('sha256', 'one')}  a/oil.img\n${digest('sha256', 'other')}  b/oil.img\n`,
      `${sha256.slice(1)}  oil.img\n`,
    ])
      expect(await judge(sums)).toMatch(/^unknown: /u);
    expect(await judge(`${sha256}  oil.img\n`, 'oil.b3')).toMatch(/^unknown: .*BLAKE3/u);
  });

  it('is not satisfied by the content of another file that it lists', async () => {
    mkdirSync(join(bench.folder, 'lists'));
    const sums = `${digest('sha256', 'today')}  /srv/oil.img\n${sha256}  /srv/oil-of-yesterday.img\n`;
    expect(await judge(sums, 'lists/sums')).toMatch(/^fail: oil\.img is corrupt or was modified/u);
  });

  it('for a folder still matches after the folder is moved from Windows', async () => {
    writeFileSync(join(bench.folder, 'store/wick.img'), 'wick');
    const sums = (wick: string): void =>
      writeFileSync(
        join(bench.folder, 'store/sums'),
        `${sha256} *E:\\lamps\\oil.img\r\n${wick} *E:\\lamps\\wick.img\r\n`,
      );
    sums(digest('sha256', 'wick'));
    expect(await bench.probe({ kind: 'dir', path: 'store', sums: 'store/sums' })).toMatchObject({
      outcome: 'pass',
      evidence: { checked: 2 },
    });
    sums(digest('sha256', 'candle'));
    expect((await bench.probe({ kind: 'dir', path: 'store', sums: 'store/sums' })).summary).toContain(
      `wick.img ${TEXTS.damaged}`,
    );
  });
});
