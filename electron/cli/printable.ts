/** Everything that the command line prints for people passes through here, so that no name can control the terminal. */
import { escapeInvisible, joinLines, replaceInvisible } from '../contract/escape-invisible.ts';

/** Our own colour codes start with NUL, which no file name or argument can contain. */
const OWN_COLOUR = /\0(\u001b\[\d+m)/gu;

export const withColour = (code: string, text: string): string => `\0\u001b[${code}m${text}\0\u001b[0m`;

/** Keeps line breaks and our own colours, and escapes all other control characters. */
export function toPrintable(text: string): string {
  return text
    .split(OWN_COLOUR)
    .map((part, index) => (index % 2 === 0 ? escapeInvisible(part) : part))
    .join('');
}

/** Line breaks at the start are kept, because they only add blank lines above the text. */
export const toOneLine = (text: string): string => text.replace(/[^\n][^]*/u, joinLines);

export function toPrintableLines(lines: readonly string[]): string {
  return `${toPrintable(lines.map(toOneLine).join('\n'))}\n`;
}

/** JSON.stringify leaves C1 controls and direction marks unescaped. The parsed value is the same. */
export function toJsonLine(value: unknown): string {
  const escape = (character: string): string =>
    character.replace(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  return `${replaceInvisible(JSON.stringify(value), escape)}\n`;
}
