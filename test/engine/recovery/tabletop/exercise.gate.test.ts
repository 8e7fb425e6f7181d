/**
 * Tests a tabletop exercise from the facilitator's side: the exercise clock, injects, responses, participants and the
 * end.
 */
import { describe, expect, it } from 'vitest';
import type { RunView } from '../../../../electron/contract/run.ts';
import {
  type ExerciseInject,
  ExercisePlan,
  type FacilitatorAction,
} from '../../../../electron/contract/tabletop/plan.ts';
import { toWrittenInject } from '../../../../electron/contract/tabletop/written-inject.ts';
import { exercisePaper, paperSourceOf } from '../../../../electron/engine/recovery/tabletop/exercise-handouts.ts';
import type { LiveRun } from '../../../../electron/engine/recovery/run/manager/live-run.ts';
import {
  createImprovementPlan,
  readActionItems,
} from '../../../../electron/engine/audit-log/action-items/action-items.ts';
import { openLab, type RunLab, step } from '../../../support/run-lab.ts';
import { type SteppedClock, steppedClock } from '../../../support/stepped-clock.ts';
import { TEXTS } from '../../../support/texts.ts';
import { htmlOf } from '../../../support/paper.ts';

const MIN = 60_000;
const inject = (id: string, at: string, more = ''): string =>
  `\`\`\`yaml inject\nid: ${id}\nat: ${at}\ntitle: Inject ${id}\n${more}\n\`\`\`\n\n`;
const CHECK =
  '```yaml check\n{ id: key-proof, title: The key opens the canary, kind: file, path: key, severity: blocker, expires: 7d }\n```\n\n';
const BODY =
  step('have', 'kind: check\ncheck: key-proof\nbudget: 10m') +
  step('restore', 'kind: run\nrun: ["false"]\nbudget: 30m\nrestores_service: true') +
  CHECK +
  inject('first', 'H+0:10') +
  inject(
    'rotated',
    'H+0:45',
    'affects: [key-proof]\noutcome: fail\nexpect: { action: Ask the custodians, within: 20m, score: 10 }',
  ) +
  inject('by-hand', 'manual', 'dead: [dns]\nabsent: [vp]');

interface Table {
  lab: RunLab;
  clock: SteppedClock;
  live: LiveRun;
  do(...acts: FacilitatorAction[]): Promise<void>;
  view(): NonNullable<RunView['exercise']>;
  fired(): string[];
}

async function open(
  body = BODY,
  front = 'targets: { rto: 4h }',
  options: Parameters<typeof openLab>[0] = {},
): Promise<Table> {
  const clock = steppedClock();
  const lab = openLab({ clock, ...options });
  const live = await lab.runs.start(
    { id: lab.write(body, front), mode: 'tabletop', params: {}, operator: 'Jonas Weidmann' },
    'step',
  );
  return tableOf(lab, clock, live);
}

function tableOf(lab: RunLab, clock: SteppedClock, live: LiveRun): Table {
  const view = (): NonNullable<RunView['exercise']> => live.view().exercise ?? expect.fail('no exercise in the view');
  return {
    lab,
    clock,
    live,
    view,
    do: async (...acts) => {
      for (const act of acts) await lab.runs.executeCommand(live.id, { do: 'exercise', act });
    },
    fired: () => live.view().injects,
  };
}

