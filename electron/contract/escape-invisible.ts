/**
 * Makes untrusted text safe to display. The terminal, the window and the HTML reports escape text on output, so names
 * stay unchanged in the engine, the journal and JSON.
 */

/**
 * Matches control characters (except tab and line endings), bidi marks, zero-width characters, fillers and tags.
 * Joiners are not matched inside an emoji or after a character from a script that needs them, such as Persian or
 * Devanagari.
 */
const INVISIBLE =
  /(?![\t\n]|\r\n)\p{Cc}|(?<=^|[\0-\u052F])[\u200C\u200D]+|[\u00AD\u061C\u115F\u1160\u180E\u200B\u200E\u200F\u2028-\u202E\u2060-\u206F\u3164\uFEFF\uFFA0\uFFF9-\uFFFB\u{E0000}-\u{E007F}]/gu;

/** Returns the code point in the form `U+202E`. */
export function formatCodePoint(character: string): string {
  return `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
}

export function replaceInvisible(text: string, replace: (character: string) => string): string {
  return text.replace(INVISIBLE, (found) => Array.from(found, (character) => replace(character)).join(''));
}

/** Replaces each invisible character with a marker such as `‹U+202E›`. */
export function escapeInvisible(text: string): string {
  return replaceInvisible(text, (character) => `‹${formatCodePoint(character)}›`);
}

/** Replaces line breaks with spaces, as a browser does, so that a name cannot inject a new line of output. */
export function joinLines(text: string): string {
  return text.replace(/\r?\n[\n\t ]*/gu, ' ');
}
