import { describe, expect, it } from 'vitest';
import { RunDocument, RunView } from '../../../../../electron/contract/run.ts';
import { measureRpo, measureRto } from '../../../../../electron/engine/recovery/run/state/clocks.ts';
import { RunEventBody } from '../../../../../electron/contract/run/events.ts';
import { elapsedMs } from '../../../../../electron/engine/recovery/run/state/state.ts';
import type { ClockReading } from '../../../../../electron/contract/run/clock-reading.ts';
import { forecastRun } from '../../../../../electron/engine/recovery/run/state/forecast.ts';
import { runStatusOf, viewRun } from '../../../../../electron/engine/recovery/run/state/view.ts';
import { toRunDocument } from '../../../../../electron/engine/recovery/run/state/run-document.ts';
import { measureLoss } from '../../../../../electron/engine/recovery/run/steps/step-result.ts';
import { simulatedRun, type SimulatedRun } from '../../../../support/paper-run.ts';

const run = (id: string, more: Record<string, unknown> = {}): unknown => ({ kind: 'run', id, run: ['x'], ...more });
const ask = (id: string): unknown => ({ kind: 'manual', id, confirm: 'x' });

function nowOf(paper: SimulatedRun): ClockReading {
  return { wall: paper.wall, boot: 'b', up: paper.wall - Date.parse('2026-11-21T00:00:00Z') };
}
function view(paper: SimulatedRun, alive = true): RunView {
  return viewRun(paper.runState, { now: nowOf(paper), alive, load: () => null });
}
function finished(paper: SimulatedRun): SimulatedRun {
  for (let launch = paper.settle(); launch.length > 0; launch = paper.settle())
    for (const { step } of launch) {
      paper.begins(step);
      paper.ends(step, true);
    }
  return paper;
}

describe('the run document', () => {
  it('has exactly the fields of the command line, and unset is null', () => {
    const document = toRunDocument(view(simulatedRun([run('a', { budget: '5m' })])));
    expect(Object.keys(document)).toEqual([
      'id',
      'runbook',
      'mode',
      'state',
      'outage_at',
      'declared_at',
      'finished_at',
      'rto',
      'rpo',
      'coverage',
      'clocks',
      'forecast_finish',
      'steps',
    ]);
    expect(Object.keys(document.steps[0] ?? {})).toEqual([
      'id',
      'kind',
      'state',
      'attempts',
      'started_at',
      'finished_at',
      'budget_s',
      'tool_s',
      'human_s',
      'exit_codes',
      'assertions',
    ]);
    expect(document.steps[0]).toMatchObject({
      state: 'pending',
      attempts: 0,
      started_at: null,
      finished_at: null,
      budget_s: 300,
      tool_s: 0,
      human_s: 0,
      exit_codes: [],
      assertions: [],
    });
    expect(document).toMatchObject({
      declared_at: null,
      finished_at: null,
      rto: { target_s: null, achieved_s: null, met: null },
      rpo: { newest_at: null },
    });
    expect(RunDocument.parse(document)).toEqual(document);
    expect(document.outage_at).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/u);
  });

  it("and the page's view matches its schema", () => {
    const paper = finished(simulatedRun([run('a'), ask('b'), run('c', { needs: [] })]));
    expect(RunView.parse(view(paper))).toMatchObject({ current: 'b' });
  });

  it('a successful retry clears the failure of the step and the run', () => {
    const paper = simulatedRun([run('a')]);
    paper.settle();
    paper.begins('a');
    paper.ends('a', false);
    expect(view(paper)).toMatchObject({
      state: 'failed',
      steps: [{ state: 'failed', attempts: 1, waiting_for: 'answer' }],
    });
    paper.does({ do: 'retry', step: 'a' });
    finished(paper);
    expect(view(paper)).toMatchObject({
      state: 'succeeded',
      steps: [{ state: 'succeeded', attempts: 2, exit_codes: [0] }],
    });
    expect(view(paper).finished_at).not.toBeNull();
  });
});

describe('the state of a run', () => {
  it('is interrupted if its process has died, and its step is unknown', () => {
    const paper = simulatedRun([run('a')]);
    paper.settle();
    paper.begins('a');
    expect(view(paper)).toMatchObject({ state: 'running', steps: [{ state: 'running' }] });
    expect(view(paper, false)).toMatchObject({ state: 'interrupted', steps: [{ state: 'unknown' }] });
  });

  it('is unchanged if the process exited cleanly', () => {
    const waiting = simulatedRun([ask('a')]);
    waiting.settle();
    waiting.take({ type: 'run.parked', data: { why: 'waiting', reason: 'nobody in this group' } });
    expect(runStatusOf(waiting.runState, false)).toBe('waiting');
    const failed = simulatedRun([run('a')]);
    failed.settle();
    failed.begins('a');
    failed.ends('a', false);
    failed.take({ type: 'run.parked', data: { why: 'failed', reason: 'nobody in this group' } });
    expect(runStatusOf(failed.runState, false)).toBe('failed');
  });
});

