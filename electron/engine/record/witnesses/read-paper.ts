/** Extracts the checkpoint text from an externally stored file: a signed note, a line of words or a QR code image. */
import decodeQR from 'qr/decode.js';
import { EngineError } from '../../../contract/errors.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { isPng, readPng } from './read-png.ts';

/** @throws EngineError `refused` if the file is not text or PNG, or if the image contains no QR code */
export function readPrintedCheckpoint(bytes: Uint8Array): string {
  if (isPng(bytes)) return readQrCode(bytes);
  if (bytes[0] === 0xff && bytes[1] === 0xd8)
    throw new EngineError('refused', 'The command line cannot read JPEG pictures.', {
      hint: 'Save it as PNG, or open it in the window under Record.',
    });
  if (bytes.length > SIZE_LIMITS.short)
    throw new EngineError('refused', 'The file is not a checkpoint: it is too long.', {
      hint: 'Use the file that "blackstart record checkpoint" prints, or a picture of its QR code.',
    });
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch (cause) {
    throw new EngineError('refused', 'The file is not a text and not a PNG picture.', {
      hint: 'Use the file that "blackstart record checkpoint" prints, or a PNG picture of its QR code.',
      cause,
    });
  }
}

export function readQrCode(bytes: Uint8Array): string {
  const pixels = readPng(bytes);
  try {
    return decodeQR(pixels);
  } catch (cause) {
    throw new EngineError('refused', 'No readable QR code was found in the picture.', {
      hint: 'Take the photo straight from above, with the whole code and some white space around it.',
      cause,
    });
  }
}
