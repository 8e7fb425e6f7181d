/**
 * Makes untrusted text safe to display. The terminal, the window and the pages apply this where they produce output, so names stay
 * unchanged in the engine, in the journal and in JSON.
 */

/**
 * Control characters except tab and line endings, direction marks, zero-width characters, fillers and tags. A joiner is left alone
 * after a character of the scripts that need it, such as Persian or Devanagari, and inside an emoji.
 */
const INVISIBLE =
  /(?![\t\n]|\r\n)\p{Cc}|(?<=^|[\0-\u052F])[\u200C\u200D]+|[\u00AD\u061C\u115F\u1160\u180E\u200B\u200E\u200F\u2028-\u202E\u2060-\u206F\u3164\uFEFF\uFFA0\uFFF9-\uFFFB\u{E0000}-\u{E007F}]/gu;

/** `U+202E` */
export function formatCodePoint(character: string): string {
  return `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
}

export function replaceInvisible(text: string, replace: (character: string) => string): string {
  return text.replace(INVISIBLE, (found) => Array.from(found, (character) => replace(character)).join(''));
}

/** Writes `‹U+202E›` in place of each invisible character. */
export function escapeInvisible(text: string): string {
  return replaceInvisible(text, (character) => `‹${formatCodePoint(character)}›`);
}

/** Turns each line break into a space, as a browser does, so that a name cannot start a line of its own. */
export function joinLines(text: string): string {
  return text.replace(/\r?\n[\n\t ]*/gu, ' ');
}
