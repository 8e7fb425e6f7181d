/** Messages for binary input where text was expected. The usual advice to save the file as UTF-8 would corrupt it. */
import { gfsplitNumberOf } from '../../../contract/gfsplit-name.ts';
import { decodeText } from '../../base/files/decode-text.ts';
import { encryptedFileFault } from './sealed-share.ts';

export const GFSPLIT_SHARE =
  'the name and binary content suggest a gfsplit share: use the unmodified files with the gfsplit scheme';
export const BINARY_DATA =
  'the input is binary data, so do not save it with a text editor. Use the gfsplit scheme for gfsplit shares, or the raw format for a binary key';

/**
 * In random data, half of the bytes are above 127 and a tenth are control characters. Text in a legacy encoding has few
 * high bytes and no control characters.
 */
export function isBinary(bytes: Uint8Array): boolean {
  const decoded = decodeText(bytes);
  if (decoded.ok && !/[^\P{Cc}\t\n]/u.test(decoded.text)) return false;
  const unusual = bytes.filter((byte) => byte > 0x7e || (byte > 0 && byte < 0x20 && byte !== 0x0a && byte !== 0x0d));
  return bytes.length >= 8 && unusual.length > bytes.length / 4;
}

export function isGfsplitShare(name: string, bytes: Uint8Array): boolean {
  const file = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return gfsplitNumberOf(name) !== null && isBinary(bytes) && encryptedFileFault(file) === null;
}
