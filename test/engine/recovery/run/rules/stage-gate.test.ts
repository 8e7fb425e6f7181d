import { describe, expect, it } from 'vitest';
import type { RunCommand } from '../../../../../electron/contract/run.ts';
import { approvalScope } from '../../../../../electron/contract/run/approval-scope.ts';
import { stagesOfRun, stagesOfRunbook } from '../../../../../electron/contract/run/stages.ts';
import { simulatedRun, type SimulatedRunOptions, type SimulatedRun } from '../../../../support/paper-run.ts';
import { openLab, step } from '../../../../support/run-lab.ts';
import { runView, stepView } from '../../../../support/run-view.ts';
import { useCheapScryptStandIn } from '../../../../support/scrypt.ts';

useCheapScryptStandIn();

const run = (id: string, more = {}) => ({ id, kind: 'run', run: ['true'], ...more });
const DROP = ['dropdb', 'shop'];
const GATE = { id: 'gate', kind: 'approve', by: ['head'] };
const proof = {
  id: 'per',
  name: 'Per',
  roles: ['head'],
  unattended: false,
  isLate: false,
  statement: null,
  signature: null,
};

function open(blocks: unknown[], options: SimulatedRunOptions = {}): SimulatedRun {
  const paper = simulatedRun(blocks, { mode: 'live', pace: 'step', front: { pace: 'lines' }, ...options });
  paper.settle();
  return paper;
}

/** Completes steps successfully until user input is needed, and returns the steps that ran. */
function work(paper: SimulatedRun, command?: Parameters<SimulatedRun['does']>[0]): string[] {
  if (command !== undefined) expect(paper.does(command).ok).toBe(true);
  const [next] = paper.settle();
  if (next === undefined) return [];
  paper.begins(next.step);
  paper.ends(next.step, true);
  return [next.step, ...work(paper)];
}
const start = (paper: SimulatedRun, id: string): string[] => work(paper, { do: 'start', step: id });

function resume(paper: SimulatedRun): void {
  paper.take({ type: 'run.resumed', data: { operator: null, pace: 'step', engine: paper.runState.engine } });
}

