/** The pixels of a scan or a screenshot. The library unpacks whatever it is given, so the sizes are checked before. */
import { inflateSync } from 'node:zlib';
import { PNG } from 'pngjs';
import { EngineError } from '../../../contract/errors.ts';

const SIGNATURE = Buffer.from('89504e470d0a1a0a', 'hex');
/** More is a way to fill the memory, not a code on a paper. */
const MAX_PIXELS = 64_000_000;
/** Four samples of 16 bits, and at most one byte for the filter of a row. */
const MAX_BYTES_PER_PIXEL = 9;

export function isPng(bytes: Uint8Array): boolean {
  return SIGNATURE.equals(bytes.subarray(0, SIGNATURE.length));
}

/** @returns RGBA. EngineError `refused` for a picture that is damaged or too large */
export function readPng(bytes: Uint8Array): { width: number; height: number; data: Uint8Array } {
  try {
    const picture = PNG.sync.read(checkSizes(Buffer.from(bytes)));
    putOnWhite(picture.data);
    return picture;
  } catch (cause) {
    if (cause instanceof EngineError) throw cause;
    throw new EngineError('refused', 'The picture is damaged.', { hint: 'Take or copy the picture again.', cause });
  }
}

/** @returns the file without what follows its last chunk, which the library would refuse */
function checkSizes(file: Buffer): Buffer {
  const packed: Buffer[] = [];
  let [pixels, at, type] = [0, SIGNATURE.length, ''];
  while (type !== 'IEND') {
    type = file.toString('latin1', at + 4, at + 8);
    const data = file.subarray(at + 8, at + 8 + file.readUInt32BE(at));
    if (type === 'IDAT') packed.push(data);
    if (type === 'IHDR') pixels = data.readUInt32BE(0) * data.readUInt32BE(4);
    at += data.length + 12;
  }
  if (pixels === 0 || pixels > MAX_PIXELS)
    throw new EngineError('refused', 'The picture is empty or too large.', { hint: 'Crop it to the QR code.' });
  inflateSync(Buffer.concat(packed), { maxOutputLength: pixels * MAX_BYTES_PER_PIXEL });
  return file.subarray(0, at);
}

/** What is see-through lies on white paper. */
function putOnWhite(rgba: Buffer): void {
  for (let at = 0; at < rgba.length; at += 4) {
    const alpha = rgba.readUInt8(at + 3);
    if (alpha === 255) continue;
    for (let colour = at; colour < at + 3; colour += 1)
      rgba[colour] = 255 - Math.round(((255 - rgba.readUInt8(colour)) * alpha) / 255);
    rgba[at + 3] = 255;
  }
}
