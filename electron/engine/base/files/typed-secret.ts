/**
 * Passphrases and keys that are text: what went in out of a file opens again when it is typed. Editors and shells add a byte-order
 * mark, save as UTF-16 and end with a new line; keyboards give one letter in several forms. None of it is part of the secret.
 */
import { EngineError } from '../../../contract/errors.ts';
import { findBadCharacter } from './characters.ts';
import { decodeText } from './decode-text.ts';
import { removeFinalNewline } from './final-newline.ts';

/** What a person would type to give the same. EngineError `refused` for bytes that nobody can type. @param what "The new passphrase" */
export function normalizePassphrase(bytes: Uint8Array, what: string): Buffer {
  const decoded = decodeText(bytes);
  if (!decoded.ok)
    throw new EngineError('refused', `${what} cannot be typed again as it is saved. ${decoded.fault.message}`, {
      hint: decoded.fault.fix,
    });
  const text = endless(decoded.text).toString('utf8').trimEnd(); // blanks at its end are seen by nobody
  const why = text.includes('\n')
    ? 'it has several lines'
    : findBadCharacter(text, ['control']) === null
      ? null
      : 'it holds a control character';
  if (why === null) return Buffer.from(text, 'utf8');
  throw new EngineError('refused', `${what} cannot be typed again: ${why}.`, {
    hint: 'Write it on one line, in letters, digits and signs.',
  });
}

/**
 * Everything that may have been sealed with when this passphrase was given, the likeliest first: as it is typed, then as the bytes are,
 * since other programs, and Blackstart before it knew better, took them so.
 * @param form the normal form in which the one who seals takes it; null for programs that take it as it comes
 */
export function passphraseSpellings(bytes: Uint8Array, form: 'NFC' | 'NFKC' | null): Buffer[] {
  const decoded = decodeText(bytes);
  const typed = decoded.ok ? endless(decoded.text) : fromOldWindows(bytes);
  const forms = typed === null || form !== null ? [] : [normal(typed, 'NFC'), normal(typed, 'NFD')];
  const all = [
    ...(typed === null ? [] : [typed]),
    ...forms,
    Buffer.from(removeFinalNewline(bytes)),
    Buffer.from(bytes),
    ...(typed === null || typed.toString('utf8').trimEnd() === ''
      ? []
      : [Buffer.from(typed.toString('utf8').trimEnd())]),
  ].map((one) => (form === null ? one : normal(one, form)));
  return all.filter((one, at) => all.findIndex((other) => other.equals(one)) === at);
}

/** A secret out of a file that may also hold bytes which are no text. */
export function normalizeSecret(bytes: Uint8Array): Uint8Array {
  return removeFinalNewline(toPlainUtf8(bytes));
}

/** Text in UTF-8 without a byte-order mark. Bytes that are not plainly text, and text that is so already, come back as they are. */
export function toPlainUtf8(bytes: Uint8Array): Buffer {
  const same = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  if (bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf) return same.subarray(3);
  const decoded = decodeText(bytes);
  const isWide =
    decoded.ok && decoded.encoding !== 'UTF-8' && isPlainText(decoded.text, bytes[0] === 0xff || bytes[0] === 0xfe);
  return isWide ? Buffer.from(decoded.text, 'utf8') : same;
}

/** A text is written in one script, beside Latin letters; random bytes read as UTF-16 are in many. Without a mark only ASCII is believed. */
function isPlainText(text: string, isMarked: boolean): boolean {
  return isMarked
    ? !RARE_HAN.test(text) && SCRIPTS.some((script) => script.test(text))
    : /^[\t\n\u0020-\u007e]*$/u.test(text);
}

/** A tenth of all pairs of bytes, and on nobody's keyboard. */
const RARE_HAN = /[\u3400-\u4dbf]/u;

const SCRIPTS = [
  'Cyrillic',
  'Greek',
  'Armenian',
  'Georgian',
  'Hebrew',
  'Arabic',
  'Devanagari',
  'Bengali',
  'Tamil',
  'Thai',
  'Hangul',
  'Han}\\p{Script=Hiragana}\\p{Script=Katakana',
].map(
  (script) =>
    new RegExp(
      `^[\\t\\n\\p{Script=${script}}\\p{Script=Latin}\\p{Script=Inherited}[\\p{Script=Common}--\\p{C}]]*$`,
      'v',
    ),
);

/** Notepad's "ANSI", where it can be that: it is tried, and never sealed with. */
function fromOldWindows(bytes: Uint8Array): Buffer | null {
  return bytes.some((byte) => byte < 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09)
    ? null
    : endless(new TextDecoder('windows-1252').decode(bytes).replace(/\r\n/gu, '\n'));
}

function endless(text: string): Buffer {
  return Buffer.from(text.replace(/(?:\n[ \t]*)+$/u, ''), 'utf8');
}

function normal(bytes: Buffer, form: 'NFC' | 'NFD' | 'NFKC'): Buffer {
  return bytes.every((byte) => byte < 0x80) ? bytes : Buffer.from(bytes.toString('utf8').normalize(form), 'utf8');
}
