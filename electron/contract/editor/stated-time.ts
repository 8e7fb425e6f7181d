/** Reads a duration as a plan states it or a person types it, such as "10-15 min" or "1 h 30 min". */
const AMOUNT =
  /(?<![\w.:])(\d{1,4}(?:\.\d+)?)[ -]?(seconds?|secs?|s|minutes?|mins?|m|hours?|hrs?|h|days?|d|weeks?)(?![a-z])/giu;
const SECONDS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400, w: 604_800 };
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

/** Of a range, it returns the upper end. */
export function findStatedTime(text: string): string | null {
  const upper = text.replace(/\d+(?: ?[a-z]+)? ?(?:[-–—]|\bto\b) ?(?=\d)/giu, '').replace(/(?<=\d[hm])(?=\d)/giu, ' ');
  const amounts = [...upper.matchAll(AMOUNT)].map(
    ([, amount, unit = '']) => Number(amount) * (SECONDS[unit.charAt(0).toLowerCase()] ?? 0),
  );
  const seconds = Math.round(amounts.reduce((sum, one) => sum + one, 0));
  return seconds > 0 && seconds < 1e6 * 60 ? toDuration(seconds) : null;
}
