/**
 * Detects typographic quotes, dashes and spaces from word processors. They are fine in prose but break commands and
 * expected output.
 */
import { formatCodePoint } from '../../../contract/escape-invisible.ts';

export interface WordProcessorCharacter {
  /** Offset in UTF-16 code units. */
  offset: number;
  /** Description of the character, for use in a message. */
  what: string;
  /** The full text with plain characters substituted. */
  meant: string;
  /** True if the character makes an option invalid, so the command is certain to fail. */
  certain: boolean;
}

const SPACES = /[\u00a0\u2000-\u200a\u202f\u205f\u3000]/u;
/** Matches `–site` or `—help`. A dash at the start of a word is meant as an option. */
const OPTION = /(?:^|[\s'"])([\u2010-\u2015\u2212]+)(?=[a-z])/iu;
/** Double quotes are flagged anywhere, because programs print and expect straight quotes. */
const DOUBLE_QUOTE = /[\u201c-\u201f\u2033]/u;
/** Single quotes are flagged unless they are an apostrophe inside a word. */
const SINGLE_QUOTE = /(?<!\p{L})[\u2018-\u201b\u2032]|[\u2018-\u201b\u2032](?!\p{L})/u;
/** GNU programs use these quotes in their messages. */
const GNU_QUOTES = /\u2018[^\u2018\u2019]*\u2019/gu;

/**
 * Returns the first problematic character, or null if there is none.
 * @param printed true if the text is a program's output rather than its input
 */
export function findWordProcessorCharacter(text: string, printed: boolean): WordProcessorCharacter | null {
  const option = OPTION.exec(text);
  if (option !== null && !printed)
    return report(
      text,
      option.index + option[0].length - (option[1]?.length ?? 0),
      'a typographic dash at the start of an option',
      true,
    );
  const judged = printed ? text.replace(GNU_QUOTES, (quoted) => 'x'.repeat(quoted.length)) : text;
  const [at, what] = (
    [
      [judged.search(SPACES), 'a no-break space'],
      [judged.search(DOUBLE_QUOTE), 'a curly quote'],
      [judged.search(SINGLE_QUOTE), 'a curly quote'],
    ] as const
  ).find(([index]) => index >= 0) ?? [-1, ''];
  return at < 0 ? null : report(text, at, what, false);
}

function report(text: string, offset: number, what: string, certain: boolean): WordProcessorCharacter {
  return { offset, what: `${what} (${formatCodePoint(text.slice(offset))})`, meant: withPlainMarks(text), certain };
}

function withPlainMarks(text: string): string {
  return text
    .replace(/(?<=^|[\s'"])[\u2013\u2014\u2015]+(?=[a-z]{2})/giu, '--')
    .replace(/[\u2010-\u2015\u2212]/gu, '-')
    .replace(/[\u201c-\u201f\u2033]/gu, '"')
    .replace(/[\u2018-\u201b\u2032]/gu, "'")
    .replace(new RegExp(SPACES, 'gu'), ' ');
}
