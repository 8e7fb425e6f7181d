/** What word processors make of quotes, dashes and spaces: right in a sentence, wrong in a command and in what is expected of a program. */
import { formatCodePoint } from '../../../contract/escape-invisible.ts';

export interface WordProcessorCharacter {
  /** UTF-16 units from the start of the text. */
  offset: number;
  /** What stands there, as the end of a sentence. */
  what: string;
  /** The whole text as it was meant. */
  meant: string;
  /** An option that no program knows: the command cannot work. */
  certain: boolean;
}

const SPACES = /[\u00a0\u2000-\u200a\u202f\u205f\u3000]/u;
/** `–site`, `—help`: a dash that begins a word begins an option. */
const OPTION = /(?:^|[\s'"])([\u2010-\u2015\u2212]+)(?=[a-z])/iu;
/** Double ones anywhere, since programs print and expect plain ones. */
const DOUBLE_QUOTE = /[\u201c-\u201f\u2033]/u;
/** Single ones, save an apostrophe inside a word. */
const SINGLE_QUOTE = /(?<!\p{L})[\u2018-\u201b\u2032]|[\u2018-\u201b\u2032](?!\p{L})/u;
/** How GNU programs quote in their messages. */
const GNU_QUOTES = /\u2018[^\u2018\u2019]*\u2019/gu;

/** The first such character that matters; null for a sound text. @param printed what a program prints, rather than what it is given */
export function findWordProcessorCharacter(text: string, printed: boolean): WordProcessorCharacter | null {
  const option = OPTION.exec(text);
  if (option !== null && !printed)
    return report(
      text,
      option.index + option[0].length - (option[1]?.length ?? 0),
      'a long dash where an option begins',
      true,
    );
  const judged = printed ? text.replace(GNU_QUOTES, (quoted) => 'x'.repeat(quoted.length)) : text;
  const [at, what] = (
    [
      [judged.search(SPACES), 'a no-break space'],
      [judged.search(DOUBLE_QUOTE), 'a curved quote'],
      [judged.search(SINGLE_QUOTE), 'a curved quote'],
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
