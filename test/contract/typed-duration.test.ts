import { expect, it } from 'vitest';
import { durationSeconds } from '../../electron/contract/scalars.ts';
import { parseTypedDuration } from '../../electron/contract/typed-duration.ts';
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
])('parses a human-readable duration: %j', (text, expected) => {
  expect(parseTypedDuration(text)).toBe(expected);
});

it("parses Blackstart's own output", () => {
  for (const seconds of [0, 45, 60, 750, 3_600, 5_040, 86_400, 273_600]) {
    expect(durationSeconds(parseTypedDuration(formatDuration(seconds)) ?? ''), formatDuration(seconds)).toBe(seconds);
    expect(durationSeconds(parseTypedDuration(formatClock(seconds)) ?? ''), formatClock(seconds)).toBe(seconds);
  }
});
