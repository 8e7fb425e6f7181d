import { describe, expect, it } from 'vitest';
import { viewRun } from '../../../../../electron/engine/recovery/run/state/view.ts';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { simulatedRun, type SimulatedRun } from '../../../../support/paper-run.ts';

const MINUTE = 60_000;
const steps = [
  { id: 'assess', kind: 'run', run: ['true'], due: { after: '2m', by: '5m' } },
  { id: 'free', kind: 'run', run: ['true'] },
];

function view(paper: SimulatedRun): RunView {
  return viewRun(paper.runState, {
    now: { wall: paper.wall, boot: 'b', up: paper.wall },
    alive: true,
    load: () => null,
  });
}

function begun(): SimulatedRun {
  const paper = simulatedRun(steps, { outageAt: '2026-11-21T10:00:00.000Z' });
  paper.settle();
  paper.begins('assess');
  return paper;
}

describe("a step's time window", () => {
  it('counts from the outage, and is open until it is met or missed', () => {
    expect(view(simulatedRun(steps)).steps[0]?.due).toEqual({
      after: '2026-11-21T10:02:00.000Z',
      by: '2026-11-21T10:05:00.000Z',
      met: null,
    });
    expect(view(simulatedRun(steps)).steps[1]).not.toHaveProperty('due');
  });

  it('is met if the step finished in time, and stays met', () => {
    const paper = begun();
    paper.ends('assess', true);
    paper.wall += 60 * MINUTE;
    expect(view(paper).steps[0]?.due?.met).toBe(true);
    expect(view(paper).lookout).toEqual([]);
  });

  it('is missed as soon as the deadline passes, which is shown prominently', () => {
    const paper = begun();
    paper.wall += 5 * MINUTE;
    expect(view(paper).steps[0]?.due?.met).toBe(false);
    expect(view(paper).lookout).toEqual(['Step 1 (assess): was due by 10:05:00 UTC but has not finished']);
    paper.ends('assess', true);
    expect(view(paper).lookout).toEqual(['Step 1 (assess): was due by 10:05:00 UTC but finished late']);
  });

  it('does not apply to a skipped step', () => {
    const paper = begun();
    paper.ends('assess', false);
    paper.does({ do: 'skip', step: 'assess', reason: 'known by then' });
    paper.wall += 60 * MINUTE;
    expect(view(paper).steps[0]?.due?.met).toBeNull();
  });
});
