/** Decodes a PNG scan or screenshot. The library has no size limits, so the sizes are checked first. */
import { inflateSync } from 'node:zlib';
import { PNG } from 'pngjs';
import { EngineError } from '../../../contract/errors.ts';

const SIGNATURE = Buffer.from('89504e470d0a1a0a', 'hex');
/** No real scan is larger. The limit prevents memory exhaustion. */
const MAX_PIXELS = 64_000_000;
/** Four 16-bit samples, plus at most one filter byte per row. */
const MAX_BYTES_PER_PIXEL = 9;

export function isPng(bytes: Uint8Array): boolean {
  return SIGNATURE.equals(bytes.subarray(0, SIGNATURE.length));
}

/**
 * @returns RGBA pixels
 * @throws EngineError `refused` if the image is corrupt or too large
 */
export function readPng(bytes: Uint8Array): { width: number; height: number; data: Uint8Array } {
  try {
    const picture = PNG.sync.read(checkSizes(Buffer.from(bytes)));
    putOnWhite(picture.data);
    return picture;
  } catch (cause) {
    if (cause instanceof EngineError) throw cause;
    throw new EngineError('refused', 'The image is corrupt.', {
      hint: 'Take the photo again, or copy the file again.',
      cause,
    });
  }
}

/** Returns the file without any data after the last chunk, which the library would reject. */
function checkSizes(file: Buffer): Buffer {
  const packed: Buffer[] = [];
  let pixels = 0;
  let at = SIGNATURE.length;
  let type = '';
  while (type !== 'IEND') {
    type = file.toString('latin1', at + 4, at + 8);
    const data = file.subarray(at + 8, at + 8 + file.readUInt32BE(at));
    if (type === 'IDAT') packed.push(data);
    if (type === 'IHDR') pixels = data.readUInt32BE(0) * data.readUInt32BE(4);
    at += data.length + 12;
  }
  if (pixels === 0 || pixels > MAX_PIXELS)
    throw new EngineError('refused', 'The image is empty or too large.', { hint: 'Crop it to the QR code.' });
  inflateSync(Buffer.concat(packed), { maxOutputLength: pixels * MAX_BYTES_PER_PIXEL });
  return file.subarray(0, at);
}

/** Composites transparent pixels onto a white background. */
function putOnWhite(rgba: Buffer): void {
  for (let at = 0; at < rgba.length; at += 4) {
    const alpha = rgba.readUInt8(at + 3);
    if (alpha === 255) continue;
    for (let colour = at; colour < at + 3; colour += 1)
      rgba[colour] = 255 - Math.round(((255 - rgba.readUInt8(colour)) * alpha) / 255);
    rgba[at + 3] = 255;
  }
}
