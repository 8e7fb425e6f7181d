import { describe, expect, it } from 'vitest';
import { createExerciseCalendar } from '../../../../electron/engine/data-folder/exercises/calendar.ts';
import { listDueExercises } from '../../../../electron/engine/data-folder/exercises/due-exercises.ts';
import { stubRunbook, stubRunSummary } from '../../../support/paper-drills.ts';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';

const AT = (text: string) => Date.parse(text);

function run(
  runbookId: string,
  mode: RunSummary['mode'],
  state: RunSummary['state'],
  finished: string | null,
): RunSummary {
  return stubRunSummary({ runbook: { id: runbookId, sha256: 'a'.repeat(64) }, mode, state, finished_at: finished });
}

const quarterly = { kind: 'rehearsal', title: 'Quarterly drill', every: '3mo' } as const;

describe("an exercise's due date", () => {
  it('is one calendar period after the review when it was never held', () => {
    expect(listDueExercises([stubRunbook('a', { drills: [quarterly] })], [], AT('2026-03-01T00:00:00Z'))).toEqual([
      {
        runbook: 'a',
        title: 'Quarterly drill',
        kind: 'rehearsal',
        at: '2026-04-30T00:00:00.000Z',
        last: null,
        overdue_days: 0,
        runbook_title: stubRunbook('a', {}).front.title,
        system: stubRunbook('a', {}).front.system,
        every: '3mo',
        duration_s: null,
        scope: null,
        objective: null,
        success: [],
      },
    ]);
  });

  it('is one period after the latest finished run in a qualifying mode', () => {
    const runs = [
      run('a', 'rehearsal', 'succeeded', '2026-05-10T12:00:00.000Z'),
      run('a', 'rehearsal', 'succeeded', '2026-02-10T12:00:00.000Z'),
    ];
    expect(
      listDueExercises([stubRunbook('a', { drills: [quarterly] })], runs, AT('2026-08-13T13:00:00Z'))[0],
    ).toMatchObject({
      at: '2026-08-10T12:00:00.000Z',
      last: '2026-05-10T12:00:00.000Z',
      overdue_days: 3,
    });
  });

  it.each([
    ['another runbook', run('b', 'rehearsal', 'succeeded', '2026-05-10T12:00:00.000Z')],
    ['a tabletop', run('a', 'tabletop', 'succeeded', '2026-05-10T12:00:00.000Z')],
    ['an aborted run', run('a', 'rehearsal', 'aborted', '2026-05-10T12:00:00.000Z')],
    ['a failed run', run('a', 'rehearsal', 'failed', null)],
    [
      'a rehearsal that left something behind',
      {
        ...run('a', 'rehearsal', 'succeeded', '2026-05-10T12:00:00.000Z'),
        left_behind: ['dir: it was not taken down'],
      },
    ],
  ])('is not moved by %s', (_, other) => {
    expect(
      listDueExercises([stubRunbook('a', { drills: [quarterly] })], [other], AT('2026-06-01T00:00:00Z'))[0]?.last,
    ).toBeNull();
  });

  it('is moved by a scenario only for its systems, and not for an exercise with its own goal', () => {
    const yearly = { kind: 'tabletop', title: 'Yearly', every: '1y' } as const;
    const book = stubRunbook('a', {
      drills: [yearly, { ...yearly, title: 'Zones', objective: 'Move DNS' }, quarterly],
    });
    const moved = (systems: string[]): string[] => {
      const tabletop = { outcome: 'passed', summary: '', title: 'Ransomware', systems } as const;
      const held = { ...run('scenario-ransomware', 'tabletop', 'succeeded', '2026-05-10T12:00:00.000Z'), tabletop };
      return listDueExercises([book], [held], AT('2026-06-01T00:00:00Z')).flatMap(({ title, last }) =>
        last === null ? [] : title,
      );
    };
    expect(moved(['harbour'])).toEqual(['Yearly']);
    expect(moved(['shop'])).toEqual([]);
  });

  it('counts a live recovery as a rehearsal, and only a tabletop as a tabletop', () => {
    const drills = [quarterly, { kind: 'tabletop', title: 'Talk it through', every: '1y' }] as const;
    const due = listDueExercises(
      [stubRunbook('a', { drills: [...drills] })],
      [run('a', 'live', 'succeeded', '2026-05-10T12:00:00.000Z')],
      AT('2026-06-01T00:00:00Z'),
    );
    expect(due.map(({ title, last }) => [title, last])).toEqual([
      ['Quarterly drill', '2026-05-10T12:00:00.000Z'],
      ['Talk it through', null],
    ]);
  });

  it("uses a test of the same name from the runbook's history", () => {
    const front = { drills: [quarterly], history: [{ test: 'Quarterly drill', date: '2026-02-28', status: 'pass' }] };
    expect(listDueExercises([stubRunbook('a', front)], [], AT('2026-03-01T00:00:00Z'))[0]).toMatchObject({
      at: '2026-05-28T00:00:00.000Z',
      last: '2026-02-28T00:00:00.000Z',
    });
  });

  it('is omitted for event-driven exercises', () => {
    expect(
      listDueExercises(
        [stubRunbook('a', { drills: [{ kind: 'restore-test', title: 'After a deployment', after: 'deployment' }] })],
        [],
        AT('2030-01-01T00:00:00Z'),
      ),
    ).toEqual([]);
  });

  it('puts the most overdue first', () => {
    const due = listDueExercises(
      [
        stubRunbook('late', { drills: [quarterly], reviewed: '2026-02-01' }),
        stubRunbook('later', { drills: [quarterly], reviewed: '2025-02-01' }),
      ],
      [],
      AT('2026-06-01T00:00:00Z'),
    );
    expect(due.map(({ runbook: id }) => id)).toEqual(['later', 'late']);
  });
});