describe('the clocks', () => {
  it('track automated, manual and third-party time separately', () => {
    const paper = simulatedRun([ask('a'), run('b')]);
    paper.settle(); // Waiting since t = 1 s.
    paper.wall += 9_000;
    paper.does({ do: 'block', step: 'a', reason: 'the provider' }); // t = 11 s
    paper.wall += 19_000;
    paper.does({ do: 'unblock', step: 'a' }); // t = 31 s
    paper.settle();
    paper.does({ do: 'confirm', step: 'a', evidence: [] }); // t = 33 s
    paper.settle();
    paper.begins('b');
    paper.wall += 4_000;
    paper.ends('b', true);
    paper.settle();
    expect(view(paper).clocks).toEqual({ human_s: 11, blocked_s: 20, tool_s: 5 });
    expect(view(paper).steps.map(({ tool_s, human_s }) => [tool_s, human_s])).toEqual([
      [0, 11],
      [5, 0],
    ]);
  });

  it('count parallel lanes once', () => {
    const paper = simulatedRun([run('a'), run('b', { needs: [] })]);
    paper.settle();
    paper.begins('a'); // t = 1 s
    paper.begins('b'); // t = 2 s
    paper.wall += 7_000;
    paper.ends('a', true); // t = 10 s
    paper.ends('b', true); // t = 11 s
    expect(view(paper).clocks.tool_s).toBe(10);
    expect(view(paper).steps.map(({ tool_s }) => tool_s)).toEqual([9, 9]);
  });

  it('pause while no process is executing the run', () => {
    const paper = simulatedRun([run('a')]);
    paper.settle();
    paper.begins('a');
    paper.wall += 3_600_000;
    expect(view(paper, false).clocks.tool_s).toBe(0);
  });

  it('use monotonic time within a boot, and wall time across boots', () => {
    expect(elapsedMs({ wall: 1_000, boot: 'b', up: 500 }, { wall: 999_000, boot: 'b', up: 2_500 })).toBe(2_000);
    expect(elapsedMs({ wall: 1_000, boot: 'b', up: 500 }, { wall: 9_000, boot: 'c', up: 10 })).toBe(8_000);
  });

  it('the RTO runs from the outage to the step that restores service', () => {
    const paper = finished(
      simulatedRun([run('a', { restores_service: true }), run('b')], {
        front: { targets: { rto: '1h' } },
        outageAt: '2026-11-21T09:30:00.000Z',
      }),
    );
    const restored = view(paper).restored_at ?? '';
    expect(measureRto(paper.runState)).toEqual({
      target_s: 3600,
      achieved_s: (Date.parse(restored) - Date.parse('2026-11-21T09:30:00Z')) / 1000,
      met: true,
    });
    expect(restored < (view(paper).finished_at ?? '')).toBe(true);
    const late = finished(
      simulatedRun([run('a')], { front: { targets: { rto: '1h' } }, outageAt: '2026-11-21T08:00:00.000Z' }),
    );
    expect(measureRto(late.runState).met).toBe(false);
  });

  it('the RPO is measured from the latest recovered row to the outage', () => {
    const paper = simulatedRun([run('a')], { front: { targets: { rpo: '15m' } } });
    paper.take({
      type: 'rpo.measured',
      data: { step: 'a', newest_at: '2026-11-21T09:48:30.000Z', achieved_ms: 690_000 },
    });
    expect(measureRpo(paper.runState)).toEqual({
      target_s: 900,
      achieved_s: 690,
      met: true,
      newest_at: '2026-11-21T09:48:30.000Z',
    });
  });

  it('the data loss is at least the lag that a rehearsal has found in the archive', () => {
    const { runState } = simulatedRun([run('a')], { outageAt: '2026-11-21T09:30:00.000Z' });
    const lossAt = (newest: string, lagMs?: number) => measureLoss(runState, Date.parse(newest), lagMs).achieved_ms;
    expect(lossAt('2026-11-21T09:29:50Z', 45_000)).toBe(45_000);
    expect(lossAt('2026-11-21T09:28:00Z', 45_000)).toBe(120_000);
    expect(lossAt('2026-11-21T09:29:50Z')).toBe(10_000);
    expect(lossAt('2026-11-21T09:31:00Z')).toBe(0);
  });

  it('with a backup from after the outage began, the RPO can be missed but not met', () => {
    const paper = simulatedRun([run('a')], {
      front: { targets: { rpo: '15m' } },
      outageAt: '2026-11-21T09:30:00.000Z',
    });
    const copy = { backup: 'shop', copy: 'c', source: '/c', size: 1, sha256: null, amount: '', kept: null };
    const measure = (newest_at: string, achieved_ms: number) => {
      paper.take({ type: 'rpo.measured', data: { step: 'a', newest_at, achieved_ms, newest_of: 'row' } });
      return measureRpo(paper.runState);
    };
    paper.take({ type: 'backup.restored', data: { ...copy, step: 'a', made_at: '2026-11-21T09:40:00.000Z' } });
    expect(measure('2026-11-21T09:00:00.000Z', 1_800_000)).toMatchObject({ achieved_s: 1800, met: false });
    expect(measure('2026-11-21T09:29:00.000Z', 60_000)).toMatchObject({ achieved_s: null, met: null });
    const times = { was: '2026-11-21T09:30:00.000Z', now: '2026-11-21T09:41:00.000Z' };
    paper.take({ type: 'run.outage-corrected', data: { ...times, by: 'Kim', reason: 'The logs say so' } });
    expect(measureRpo(paper.runState)).toEqual({
      target_s: 900,
      achieved_s: 720,
      met: true,
      newest_at: '2026-11-21T09:29:00.000Z',
    });
  });
});

