import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { findStatedTime, parseStatedTime } from '../../electron/contract/editor/stated-time.ts';
import { durationSeconds } from '../../electron/contract/scalars.ts';
import { parseTypedDuration, parseTypedPeriod } from '../../electron/contract/typed-duration.ts';
import { formatClock, formatDuration } from '../../electron/contract/wording.ts';

it.each([
  ['90 min', '90m'],
  ['1h30', '1h30m'],
  ['1h 30m', '1h30m'],
  ['1.5 hours', '1h30m'],
  ['1,5 h', '1h30m'],
  ['1 hour and 20 minutes', '1h20m'],
  ['2 Stunden', '2h'],
  ['a week', null],
  ['1 week', '7d'],
  ['PT1H30M', '1h30m'],
  ['P1DT2H', '1d2h'],
  ['1:24:07', '1h24m7s'],
  ['1:24', null],
  ['15', null],
  ['30m1h', null],
  ['3 months', null],
  ['', null],
  ['3 hours 15', '3h15m'],
  ['20\u00a0minutes', '20m'],
  ['2 days, 4 hours', '2d4h'],
  ['3/4 hour', null],
  ['2,880 minutes', null],
  ['2.880 min', null],
  ['2 880 min', null],
  ['10-15 min', null],
  ['1 hour or so', null],
  ['P1M', null],
  ['PT1M', '1m'],
  ['1h.5m', null],
])('parses a human-readable duration: %j', (text, expected) => {
  expect(parseTypedDuration(text)).toBe(expected);
});

it("parses Blackstart's own output", () => {
  for (const seconds of [0, 45, 60, 750, 3_600, 5_040, 86_400, 273_600]) {
    expect(durationSeconds(parseTypedDuration(formatDuration(seconds)) ?? ''), formatDuration(seconds)).toBe(seconds);
    expect(durationSeconds(parseTypedDuration(formatClock(seconds)) ?? ''), formatClock(seconds)).toBe(seconds);
  }
});

it.each([
  ['45', '45m'],
  ['2,5', '150s'],
  ['two hours', '2h'],
  ['2:15', null],
  ['0', null],
])('reads a field in minutes: %j', (text, expected) => {
  expect(parseStatedTime(text, 'min')).toBe(expected);
});

it.each([
  ['6 months', '6mo'],
  ['2 Jahre', '2y'],
  ['2 weeks', '14d'],
  ['3m', '3m'],
  ['3 M', null],
  ['1.5 years', null],
])('parses a period: %j', (text, expected) => {
  expect(parseTypedPeriod(text)).toBe(expected);
});

it.each([
  ['about 2,5 hours in all', '150m'],
  ['within 45\u202fminutes', '45m'],
  ['10-15 min', '15m'],
  ['30 min to 1 h 30 min', '90m'],
  ['a 4-hour window', '4h'],
  ['3 hours 15.', '195m'],
  ['4 hours 24x7', '4h'],
  ['10 min (up to 2 h)', '10m'],
  ['3 hours 15 at most', null],
  ['3/4 hour, with backups every 6 hours', null],
  ['2 1/2 hours', null],
  ['2,880 minutes', null],
  ['2 880 minutes', null],
  ['2:15 h', null],
  ['.5 hours', null],
  ['1 hour and a half', null],
  ['5 min + 10 min', null],
])('finds a whole duration in prose, or none: %j', (text, expected) => {
  expect(findStatedTime(text)).toBe(expected);
});

it('never reads a part of a number', async () => {
  const written = fc.tuple(
    fc.integer({ min: 1, max: 99 }),
    fc.constantFrom('.', ',', '/', ':', "'"),
    fc.integer({ min: 1, max: 999 }),
    fc.constantFrom(' ', '\u00a0', ''),
    fc.constantFrom('h', 'hours'),
  );
  await fc.assert(
    fc.property(written, (parts) => {
      const [whole, separator, rest] = parts;
      const isDecimal = '.,'.includes(separator) && rest < 100;
      const seconds = isDecimal ? Math.round(Number(`${whole}.${rest}`) * 3_600) : null;
      for (const read of [parseTypedDuration(parts.join('')), findStatedTime(`takes ${parts.join('')} in all`)])
        expect(read === null ? null : durationSeconds(read)).toBe(seconds);
    }),
  );
});
