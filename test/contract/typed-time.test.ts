import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { formatOnBothClocks, formatWallTime } from '../../electron/contract/laptop-time.ts';
import {
  parsePastTime,
  parseTypedDay,
  parseTypedTime,
  TIME_EXAMPLES,
  TypedTimestamp,
} from '../../electron/contract/typed-time.ts';
import { formatUtcDateTime } from '../../electron/contract/wording.ts';

const NOW = Date.parse('2026-09-15T12:00:00Z');
const instant = (text: string, now: number | null = NOW, shownZone?: string): string => {
  const read = parseTypedTime(text, now, shownZone);
  return 'at' in read ? new Date(read.at).toISOString().replace('.000Z', 'Z') : read.problem;
};
const quotedIn = (text: string): string[] => [...text.matchAll(/"([^"]*)"/gu)].map(([, quoted = '']) => quoted);
/** Returns the times that a refusal offers in place of the input. */
const offeredBy = (problem: string): string[] =>
  quotedIn(problem)
    .slice(1)
    .map((spelling) => instant(spelling));

beforeEach(() => void vi.stubEnv('TZ', 'UTC'));
afterEach(() => void vi.unstubAllEnvs());

describe('a typed time', () => {
  it.each([
    ...[
      '2026-04-25T14:30:00Z',
      '2026-04-25 14:30:00 UTC',
      '2026-04-25 14:30 UTC',
      '2026-04-25 14:30:00+00',
      '2026-04-25 16:30 +02:00',
      '2026-04-25T16:30:00+0200',
      '2026-04-25 14:30 UTC (16:30 in Berlin)',
      '2026-04-25 14:30Z',
      '2026-04-25 16:30 Europe/Berlin',
      '2026-04-25 14:30 (UTC)',
      '2026-04-25 16:30 (+02:00)',
      'Sat Apr 25 2026 16:30:00 GMT+0200 (Central European Summer Time)',
      '2026-04-25 14:30',
      '2026/04/25 14:30',
      '2026-4-25 14:30',
      '202604251430',
      '20260425143000',
      '20260425T143000Z',
      '25 Apr 2026 14:30',
      '25 April 2026, 14:30 UTC',
      'April 25, 2026 2:30 pm',
      '25.04.2026 14:30',
      '25/04/2026 14:30',
      '04/25/2026 14:30',
      'Sat Apr 25 14:30:00 UTC 2026',
      'Sat, 25 Apr 2026 14:30:00 GMT',
      'Sat, 25 Apr 2026 16:30:00 +0200',
      '14:30 25 Apr 2026',
      '25 Apr 14:30',
      '1777127400',
      '1777127400000',
      '2026\u201104\u201125 14:30',
      ' 2026-04-25\u00a014:30 ',
    ].map((text) => [text, '2026-04-25T14:30:00Z']),
    ...['2026-04-25', '20260425', '25 Apr 2026', '25.4.2026', 'Apr 25'].map((text) => [text, '2026-04-25T00:00:00Z']),
    ['14:30 today', '2026-09-15T14:30:00Z'],
    ['today 09:05', '2026-09-15T09:05:00Z'],
    ['yesterday at 23:10', '2026-09-14T23:10:00Z'],
    ['9:05', '2026-09-15T09:05:00Z'],
    ['23:10 UTC', '2026-09-15T23:10:00Z'],
    ['16 Sep 09:00', '2026-09-16T09:00:00Z'],
    ['20 Sep 09:00', '2025-09-20T09:00:00Z'],
    ['1,5 h ago', '2026-09-15T10:30:00Z'],
    ['10 min ago', '2026-09-15T11:50:00Z'],
    ['1h30m ago', '2026-09-15T10:30:00Z'],
    ['2 hours ago', '2026-09-15T10:00:00Z'],
    ['1 hour and 5 minutes ago', '2026-09-15T10:55:00Z'],
    ['now', '2026-09-15T12:00:00Z'],
    ['3 days ago', '2026-09-12T12:00:00Z'],
  ])('%s', (text, expected) => {
    expect(instant(text)).toBe(expected);
  });

  it.each([
    '2026',
    '0',
    '14',
    '20261399',
    '99999999',
    '202604252530',
    '2026-02-30',
    '2026-04-25 25:00',
    '2026-04-25 14:61',
    'soon',
    'last night',
    '',
    'T',
    '2026-04-25 14:30 or later',
    '2026-04',
    '1.5',
    '25 Foo 2026',
    '13/13/2026',
    '2026-04-25 14:30 +25:00',
    '2026-04-25 14:30 +02:75',
    '2026-04-25 14:30 (CEST)',
    '2026-04-25 14:30 Europe/Atlantis',
    'Friday 09:00',
    'yesterday',
    '1/2 h ago',
  ])('refuses "%s"', (text) => {
    expect(instant(text)).toContain('is not a valid time');
  });

  it('rejects ambiguous dates and time zone names', () => {
    expect(instant('04/05/2026 14:30')).toBe('"04/05/2026" is ambiguous: it could be 2026-05-04 or 2026-04-05');
    expect(instant('2026-04-25 14:30 CEST')).toContain('replace the time zone CEST with a UTC offset');
  });

  it("parses Blackstart's own output", () => {
    expect(instant(formatUtcDateTime('2026-04-25T14:32:07Z'))).toBe('2026-04-25T14:32:07Z');
    expect(instant('10 min ago', null)).toContain('is not a valid time');
  });

  it('parses dates', () => {
    const day = (text: string): string => {
      const read = parseTypedDay(text, NOW);
      return 'day' in read ? read.day : read.problem;
    };
    expect(
      [
        '2026-12-01',
        '20261201',
        '1 Dec 2026',
        '1 December',
        '01.12.2026',
        'December 1st',
        '12/1/2026',
        '13/12/2026',
        'tomorrow',
        '16. Dezember 2026',
        'Di., 3. März 2026',
        formatUtcDateTime('2026-12-01T14:30:00Z'),
      ].map(day),
    ).toEqual([
      ...Array.from({ length: 6 }, () => '2026-12-01'),
      '"12/1/2026" is ambiguous: it could be 2026-01-12 or 2026-12-01',
      '2026-12-13',
      '2026-09-16',
      '2026-12-16',
      '2026-03-03',
      '2026-12-01',
    ]);
    expect(['2026', '2026-02-30', '1', 'soon'].map(day)).toEqual(
      ['2026', '2026-02-30', '1', 'soon'].map((text) => `"${text}" is not a valid date`),
    );
  });
});

