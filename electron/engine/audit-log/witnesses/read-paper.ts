/** Extracts the checkpoint text from an externally stored file: a signed note, a line of words or a QR code image. */
import decodeQR from 'qr/decode.js';
import { EngineError } from '../../../contract/errors.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { isPng, readPng } from './read-png.ts';

/** @throws EngineError `refused` if the file is not text or PNG, or if the image contains no QR code */
export function readPrintedCheckpoint(bytes: Uint8Array): string {
  if (isPng(bytes)) return readQrCode(bytes);
  if (bytes[0] === 0xff && bytes[1] === 0xd8)
    throw new EngineError('refused', 'JPEG images are not supported on the command line.', {
      hint: 'Convert the image to PNG, or open it in the window under Reports.',
    });
  if (bytes.length > SIZE_LIMITS.short)
    throw new EngineError('refused', 'The file is too large to be a checkpoint.', {
      hint: 'Use the output of "blackstart audit-log checkpoint", or an image of its QR code.',
    });
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch (cause) {
    throw new EngineError('refused', 'The file is not a text file or a PNG image.', {
      hint: 'Use the output of "blackstart audit-log checkpoint", or a PNG image of its QR code.',
      cause,
    });
  }
}

export function readQrCode(bytes: Uint8Array): string {
  const pixels = readPng(bytes);
  try {
    return decodeQR(pixels);
  } catch (cause) {
    throw new EngineError('refused', 'No readable QR code was found in the image.', {
      hint: 'Take the photo from directly above. Include the entire code and a white margin around it.',
      cause,
    });
  }
}
