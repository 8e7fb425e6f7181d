import { describe, expect, it } from 'vitest';
import { parseTypedDay, parseTypedTime } from '../../electron/contract/typed-time.ts';
import { formatUtcDateTime } from '../../electron/contract/wording.ts';

const NOW = Date.parse('2026-09-15T12:00:00Z');
const instant = (text: string, now: number | null = NOW): string => {
  const read = parseTypedTime(text, now);
  return 'at' in read ? new Date(read.at).toISOString().replace('.000Z', 'Z') : read.problem;
};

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
    ['23:10 UTC', '2026-09-14T23:10:00Z'],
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
