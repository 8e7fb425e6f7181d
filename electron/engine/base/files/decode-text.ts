/**
 * Decodes all user-supplied text. Editors and shells may add a byte order mark, save as UTF-16 (Notepad's "Unicode",
 * PowerShell's ">"), or use Windows or classic Mac line endings. All of these are normalised to text with LF line
 * endings, preserving line and column numbers. Any other encoding is rejected and named in the error, because a wrong
 * guess would silently change characters.
 *
 * Error messages never quote the text, because it may be a secret.
 */
import { isUtf8 } from 'node:buffer';
import { detectForeignContent } from './foreign-content.ts';

type TextEncoding = 'UTF-8' | 'UTF-16LE' | 'UTF-16BE';

/** A decoding error and how to fix it. Line and column are 1-based. */
export interface TextFault {
  message: string;
  fix: string;
  line: number;
  column: number;
}

export type DecodedText = { ok: true; text: string; encoding: TextEncoding } | { ok: false; fault: TextFault };

const SAVE_AS_UTF8 = 'Save the file as UTF-8 (in Notepad: Save as, Encoding: UTF-8).';

/** Decodes the content of a file. Digests must be computed over the original bytes, not the decoded text. */
export function decodeText(bytes: Uint8Array): DecodedText {
  const foreign = detectForeignContent(bytes);
  if (foreign !== null) return refuse(`This is ${foreign.what}, not plain text.`, foreign.fix);
  if (isUtf32(bytes)) return refuse('The file is encoded as UTF-32.', SAVE_AS_UTF8);
  const wide = findUtf16(bytes);
  if (wide !== null) return decodeUtf16(bytes, wide);
  const zero = bytes.indexOf(0);
  if (zero >= 0)
    return refuseAt(
      bytes,
      zero,
      'The file is not a text file: it contains NUL bytes',
      'Specify a text file. If this is meant to be one, it is corrupt: copy it again from its source.',
    );
  if (!isUtf8(bytes)) return refuseEncoding(bytes);
  return {
    ok: true,
    text: normalizeLines(new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes)),
    encoding: 'UTF-8',
  };
}

/**
 * Converts line endings to LF. Strips byte order marks at the start of any line, since concatenated files can have
 * several.
 */
export function normalizeLines(text: string): string {
  return text.replace(/\r\n?/gu, '\n').replace(/^\ufeff+/gmu, '');
}

function refuse(message: string, fix: string, line = 1, column = 1): DecodedText {
  return { ok: false, fault: { message, fix, line, column } };
}

/** Detects UTF-32 by its byte order mark, or by three zero bytes in every four. */
function isUtf32(bytes: Uint8Array): boolean {
  if (bytes.length < 4 || bytes.length % 4 !== 0) return false;
  const [a, b, c, d] = bytes;
  if ((a === 0xff && b === 0xfe && c === 0 && d === 0) || (a === 0 && b === 0 && c === 0xfe && d === 0xff)) return true;
  return (a !== 0 && b === 0 && c === 0 && d === 0) || (a === 0 && b === 0 && c === 0 && d !== 0);
}

/**
 * Detects UTF-16 by its byte order mark, or else by its zero bytes. In most scripts, spaces and line endings have a
 * zero byte, always in the same position.
 */
function findUtf16(bytes: Uint8Array): 'UTF-16LE' | 'UTF-16BE' | null {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'UTF-16LE';
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'UTF-16BE';
  if (bytes.length % 2 !== 0) return null;
  const zeros = [0, 0];
  for (let index = bytes.indexOf(0); index >= 0; index = bytes.indexOf(0, index + 1))
    zeros[index % 2] = (zeros[index % 2] ?? 0) + 1;
  const [even = 0, odd = 0] = zeros;
  if (even === odd) return null;
  // A few scattered zeros indicate corruption, not UTF-16. In Latin text, every second byte is zero.
  const most = Math.max(even, odd);
  if (most < bytes.length / 40 || Math.min(even, odd) > most / 10) return null;
  if (most < bytes.length / 4 && isUtf8(bytes) && !bytes.some(isControl)) return null;
  return odd > even ? 'UTF-16LE' : 'UTF-16BE';
}

/** UTF-8 text has no bytes below 0x20 except tabs and line endings. NUL is checked separately. */
function isControl(byte: number): boolean {
  return byte < 0x20 && byte !== 0 && byte !== 0x09 && byte !== 0x0a && byte !== 0x0d;
}

function decodeUtf16(bytes: Uint8Array, encoding: 'UTF-16LE' | 'UTF-16BE'): DecodedText {
  if (bytes.length % 2 !== 0)
    return refuse(
      'The file is encoded as UTF-16 and ends in the middle of a character.',
      'The file is truncated or has mixed encodings. Copy it again from its source.',
    );
  const little = encoding === 'UTF-16LE' ? bytes : Buffer.from(bytes).swap16();
  const text = normalizeLines(new TextDecoder('utf-16le', { ignoreBOM: true }).decode(little));
  const zero = text.indexOf('\0');
  if (zero < 0) return { ok: true, text, encoding };
  const before = text.slice(0, zero).split('\n');
  return refuse(
    'The file is not a text file: it contains NUL characters.',
    'The file is corrupt. Copy it again from its source.',
    before.length,
    (before.at(-1)?.length ?? 0) + 1,
  );
}

/** Guesses the encoding for the error message from whether non-ASCII bytes appear singly or in runs. */
function refuseEncoding(bytes: Uint8Array): DecodedText {
  const at = firstInvalidByte(bytes);
  if (at >= bytes.length - 3 && isUtf8(bytes.subarray(0, at)) && isCutOff(bytes.subarray(at)))
    return refuseAt(
      bytes,
      at,
      'The file ends in the middle of a character',
      'The file is truncated. Copy it again from its source.',
    );
  const neighbour = bytes[at + 1] ?? 0;
  return neighbour < 0x80
    ? refuseAt(bytes, at, 'The file is encoded as Windows-1252 (ANSI or Latin-1) instead of UTF-8', SAVE_AS_UTF8)
    : refuseAt(
        bytes,
        at,
        'The file uses a legacy encoding (such as Windows-1251, Shift JIS or GBK) instead of UTF-8',
        SAVE_AS_UTF8,
      );
}

function refuseAt(bytes: Uint8Array, offset: number, message: string, fix: string): DecodedText {
  const before = new TextDecoder('utf-8').decode(bytes.subarray(0, offset)).split(/\r\n?|\n/u);
  return refuse(`${message} (line ${before.length}).`, fix, before.length, (before.at(-1)?.length ?? 0) + 1);
}

/**
 * Returns the offset of the first invalid UTF-8 byte, by finding the first invalid line and skipping its valid prefix.
 */
function firstInvalidByte(bytes: Uint8Array): number {
  let start = 0;
  for (let end = bytes.indexOf(0x0a); end >= 0 && isUtf8(bytes.subarray(start, end)); end = bytes.indexOf(0x0a, start))
    start = end + 1;
  const line = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes.subarray(start));
  return start + Buffer.byteLength(line.slice(0, line.indexOf('\ufffd')));
}

/** Returns true if the bytes are a valid but incomplete UTF-8 sequence. */
function isCutOff(rest: Uint8Array): boolean {
  const [lead = 0, ...following] = rest;
  const length =
    lead >= 0xf0 && lead <= 0xf4 ? 4 : lead >= 0xe0 && lead < 0xf0 ? 3 : lead >= 0xc2 && lead < 0xe0 ? 2 : 0;
  return rest.length < length && following.every((byte) => byte >= 0x80 && byte < 0xc0);
}
