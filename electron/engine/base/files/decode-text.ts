/**
 * The one way in for text that people bring. Editors and shells save the same words in many ways: with a byte-order mark, in
 * UTF-16 (Notepad's "Unicode", PowerShell's ">"), with the line ends of Windows or of an old Mac. All of these become one
 * text whose lines end with a newline; lines and columns stay those of the file. What is saved in another encoding is refused by
 * name, since a guess would change letters without a word.
 *
 * Nothing of the text stands in a message: it may be a secret.
 */
import { isUtf8 } from 'node:buffer';
import { detectForeignContent } from './foreign-content.ts';

export type TextEncoding = 'UTF-8' | 'UTF-16LE' | 'UTF-16BE';

/** Why bytes are no text that can be read, as a sentence, and what to do about it. Line and column count from 1. */
export interface TextFault {
  message: string;
  fix: string;
  line: number;
  column: number;
}

export type DecodedText = { ok: true; text: string; encoding: TextEncoding } | { ok: false; fault: TextFault };

const SAVE_AS_UTF8 = 'Save it as UTF-8 (in Notepad: Save as, Encoding: UTF-8).';

/** The text of a file's bytes. Digests are taken over the bytes, never over this text. */
export function decodeText(bytes: Uint8Array): DecodedText {
  const foreign = detectForeignContent(bytes);
  if (foreign !== null) return refuse(`This is ${foreign.what}, not plain text.`, foreign.fix);
  if (isUtf32(bytes)) return refuse('The file is saved as UTF-32.', SAVE_AS_UTF8);
  const wide = findUtf16(bytes);
  if (wide !== null) return decodeUtf16(bytes, wide);
  const zero = bytes.indexOf(0);
  if (zero >= 0)
    return refuseAt(
      bytes,
      zero,
      'The file is not a text file: it contains NUL bytes',
      'Name a text file. If this should be a text file, it is damaged: copy it again from its source.',
    );
  if (!isUtf8(bytes)) return refuseEncoding(bytes);
  return {
    ok: true,
    text: normalizeLines(new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes)),
    encoding: 'UTF-8',
  };
}

/** One newline after each line; marks go from the start, and from the start of lines where files were joined. */
export function normalizeLines(text: string): string {
  return text.replace(/\r\n?/gu, '\n').replace(/^\ufeff+/gmu, '');
}

function refuse(message: string, fix: string, line = 1, column = 1): DecodedText {
  return { ok: false, fault: { message, fix, line, column } };
}

/** By its mark, or by three bytes of zero in each four. */
function isUtf32(bytes: Uint8Array): boolean {
  if (bytes.length < 4 || bytes.length % 4 !== 0) return false;
  const [a, b, c, d] = bytes;
  if ((a === 0xff && b === 0xfe && c === 0 && d === 0) || (a === 0 && b === 0 && c === 0xfe && d === 0xff)) return true;
  return (a !== 0 && b === 0 && c === 0 && d === 0) || (a === 0 && b === 0 && c === 0 && d !== 0);
}

/** By its mark; without one by its zeros: in most scripts spaces and line ends have one, always on the same side. */
function findUtf16(bytes: Uint8Array): 'UTF-16LE' | 'UTF-16BE' | null {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'UTF-16LE';
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'UTF-16BE';
  if (bytes.length % 2 !== 0) return null;
  const zeros = [0, 0];
  for (let index = bytes.indexOf(0); index >= 0; index = bytes.indexOf(0, index + 1))
    zeros[index % 2] = (zeros[index % 2] ?? 0) + 1;
  const [even = 0, odd = 0] = zeros;
  if (even === odd) return null;
  // A zero here and there is damage, not an encoding; in Latin letters every second byte is one.
  const most = Math.max(even, odd);
  if (most < bytes.length / 40 || Math.min(even, odd) > most / 10) return null;
  if (most < bytes.length / 4 && isUtf8(bytes) && !bytes.some(isControl)) return null;
  return odd > even ? 'UTF-16LE' : 'UTF-16BE';
}

/** Of the bytes below the space UTF-8 has none but tabs and line ends; the zero is judged by itself. */
function isControl(byte: number): boolean {
  return byte < 0x20 && byte !== 0 && byte !== 0x09 && byte !== 0x0a && byte !== 0x0d;
}

function decodeUtf16(bytes: Uint8Array, encoding: 'UTF-16LE' | 'UTF-16BE'): DecodedText {
  if (bytes.length % 2 !== 0)
    return refuse(
      'The file is saved as UTF-16 and ends in the middle of a character.',
      'The file is incomplete or mixed with another encoding. Copy it again from its source.',
    );
  const little = encoding === 'UTF-16LE' ? bytes : Buffer.from(bytes).swap16();
  const text = normalizeLines(new TextDecoder('utf-16le', { ignoreBOM: true }).decode(little));
  const zero = text.indexOf('\0');
  if (zero < 0) return { ok: true, text, encoding };
  const before = text.slice(0, zero).split('\n');
  return refuse(
    'The file is not a text file: it contains NUL characters.',
    'The file is damaged. Copy it again from its source.',
    before.length,
    (before.at(-1)?.length ?? 0) + 1,
  );
}

/** Names the encoding by how its letters stand: alone among ASCII, or in words of their own. */
function refuseEncoding(bytes: Uint8Array): DecodedText {
  const at = firstForeignByte(bytes);
  if (at >= bytes.length - 3 && isUtf8(bytes.subarray(0, at)) && isCutOff(bytes.subarray(at)))
    return refuseAt(
      bytes,
      at,
      'The file ends in the middle of a character',
      'The file is incomplete. Copy it again from its source.',
    );
  const neighbour = bytes[at + 1] ?? 0;
  return neighbour < 0x80
    ? refuseAt(bytes, at, 'The file is saved as Windows-1252 (also called ANSI or Latin-1), not as UTF-8', SAVE_AS_UTF8)
    : refuseAt(
        bytes,
        at,
        'The file is not saved as UTF-8 but in an older encoding of its language (such as Windows-1251, Shift JIS or GBK)',
        SAVE_AS_UTF8,
      );
}

function refuseAt(bytes: Uint8Array, offset: number, message: string, fix: string): DecodedText {
  const before = new TextDecoder('utf-8').decode(bytes.subarray(0, offset)).split(/\r\n?|\n/u);
  return refuse(`${message}: see line ${before.length}.`, fix, before.length, (before.at(-1)?.length ?? 0) + 1);
}

/** Where the bytes stop being UTF-8: in the first line that is none, behind what could be read of it. */
function firstForeignByte(bytes: Uint8Array): number {
  let start = 0;
  for (let end = bytes.indexOf(0x0a); end >= 0 && isUtf8(bytes.subarray(start, end)); end = bytes.indexOf(0x0a, start))
    start = end + 1;
  const line = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes.subarray(start));
  return start + Buffer.byteLength(line.slice(0, line.indexOf('\ufffd')));
}

/** A character that begins well and whose last bytes are missing. */
function isCutOff(rest: Uint8Array): boolean {
  const [lead = 0, ...following] = rest;
  const length =
    lead >= 0xf0 && lead <= 0xf4 ? 4 : lead >= 0xe0 && lead < 0xf0 ? 3 : lead >= 0xc2 && lead < 0xe0 ? 2 : 0;
  return rest.length < length && following.every((byte) => byte >= 0x80 && byte < 0xc0);
}
