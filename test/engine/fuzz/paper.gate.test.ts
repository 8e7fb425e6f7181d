// @needs paperkey
import { hash } from 'node:crypto';
import { afterAll, describe, expect, it } from 'vitest';
import { EngineError } from '../../../electron/contract/errors.ts';
import { checkGroupOf, KEY_LINE_DIGITS, SHARE_LINE_DIGITS } from '../../../electron/contract/sheet-lines.ts';
import { openBorgKey } from '../../../electron/engine/keys/key/borg-key.ts';
import { restorePaperkey } from '../../../electron/engine/keys/key/paperkey.ts';
import { isShareFault } from '../../../electron/engine/keys/share/share.ts';
import { inPieces, readKitFingerprint, readSheet } from '../../../electron/engine/keys/sheet/read-sheet.ts';
import { readPng } from '../../../electron/engine/audit-log/witnesses/read-png.ts';
import { damaged, fuzz, readSample, STRAY_VALUE } from '../../support/fuzz.ts';
import { makeBench } from '../../support/probe.ts';

const bench = makeBench();
afterAll(() => bench.remove());

const TYPOS = [...'0123afOlWK:-#/|', '00'];

function expectComplaint(words: string): void {
  expect(words).not.toMatch(STRAY_VALUE);
  expect(words, 'it quotes the paper').not.toMatch(/(?:[\da-f] ?){12}/iu);
}

describe('a mistyped recovery key gives the same key, or is rejected without being echoed', () => {
  it('Borg', () => {
    const sample = readSample('borg-paper.txt');
    const sound = openBorgKey(sample);
    expect(sound).toMatchObject({ authentic: true });
    return fuzz(damaged(sample, TYPOS), { rounds: 100 }, (bytes) => {
      const key = openBorgKey(bytes);
      // The repository ID is only protected by a one-byte checksum.
      if (typeof key === 'string') expectComplaint(key);
      else expect(sound).toHaveProperty('material', key.material);
    });
  });

  it('paperkey', () => {
    const given = {
      passphrase: null,
      publicKey: readSample('paperkey-public.gpg'),
      programs: process.env['PATH'] ?? '',
    };
    const sample = Buffer.from(readSample('paperkey.txt').toString().replace(/\n#.*/gu, ''));
    const sound = restorePaperkey({ ...given, bytes: sample }, bench.folder);
    expect(sound).toBeInstanceOf(Buffer);
    return fuzz(damaged(sample, TYPOS), { rounds: 40 }, (bytes) => {
      const key = restorePaperkey({ ...given, bytes }, bench.folder);
      if (typeof key === 'string') expectComplaint(key);
      else expect(key).toEqual(sound);
    });
  });
});

it('a corrupt QR code gives twelve words or no fingerprint', () => {
  const sample = Buffer.from(`2-${hash('sha256', 'share')}\nKIT-SIGNER:${hash('sha256', 'signer').slice(0, 33)}`);
  return fuzz(damaged(sample, TYPOS), { rounds: 100 }, (bytes) => {
    expect(readKitFingerprint(bytes) ?? '').toMatch(/^(?:(?:[a-z]+ ){11}[a-z]+)?$/u);
  });
});

it('a typed sheet with typos gives only lines that were printed', () => {
  const share = inPieces(hash('sha256', 'share'), SHARE_LINE_DIGITS);
  const wrapped = inPieces(hash('sha512', 'key'), KEY_LINE_DIGITS);
  const type = (prefix: string, lines: string[]): string[] =>
    lines.map((line, at) => `${prefix}${at + 1} ${inPieces(line, 4).join(' ')} ${checkGroupOf(line)}`);
  const sample = Buffer.from(['Share number 2', ...type('', share), ...type('W', wrapped)].join('\n'));
  expect(readSheet(sample)).toMatchObject({ share: `2-${share.join('')}` });
  // The check groups do not cover the sheet and line numbers. The fingerprint in the register covers those.
  const printed = new RegExp(String.raw`^(?:\d+-)?(?:${[...share, ...wrapped].join('|')})*$`, 'u');
  return fuzz(damaged(sample, TYPOS), { rounds: 100 }, (bytes) => {
    const sheet = readSheet(bytes);
    if (sheet === null) return;
    if (isShareFault(sheet)) return expectComplaint(sheet.detail);
    for (const digits of [sheet.share, sheet.wrapped?.toString('hex'), sheet.key?.toString('hex')])
      expect(digits ?? '').toMatch(printed);
  });
});

it('a corrupt scan gives the same image, or is rejected', () => {
  const sample = readSample('../scans/1-bit.png');
  const sound = hash('sha256', readPng(sample).data);
  return fuzz(damaged(sample), { rounds: 40, refusals: [EngineError] }, (bytes) =>
    expect(hash('sha256', readPng(bytes).data)).toBe(sound),
  );
});
