import { describe, expect, it } from 'vitest';
import { runClockMs, measureRto } from '../../../../../electron/engine/recovery/run/state/clocks.ts';
import type { RunEvent, RunEventBody } from '../../../../../electron/contract/run/events.ts';
import { applyEvent } from '../../../../../electron/engine/recovery/run/state/reduce-run.ts';
import type { RunState, StepState } from '../../../../../electron/engine/recovery/run/state/state.ts';
import {
  createRunStateWithTakeover,
  inheritedStepEvents,
  unresolvedOutcomeEvents,
} from '../../../../../electron/engine/recovery/run/state/take-over.ts';
import { findNextActions, type NextActions } from '../../../../../electron/engine/recovery/run/rules/next-actions.ts';
import { simulatedRun, type SimulatedRun } from '../../../../support/paper-run.ts';

const run = (id: string, more: Record<string, unknown> = {}): unknown => ({ kind: 'run', id, run: ['x'], ...more });
const ask = (id: string, more: Record<string, unknown> = {}): unknown => ({
  kind: 'manual',
  id,
  confirm: 'x',
  ...more,
});
const BEGUN = Date.parse('2026-11-21T10:00:00.000Z');
const BLOB = { sha256: 'f'.repeat(64), size: 1 };
const TAKEN = {
  run: 'paper-1',
  device: 'device/far',
  vkey: 'v',
  known: true,
  bundle: 'b'.repeat(64),
  head: { size: 9, hash: 'c'.repeat(64) },
  at: '2026-11-21T10:00:09.000Z',
  operator: 'Olga',
  by: 'Jonas',
  reason: 'smoke',
  runbook: 'same' as const,
  acknowledged: null,
  stranger: null,
  params: [],
  events: BLOB,
};

function stamp<T extends RunEventBody>(body: T, seq: number, wall: number, boot = 'b') {
  return { ...body, seq, wall: new Date(wall).toISOString(), boot, up: wall - BEGUN + 1000, actor: 'engine' };
}

/** Returns the state of the simulated run after another laptop takes it over, one hour after it started. */
function takenUp(paper: SimulatedRun): RunState {
  const entries: RunEvent[] = paper.events.map((body, index) => stamp(body, index + 1, BEGUN + index * 1000));
  const created = stamp(
    {
      type: 'run.created' as const,
      data: {
        ...paper.runState.created,
        operator: { id: 'jonas', name: 'Jonas', role: 'operator' },
        taken_over: TAKEN,
      },
    },
    500,
    BEGUN + 3_600_000,
    'here',
  );
  const runState = createRunStateWithTakeover('here-1', paper.runState.plan, created, () => entries);
  for (const body of unresolvedOutcomeEvents(runState))
    applyEvent(runState, stamp(body, runState.seq + 1, BEGUN + 3_600_000, 'here'));
  return runState;
}
const step = (runState: RunState, id: string): StepState => {
  const found = runState.steps.get(id);
  if (found === undefined) throw new Error(id);
  return found;
};
const follows = (runState: RunState): NextActions =>
  findNextActions(runState, { condition: () => ({ value: true }), refusal: () => null, missingAgreement: () => null });

