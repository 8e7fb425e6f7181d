import { compareCodeUnits } from '../../../contract/compare-code-units.ts';

const sortKey = (title: string): string => title.toLowerCase().replace(/\d+/gu, (digits) => digits.padStart(12, '0'));

/** Sorts "Drill 2" before "Drill 10". `Intl.Collator` is avoided, because loading it slows down startup. */
export function compareTitles(a: { title: string }, b: { title: string }): number {
  return compareCodeUnits(sortKey(a.title), sortKey(b.title));
}
