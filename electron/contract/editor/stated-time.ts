/** Finds a duration in the prose of a plan, such as "about 10-15 min". */
import { durationSeconds } from '../scalars.ts';
import { parseTypedDuration, UNIT_NAMES } from '../typed-duration.ts';

/** It includes every separator, so that "1/2" or "1,440" is rejected as a whole and never read in part. */
const NUMBER = String.raw`\.?\d+(?:(?:[.,:/⁄'’]|\s(?=\d{3}\b))\d+)*`;
const AMOUNT = String.raw`${NUMBER}[\s-]?(?:${UNIT_NAMES})(?!\p{L})`;
/** Each of these continues a duration, also if the parser then rejects it. */
const MORE = String.raw`(?:,?\s(?:and\s)?|\s?\+\s?)?${AMOUNT}|\sand\sa\s\w+|\s?[0-5]\d(?![\w/:%-]|[.,]\d)(?:\s\p{L}+)?`;
const DURATION = `${AMOUNT}(?:${MORE}){0,3}`;
export const STATED_TIME = new RegExp(
  String.raw`(?<!\w|\d[.,:/])(?:${DURATION}\s?(?:[-–—]|to)\s?)?(${DURATION})`,
  'iu',
);
const NUMBER_WORDS = 'one two three four five six seven eight nine ten eleven twelve'.split(' ');
const NUMBERS = new Map([
  ...NUMBER_WORDS.map((word, index) => [word, index + 1] as const),
  ...Object.entries({ fifteen: 15, twenty: 20, thirty: 30, forty: 40, sixty: 60, ninety: 90 }),
]);
/** A compound, such as "twenty-four", stays as it is. */
const NUMBER_WORD = new RegExp(
  String.raw`(?<!ty[ -])\b(${[...NUMBERS.keys()].join('|')})\b(?<!ty(?=[ -](?:${NUMBER_WORDS.join('|')})\b))(?: \(\d+\))?`,
  'giu',
);

export const withDigits = (text: string): string =>
  text.replace(NUMBER_WORD, (_all, word: string) => String(NUMBERS.get(word.toLowerCase())));

export function toDuration(seconds: number): string {
  if (seconds % 3600 === 0) return `${seconds / 3600}h`;
  return seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s`;
}

/** Reads the whole text as an objective or a planned time, which cannot be zero. */
export function parseStatedTime(text: string, shownUnit?: string): string | null {
  const seconds = durationSeconds(parseTypedDuration(withDigits(text), shownUnit) ?? '0s');
  return seconds > 0 && seconds < 1e6 * 60 ? toDuration(seconds) : null;
}

/** Reads the first duration in the text. Of a range, it returns the upper end. */
export const findStatedTime = (text: string): string | null => parseStatedTime(STATED_TIME.exec(text)?.[1] ?? '');