describe('the exercise clock', () => {
  it('is stopped until it is started, then runs independently of real time', async () => {
    const table = await open();
    await table.clock.pass(90 * MIN);
    expect(table.view().clock).toMatchObject({ state: 'planned', h_ms: 0 });
    await table.do({ act: 'start' });
    await table.clock.pass(5 * MIN);
    expect(table.view().clock).toMatchObject({
      state: 'running',
      h_ms: 5 * MIN,
      speed: 1000,
      started_at: '2026-12-10T15:30:00.000Z',
    });
  });

  it('pauses and resumes at its previous speed', async () => {
    const table = await open();
    await table.do({ act: 'start' }, { act: 'speed', speed: 4000 });
    await table.clock.pass(2 * MIN);
    await table.do({ act: 'hold' });
    await table.clock.pass(60 * MIN);
    expect(table.view().clock).toMatchObject({ state: 'held', h_ms: 8 * MIN });
    await table.do({ act: 'go' });
    await table.clock.pass(MIN);
    expect(table.view().clock).toMatchObject({ h_ms: 12 * MIN, speed: 4000 });
    await expect(table.do({ act: 'go' })).rejects.toThrow('already running');
  });

  it('records the exercise time in each of its events, and the journal the real one', async () => {
    const table = await open();
    await table.do({ act: 'start' });
    await table.clock.pass(3 * MIN);
    await table.do({ act: 'hold' });
    const [, held] = table.lab.events(table.live.id, 'exercise.clock');
    expect(held).toMatchObject({
      wall: '2026-12-10T14:03:00.000Z',
      data: { h_ms: 3 * MIN, why: 'hold', by: 'Jonas Weidmann', speed: 0 },
    });
  });

  it('only jumps forward, and fires intervening injects in order at their scheduled times', async () => {
    const table = await open();
    await table.do({ act: 'start' }, { act: 'hold' }, { act: 'jump', to_ms: 60 * MIN });
    expect(table.fired()).toEqual(['first', 'rotated']);
    expect(table.view().injects.map(({ fired }) => fired?.h_ms ?? null)).toEqual([10 * MIN, 45 * MIN, null]);
    expect(table.view().clock).toMatchObject({ h_ms: 60 * MIN, state: 'held' });
    await expect(table.do({ act: 'jump', to_ms: 30 * MIN })).rejects.toThrow('can only move forward');
  });

  it('measures the recovery time, not the real duration of the exercise', async () => {
    const table = await open();
    await table.do(
      { act: 'withdraw', inject: 'rotated', reason: 'Not today' },
      { act: 'start' },
      { act: 'jump', to_ms: 20 * MIN },
    );
    await table.lab.runs.executeCommand(table.live.id, { do: 'start', step: 'have' });
    await table.do({ act: 'jump', to_ms: 110 * MIN });
    await table.lab.runs.executeCommand(table.live.id, { do: 'start', step: 'restore' });
    await table.do({ act: 'end' });
    await table.live.whenIdle();
    expect(table.lab.runs.view(table.live.id)).toMatchObject({
      state: 'succeeded',
      rto: { target_s: 14_400, achieved_s: 6_600, met: true },
    });
  });

  it('stays at its last value while no process is executing the run', async () => {
    const table = await open();
    await table.do({ act: 'start' });
    await table.clock.pass(5 * MIN);
    await table.live.park('closed', 'the window was closed');
    await table.clock.pass(300 * MIN);
    const again = tableOf(table.lab, table.clock, await table.lab.runs.resume(table.live.id, { pace: 'step' }));
    expect(again.view().clock).toMatchObject({ state: 'held', h_ms: 5 * MIN });
    await again.do({ act: 'go' });
    await table.clock.pass(6 * MIN);
    expect(again.fired()).toEqual(['first']);
  });
});