describe('a stage', () => {
  it('starts with one command, including its parallel and wait steps', () => {
    const paper = open([{ id: 'a', kind: 'wait', for: '1s' }, run('b', { needs: [] }), run('c')]);
    expect(work(paper)).toEqual([]);
    expect(start(paper, 'a')).toEqual(['a', 'b', 'c']);
  });

  it('is not started by skipping its first step', () => {
    expect(work(open([run('a'), run('b')]), { do: 'skip', step: 'a', reason: 'not needed' })).toEqual([]);
  });

  it.each([
    ['command', run('b', { run: DROP })],
    ['shell script', run('b', { run: ['sh', '-c', 'dropdb shop'] })],
    ['input', run('b', { run: ['psql'], stdin: { text: 'DROP DATABASE shop;' } })],
    [
      'row',
      run('b', {
        run: ['psql'],
        stdin: { text: '{{row.sql}}' },
        for_each: [{ sql: 'SELECT 1' }, { sql: 'DROP TABLE t' }],
      }),
    ],
    ['alternative', run('b', { alternate: { when_dead: ['dns'], run: DROP } })],
    [
      'check',
      { id: 'b', kind: 'check', check: { kind: 'command', run: DROP, verify: [{ stdout: { contains: 'x' } }] } },
    ],
  ])('stops before a destructive %s', (_, block) => {
    const paper = open([run('a'), block, run('c')], { front: { pace: 'lines', lost: ['dns'] } });
    expect(start(paper, 'a')).toEqual(['a']);
    expect(start(paper, 'b')).toEqual(['b', 'c']);
  });

  it('runs what was approved at once, and stops at the next destructive command', () => {
    const b = run('b', { run: DROP });
    const c = run('c', { run: DROP });
    expect(work(open([GATE, b, c]), { do: 'approve', step: 'gate', proof })).toEqual(['b']);
    expect(work(open([{ ...b, approve: { by: ['head'] } }, c]), { do: 'approve', step: 'b', proof })).toEqual(['b']);
  });

  it('shows the approver everything that will run without further input', () => {
    const gate = stepView({ id: 'gate', number: 1, state: 'waiting' });
    const rest = [...'abcde'].map((id, index) => stepView({ id, number: index + 2, state: 'pending' }));
    const later = stepView({ id: 'later', number: 7, state: 'pending', phase: 'next' });
    expect(approvalScope({ steps: [gate, ...rest, later], pace: 'lines' }, gate).next).toEqual(rest);
  });

  it('switches to single-step mode and back without starting anything', () => {
    const paper = open([run('a'), run('b'), run('c'), run('d')]);
    paper.does({ do: 'start', step: 'a' });
    expect(work(paper, { do: 'pace', pace: 'steps' })).toEqual(['a']);
    expect(start(paper, 'b')).toEqual(['b']);
    expect(work(paper, { do: 'pace', pace: 'lines' })).toEqual([]);
    expect(start(paper, 'c')).toEqual(['c', 'd']);
  });

  it.each([
    ['its start', 0],
    ['a success', 1],
    ['a failure that a rule tries again', 2],
    ['the decision to try again', 3],
  ])('starts nothing automatically if the run was interrupted after %s', (_, stage) => {
    const paper = open([run('a', { on_fail: { retry: 1 } }), run('b')]);
    paper.does({ do: 'start', step: 'a' });
    if (stage > 0) {
      paper.begins('a');
      paper.ends('a', stage === 1);
    }
    if (stage === 3) paper.settle();
    resume(paper);
    expect(work(paper)).toEqual([]);
    expect(paper.runState.finished).toBeNull();
  });

  it('asks again for a destructive command that was approved before a resume', () => {
    const paper = open([GATE, run('a'), run('b', { run: DROP, needs: ['gate'] })]);
    paper.does({ do: 'approve', step: 'gate', proof });
    resume(paper);
    paper.settle();
    expect(start(paper, 'a')).toEqual(['a']);
  });

  it('has no effect without the field, in an unattended run or in a tabletop', () => {
    const old = open([run('a'), run('b')], { front: {} });
    expect(old.does({ do: 'pace', pace: 'lines' }).ok).toBe(false);
    expect(start(old, 'a')).toEqual(['a']);
    expect(work(open([run('a'), run('b', { run: DROP })], { pace: 'auto' }))).toEqual(['a', 'b']);
    const table = open([run('a'), run('b')], { mode: 'tabletop' });
    start(table, 'a');
    expect(table.runState.order.map(({ state }) => state)).toEqual(['succeeded', 'waiting']);
  });

  it.each([
    [{ state: 'succeeded' }, 'done'],
    [{ state: 'skipped', off_path: true }, 'done'],
    [{ state: 'skipped' }, 'partial'],
    [{ state: 'overridden' }, 'partial'],
    [{ simulated: true }, 'partial'],
    [{ state: 'failed', waiting_for: 'answer' }, 'failed'],
    [{ state: 'unknown', finished_at: null }, 'unknown'],
  ] as const)('with a step that is %j counts as %s', (second, status) => {
    const steps = [stepView({ id: 'a', number: 1 }), stepView({ id: 'b', number: 2, ...second })];
    expect(stagesOfRun(runView({ steps }), 0)[0]?.status).toBe(status);
  });
});

it("waits at each stage, and at a called runbook's command that a parameter makes destructive", async () => {
  const lab = openLab();
  const echo = (id: string): string => step(id, 'kind: run\nrun: [echo]');
  lab.write(
    echo('look') + step('wipe', `kind: run\nrun: [sqlite3, ':memory:', '{{sql}}']`),
    'params: { sql: { type: string, default: SELECT 1 } }',
    'inner',
  );
  const id = lab.write(
    `${step('here', 'kind: manual\nconfirm: I am here.')}${echo('first')}${step('drill', 'kind: wait\nfor: 1s\nmodes: { live: skip }')}## To read\n\n## Second\n\n${step('call', 'kind: call\nrunbook: inner\nparams: { sql: DROP TABLE shop }')}`,
    'pace: lines',
  );
  await lab.people.enroll({ name: 'Ines', roles: ['operator'], passphrase: 'nine boats in the fog' });
  const live = await lab.runs.start({ id, mode: 'live', operator: 'ines', params: {} }, 'step');
  const after = async (command: RunCommand): Promise<unknown[]> => {
    await lab.runs.executeCommand(live.id, command);
    await live.whenIdle();
    return [live.view().current, ...stagesOfRun(live.view(), 0).map(({ status }) => status)];
  };
  expect(stagesOfRunbook(live.runState.plan.snapshot.root.runbook).map(({ title }) => title)).toEqual([
    'Phase',
    'Second',
  ]);
  expect(await after({ do: 'confirm', step: 'here' })).toEqual(['call/look', 'done', 'ready']);
  expect(await after({ do: 'start', step: 'call/look' })).toEqual(['call/wipe', 'done', 'waiting']);
});