describe('the forecast', () => {
  const lanes = [
    run('a', { budget: '10m' }),
    run('b', { needs: ['a'], budget: '30m' }),
    run('c', { needs: ['a'], budget: '5m' }),
    run('d', { needs: ['b', 'c'], budget: '1m' }),
  ];

  it('follows the critical path over budgets', () => {
    const paper = simulatedRun(lanes);
    expect((forecastRun(paper.runState, nowOf(paper)).finish ?? 0) - paper.wall).toBe(41 * 60_000);
  });

  it('prefers measured times of the same block to budgets', () => {
    const plain = simulatedRun(lanes);
    const sha = plain.runState.plan.byPath.get('b')?.sha256 ?? '';
    const paper = simulatedRun(lanes, { measured: { [sha]: 120_000 } });
    expect((forecastRun(paper.runState, nowOf(paper)).finish ?? 0) - paper.wall).toBe(16 * 60_000);
  });

  it('advances with the clock once a step overruns, and accounts for finished steps', () => {
    const paper = simulatedRun(lanes);
    paper.settle();
    paper.begins('a');
    paper.wall += 20 * 60_000;
    expect((forecastRun(paper.runState, nowOf(paper)).finish ?? 0) - paper.wall).toBe(31 * 60_000);
    paper.ends('a', true);
    expect((forecastRun(paper.runState, nowOf(paper)).finish ?? 0) - paper.wall).toBe(31 * 60_000);
  });

  it.each([
    ['1h', 60],
    ['5m', 10],
  ])("gives steps without an estimate the rest of their stage's budget %s", (phaseBudget, minutes) => {
    const paper = simulatedRun([run('a', { budget: '10m' }), run('b'), run('c'), run('clean', { teardown: true })], {
      phaseBudget,
    });
    const { steps, finish } = forecastRun(paper.runState, nowOf(paper));
    expect((finish ?? 0) - paper.wall).toBe(minutes * 60_000);
    expect(steps.get('c')?.end).toBe(finish);
  });

  it('reports the time remaining to the target', () => {
    const paper = simulatedRun(lanes, { front: { targets: { rto: '1h' } } });
    expect(view(paper).slack_s).toBe(19 * 60 - (paper.wall - Date.parse('2026-11-21T10:00:00Z')) / 1000);
  });

  it('puts the teardown of a rehearsal after everything else, whatever it needs', () => {
    const steps = [
      run('a', { budget: '10m' }),
      run('clean', { needs: [], budget: '2m', teardown: true }),
      run('b', { needs: ['a'], budget: '30m' }),
      run('wipe', { needs: [], budget: '1m', teardown: true }),
    ];
    const paper = simulatedRun(steps);
    const { steps: windows, finish } = forecastRun(paper.runState, nowOf(paper));
    expect(['clean', 'wipe'].map((id) => (windows.get(id)?.start ?? 0) - paper.wall)).toEqual([
      40 * 60_000,
      40 * 60_000,
    ]);
    expect((finish ?? 0) - paper.wall).toBe(42 * 60_000);
  });

  it('excludes a step that does not run in this mode', () => {
    const paper = simulatedRun([
      run('a', { budget: '10m' }),
      run('build', { budget: '40m', modes: { rehearsal: 'skip' } }),
      run('b', { budget: '5m' }),
    ]);
    expect(((forecastRun(paper.runState, nowOf(paper)).finish ?? 0) - paper.wall) / 60_000).toBe(15);
  });

  it('does not count a teardown that a live run leaves out, and counts one that it does not', () => {
    const live = (modes: object) =>
      simulatedRun([run('a', { budget: '10m' }), run('clean', { budget: '5m', teardown: true, ...modes })], {
        mode: 'live',
      });
    const minutes = (paper: ReturnType<typeof live>): number =>
      ((forecastRun(paper.runState, nowOf(paper)).finish ?? 0) - paper.wall) / 60_000;
    expect(minutes(live({}))).toBe(10);
    expect(minutes(live({ modes: { live: 'run' } }))).toBe(15);
  });

  it('puts a deferred step after the others, and before the teardown', () => {
    const paper = simulatedRun([
      run('a', { budget: '10m' }),
      run('b', { needs: [], budget: '30m' }),
      run('clean', { needs: [], budget: '2m', teardown: true }),
    ]);
    paper.settle();
    paper.begins('a');
    paper.ends('a', false);
    expect(paper.does({ do: 'defer', step: 'a', reason: 'later' }).ok).toBe(true);
    const { steps } = forecastRun(paper.runState, nowOf(paper));
    const end = steps.get('b')?.end ?? 0;
    expect(steps.get('a')).toEqual({ start: end, end: end + 10 * 60_000 });
    expect(steps.get('clean')?.start).toBe(end + 10 * 60_000);
  });

  it('does not begin a step before its window opens', () => {
    const paper = simulatedRun([run('a', { budget: '1m', due: { after: '30m' } })]);
    expect(forecastRun(paper.runState, nowOf(paper)).steps.get('a')?.start).toBe(Date.parse('2026-11-21T10:30:00Z'));
  });

  it('is null when the run is over', () => {
    expect(view(finished(simulatedRun([run('a')])))).toMatchObject({ forecast_finish: null, slack_s: null });
  });
});