describe('a runbook whose rehearsal runs on an emulation', () => {
  const front = {
    rehearsal_emulates: 'AWS',
    drills: [quarterly, { kind: 'tabletop', title: 'Talk it through', every: '1y' } as const],
  };
  const held = '2026-05-10T00:00:00.000Z';
  const now = AT('2026-06-01T00:00:00Z');
  const after = (mode: RunSummary['mode']) => {
    const finished = run('a', mode, 'succeeded', held);
    const rto = { ...finished.rto, achieved_s: 60, target_s: 3600 };
    return createExerciseCalendar([stubRunbook('a', front)], [{ ...finished, rto }], now);
  };

  it('still has the exercise due after a rehearsal, which meets no target', () => {
    const { drills, results } = after('rehearsal');
    expect(drills[0]).toMatchObject({ last: null, overdue_days: 32, rehearsal_emulates: 'AWS' });
    expect(results).toMatchObject([{ status: 'unmeasured', rto_s: null, note: 'Emulated, not counted' }]);
  });

  it('counts a live run, and a result in its history', () => {
    expect(after('live')).toMatchObject({ drills: [{ last: held }, {}], results: [{ rto_s: 60, note: null }] });
    const history = [{ test: quarterly.title, date: '2026-05-10', status: 'pass' }];
    expect(listDueExercises([stubRunbook('a', { ...front, history })], [], now)[0]?.last).toBe(held);
  });

  it('counts its tabletop as usual', () => {
    const [, tabletop] = after('tabletop').drills;
    expect(tabletop?.last).toBe(held);
    expect(tabletop).not.toHaveProperty('rehearsal_emulates');
  });
});

it('counts an exercise as overdue even by minutes', () => {
  const drills = listDueExercises(
    [stubRunbook('a', { drills: [quarterly] }), stubRunbook('b', { drills: [{ ...quarterly, every: '1y' }] })],
    [],
    AT('2026-04-30T00:05:00Z'),
  );
  expect(drills.filter(({ at }) => Date.parse(at) < AT('2026-04-30T00:05:00Z')).map(({ runbook: id }) => id)).toEqual([
    'a',
  ]);
});
