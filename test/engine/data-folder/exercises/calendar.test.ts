import { FULL_REHEARSAL } from '../../../support/run-view.ts';
import { describe, expect, it } from 'vitest';
import type { FrontMatter } from '../../../../electron/contract/front-matter.ts';
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import {
  createExerciseCalendar,
  listCalendarDates,
} from '../../../../electron/engine/data-folder/exercises/calendar.ts';
import { renderCalendarFile } from '../../../../electron/engine/data-folder/exercises/calendar-file.ts';
import { stubRunbook, stubRunSummary } from '../../../support/paper-drills.ts';

const NOW = Date.parse('2026-06-01T09:00:00Z');
const quarterly: NonNullable<FrontMatter['drills']>[number] = {
  kind: 'rehearsal',
  title: 'Quarterly drill',
  every: '3mo',
  objective: 'The latest backup can be restored',
  success: ['Users are counted'],
  duration: '2h',
};
const targets = { rto: '4h', rpo: '15m' };
const book = (front: Partial<FrontMatter>): Runbook =>
  stubRunbook('harbour-loss', {
    title: 'Rebuild Harbour',
    system: 'harbour',
    reviewed: '2026-02-01',
    targets,
    ...front,
  });
const run = (part: Partial<RunSummary>): RunSummary =>
  stubRunSummary({ runbook: { id: 'harbour-loss', sha256: 'a'.repeat(64) }, ...part });

describe('the exercise schedule', () => {
  it('shows when each exercise is due and what it verifies', () => {
    expect(createExerciseCalendar([book({ drills: [quarterly] })], [], NOW).drills).toEqual([
      {
        runbook: 'harbour-loss',
        runbook_title: 'Rebuild Harbour',
        system: 'harbour',
        title: 'Quarterly drill',
        kind: 'rehearsal',
        every: '3mo',
        at: '2026-05-01T00:00:00.000Z',
        last: null,
        overdue_days: 31,
        duration_s: 7200,
        scope: null,
        objective: 'The latest backup can be restored',
        success: ['Users are counted'],
      },
    ]);
  });

  it('lists event-driven exercises separately, with their last date', () => {
    const { drills, after_events } = createExerciseCalendar(
      [book({ drills: [{ kind: 'restore-test', title: 'After a rotation', after: 'rotation' }] })],
      [run({ mode: 'rehearsal', finished_at: '2026-05-02T00:00:00.000Z' })],
      NOW,
    );
    expect(drills).toEqual([]);
    expect(after_events).toMatchObject([
      { title: 'After a rotation', after: 'rotation', last: '2026-05-02T00:00:00.000Z' },
    ]);
  });

  it('repeats up to the horizon, and moves an overdue exercise to today and the next a period later', () => {
    const calendar = createExerciseCalendar([book({ drills: [quarterly] })], [], NOW);
    expect(listCalendarDates(calendar, NOW, 210).map(({ at }) => at.slice(0, 10))).toEqual([
      '2026-05-01',
      '2026-09-01',
      '2026-12-01',
    ]);
  });
});

describe('an exercise result', () => {
  it('is met only when every measured time is within its target', () => {
    const results = createExerciseCalendar(
      [book({})],
      [
        run({
          id: 'both',
          finished_at: '2026-05-03T00:00:00.000Z',
          rto: { target_s: 14_400, achieved_s: 14_400, met: true },
          rpo: { target_s: 900, achieved_s: 60, met: true, newest_at: null },
        }),
        run({
          id: 'late-data',
          finished_at: '2026-05-02T00:00:00.000Z',
          rto: { target_s: 14_400, achieved_s: 60, met: true },
          rpo: { target_s: 900, achieved_s: 901, met: false, newest_at: null },
          flaws: ['missed-objective'],
        }),
        run({
          id: 'unchecked',
          finished_at: '2026-05-01T12:00:00.000Z',
          rto: { target_s: 14_400, achieved_s: 60, met: true },
          flaws: ['failed-check'],
        }),
        run({ id: 'nothing', finished_at: '2026-05-01T00:00:00.000Z' }),
        run({
          id: 'untidy',
          mode: 'rehearsal',
          finished_at: '2026-04-30T00:00:00.000Z',
          rto: { target_s: 14_400, achieved_s: 60, met: true },
          left_behind: ['dir: it was not taken down'],
          flaws: ['incomplete'],
        }),
      ],
      NOW,
    ).results;
    expect(results.map((result) => [result.run, result.status])).toEqual([
      ['both', 'met'],
      ['late-data', 'missed'],
      ['unchecked', 'missed'],
      ['nothing', 'unmeasured'],
      ['untidy', 'missed'],
    ]);
    expect(results.at(-1)?.note).toBe('Not cleaned up: dir: it was not taken down');
  });

  it('counts neither open nor aborted runs, nor another runbook’s', () => {
    const others = [
      run({ state: 'running', finished_at: null }),
      run({ state: 'aborted', finished_at: '2026-05-01T00:00:00.000Z' }),
      run({ runbook: { id: 'other', sha256: 'a'.repeat(64) }, finished_at: '2026-05-01T00:00:00.000Z' }),
    ];
    expect(createExerciseCalendar([book({})], others, NOW).results).toEqual([]);
  });

  it('includes the runbook’s history alongside its own verdict', () => {
    const history = [
      { test: 'Full DR exercise', date: '2026-01-15', rto: '4h30m', rpo: '10m', status: 'pass', note: 'with help' },
    ];
    expect(
      createExerciseCalendar([book({ history })], [run({ finished_at: '2026-05-01T00:00:00.000Z' })], NOW).results[1],
    ).toEqual({
      runbook: 'harbour-loss',
      runbook_title: 'Rebuild Harbour',
      test: 'Full DR exercise',
      run: null,
      mode: null,
      at: '2026-01-15T00:00:00.000Z',
      rto_s: 16_200,
      rto_target_s: 14_400,
      rpo_s: 600,
      rpo_target_s: 900,
      status: 'missed',
      said: 'pass',
      note: 'with help',
    });
  });
});

describe('the calendar file', () => {
  const dates = listCalendarDates(createExerciseCalendar([book({ drills: [quarterly] })], [], NOW), NOW, 120);
  const ics = renderCalendarFile(dates, NOW);

  it('has an all-day event for each date, with what the exercise verifies', () => {
    expect(ics.match(/^BEGIN:VEVENT\r?$/gmu)).toHaveLength(2);
    expect(ics).toContain('DTSTART;VALUE=DATE:20260901');
    expect(ics).toMatch(/^BEGIN:VCALENDAR\r\n[^]*\r\nEND:VCALENDAR\r\n$/u);
    expect(ics).toContain('SUMMARY:Quarterly drill (Rebuild Harbour)');
    expect(ics.replace(/\r?\n /gu, '')).toContain(
      'The latest backup can be restored\\nSuccess criterion: Users are counted\\nRunbook: harbour-loss',
    );
  });

  it('is deterministic, so that a second import creates no duplicates', () => {
    expect(renderCalendarFile(dates, NOW)).toBe(ics);
  });
});

it.each([
  ['full', 'met'],
  ['partial', 'unmeasured'],
] as const)('rates a %s rehearsal within its RTO as %s', (scope, status) => {
  const rto = { target_s: 3600, achieved_s: 15, met: null };
  const held = run({ finished_at: '2026-05-02T00:00:00Z', rto, coverage: { ...FULL_REHEARSAL, scope } });
  expect(createExerciseCalendar([book({})], [held], NOW).results).toMatchObject([{ status }]);
});