describe('lanes', () => {
  it('continue if a step needs the last step of a lane, and otherwise branch off', () => {
    const paper = simulatedRun([
      run('a'),
      run('b'),
      run('side', { needs: [] }),
      run('side2', { needs: ['side'] }),
      run('join', { needs: ['b', 'side2'] }),
      run('after'),
    ]);
    expect(view(paper).steps.map(({ id, lane }) => `${id} ${lane}`)).toEqual([
      'a 0',
      'b 0',
      'side 1',
      'side2 1',
      'join 0',
      'after 0',
    ]);
  });
});

describe('lanes of diverging branches', () => {
  const lanes = (steps: Parameters<typeof simulatedRun>[0]): string[] =>
    view(simulatedRun(steps)).steps.map(({ id, lane }) => `${id} ${lane}`);

  it('keep the longest branch on the main lane, regardless of runbook order', () => {
    expect(
      lanes([
        run('a'),
        run('tell', { needs: ['a'] }),
        run('tell2', { needs: ['a'] }),
        run('b', { needs: ['a'] }),
        run('c', { needs: ['b'] }),
      ]),
    ).toEqual(['a 0', 'tell 1', 'tell2 2', 'b 0', 'c 0']);
  });

  it('reuse a lane after its last step', () => {
    expect(
      lanes([
        run('a'),
        run('tell', { needs: ['a'] }),
        run('b', { needs: ['a'] }),
        run('c', { needs: ['b'] }),
        run('side', { needs: ['b'] }),
        run('d', { needs: ['c', 'side'] }),
      ]),
    ).toEqual(['a 0', 'tell 1', 'b 0', 'c 0', 'side 1', 'd 0']);
  });

  it('reuse the lanes that a later step joins', () => {
    const steps = [
      run('a'),
      run('b', { needs: ['a'] }),
      run('b2', { needs: ['a'] }),
      run('tell', { needs: ['b', 'b2'] }),
      run('c', { needs: ['b', 'b2'] }),
      run('d', { needs: ['c'] }),
    ];
    expect(lanes(steps)).toEqual(['a 0', 'b 0', 'b2 1', 'tell 1', 'c 0', 'd 0']);
  });

  it('put a teardown on the main lane, after everything', () => {
    expect(lanes([run('a'), run('b', { needs: ['a'] }), run('clean', { needs: [], teardown: true })])).toEqual([
      'a 0',
      'b 0',
      'clean 0',
    ]);
  });
});

describe('size', () => {
  it('handles twenty thousand events', () => {
    const paper = simulatedRun(Array.from({ length: 200 }, (_, i) => run(`s${i}`)));
    for (let round = 0; round < 50; round += 1) {
      for (let i = 0; i < 200; i += 1) {
        paper.begins(`s${i}`);
        paper.ends(`s${i}`, true);
      }
    }
    expect(paper.events.length).toBeGreaterThan(20_000);
    expect(view(paper).steps).toHaveLength(200);
  });

  it('uses only integers in events, as the journal requires', () => {
    expect(RunEventBody.safeParse({ type: 'step.quiet', data: { step: 'a', silent_ms: 1.5 } }).success).toBe(false);
    expect(RunEventBody.safeParse({ type: 'step.quiet', data: { step: '../a', silent_ms: 1 } }).success).toBe(false);
  });
});