describe('a run that is taken over on another laptop', () => {
  it('keeps completed steps, asks how the interrupted one ended, and stops its time at the last event', () => {
    const paper = simulatedRun([run('a'), run('b'), run('c')]);
    paper.settle();
    paper.begins('a');
    paper.ends('a', true);
    paper.settle();
    paper.begins('b');
    paper.take({ type: 'run.noted', data: { step: null, text: 'it smokes', by: 'Olga' } });
    const runState = takenUp(paper);
    expect(runState.order.map(({ state }) => state)).toEqual(['succeeded', 'unknown', 'pending']);
    expect(step(runState, 'b').reason).toBe(
      'This step was running on the other laptop (device/far). Its outcome is unknown, and it may still be running there',
    );
    expect(runClockMs(runState, 'tool', { wall: BEGUN + 3_600_000, boot: 'here', up: 1 })).toBe(2000); // 1 s each; the gap is excluded.
    expect(inheritedStepEvents(paper.runState, TAKEN).map(({ data }) => data)).toEqual(
      [
        ['a', 'succeeded'],
        ['b', 'running'],
      ].map(([id, state]) => ({ step: id, state, run: 'paper-1', device: 'device/far', head: TAKEN.head.hash })),
    );
    expect(follows(runState)).toEqual({ events: [], launch: [] });
    expect(runState).toMatchObject({
      id: 'here-1',
      seq: 501,
      operator: { id: 'jonas' },
      parked: null,
      created: { outage_at: '2026-11-21T10:00:00.000Z' },
      present: [
        { id: 'olga', role: 'operator, on device/far' },
        { id: 'jonas', role: 'operator' },
      ],
    });
  });

  it('repeats pending prompts, and counts the RTO from the outage', () => {
    const paper = simulatedRun([ask('a', { restores_service: true })]);
    paper.settle();
    const runState = takenUp(paper);
    expect(step(runState, 'a')).toMatchObject({ state: 'pending', waitingFor: null });
    expect(follows(runState).events).toMatchObject([
      { type: 'step.waiting', data: { step: 'a', for: 'confirmation' } },
    ]);
    applyEvent(
      runState,
      stamp({ type: 'step.waiting', data: { step: 'a', for: 'confirmation' } }, 600, BEGUN + 3_601_000, 'here'),
    );
    applyEvent(
      runState,
      stamp(
        { type: 'step.confirmed', data: { step: 'a', note: null, checklist: [], evidence: [], by: 'Jonas' } },
        601,
        BEGUN + 3_602_000,
        'here',
      ),
    );
    expect(measureRto(runState).achieved_s).toBe(3602);
  });

  it('voids the approvals, typed IDs and starts of unfinished steps', () => {
    const paper = simulatedRun([run('a', { approve: { by: ['vp'], quorum: 1, not_self: true } })], { pace: 'step' });
    paper.settle();
    paper.take({
      type: 'step.approved',
      data: { step: 'a', by: 'vera', name: 'Vera', role: 'vp', unattended: false, statement: null, signature: null },
    });
    paper.settle();
    paper.take({ type: 'step.released', data: { step: 'a', typed_id: true } });
    const runState = takenUp(paper);
    expect(step(runState, 'a')).toMatchObject({ state: 'pending', released: false, typed: false, approvals: [] });
    expect(follows(runState).events).toMatchObject([{ type: 'step.waiting', data: { for: 'approval' } }]);
  });

  it('never retries or undoes automatically', () => {
    const paper = simulatedRun(
      [run('a', { on_fail: { retry: 2, delay: '10s' } }), run('b', { needs: [], undo: { run: ['y'] } })],
      { needs: { b: [] } },
    );
    paper.settle();
    paper.begins('a');
    paper.ends('a', false);
    paper.settle();
    paper.begins('b');
    paper.ends('b', true);
    paper.take({ type: 'step.undone', data: { step: 'b', by: 'Olga', reason: 'wrong disk' } });
    const runState = takenUp(paper);
    expect([step(runState, 'a').reason, step(runState, 'b').reason]).toEqual([
      'exit code 1; a retry was pending',
      'An undo was pending: wrong disk',
    ]);
    expect(runState.order.map(({ state }) => state)).toEqual(['failed', 'failed']);
    expect(follows(runState)).toEqual({ events: [], launch: [] });
    expect(
      runClockMs(runState, 'human', { wall: BEGUN + 3_660_000, boot: 'here', up: 3_661_000 }),
    ).toBeGreaterThanOrEqual(60_000); // The run is halted on this laptop.
  });

  it('offers deferred steps again, and restarts a service only on request', () => {
    const paper = simulatedRun([ask('later'), run('serve', { background: { stop: ['z'] }, needs: [] })], {
      pace: 'step',
      needs: { serve: [] },
    });
    paper.settle();
    paper.does({ do: 'defer', step: 'later', reason: 'no light' });
    paper.take({ type: 'step.released', data: { step: 'serve', typed_id: false } });
    paper.begins('serve');
    paper.ends('serve', true);
    paper.take({ type: 'step.service', data: { step: 'serve', state: 'running', detail: '' } });
    paper.settle();
    const runState = takenUp(paper);
    expect(step(runState, 'later')).toMatchObject({ state: 'deferred', reoffered: false });
    expect(step(runState, 'serve')).toMatchObject({ state: 'pending', service: null, released: false });
    expect(follows(runState).events).toMatchObject([{ type: 'step.waiting', data: { step: 'serve', for: 'start' } }]);
  });

  it('does not assume that scratch resources still exist', () => {
    const paper = simulatedRun(
      [run('lay', { run: ['touch', '{{scratch.place.path}}/x'] }), run('look', { needs: [] })],
      {
        needs: { look: [] },
      },
    );
    paper.take({ type: 'scratch.started', data: { name: 'place', kind: 'directory', values: { path: '/far/place' } } });
    for (const id of ['lay', 'look']) {
      paper.settle();
      paper.begins(id);
      paper.ends(id, true);
    }
    const runState = takenUp(paper);
    expect(runState.order.map(({ state }) => state)).toEqual(['unknown', 'succeeded']);
    expect(runState.scratch.get('place')).toMatchObject({ gone: true, checked: false });
    expect(runState.lookout).toContain('Temporary resources on device/far may still exist');
  });

  it('must begin with the start event of the original run', () => {
    const paper = simulatedRun([ask('a')]);
    const created = stamp(
      { type: 'run.created' as const, data: { ...paper.runState.created, taken_over: TAKEN } },
      500,
      BEGUN,
    );
    expect(() => createRunStateWithTakeover('here-1', paper.runState.plan, created, () => [])).toThrow(
      'do not start with run.created',
    );
  });
});