describe('an inject', () => {
  it('fires automatically on time, and forces the outcome of what it affects', async () => {
    const table = await open();
    await table.do({ act: 'start' });
    await table.clock.pass(9 * MIN);
    expect(table.fired()).toEqual([]);
    await table.clock.pass(MIN);
    expect(table.fired()).toEqual(['first']);
    await table.clock.pass(35 * MIN);
    await table.lab.runs.executeCommand(table.live.id, { do: 'start', step: 'have' });
    expect(table.live.view().steps[0]).toMatchObject({
      state: 'failed',
      simulated: true,
      reason: 'Inject: Inject rotated',
    });
    expect(table.lab.events(table.live.id, 'inject.fired').map(({ data }) => data['by'])).toEqual([
      'schedule',
      'schedule',
    ]);
  });

  it('can be fired manually while paused, early and out of order, and does not fire again', async () => {
    const table = await open();
    await table.do({ act: 'start' });
    await table.clock.pass(2 * MIN);
    await table.do({ act: 'hold' }, { act: 'fire', inject: 'rotated' }, { act: 'fire', inject: 'by-hand' });
    expect(table.view().injects.find(({ id }) => id === 'rotated')).toMatchObject({
      state: 'fired',
      fired: { h_ms: 2 * MIN, timed: false, order: 1, early_ms: 43 * MIN },
    });
    await table.do({ act: 'go' });
    await table.clock.pass(60 * MIN);
    expect(table.fired()).toEqual(['rotated', 'by-hand', 'first']);
    await expect(table.do({ act: 'fire', inject: 'rotated' })).rejects.toThrow('already');
  });

  it('can be postponed or switched to manual', async () => {
    const table = await open();
    await table.do(
      { act: 'start' },
      { act: 'move', inject: 'first', to_ms: 50 * MIN, reason: 'They are not there yet' },
      { act: 'move', inject: 'rotated', to_ms: null },
    );
    await table.clock.pass(49 * MIN);
    expect(table.fired()).toEqual([]);
    await table.clock.pass(11 * MIN);
    expect(table.fired()).toEqual(['first']);
    expect(table.view().injects[0]).toMatchObject({ due_ms: 50 * MIN, planned_ms: 10 * MIN });
    await expect(table.do({ act: 'move', inject: 'rotated', to_ms: MIN })).rejects.toThrow('is in the past');
  });

  it('that is withdrawn does not fire, or loses its effect if it already has', async () => {
    const table = await open();
    await table.do(
      { act: 'start' },
      { act: 'withdraw', inject: 'first', reason: 'It gives the game away' },
      { act: 'fire', inject: 'rotated' },
      { act: 'withdraw', inject: 'rotated', reason: 'Fired by mistake' },
    );
    await table.clock.pass(30 * MIN);
    await table.lab.runs.executeCommand(table.live.id, { do: 'start', step: 'have' });
    expect(table.live.view().steps[0]).toMatchObject({ state: 'succeeded', simulated: true });
    expect(table.view().injects.map(({ state }) => state)).toEqual(['withdrawn', 'withdrawn', 'to-come']);
    await expect(table.do({ act: 'score', inject: 'rotated', expectation: 0, verdict: 'met' })).rejects.toThrow(
      'withdrawn',
    );
    await expect(table.do({ act: 'withdraw', inject: 'by-hand', reason: ' ' })).rejects.toThrow('A reason is required');
  });

  it('marks services as down, and makes a role unreachable', async () => {
    const table = await open();
    await table.do(
      { act: 'person', name: 'Helena Brandt', role: 'vp', presence: 'here' },
      { act: 'start' },
      { act: 'fire', inject: 'by-hand' },
    );
    expect(table.live.view().dead).toEqual(['dns']);
    expect(table.view().people).toEqual([
      expect.objectContaining({ name: 'Helena Brandt', presence: 'absent', reason: 'Inject by-hand' }),
    ]);
  });

  it('that a facilitator adds must fit the runbook', async () => {
    const table = await open();
    await expect(
      table.do({ act: 'add', inject: { id: 'own-x', at: 'manual', title: 'X', affects: ['nothing'] } }),
    ).rejects.toThrow('not a step or check');
    await expect(table.do({ act: 'add', inject: { id: 'first', at: 'manual', title: 'X' } })).rejects.toThrow(
      'already',
    );
    await expect(
      table.do({ act: 'add', inject: { id: 'own-long', at: 'manual', title: 'X', text: 'ö'.repeat(7000) } }),
    ).rejects.toThrow('too long');
    await table.do(
      { act: 'add', inject: { id: 'own-x', at: 'H+0:01', title: 'X', affects_kinds: ['file'], outcome: 'unknown' } },
      { act: 'start' },
    );
    await table.clock.pass(MIN);
    await table.lab.runs.executeCommand(table.live.id, { do: 'start', step: 'have' });
    expect(table.live.view().steps[0]).toMatchObject({ state: 'unknown', reason: 'Inject: X' });
    expect(table.view().injects.at(-1)?.affects).toEqual([
      { id: 'key-proof', title: 'The key opens the canary', over: false },
    ]);
  });

  it.each([
    ['hold', 'has not started'],
    ['fire', 'Inject "nothing" not found'],
  ] as const)('that is invalid is rejected with a clear error (%s)', async (act, words) => {
    const table = await open();
    await expect(table.do(act === 'hold' ? { act } : { act, inject: 'nothing' })).rejects.toThrow(words);
  });
});

