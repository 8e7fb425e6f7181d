/** What file names say about a chain of full and incremental backups. Names only suggest candidates; the content decides. */
import { DAY_MS, HOUR_MS } from '../../../contract/wording.ts';
import { parseTimeInName } from '../../base/files/date-in-name.ts';
import { isDated, LEVEL_WORD, withoutDates } from './series.ts';

const LEVEL = new RegExp(String.raw`${LEVEL_WORD}(?:[-_.]?\d{1,3}(?!\d))?`, 'giu');
const FILLER = /(?<![a-z])(?:backups?|hourly|daily|weekly|monthly|yearly|week|day)(?![a-z])/giu;
const ENDINGS = /\.(?:tar|t[gbx]z2?|tzst|bundle)(?:\.[a-z][a-z\d]*)*$/iu;

export const mayBeInChain = (name: string): boolean => ENDINGS.test(name);

/** Equal for www-full-2026-01-04.tar.gz and inc/www-2026-01-05.tgz. Empty if the name has only a date or a level. */
export function chainName(path: string): string {
  const bare = withoutDates(path.replace(ENDINGS, '')).replace(LEVEL, '').replace(FILLER, '');
  // Next to a date, a number names a host. Without a date, it counts the backups.
  return (isDated(path) ? bare.replace(/(?<=^|\/)\d+(?=\/|$)/gu, '') : bare.replace(/\d/gu, ''))
    .replace(/[^\p{L}\d]/gu, '')
    .toLowerCase();
}

/** @returns 0 for a full backup, the number of an increment (1 if it has none), or null if the name does not say */
export function levelInName(path: string): number | null {
  const word = withoutDates(path).match(LEVEL)?.at(-1);
  if (word === undefined) return null;
  return /^(?:full|base)/iu.test(word) ? 0 : Number(/\d+/u.exec(word)?.[0] ?? 1);
}

export const isNamedDifferential = (path: string): boolean => /(?<![a-z])diff(?:erential)?(?![a-z])/iu.test(path);

const timeOf = (name: string): number => parseTimeInName(name.replaceAll('/', '-'))?.from ?? Number.NaN;
const numberOf = (name: string): number =>
  levelInName(name) ?? Number(/(\d+)\D*$/u.exec(name.replace(ENDINGS, ''))?.[1]);
const stepsOf = (values: readonly number[]): number[] =>
  values.slice(1).map((value, index) => Math.abs(value - (values[index] ?? value)));

/** @param names the latest first */
export const areConsecutiveDays = (names: readonly string[]): boolean =>
  stepsOf(names.map(timeOf)).every((step) => Math.round(step / DAY_MS) === 1);

/**
 * Finds a skipped number, or a skipped turn of a regular schedule. A weekend is not a gap.
 * @param names of the whole series, the latest first @param count only this many of them are searched
 * @returns the names before and after the gap
 */
export function findGapInNames(names: readonly string[], count: number): [string, string] | null {
  const isByDate = names.slice(0, count).every(isDated);
  const values = names.map(isByDate ? timeOf : numberOf);
  const steps = stepsOf(values);
  const turn = isByDate
    ? (steps.filter((step) => step > 0).toSorted((a, b) => a - b)[(steps.length - 1) >> 1] ?? 0)
    : 1;
  const regular = steps.filter((step) => Math.abs(step - turn) <= turn / 10).length;
  if (isByDate && (turn < HOUR_MS || regular * 2 < steps.length)) return null;
  const isWeekend = (index: number, step: number): boolean => {
    const day = new Date(values[index + 1] ?? 0).getDay();
    return (
      isByDate &&
      day >= 5 &&
      Math.round(step / DAY_MS) <= 8 - day &&
      Math.round(turn / DAY_MS) === 1 &&
      names.length > 5
    );
  };
  const at = steps.slice(0, count - 1).findIndex((step, index) => step > turn * 1.75 && !isWeekend(index, step));
  return at < 0 ? null : [names[at + 1] ?? '', names[at] ?? ''];
}
