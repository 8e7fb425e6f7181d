/**
 * Reads a share or key from a file, either as raw bytes or from the QR codes in an image. The content is never
 * displayed.
 */
import { readQrCodes } from '../../../read-qr.ts';
import { EngineError } from '../../../../../electron/contract/errors.ts';
import type { ShareFormat } from '../../../../../electron/contract/recovery-keys.ts';
import { ENTRY } from './entry-texts.ts';
import { gfsplitNumberOf, withGfsplitNumber } from '../../../../../electron/contract/gfsplit-name.ts';

/** Allows for a photo of a card. Shares are much smaller, and the engine enforces the limit for each scheme. */
const MAX_BYTES = 20 * 1024 * 1024;

const PICTURES: readonly (readonly number[])[] = [
  [0x89, 0x50, 0x4e, 0x47],
  [0xff, 0xd8, 0xff],
  [0x52, 0x49, 0x46, 0x46],
  [0x47, 0x49, 0x46, 0x38],
  [0x42, 0x4d],
];

/** Checks the magic bytes, because file names are unreliable. */
export function isPicture(bytes: Uint8Array): boolean {
  return PICTURES.some((magic) => magic.every((byte, at) => bytes[at] === byte));
}

/** Keys in these binary formats may happen to start with an image signature. */
const BINARY: ReadonlySet<ShareFormat> = new Set(['raw', 'pkcs12']);

/** @throws EngineError `refused` if the file is too large, or `bad` if an image has no readable QR code */
export async function readChosenShareFile(file: File, format: ShareFormat): Promise<Uint8Array<ArrayBuffer>> {
  if (file.size > MAX_BYTES) throw new EngineError('refused', ENTRY.fileTooLarge, ENTRY.fileAdvice);
  const bytes = new Uint8Array(await file.arrayBuffer());
  if (format === 'gfsplit' && gfsplitNumberOf(file.name) !== null) return withGfsplitNumber(file.name, bytes);
  if (BINARY.has(format) || !isPicture(bytes)) return bytes;
  try {
    return new TextEncoder().encode((await readQrCodes(new Blob([bytes]))).join('\n'));
  } finally {
    bytes.fill(0);
  }
}