describe('the score', () => {
  it('gives full points if on time, half if late or partial, and none if missed', async () => {
    const table = await open();
    await table.do(
      { act: 'start' },
      { act: 'jump', to_ms: 50 * MIN },
      { act: 'score', inject: 'rotated', expectation: 0, verdict: 'met' },
    );
    expect(table.view().score).toMatchObject({ points: 10, come: 10, possible: 10, open: 0, passed: null });
    await table.do(
      { act: 'jump', to_ms: 90 * MIN },
      { act: 'score', inject: 'rotated', expectation: 0, verdict: 'met' },
    );
    expect(table.view().injects[1]?.expectations[0]).toMatchObject({
      late: true,
      points: 5,
      due_ms: 65 * MIN,
      seen_ms: 90 * MIN,
    });
    await table.do({ act: 'score', inject: 'rotated', expectation: 0, verdict: 'met', seen_ms: 60 * MIN });
    expect(table.view().injects[1]?.expectations[0]).toMatchObject({ late: false, points: 10 });
    await table.do({ act: 'score', inject: 'rotated', expectation: 0, verdict: 'partly' });
    expect(table.view().score.points).toBe(5);
    await table.do({ act: 'score', inject: 'rotated', expectation: 0, verdict: null });
    expect(table.view().score).toMatchObject({ points: 0, judged: 0, open: 1 });
    await table.do({ act: 'score', inject: 'rotated', expectation: 0, verdict: 'missed' }, { act: 'end' });
    await table.live.whenIdle();
    expect(table.lab.runs.view(table.live.id).exercise?.score).toMatchObject({
      points: 0,
      judged: 10,
      pass: 8,
      passed: false,
    });
  });

  it.each([
    [{ inject: 'nothing', expectation: 0 }, 'Inject "nothing" not found'],
    [{ inject: 'by-hand', expectation: 0 }, 'cannot be scored before it is announced'],
    [{ inject: 'first', expectation: 3 }, 'no expected action 4'],
    [{ inject: 'rotated', expectation: 0, seen_ms: 999 * MIN }, 'is in the future'],
  ])('refuses %o', async (what, words) => {
    const table = await open();
    await table.do({ act: 'start' }, { act: 'jump', to_ms: 50 * MIN });
    await expect(table.do({ act: 'score', verdict: 'met', ...what })).rejects.toThrow(words);
  });

  it('does not pass if there is nothing to score', async () => {
    const table = await open(step('a', 'kind: run\nrun: ["false"]'));
    await table.do({ act: 'start' }, { act: 'end' });
    await table.live.whenIdle();
    expect(table.lab.runs.view(table.live.id).exercise?.score).toMatchObject({ come: 0, passed: false });
  });
});