describe('a time without a zone', () => {
  it.each([
    ['Europe/Berlin', '2026-04-25 14:05', ['2026-04-25T12:05:00Z', '2026-04-25T14:05:00Z']],
    ['Europe/Berlin', '202604251405', ['2026-04-25T12:05:00Z', '2026-04-25T14:05:00Z']],
    ['Europe/London', '2026-07-01', ['2026-06-30T23:00:00Z', '2026-07-01T00:00:00Z']],
    ['UTC-2', '2026-04-25 14:05:30', ['2026-04-25T12:05:30Z', '2026-04-25T14:05:30Z']],
    ['Pacific/Auckland', '23:30', ['2026-09-15T11:30:00Z', '2026-09-15T23:30:00Z']],
    ['America/Denver', '2026-03-08 02:30', ['2026-03-08T02:30:00Z']],
    ['America/Denver', '2025-11-02 01:30', ['2025-11-02T07:30:00Z', '2025-11-02T08:30:00Z', '2025-11-02T01:30:00Z']],
  ])('is refused in %s as %s, with each meaning', (zone, text, meanings) => {
    vi.stubEnv('TZ', zone);
    expect(instant(text)).toContain('has no time zone');
    expect(offeredBy(instant(text))).toEqual(meanings);
  });

  it.each(['', 'Europe/London', 'Atlantic/Reykjavik'])('is accepted in winter with TZ=%s', (zone) => {
    vi.stubEnv('TZ', zone);
    expect(instant('2026-01-10 14:05')).toBe('2026-01-10T14:05:00Z');
  });

  it.each([
    ['UTC', '09:00', '2026-09-15T09:00:00Z'],
    ['Europe/Berlin', '2026-01-10 09:00', '2026-01-10T08:00:00Z'],
    ['Europe/Berlin', '09:00 UTC', '2026-09-15T09:00:00Z'],
    ['Pacific/Auckland', '23:50', '2026-09-15T11:50:00Z'],
    ['Pacific/Auckland', 'yesterday 10:00', '2026-09-14T22:00:00Z'],
    ['Europe/Berlin', '2026-03-29 02:30', expect.stringContaining('does not exist')],
    ['Europe/Berlin', '2025-10-26 02:30', expect.stringMatching(/occurs twice.*\+02:00.*\+01:00/u)],
  ])('is read in a field that shows %s: %s', (zone, text, expected) => {
    vi.stubEnv('TZ', 'Asia/Tokyo');
    expect(instant(text, NOW, zone)).toEqual(expected);
  });

  it('is refused in an answers file, while a stored time keeps its meaning', () => {
    vi.stubEnv('TZ', 'Asia/Tokyo');
    expect(TypedTimestamp.safeParse('2026-04-25 14:30').error?.message).toContain('+09:00');
    expect(TypedTimestamp.parse('2026-04-25T14:30:00.123456+02:00')).toBe('2026-04-25T14:30:00.123456+02:00');
  });

  it("is not among Blackstart's examples", () => {
    vi.stubEnv('TZ', 'Asia/Tokyo');
    for (const example of quotedIn(TIME_EXAMPLES)) expect(parsePastTime(example, NOW)).toHaveProperty('at');
  });
});

it.each([
  ['12:00:40', true],
  ['12:01', false],
  ['14:00', false],
  ['23:59', false],
  ['yesterday 14:00', true],
])('a past time is never moved to yesterday because it is ahead: %s', (text, isAccepted) => {
  expect('at' in parsePastTime(text, NOW)).toBe(isAccepted);
});

it('a time is shown on both clocks', () => {
  vi.stubEnv('TZ', 'Asia/Tokyo');
  expect([NOW, NOW + 4 * 3_600_000].map(formatOnBothClocks)).toEqual([
    '2026-09-15 12:00:00 UTC (21:00 on this laptop)',
    '2026-09-15 16:00:00 UTC (2026-09-16 01:00 on this laptop)',
  ]);
});

it("a time copied from the laptop's clock is read as that time, or refused with that time as an offer", async () => {
  const zones = ['UTC', 'Europe/London', 'America/St_Johns', 'Australia/Lord_Howe', 'Asia/Kathmandu', 'Africa/Cairo'];
  const minutes = fc.integer({ min: -300, max: 300 });
  await fc.assert(
    fc.property(fc.constantFrom(...zones), fc.integer({ min: 0, max: 5_000 }), minutes, (zone, days, minute) => {
      vi.stubEnv('TZ', zone);
      const day = Temporal.Instant.fromEpochMilliseconds(NOW).toZonedDateTimeISO(zone).subtract({ days });
      const at = (day.getTimeZoneTransition('next') ?? day).add({ minutes: minute }).epochMilliseconds;
      const meant = instant(String(at));
      expect(instant(formatOnBothClocks(at))).toBe(meant);
      for (const shownZone of [undefined, zone]) {
        const read = instant(formatWallTime(at, zone), NOW, shownZone);
        expect([read, ...offeredBy(read)]).toContain(meant);
      }
    }),
  );
});
