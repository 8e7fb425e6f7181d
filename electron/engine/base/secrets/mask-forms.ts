/** Generates the encodings in which a secret can appear in tool output. */

import { MAX_WINDOW, type SearchPattern } from './multi-search.ts';
import type { SecretHandle } from './secret.ts';

/** Shorter secrets occur inside ordinary words. Masking them would garble the output and reveal the secret. */
export const MIN_SECRET_BYTES = 6;
/** Minimum length for masking a single line of a multi-line secret, such as a PEM key that is indented or reflowed. */
const SHORTEST_LINE = 16;

export type MaskedSecret = Pick<SecretHandle, 'name' | 'bytes'>;

/** For values that are in no store. Each is masked as `NAME_NUMBER`, unless it is too short. */
export function secretsToMask(name: string, values: readonly (string | Uint8Array)[]): MaskedSecret[] {
  return values.flatMap((value, index) => {
    const bytes = typeof value === 'string' ? Buffer.from(value) : value;
    return bytes.length < MIN_SECRET_BYTES ? [] : { name: `${name}_${index + 1}`, bytes: () => bytes };
  });
}

const UNRESERVED = /[A-Za-z0-9\-._~]/u;
/**
 * Reserved characters that common encoders leave unescaped: Python's quote(), encodeURIComponent, encodeURI and form
 * encoding.
 */
const KEPT = ['', '/', "!'()*", ";,/?:@&=+$!'()*#", '*'];

/**
 * Encoders wrap lines at 60 to 76 characters. If a line break falls near the start of an encoded secret, the remainder
 * is masked.
 */
const FOLDED = 48;

/**
 * Returns the search patterns for a secret: raw, with CRLF line endings (from a terminal), individual lines, upper- and
 * lower-case hex, base64 and base64url at three alignments, percent-encoded and JSON-escaped. Each pattern is at least
 * `MIN_SECRET_BYTES` long. Hex and base64 patterns also match across line breaks.
 */
export function encodedFormsOf(secret: Uint8Array): SearchPattern[] {
  const raw = Buffer.from(secret);
  const plain = [raw, ...lineForms(raw), ...percentForms(raw), ...jsonForms(raw)];
  const folding = [...hexForms(raw), ...base64Forms(raw)].flatMap((form) =>
    form.length < FOLDED ? [form] : [form, form.subarray(MAX_WINDOW)],
  );
  const forms = [
    ...plain.map((bytes) => ({ bytes, folds: false })),
    ...folding.map((bytes) => ({ bytes, folds: true })),
  ];
  const distinct = new Map(
    forms.filter((form) => form.bytes.length >= MIN_SECRET_BYTES).map((form) => [form.bytes.toString('latin1'), form]),
  );
  return [...distinct.values()];
}

function lineForms(raw: Buffer): Buffer[] {
  const text = raw.toString('latin1');
  if (!text.includes('\n')) return [];
  const lines = text.split(/\r?\n/u);
  const telling = lines
    .map((line) => line.trim())
    .filter((line) => line.length >= SHORTEST_LINE && !line.startsWith('-----'));
  return [lines.join('\r\n'), lines.join('\n'), text.trimEnd(), ...telling].map((form) => Buffer.from(form, 'latin1'));
}

function hexForms(raw: Buffer): Buffer[] {
  const hex = raw.toString('hex');
  return [Buffer.from(hex), Buffer.from(hex.toUpperCase())];
}

/**
 * A secret embedded in longer data has three possible base64 encodings, depending on its offset. Only the characters
 * that depend solely on the secret are matched. The encoding of the secret alone is also included, with and without
 * padding.
 */
function base64Forms(raw: Buffer): Buffer[] {
  const texts = [raw.toString('base64'), raw.toString('base64').replace(/=+$/u, '')];
  for (const shift of [0, 1, 2]) {
    const encoded = Buffer.concat([Buffer.alloc(shift), raw]).toString('base64');
    texts.push(encoded.slice(Math.ceil((shift * 8) / 6), Math.floor(((shift + raw.length) * 8) / 6)));
  }
  return texts.flatMap((text) => [Buffer.from(text), Buffer.from(text.replaceAll('+', '-').replaceAll('/', '_'))]);
}

function percentForms(raw: Buffer): Buffer[] {
  const texts = KEPT.map((kept) =>
    percentEncode(raw, (character) => UNRESERVED.test(character) || kept.includes(character)),
  );
  texts.push(percentEncode(raw, () => false));
  const spaced = texts.map((text) => text.replaceAll('%20', '+'));
  return [...texts, ...spaced].flatMap((text) => [
    Buffer.from(text),
    Buffer.from(text.replace(/%[0-9A-F]{2}/gu, (code) => code.toLowerCase())),
  ]);
}

function percentEncode(raw: Buffer, keeps: (character: string) => boolean): string {
  let text = '';
  for (const byte of raw) {
    const character = String.fromCharCode(byte);
    text += byte < 0x80 && keeps(character) ? character : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`;
  }
  return text;
}

function jsonForms(raw: Buffer): Buffer[] {
  const text = raw.toString('utf8');
  if (!Buffer.from(text).equals(raw)) return [];
  const escaped = JSON.stringify(text).slice(1, -1);
  const ascii = escaped.replace(/[^\x20-\x7e]/gu, (character) =>
    [...character].map((part) => `\\u${part.charCodeAt(0).toString(16).padStart(4, '0')}`).join(''),
  );
  return [escaped, escaped.replaceAll('/', '\\/'), ascii].map((form) => Buffer.from(form));
}