describe('plan, notes and ratings', () => {
  const PLAN = {
    title: 'Half-yearly',
    scope: 'Keys',
    excluded: [],
    objectives: [{ id: 'keys', text: 'Find the right key' }],
    rules: ['Nothing runs'],
    end: { when: 'Service is back' },
    pass_percent: 50,
    observers: ['Ruth'],
  };

  it('are logged with both times, and default to the runbook until a plan is entered', async () => {
    const table = await open(
      BODY,
      'targets: { rto: 4h }\ndrills:\n  - { kind: tabletop, title: Keys at the table, duration: 2h, objective: Find the key, success: [Nobody guesses] }',
    );
    expect(table.view()).toMatchObject({
      is_planned: false,
      plan: {
        title: 'Keys at the table',
        end: { at: 'H+2:00' },
        objectives: [{ text: 'Find the key' }, { text: 'Nobody guesses' }],
      },
    });
    await table.do({ act: 'plan', plan: PLAN }, { act: 'start' });
    await table.clock.pass(MIN);
    await table.do(
      { act: 'note', kind: 'answer', text: 'We compare fingerprints', who: 'Priya Raman', step: 'have' },
      { act: 'note', kind: 'lesson', text: 'The list is old', owner: 'Claire', due: '2026-12-17' },
      { act: 'rate', objective: 'keys', rating: 'S', reason: 'They asked late' },
    );
    expect(table.view()).toMatchObject({
      is_planned: true,
      plan: PLAN,
      objectives: [{ id: 'keys', rating: 'S', reason: 'They asked late' }],
      notes: [
        { kind: 'answer', who: 'Priya Raman', h_ms: MIN, at: '2026-12-10T14:01:00.000Z', step: 'have' },
        { kind: 'lesson', owner: 'Claire', due: '2026-12-17' },
      ],
    });
    await expect(table.do({ act: 'rate', objective: 'nothing', rating: 'P' })).rejects.toThrow(
      'Objective "nothing" not found',
    );
    await expect(table.do({ act: 'note', kind: 'answer', text: 'x', step: 'nowhere' })).rejects.toThrow(
      'Step "nowhere" not found',
    );
  });

  const itemsOf = ({ lab }: Table) => createImprovementPlan(readActionItems(lab.journal), [], 0).findings;

  it('can be corrected until the end, and the action item of a lesson follows', async () => {
    const table = await open();
    await table.do(
      { act: 'start' },
      { act: 'note', kind: 'decision', text: 'Pay', who: 'Priya Raman' },
      { act: 'note', kind: 'lesson', text: 'The lsit is old' },
    );
    await table.clock.pass(MIN);
    await table.do(
      { act: 'correct', note: 0, text: 'Do not pay' },
      { act: 'correct', note: 1, text: 'The list is old', owner: 'Claire' },
    );
    expect(table.view().notes).toMatchObject([
      { kind: 'decision', text: 'Do not pay', who: 'Priya Raman', h_ms: 0, corrected: true },
      { kind: 'lesson', text: 'The list is old', owner: 'Claire' },
    ]);
    const [item] = itemsOf(table);
    expect(item).toMatchObject({ title: 'The list is old', owner: 'Claire' });
    await table.do({ act: 'correct', note: 1, text: 'Print the list', owner: 'Kim' });
    expect(itemsOf(table)).toMatchObject([{ id: item?.id, title: 'Print the list', owner: 'Kim' }]);
    await table.do({ act: 'correct', note: 1, text: 'Print the list' });
    expect(itemsOf(table)).toEqual([]);
    await expect(table.do({ act: 'correct', note: 2, text: 'x' })).rejects.toThrow('Note 3 not found');
    await expect(table.do({ act: 'correct', note: 0, text: ' ' })).rejects.toThrow('The text is empty');
  });

  it.each([
    ['U', 'end', ['Objective not met: Find the right key']],
    ['U', 'stop', ['Objective not met: Find the right key']],
    ['P', 'end', []],
  ] as const)('raise an action item for the final rating: %s, then %s', async (rating, act, titles) => {
    const table = await open();
    await table.do(
      { act: 'plan', plan: PLAN },
      { act: 'start' },
      { act: 'rate', objective: 'keys', rating: 'U' },
      { act: 'rate', objective: 'keys', rating },
      { act },
    );
    await table.live.whenIdle();
    expect(itemsOf(table).map(({ title }) => title)).toEqual(titles);
  });

  it('need unique objective IDs, and must fit in an audit log entry', async () => {
    const table = await open();
    await expect(
      table.do({ act: 'plan', plan: { ...PLAN, objectives: [...PLAN.objectives, ...PLAN.objectives] } }),
    ).rejects.toThrow('Duplicate objective ID');
    await expect(
      table.do({ act: 'plan', plan: { ...PLAN, rules: Array.from({ length: 20 }, () => 'ö'.repeat(500)) } }),
    ).rejects.toThrow('too long');
  });

  it('are copied from an earlier exercise, with its participants and added injects', async () => {
    const clock = steppedClock();
    const lab = openLab({ clock });
    const path = lab.write(BODY, 'targets: { rto: 4h }');
    const first = tableOf(lab, clock, await lab.runs.start({ id: path, mode: 'tabletop', params: {} }, 'step'));
    await first.do(
      { act: 'plan', plan: PLAN },
      { act: 'person', name: 'Priya Raman', role: 'dba', presence: 'absent', reason: 'on a plane' },
      { act: 'add', inject: { id: 'own-press', at: 'manual', title: 'A journalist calls' } },
      { act: 'move', inject: 'first', to_ms: 20 * MIN },
      { act: 'start' },
      { act: 'end' },
    );
    await first.live.whenIdle();
    await clock.pass(1000);
    const second = tableOf(lab, clock, await lab.runs.start({ id: path, mode: 'tabletop', params: {} }, 'step'));
    await second.do({ act: 'reuse', run: first.live.id });
    expect(second.view()).toMatchObject({
      plan: { ...PLAN, reused_from: first.live.id },
      people: [{ name: 'Priya Raman', presence: 'here' }],
      clock: { state: 'planned' },
    });
    expect(second.view().injects.map(({ id, due_ms, state }) => [id, due_ms, state])).toEqual([
      ['first', 20 * MIN, 'to-come'],
      ['rotated', 45 * MIN, 'to-come'],
      ['by-hand', null, 'to-come'],
      ['own-press', null, 'to-come'],
    ]);
    await expect(second.do({ act: 'reuse', run: 'nobody' })).rejects.toThrow('Run "nobody" not found');
  });
});

