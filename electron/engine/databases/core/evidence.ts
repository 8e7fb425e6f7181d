/** Turns what the engines' measuring scripts print into bounds, times and digests. No side effects. */
import { z } from 'zod';
import { HOUR_MS } from '../../../contract/wording.ts';
import { nonEmptyLines } from '../../base/files/characters.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { KeyedDigest } from '../measuring.ts';
import {
  DATABASE_LIMITS,
  type MeasuredObject,
  type MeasuredSetting,
  type MeasuredTable,
  type RowCount,
} from '../../backups/core/measured-content.ts';

/** With this many standard errors, about one bound in 4,000 is wrong. */
const STANDARD_ERRORS = 3.5;
/** A share that is taken from a sample can be too high by about this much. */
const SHARE_ERROR = 0.05;
/** The kernel stamps files with a clock that lags by up to one tick. */
const TICK_MS = 10;

/** A number that a script prints as null if it is unknown. */
export const MaybeNumber = z
  .number()
  .nullish()
  .transform((value) => value ?? undefined);

export function jsonLines(output: string): unknown[] {
  const lines = nonEmptyLines(output).filter((line) => line.startsWith('{'));
  return lines.map((line) => attempt((): unknown => JSON.parse(line)));
}

/** Returns the lines that have this shape. */
export function linesOf<T extends object>(lines: readonly unknown[], shape: z.ZodType<T>): T[] {
  return lines.flatMap((line) => shape.safeParse(line).data ?? []);
}

/** @param seen The rows that were really counted. */
export function estimated(estimate: number, standardError: number, seen: number): RowCount {
  const margin = STANDARD_ERRORS * standardError;
  return {
    estimate: Math.max(seen, Math.round(estimate)),
    min: Math.max(seen, Math.floor(estimate - margin)),
    max: Math.max(seen, Math.ceil(estimate + margin)),
  };
}

/** Estimates a total from the counts in evenly spaced parts. Neighbours give the error, so one long gap adds little. */
export function extrapolate(counts: readonly number[], parts: number): RowCount {
  const seen = counts.reduce((sum, count) => sum + count, 0);
  const mean = seen / counts.length;
  const squares = counts.reduce((sum, count, index) => sum + (count - (counts[index - 1] ?? count)) ** 2 / 2, 0);
  // Equal counts do not prove that all other parts are equal too, so one empty part is assumed.
  return estimated(mean * parts, (parts * Math.sqrt(squares + mean ** 2)) / counts.length, seen);
}

/** A time in whole seconds was rounded down. */
export const endOfSecond = (seconds: number): number => seconds * 1000 + 999;

/** Parses the lines of `stat -c 'file %s %Z %z %n'`. Returns the size of each file, and a time after its last change. */
export function parseFileTimes(output: string): Map<string, { size: number; changedBy: number }> {
  const files = new Map<string, { size: number; changedBy: number }>();
  const lines = output.matchAll(/^file (\d+) (\d+) \S+ [\d:]+(\.\d+)?(?: [+-]\d+)? (.+)$/gmu);
  for (const [, size, seconds, fraction = '0', name = ''] of lines) {
    const exact = Math.ceil((Number(seconds) + Number(fraction)) * 1000);
    const changed = Number(fraction) > 0 ? exact : endOfSecond(Number(seconds));
    files.set(name, { size: Number(size), changedBy: changed + TICK_MS });
  }
  return files;
}

/** @param deciles When the oldest row, a tenth of the rows, and so on up to all rows are known to have existed. */
export function sharesByTime(deciles: readonly (number | undefined)[], isSample: boolean): MeasuredTable['existed'] {
  return deciles.flatMap((at, tenths) => {
    if (at === undefined || at === deciles[tenths + 1]) return [];
    return { at, share: Math.max(0, tenths / 10 - (isSample ? SHARE_ERROR : 0)) };
  });
}

export function decilesOf(values: readonly number[]): (number | undefined)[] {
  const sorted = values.toSorted((a, b) => a - b);
  return Array.from({ length: 11 }, (_, tenths) => sorted[Math.max(0, Math.ceil((sorted.length * tenths) / 10) - 1)]);
}

/** @param hashes One unkeyed hash for each sampled row. */
export function marksOf(hashes: readonly number[], digest: KeyedDigest): string[] {
  const lowest = [...new Set(Float64Array.from(hashes).sort())].slice(0, DATABASE_LIMITS.marks);
  return lowest.map((hash) => digest(`row ${hash}`).slice(0, 6));
}

/** @param sample A hash of the column names, and then the lowest hashes of the rows, separated by spaces. */
export function parseTextSample(sample: string | undefined, digest: KeyedDigest): MeasuredTable['texts'] {
  const [columns = '', ...hashes] = sample?.trim().split(' ') ?? [];
  return hashes.length === 0 ? undefined : { columns: digest(columns), marks: marksOf(hashes.map(Number), digest) };
}

export function roundedToHour(seconds: number | undefined): number | undefined {
  return seconds === undefined ? undefined : Math.round((seconds * 1000) / HOUR_MS) * HOUR_MS;
}

export function keyRange(low: number | undefined, high: number | undefined): MeasuredTable['keys'] {
  return low === undefined || high === undefined || !Number.isSafeInteger(high) ? undefined : { low, high };
}

export const unlessTooMany = (objects: MeasuredObject[]): MeasuredObject[] | undefined =>
  objects.length > DATABASE_LIMITS.objects ? undefined : objects;

/** A script sets `is_plain` for a value that cannot be a secret, such as one of a numeric type. */
const SettingLine = z.object({
  setting: z.string(),
  value: z.string(),
  is_plain: z.coerce.boolean().optional(),
  is_persisted: z.coerce.boolean().optional(),
});

export function settingsIn(lines: readonly unknown[], digest: KeyedDigest): MeasuredSetting[] {
  return linesOf(lines, SettingLine).map(({ setting: name, value, is_plain, is_persisted = false }) => {
    const isShown = is_plain === true && value.length <= DATABASE_LIMITS.name;
    return { name, value: isShown ? value : digest(`setting ${name}=${value}`), is_digest: !isShown, is_persisted };
  });
}

const AccountLine = z.object({ account: z.string() });

export const accountsIn = (lines: readonly unknown[]): string[] =>
  linesOf(lines, AccountLine).map(({ account }) => account);
