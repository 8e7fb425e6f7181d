/**
 * Finds what a release's output contained that the current output does not. New fields and entries are allowed, but
 * existing values must not change.
 */

/** Human-readable fields, which may be reworded but must still be present. */
const PROSE = new Set([
  'headline',
  'detail',
  'summary',
  'title',
  'text',
  'message',
  'hint',
  'why',
  'reason',
  'words',
  'question',
  'note',
  'problem',
  'waiting_for',
  'next',
  'what',
]);

/**
 * Paths of other sentences that Blackstart generates. They may be reworded, but must name the same files and
 * placeholders. These field names also occur with text that users wrote, so they are not in `PROSE`.
 */
const GENERATED = [
  /^\.device_key\.locked$/u,
  /^\.facts\.(?:copy_age|restore_time)$/u,
  /\.findings\[\d+\]\.evidence$/u,
  /^\.storage\.needs\[\d+\]\.value$/u,
  /^\.plan\.rules\[\d+\]$/u,
  /^\.runbook\.steps\[\d+\]\.(?:block|rehearsed)\.actions\[\d+\]\.by_hand$/u,
  /^\.runbook\.checks\[\d+\]\.block\.remedy$/u,
];
const namesIn = (sentence: string): string[] => sentence.match(/\{\{\w+\}\}|\/[\w*./-]*\w/gu) ?? [];
const isReworded = (at: string, then: unknown, now: unknown): boolean =>
  typeof then === 'string' &&
  typeof now === 'string' &&
  now !== '' &&
  GENERATED.some((path) => path.test(at)) &&
  namesIn(then).every((name) => now.includes(name));

/** A forecast is relative to the time of the query, which is only known to within this tolerance. */
const NEAR_MS = 10_000;
const areNear = (then: unknown, now: unknown): boolean =>
  typeof then === 'string' &&
  typeof now === 'string' &&
  /^\d{4}-\d\d-\d\dT/u.test(then) &&
  Math.abs(Date.parse(then) - Date.parse(now)) < NEAR_MS;

const isForecast = (key: string, then: unknown, now: unknown): boolean =>
  ['forecast_s', 'slack_s'].includes(key) &&
  typeof then === 'number' &&
  typeof now === 'number' &&
  Math.abs(then - now) * 1000 < NEAR_MS;

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** @returns one line per difference, with its path in the document */
export function whatIsGone(then: unknown, now: unknown, at = ''): string[] {
  if (Array.isArray(then)) {
    if (!Array.isArray(now) || now.length < then.length)
      return [`${at}: ${then.length} entries, now ${Array.isArray(now) ? now.length : JSON.stringify(now)}`];
    return then.flatMap((value, index) => whatIsGone(value, now[index], `${at}[${index}]`));
  }
  if (isObject(then)) {
    if (!isObject(now)) return [`${at}: was an object, is ${JSON.stringify(now)}`];
    return Object.entries(then).flatMap(([key, value]) => {
      const place = `${at}.${key}`;
      if (!Object.hasOwn(now, key)) return [`${place}: gone`];
      if (isForecast(key, value, now[key])) return [];
      return PROSE.has(key) && typeof value === 'string' && typeof now[key] === 'string'
        ? []
        : whatIsGone(value, now[key], place);
    });
  }
  return Object.is(then, now) || areNear(then, now) || isReworded(at, then, now)
    ? []
    : [`${at}: was ${JSON.stringify(then)}, is ${JSON.stringify(now)}`];
}