describe('tabletop participants', () => {
  const GATED = `${step('gate', 'kind: approve\nby: [vp, cto]')}${inject('vp-gone', 'manual', 'absent: [vp]')}`;

  it('approve by name, unless they are absent, lack the role or are the operator', async () => {
    const table = await open(GATED, 'roles: { vp: { approves: true }, cto: { approves: true } }');
    await table.do(
      { act: 'person', name: 'Helena Brandt', role: 'vp', presence: 'here' },
      { act: 'person', name: 'Priya Raman', role: 'dba', presence: 'here' },
      { act: 'person', name: 'Jonas Weidmann', role: 'cto', presence: 'here' },
      { act: 'person', name: 'Ada Diallo', role: 'cto', presence: 'here' },
      { act: 'start' },
      { act: 'fire', inject: 'vp-gone' },
    );
    await table.lab.runs.executeCommand(table.live.id, { do: 'start', step: 'gate' });
    expect(table.live.view().steps[0]).toMatchObject({ waiting_for: 'approval' });
    const approve = (person: string): FacilitatorAction => ({ act: 'approve', step: 'gate', person });
    await expect(table.do(approve('Helena Brandt'))).rejects.toThrow(TEXTS.unreachableInExercise);
    await expect(table.do(approve('Priya Raman'))).rejects.toThrow('requires one of: vp, cto');
    await expect(table.do(approve('Jonas Weidmann'))).rejects.toThrow('is the operator of this run');
    await expect(table.do(approve('Somebody Else'))).rejects.toThrow('Participant "Somebody Else" not found');
    await table.do(approve('Ada Diallo'));
    expect(table.live.view().steps[0]).toMatchObject({
      state: 'succeeded',
      approvals: [{ name: 'Ada Diallo', role: 'cto', verdict: 'approved' }],
    });
  });

  it('can have a stand-in, who is recorded as one', async () => {
    const table = await open(GATED, 'roles: { vp: { approves: true }, cto: { approves: true } }');
    await table.do({ act: 'person', name: 'Priya Raman', role: 'dba', presence: 'here' }, { act: 'start' });
    await table.lab.runs.executeCommand(table.live.id, { do: 'start', step: 'gate' });
    await table.do({ act: 'approve', step: 'gate', person: 'Ola Berg', instead: true });
    expect(table.live.view().steps[0]).toMatchObject({
      state: 'succeeded',
      approvals: [{ name: 'Ola Berg', role: 'stand-in for vp or cto' }],
    });
  });

  it('are not asked for approval if there are none', async () => {
    const table = await open(GATED, 'roles: { vp: { approves: true }, cto: { approves: true } }');
    await table.do({ act: 'start' });
    expect(table.live.view().steps[0]).toMatchObject({ waiting_for: 'start' });
  });
});

