/** Scalar types used in runbooks. They are kept as strings, as in the file, and parsed where they are used. */
import { z } from 'zod';
import { DAY_S } from './wording.ts';

/** Keys that are forbidden because they would allow prototype pollution. */
export const FORBIDDEN_KEYS: ReadonlySet<string> = new Set(['__proto__', 'constructor', 'prototype']);

/** Keywords of `when` expressions, and built-in template variables. */
const RESERVED_NAMES: ReadonlySet<string> = new Set([
  'as',
  'break',
  'const',
  'continue',
  'else',
  'false',
  'for',
  'function',
  'if',
  'import',
  'in',
  'let',
  'loop',
  'namespace',
  'null',
  'package',
  'return',
  'true',
  'var',
  'void',
  'while',
  'runbook_dir',
  'run_dir',
  'data_dir',
  'blackstart',
  'scratch',
  'secret_file',
]);

/** Ids of steps, checks, audiences, injects and symptoms. */
export const Id = z
  .string()
  .regex(
    /^[a-z][a-z0-9-]{0,63}$/u,
    'an id must start with a letter and contain only a-z, 0-9 and "-", up to 64 characters',
  )
  .refine((id) => !FORBIDDEN_KEYS.has(id), 'a reserved word cannot be used as an id');
/** Names of parameters, secrets and captures. */
export const Name = z
  .string()
  .regex(
    /^[a-z][a-z0-9_]{0,63}$/u,
    'a name must start with a letter and contain only a-z, 0-9 and "_", up to 64 characters',
  )
  .refine((name) => !RESERVED_NAMES.has(name) && !FORBIDDEN_KEYS.has(name), 'a reserved word cannot be used as a name');

const DURATION = /^(?:(\d+)d)?(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?$/u;
export const Duration = z
  .string()
  .regex(
    /^(?=\d)(?:\d{1,6}d)?(?:\d{1,6}h)?(?:\d{1,6}m)?(?:\d{1,9}s)?$/u,
    'expected a duration such as 90s, 15m, 4h, 1h30m or 30d',
  );

/** A calendar period: a duration, or a number of months or years. */
export const Period = z
  .string()
  .regex(
    /^(?:(?=\d)(?:\d{1,6}d)?(?:\d{1,6}h)?(?:\d{1,6}m)?(?:\d{1,9}s)?|\d{1,4}mo|\d{1,3}y)$/u,
    'expected a period such as 30d, 12h, 3mo or 1y',
  );

export const Size = z
  .string()
  .regex(/^\d{1,9}(?:\.\d{1,3})?(?:B|KiB|MiB|GiB|TiB|kB|MB|GB|TB)$/u, 'expected a size such as 200MiB or 1GB');
export const DAY_PATTERN = /^\d{4}-\d{2}-\d{2}$/u;
/** An RFC 3339 date, or a date and time with a time zone. */
export const Day = z
  .string()
  .regex(DAY_PATTERN, 'expected a date such as 2026-04-25')
  .refine(
    (text) => !Number.isNaN(Date.parse(text)) && new Date(text).toISOString().startsWith(text),
    'this date does not exist',
  );
export const Timestamp = z
  .string()
  .regex(
    /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}(?:\.\d{1,9})?(?:Z|[+-]\d{2}:\d{2})$/u,
    'expected a timestamp such as 2026-04-25T14:30:00Z',
  );
export const Sha256 = z.string().regex(/^(?:sha256:)?[0-9a-f]{64}$/u, 'expected a SHA-256 hash of 64 hex digits');

/** Converts a duration such as `1h30m` to seconds. Throws if the text does not match `Duration`. */
export function durationSeconds(text: string): number {
  const match = DURATION.exec(text);
  if (match === null) throw new RangeError(`invalid duration: ${text}`);
  const [, days = '0', hours = '0', minutes = '0', seconds = '0'] = match;
  return Number(days) * DAY_S + Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds);
}

const UNITS: Readonly<Record<string, number>> = {
  B: 1,
  kB: 1e3,
  MB: 1e6,
  GB: 1e9,
  TB: 1e12,
  KiB: 2 ** 10,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
  TiB: 2 ** 40,
};

/** Converts a size such as `200MiB` to bytes. Throws if the text does not match `Size`. */
export function sizeBytes(text: string): number {
  const match = /^([\d.]+)([A-Za-z]+)$/u.exec(text);
  const unit = UNITS[match?.[2] ?? ''];
  if (match === null || unit === undefined) throw new RangeError(`invalid size: ${text}`);
  return Math.round(Number(match[1]) * unit);
}

/** Adds a period to `from` in UTC. The day is clamped to the end of a shorter month. */
export function addPeriod(from: Date, period: string): Date {
  const calendar = /^(\d+)(mo|y)$/u.exec(period);
  if (calendar === null) return new Date(from.getTime() + durationSeconds(period) * 1000);
  const months = Number(calendar[1]) * (calendar[2] === 'y' ? 12 : 1);
  const day = from.getUTCDate();
  const moved = new Date(from);
  moved.setUTCDate(1);
  moved.setUTCMonth(moved.getUTCMonth() + months);
  const lastDay = new Date(Date.UTC(moved.getUTCFullYear(), moved.getUTCMonth() + 1, 0)).getUTCDate();
  moved.setUTCDate(Math.min(day, lastDay));
  return moved;
}

export function optionalSeconds(duration: string | undefined): number | null {
  return duration === undefined ? null : durationSeconds(duration);
}

/** What users must be able to do, such as "An employee can sign in". */
export const CheckName = z.string().trim().min(1).max(200);
