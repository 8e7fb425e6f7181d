import { readFileSync } from 'node:fs';
import { crc32, deflateSync } from 'node:zlib';
import { PNG } from 'pngjs';
import { describe, expect, it } from 'vitest';
import { readPng } from '../../../../electron/engine/audit-log/witnesses/read-png.ts';
import { readPrintedCheckpoint } from '../../../../electron/engine/audit-log/witnesses/read-paper.ts';

const NOTE =
  'device/kit-03\n83\nBMnywiH2NRbW3bxx/7WU532w0YekgFw9z23YDPOaPoo=\n\n\u2014 device/kit-03 v0/WG6K3GbYr4XrPdvO8t24rHK/i9DrtCahPaMDmty1PYa05iaf5qqq1ExPxTywzKVv37JazqlV50N7Rto2GUfjYigE=\n';

/** Returns that note's QR code as saved by pnmtopng in the given PNG variant. */
const scan = (kind: string): Buffer => readFileSync(new URL(`../../../fixtures/scans/${kind}.png`, import.meta.url));

function chunk(type: string, data: Buffer): Buffer {
  const whole = Buffer.concat([Buffer.alloc(4), Buffer.from(type), data, Buffer.alloc(4)]);
  whole.writeUInt32BE(data.length);
  whole.writeUInt32BE(crc32(whole.subarray(4, -4)), whole.length - 4);
  return whole;
}

/** Builds the header of a square, greyscale, interlaced image. */
function header(side: number): Buffer {
  const data = Buffer.of(0, 0, 0, 0, 0, 0, 0, 0, 8, 0, 0, 0, 1);
  for (const at of [0, 4]) data.writeUInt32BE(side, at);
  return chunk('IHDR', data);
}

function png(headers: Buffer[], rows: Buffer): Buffer {
  const start = scan('grey').subarray(0, 8);
  return Buffer.concat([start, ...headers, chunk('IDAT', deflateSync(rows)), chunk('IEND', Buffer.alloc(0))]);
}

describe('an external checkpoint file', () => {
  it.each(['grey', 'rgb', 'palette', 'grey-alpha', 'rgba', '1-bit', '16-bit', 'interlaced'])(
    'is read from an image of its QR code in %s',
    (kind) => {
      expect(readPrintedCheckpoint(scan(kind))).toBe(NOTE);
    },
  );

  it('is read from a picture to which a program added bytes', () => {
    expect(readPrintedCheckpoint(Buffer.concat([scan('grey'), Buffer.from('trailer')]))).toBe(NOTE);
  });

  it('is read verbatim from a signed note or a line of words', () => {
    expect(readPrintedCheckpoint(Buffer.from(NOTE))).toBe(NOTE);
  });

  it.each([
    ['a picture without a code', () => PNG.sync.write(new PNG({ width: 160, height: 160 })), 'No readable QR code'],
    ['a JPEG', () => Buffer.from([0xff, 0xd8, 0xff, 0xe0]), 'JPEG'],
    ['half a PNG', () => scan('grey').subarray(0, 300), 'is corrupt'],
    ['bytes', () => Buffer.from([0xc3, 0x28]), 'not a text file or a PNG image'],
    ['a long text', () => Buffer.alloc(70_000, 0x61), 'too large to be a checkpoint'],
  ])('is not read from %s', (_what, bytes, words) => {
    expect(() => readPrintedCheckpoint(bytes())).toThrow(
      expect.objectContaining({ code: 'refused', message: expect.stringContaining(words) }),
    );
  });

  it('is not decoded above the pixel limit, even if a second header declares the size', () => {
    for (const headers of [[header(60_000)], [header(1), header(60_000)]])
      expect(() => readPng(png(headers, Buffer.alloc(2)))).toThrow('too large');
  });

  it('is not decompressed beyond its declared size', () => {
    expect(readPng(png([header(1)], Buffer.alloc(2))).width).toBe(1);
    expect(() => readPng(png([header(1)], Buffer.alloc(1_000_000)))).toThrow(
      expect.objectContaining({ code: 'refused', cause: expect.objectContaining({ code: 'ERR_BUFFER_TOO_LARGE' }) }),
    );
  });
});