describe('the end', () => {
  it('is up to the facilitator: the run stays open after the last step', async () => {
    const table = await open(step('a', 'kind: run\nrun: ["false"]'));
    await table.do({ act: 'start' });
    await table.lab.runs.executeCommand(table.live.id, { do: 'start', step: 'a' });
    await table.live.whenIdle();
    expect(table.live.view().finished_at).toBeNull();
    await table.do({ act: 'end', reason: 'Time is up' });
    await table.live.whenIdle();
    expect(table.lab.runs.view(table.live.id)).toMatchObject({
      state: 'succeeded',
      exercise: { clock: { state: 'over' }, ended: { why: 'over', reason: 'Time is up' } },
    });
    await expect(table.do({ act: 'note', kind: 'answer', text: 'late' })).rejects.toThrow('has ended');
  });

  it('leaves unreached steps as they are, and then measures no recovery time', async () => {
    const table = await open();
    await table.do({ act: 'start' }, { act: 'end' });
    await table.live.whenIdle();
    const view = table.lab.runs.view(table.live.id);
    expect(view.steps.map(({ state, reason }) => [state, reason])).toEqual([
      ['not_executed', TEXTS.exerciseEnded],
      ['not_executed', TEXTS.exerciseEnded],
    ]);
    expect(view.rto.achieved_s).toBeNull();
  });

  it('is immediate in a real emergency, and the exercise does not count as held', async () => {
    const table = await open();
    await table.do({ act: 'start' });
    await table.clock.pass(7 * MIN);
    await table.do({ act: 'stop', reason: 'The real data centre burns' });
    await table.live.whenIdle();
    await table.clock.pass(120 * MIN);
    const view = table.lab.runs.view(table.live.id);
    expect(view).toMatchObject({
      state: 'aborted',
      exercise: {
        ended: { why: 'real-emergency', reason: 'The real data centre burns', h_ms: 7 * MIN },
        clock: { h_ms: 7 * MIN, state: 'over' },
      },
    });
    expect(view.injects).toEqual([]);
  });

  it('applies only to a tabletop', async () => {
    const lab = openLab({ clock: steppedClock() });
    const live = await lab.runs.start(
      { id: lab.write(step('a', 'kind: manual\nconfirm: x')), mode: 'rehearsal', params: {} },
      'step',
    );
    await expect(lab.runs.executeCommand(live.id, { do: 'exercise', act: { act: 'stop' } })).rejects.toThrow(
      'only available in a tabletop exercise',
    );
  });
});

describe('injects that are tied to steps', () => {
  const simulate = (table: Table, path: string) =>
    table.lab.runs.executeCommand(table.live.id, { do: 'start', step: path });

  it('fire before the step that they affect, however early it is reached', async () => {
    const table = await open();
    await table.do({ act: 'start' });
    await table.clock.pass(2 * MIN);
    expect(table.fired()).toEqual([]);
    await simulate(table, 'have');
    expect(table.view().injects[1]).toMatchObject({ id: 'rotated', fired: { h_ms: 2 * MIN, early_ms: 43 * MIN } });
    expect(table.live.view().steps[0]).toMatchObject({ state: 'failed', reason: 'Inject: Inject rotated' });
  });

  it('fire once if two parallel steps trigger them', async () => {
    const same = 'kind: run\nrun: ["false"]\nbudget: 1m';
    const body = step('one', same) + step('two', `${same}\nneeds: []`);
    const table = await open(body + inject('both', 'H+1:00', 'affects: [one, two]\noutcome: fail'));
    await table.do({ act: 'start' });
    await Promise.all([simulate(table, 'one'), simulate(table, 'two')]);
    expect(table.fired()).toEqual(['both']);
  });

  it('fire after their step, unless the facilitator scheduled them', async () => {
    const table = await open(BODY + inject('tied', 'manual', 'after: have') + inject('moved', 'manual', 'after: have'));
    await table.do(
      { act: 'move', inject: 'rotated', to_ms: 50 * MIN },
      { act: 'move', inject: 'moved', to_ms: 50 * MIN },
      { act: 'start' },
    );
    expect(table.view().injects.flatMap(({ after }) => after?.id ?? [])).toEqual(['have']);
    await simulate(table, 'have');
    expect(table.fired()).toEqual(['tied']);
  });

  it('name a step that the runbook has', async () => {
    await expect(open(BODY + inject('tied', 'manual', 'after: nowhere'))).rejects.toThrow('Unknown step: nowhere');
    const table = await open();
    const own = { id: 'own-1', at: 'manual', title: 'Mine', after: 'nowhere' };
    await expect(table.do({ act: 'add', inject: own })).rejects.toThrow('is not a step in this runbook');
  });
});

