import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { judgeAge } from '../../../../electron/engine/backups/core/age.ts';
import { parseSchedule } from '../../../../electron/engine/backups/core/parse-schedule.ts';
import { judgeBackupSchedule } from '../../../../electron/engine/backups/core/schedule.ts';

const HOUR = 3_600;
const DAY = 86_400;
const NOW = Date.parse('2026-04-25T12:00:00Z');
const ago = (seconds: number): number => NOW - seconds * 1000;

describe('a schedule', () => {
  it.each([
    ['4h', 4 * HOUR],
    ['every 4h', 4 * HOUR],
    ['every 1h30m', 5400],
    ['hourly', HOUR],
    ['daily 03:00', DAY],
    ['nightly', DAY],
    ['weekly on Sunday', 7 * DAY],
    ['monthly', 31 * DAY],
    ['0 2 * * *', DAY],
    ['0 */4 * * *', 4 * HOUR],
    ['0 1,13 * * *', 12 * HOUR],
    ['0 8-18 * * *', 14 * HOUR],
    ['*/15 * * * *', 900],
    ['0 3 * * 0', 7 * DAY],
    ['0 3 1 * *', 31 * DAY],
    ['0 3 1 1 *', 366 * DAY],
    ['* * * * *', 60],
    ['@daily', DAY],
    ['@every 6h', 6 * HOUR],
    ['every day', DAY],
    ['every night at 2', DAY],
    ['every day at 3 am', DAY],
    ['twice a day', DAY],
    ['every other day', 2 * DAY],
    ['every 2 weeks', 14 * DAY],
    ['02:00', DAY],
    ['every 30 minutes', 1800],
    ['weekdays at 22:00', 3 * DAY],
    ['Mon-Fri 02:00', 3 * DAY],
    ['Mon, Wed, Fri', 3 * DAY],
    ['every Sunday', 7 * DAY],
    ['0 2 * * mon-fri', 3 * DAY],
    ['0 2 */2 * *', 2 * DAY],
    ['0 0 29 2 *', 4 * 365 * DAY + DAY],
    ['0 0 2 * * ?', DAY],
    ['cron(0 2 * * ? *)', DAY],
    ['rate(4 hours)', 4 * HOUR],
    ['Mon..Fri *-*-* 02:00', 3 * DAY],
    ['*-*-* 02:00:00', DAY],
    ['0 2 * * * root /usr/local/bin/backup --all', DAY],
  ])('is parsed: %s', (text, seconds) => {
    expect(parseSchedule(text)).toEqual({ kind: 'every', seconds });
  });

  it.each(['continuous', 'on demand'])('may have no fixed interval: %s', (text) => {
    expect(judgeBackupSchedule({ schedule: text }, [ago(90 * DAY)], NOW)).toEqual({
      evidence: { schedule: text },
      warnings: [],
    });
  });

  it.each([
    'when somebody remembers',
    '',
    '0 2 * *',
    '@reboot',
    '0 25 * * *',
    'every now and then',
    'biweekly',
    'daily-ish',
    'first Sunday of the month',
    'H 2 * * *',
    '0 0 31 2 *',
  ])('that cannot be parsed is reported, never guessed: %s', (text) => {
    expect(judgeBackupSchedule({ schedule: text }, [ago(100)], NOW).warnings).toEqual([
      `The backup schedule (${text}) could not be parsed, so Blackstart cannot tell whether the backup is overdue.`,
    ]);
  });

  it('allows a backup to be late by at most its own run time', () => {
    const warnings = (age: number): string[] => judgeBackupSchedule({ schedule: 'every 4h' }, [ago(age)], NOW).warnings;
    expect(warnings(4 * HOUR + 1800)).toEqual([]);
    expect(warnings(5 * HOUR + 1)).toEqual(['The backup is behind schedule (every 4h): the latest is 5 h old.']);
  });
});

describe('retention', () => {
  it('counts the periods that have a backup', () => {
    const days = (count: number): number[] => Array.from({ length: count }, (_, index) => ago(index * DAY + 100));
    expect(judgeBackupSchedule({ keeps: { daily: 7 } }, days(7), NOW).warnings).toEqual([]);
    expect(judgeBackupSchedule({ keeps: { daily: 7, weekly: 2 } }, days(5), NOW).warnings).toEqual([
      'Only 5 of 7 daily backups exist.',
      'Only 1 of 2 weekly backups exist.',
    ]);
  });

  it('for a duration requires backups that go back that far', () => {
    expect(judgeBackupSchedule({ keeps: { for: '14d' } }, [ago(100), ago(14 * DAY)], NOW).warnings).toEqual([]);
    expect(judgeBackupSchedule({ keeps: { for: '14d' } }, [ago(100), ago(3 * DAY)], NOW).warnings).toEqual([
      'Backups go back only 3 d; the expected retention is 14 d.',
    ]);
  });

  it('gives no verdict on a single backup', () => {
    expect(judgeBackupSchedule({ keeps: { daily: 7 } }, [ago(100)], NOW)).toEqual({
      evidence: { keeps: 'daily 7', copies: 1 },
      warnings: [],
    });
  });
});

describe('an age', () => {
  it('is checked to the second, using calendar months', () => {
    expect(judgeAge('It', ago(HOUR), NOW, '1h')).toEqual({ ok: true });
    expect(judgeAge('It', ago(HOUR + 1), NOW, '1h')).toMatchObject({ ok: false, reason: 'too-old' });
    expect(judgeAge('It', Date.parse('2026-03-25T12:00:00Z'), NOW, '1mo')).toEqual({ ok: true });
    expect(judgeAge('It', Date.parse('2026-03-25T11:59:59Z'), NOW, '1mo')).toMatchObject({ ok: false });
  });

  it('never lets something older pass where something younger fails', async () => {
    await fc.assert(
      fc.property(
        fc.nat(10_000_000),
        fc.nat(10_000_000),
        fc.integer({ min: 1, max: 9_999_999 }),
        (one, more, limit) => {
          const young = judgeAge('It', ago(one), NOW, `${limit}s`).ok;
          const old = judgeAge('It', ago(one + more), NOW, `${limit}s`).ok;
          expect(young || !old).toBe(true);
        },
      ),
    );
  });

  it('in the future is a clock error', () => {
    expect(judgeAge('It', ago(-119), NOW, '1h')).toEqual({ ok: true });
    expect(judgeAge('It', ago(-3600), NOW, '1h')).toMatchObject({ ok: false, reason: 'from-the-future' });
  });
});
