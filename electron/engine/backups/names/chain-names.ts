/**
 * Infers chains of full and incremental backups from file names. Names only suggest candidates, which are then
 * confirmed by content.
 */
import { DAY_MS, HOUR_MS } from '../../../contract/wording.ts';
import { parseTimeInName } from '../../base/files/date-in-name.ts';
import { isDated, LEVEL_WORD, withoutDates } from './series.ts';

const LEVEL = new RegExp(String.raw`${LEVEL_WORD}(?:[-_.]?\d{1,3}(?!\d))?`, 'giu');
const FILLER = /(?<![a-z])(?:backups?|hourly|daily|weekly|monthly|yearly|week|day)(?![a-z])/giu;
const ENDINGS = /\.(?:tar|t[gbx]z2?|tzst|bundle)(?:\.[a-z][a-z\d]*)*$/iu;

export const mayBeInChain = (name: string): boolean => ENDINGS.test(name);

/**
 * Returns the same value for www-full-2026-01-04.tar.gz and inc/www-2026-01-05.tgz, or an empty string if the name is
 * only a date or level.
 */
export function chainName(path: string): string {
  const bare = withoutDates(path.replace(ENDINGS, '')).replace(LEVEL, '').replace(FILLER, '');
  // In a dated name, a number identifies a host. In an undated name, it is a sequence number.
  return (isDated(path) ? bare.replace(/(?<=^|\/)\d+(?=\/|$)/gu, '') : bare.replace(/\d/gu, ''))
    .replace(/[^\p{L}\d]/gu, '')
    .toLowerCase();
}

/**
 * Returns 0 for a full backup, the level of an incremental backup (1 by default), or null if the name does not indicate
 * one.
 */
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

/** @param names latest first */
export const areConsecutiveDays = (names: readonly string[]): boolean =>
  stepsOf(names.map(timeOf)).every((step) => Math.round(step / DAY_MS) === 1);

/**
 * Finds a skipped sequence number or a missed run in a regular schedule. Weekends do not count as gaps.
 * @param names the whole series, latest first
 * @param count number of names to search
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