describe('an edited inject', () => {
  it('fires with its new text at its new time, and cannot be edited afterwards', async () => {
    const table = await open();
    const edited = { id: 'first', at: 'H+0:03', title: 'The insurer calls', questions: ['Who answers?'] };
    await table.do({ act: 'edit', inject: edited }, { act: 'start' });
    await table.clock.pass(4 * MIN);
    expect(table.view().injects[0]).toMatchObject({ title: edited.title, questions: edited.questions, state: 'fired' });
    await expect(table.do({ act: 'edit', inject: edited })).rejects.toThrow('already announced');
  });

  it('round-trips through the view', async () => {
    const table = await open();
    const whole: ExerciseInject = {
      id: 'own-1',
      at: 'H+0:30',
      after: 'have',
      title: 'Title',
      for: ['legal'],
      see: 'Heading',
      text: 'Text',
      questions: ['Question'],
      hints: ['Hint'],
      note: 'Note',
      affects: ['restore'],
      outcome: 'unknown',
      dead: ['dns'],
      absent: ['vp'],
      expect: [{ action: 'Action', within: '90s', score: 5 }],
    };
    await table.do({ act: 'add', inject: whole });
    expect(table.view().injects.map(toWrittenInject).at(-1)).toEqual(whole);
  });
});

describe('the debrief', () => {
  it('holds injects until the facilitator returns to them', async () => {
    const table = await open();
    await table.do({ act: 'start' }, { act: 'debrief', open: true });
    await table.clock.pass(15 * MIN);
    await expect(table.do({ act: 'fire', inject: 'by-hand' })).rejects.toThrow('during the debrief');
    expect(table.fired()).toEqual([]);
    await table.do({ act: 'debrief', open: false });
    await expect.poll(() => table.fired()).toEqual(['first']);
  });
});

describe('the documents', () => {
  it('are available before the start, and the handout has no facilitator-only content', async () => {
    const secrets =
      'see: Shown <b>heading</b>\nquestions: [Who calls +49 30 901820?]\nhints: [SECRET-HINT]\nnote: SECRET-NOTE';
    const table = await open(BODY + inject('early', 'H+0:01', secrets));
    const plan = ExercisePlan.parse({ title: 'Ours', story: 'Our story', note: 'SECRET-PLAN', rules: ['No blame'] });
    await table.do({ act: 'plan', plan }, { act: 'withdraw', inject: 'by-hand', reason: 'Too much' });
    const source = paperSourceOf(table.live.view());
    const sheet = htmlOf(exercisePaper('sheet', source));
    const handout = htmlOf(exercisePaper('handout', source));
    for (const words of [
      'SECRET-HINT',
      'SECRET-NOTE',
      'SECRET-PLAN',
      'Ask the custodians',
      'Card 1, after 1 min: Inject early',
    ]) {
      expect(sheet).toContain(words);
      expect(handout).not.toContain(words);
    }
    for (const paper of [sheet, handout]) {
      for (const words of ['Our story', 'No blame', 'Shown &#x3C;b>heading', 'Who calls ‹contact hidden›?'])
        expect(paper).toContain(words);
      expect(paper).not.toContain('Inject by-hand');
    }
    expect(handout).not.toContain('Inject early');
  });
});
