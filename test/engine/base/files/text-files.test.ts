import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { decodeText } from '../../../../electron/engine/base/files/decode-text.ts';
import { normalizeCharacters } from '../../../../electron/engine/base/files/plain-characters.ts';
import { readTextFile } from '../../../../electron/engine/base/files/read-text-file.ts';

const WORDS = 'name: Zoë\nphone: "0711 25"\n';
const wide = (text: string): Buffer => Buffer.from(text, 'utf16le');

describe('text in various encodings', () => {
  it.each([
    ['as it is', Buffer.from(WORDS), 'UTF-8'],
    ['with a byte-order mark', Buffer.from(`\ufeff${WORDS}`), 'UTF-8'],
    ['joined from two files with marks', Buffer.from(`\ufeff${WORDS.replace('\n', '\n\ufeff')}`), 'UTF-8'],
    ['with the line ends of Windows', Buffer.from(WORDS.replaceAll('\n', '\r\n')), 'UTF-8'],
    ['with the line ends of an old Mac', Buffer.from(WORDS.replaceAll('\n', '\r')), 'UTF-8'],
    ['in UTF-16 with a mark', wide(`\ufeff${WORDS.replaceAll('\n', '\r\n')}`), 'UTF-16LE'],
    ['in UTF-16 without a mark', wide(WORDS), 'UTF-16LE'],
    ['in UTF-16, large end first', wide(`\ufeff${WORDS}`).swap16(), 'UTF-16BE'],
    ['in UTF-16, large end first, without a mark', wide(WORDS).swap16(), 'UTF-16BE'],
  ])('is read %s', (_, bytes, encoding) => {
    const before = Buffer.from(bytes);
    expect(decodeText(bytes)).toEqual({ ok: true, text: WORDS, encoding });
    expect(before.equals(bytes)).toBe(true);
  });

  it.each([
    ['Latin-1', Buffer.from(WORDS, 'latin1'), /Windows-1252.*Latin-1.*line 1/u, { line: 1, column: 9 }],
    [
      'an older encoding of one language',
      Buffer.concat([Buffer.from('a: é\nb: '), Buffer.from([0xcf, 0xf0, 0xe8])]),
      /Windows-1251.*line 2/u,
      { line: 2, column: 4 },
    ],
    ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), /UTF-32/u, { line: 1, column: 1 }],
    [
      'half a character at its end',
      Buffer.from('ab\nZo\u00eb').subarray(0, -1),
      /ends in the middle/u,
      { line: 2, column: 3 },
    ],
    ['a zero in its midst', Buffer.from(`${WORDS}${WORDS}b\0${WORDS}`), /NUL.*line 5/u, { line: 5, column: 2 }],
    ['a letter for Word', Buffer.from('PK\u0003\u0004rest'), /office document/u, { line: 1, column: 1 }],
    [
      'bzip2',
      Buffer.from('QlpoOTFBWSZTWcso0y0AAACBgAIABEAgACGYGYMsLuSKcKEhllGmWg==', 'base64'),
      /bzip2-compressed/u,
      { line: 1, column: 1 },
    ],
    ['a dump', Buffer.from('PGDMP\u0001rest'), /PostgreSQL dump/u, { line: 1, column: 1 }],
  ])('is rejected with the name of its format: %s', (_, bytes, message, place) => {
    const decoded = decodeText(bytes);
    expect(decoded).toMatchObject({ ok: false, fault: place });
    expect(decoded.ok ? '' : decoded.fault.message).toMatch(message);
  });

  it('has no-break spaces normalised and invisible characters removed from numbers', () => {
    expect(normalizeCharacters('\ufeff0711\u00a025\u00ad7\u200b1')).toBe('0711 2571');
  });
});

describe('a text file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'text-files-'));
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  it('returns its raw bytes along with its text', () => {
    const path = join(folder, 'a.yaml');
    const bytes = Buffer.from(`\ufeff${WORDS}`);
    writeFileSync(path, bytes);
    const read = readTextFile(path, { largest: 1024 });
    expect([read.text, Buffer.from(read.bytes).equals(bytes)]).toEqual([WORDS, true]);
    expect(() => readTextFile(path, { largest: 8 })).toThrow(/too large/u);
    expect(() => readTextFile(folder, { largest: 8 })).toThrow(/is a folder/u);
    expect(() => readTextFile(join(folder, 'b.yaml'), { largest: 8 })).toThrow(/File not found/u);
  });

  it.runIf(process.platform === 'linux')('is read to the end if it reports no size', () => {
    expect(readTextFile('/proc/self/status', { largest: 64 * 1024 }).text).toMatch(/^Name:/u);
  });
});

it.each(['BZh91AYq0c3RhaXI=', 'PGDMPq0c3RhaXI='])('base64 that begins like another format is text: %s', (text) => {
  expect(decodeText(Buffer.from(text))).toMatchObject({ ok: true, text });
});
