/** Sanitises all human-readable output, so untrusted names cannot inject terminal control sequences. */
import { escapeInvisible, joinLines, replaceInvisible } from '../contract/escape-invisible.ts';

/** Our own colour codes are prefixed with NUL, which cannot occur in a file name or argument. */
const OWN_COLOUR = /\0(\u001b\[\d+m)/gu;

export const withColour = (code: string, text: string): string => `\0\u001b[${code}m${text}\0\u001b[0m`;

/** Keeps line breaks and our own colours, and escapes all other control characters. */
export function toPrintable(text: string): string {
  return text
    .split(OWN_COLOUR)
    .map((part, index) => (index % 2 === 0 ? escapeInvisible(part) : part))
    .join('');
}

/** Joins text into one line. Leading line breaks are kept, because they only add blank lines above the text. */
export const toOneLine = (text: string): string => text.replace(/[^\n][^]*/u, joinLines);

export function toPrintableLines(lines: readonly string[]): string {
  return `${toPrintable(lines.map(toOneLine).join('\n'))}\n`;
}

/** Also escapes C1 controls and bidi marks, which JSON.stringify leaves as they are. The parsed value is unchanged. */
export function toJsonLine(value: unknown): string {
  const escape = (character: string): string =>
    character.replace(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  return `${replaceInvisible(JSON.stringify(value), escape)}\n`;
}
