/**
 * Normalises text passphrases and keys, so a secret that was read from a file also works when typed. Byte order marks,
 * UTF-16 encoding, trailing newlines and Unicode normalisation forms vary by editor, shell and keyboard, and are not
 * part of the secret.
 */
import { EngineError } from '../../../contract/errors.ts';
import { findBadCharacter } from './characters.ts';
import { decodeText } from './decode-text.ts';
import { removeFinalNewline } from './final-newline.ts';

/**
 * Returns the passphrase as the user would type it.
 * @param what subject for error messages, such as "The new passphrase"
 * @throws EngineError `refused` if the passphrase cannot be typed
 */
export function normalizePassphrase(bytes: Uint8Array, what: string): Buffer {
  const decoded = decodeText(bytes);
  if (!decoded.ok)
    throw new EngineError(
      'refused',
      `${what} cannot be typed at a prompt in its saved form. ${decoded.fault.message}`,
      {
        hint: decoded.fault.fix,
      },
    );
  const text = stripTrailingNewlines(decoded.text).toString('utf8').trimEnd(); // Trailing whitespace is invisible.
  const why = text.includes('\n')
    ? 'it has multiple lines'
    : findBadCharacter(text, ['control']) === null
      ? null
      : 'it contains a control character';
  if (why === null) return Buffer.from(text, 'utf8');
  throw new EngineError('refused', `${what} cannot be typed at a prompt: ${why}.`, {
    hint: 'Use a single line of letters, digits and symbols.',
  });
}

/**
 * Returns every variant of the passphrase that may have been used for encryption, most likely first. The typed form
 * comes before the raw bytes, which other programs and earlier Blackstart versions use.
 * @param form the Unicode normalisation form that the encrypting program applies, or null if it applies none
 */
export function passphraseVariants(bytes: Uint8Array, form: 'NFC' | 'NFKC' | null): Buffer[] {
  const decoded = decodeText(bytes);
  const typed = decoded.ok ? stripTrailingNewlines(decoded.text) : fromOldWindows(bytes);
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

/** Normalises a secret that was read from a file and may be binary. */
export function normalizeSecret(bytes: Uint8Array): Uint8Array {
  return removeFinalNewline(toPlainUtf8(bytes));
}

/**
 * Converts text to UTF-8 without a byte order mark. Plain UTF-8 and anything that is not clearly text are returned
 * unchanged.
 */
export function toPlainUtf8(bytes: Uint8Array): Buffer {
  const same = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  if (bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf) return same.subarray(3);
  const decoded = decodeText(bytes);
  const isWide =
    decoded.ok && decoded.encoding !== 'UTF-8' && isPlainText(decoded.text, bytes[0] === 0xff || bytes[0] === 0xfe);
  return isWide ? Buffer.from(decoded.text, 'utf8') : same;
}

/**
 * Real text uses Latin and at most one other script, while random bytes decoded as UTF-16 span many. Without a byte
 * order mark, only ASCII is accepted.
 */
function isPlainText(text: string, isMarked: boolean): boolean {
  return isMarked
    ? !RARE_HAN.test(text) && SCRIPTS.some((script) => textInScript(script).test(text))
    : /^[\t\n\u0020-\u007e]*$/u.test(text);
}

/** CJK Extension A covers a tenth of all byte pairs but is practically never typed. */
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
];

const textInScript = (script: string): RegExp =>
  new RegExp(`^[\\t\\n\\p{Script=${script}}\\p{Script=Latin}\\p{Script=Inherited}[\\p{Script=Common}--\\p{C}]]*$`, 'v');

/**
 * Decodes Notepad's "ANSI" encoding, if plausible. The result is only tried for decryption and never used to encrypt.
 */
function fromOldWindows(bytes: Uint8Array): Buffer | null {
  return bytes.some((byte) => byte < 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09)
    ? null
    : stripTrailingNewlines(new TextDecoder('windows-1252').decode(bytes).replace(/\r\n/gu, '\n'));
}

function stripTrailingNewlines(text: string): Buffer {
  return Buffer.from(text.replace(/(?:\n[ \t]*)+$/u, ''), 'utf8');
}

function normal(bytes: Buffer, form: 'NFC' | 'NFD' | 'NFKC'): Buffer {
  return bytes.every((byte) => byte < 0x80) ? bytes : Buffer.from(bytes.toString('utf8').normalize(form), 'utf8');
}
