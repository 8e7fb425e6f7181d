import { expect, it } from 'vitest';
import { measureRto } from '../../../electron/engine/recovery/run/state/clocks.ts';
import { applyEvent } from '../../../electron/engine/recovery/run/state/reduce-run.ts';
import { simulatedRun } from '../../support/paper-run.ts';

const MINUTE = 60_000;
type Moment = { passed: number; onClock: number; boot?: string; isRestored?: true };

/**
 * Returns the recovery time in minutes and whether it meets a one-hour RTO. Each moment is given in minutes since the
 * previous one.
 */
function measure(...moments: Moment[]) {
  const paper = simulatedRun([{ id: 'work', kind: 'run', run: ['true'] }], { front: { targets: { rto: '1h' } } });
  paper.settle();
  paper.begins('work');
  paper.ends('work', true);
  const run = paper.runState;
  for (const { passed, onClock, boot = run.last.boot, isRestored } of moments) {
    const wall = new Date(run.last.wall + onClock * MINUTE).toISOString();
    const stamp = { seq: run.seq + 1, wall, boot, up: run.last.up + passed * MINUTE, actor: 'engine' };
    applyEvent(
      run,
      isRestored === true
        ? { ...stamp, type: 'run.restored', data: { step: 'work' } }
        : { ...stamp, type: 'run.noted', data: { by: 'Kim', text: 'Still at it', step: null } },
    );
  }
  const { achieved_s, met } = measureRto(run);
  return [Math.round((achieved_s ?? Number.NaN) / 60), met];
}

it('is not shortened by a clock that was set back', () => {
  expect(measure({ passed: 90, onClock: 30, isRestored: true })).toEqual([90, false]);
});

it('follows a clock that was set forward, since the old one may have been wrong', () => {
  expect(measure({ passed: 30, onClock: 90, isRestored: true })).toEqual([90, false]);
});

it('is correct if the clock was changed and then corrected', () => {
  expect(measure({ passed: 10, onClock: -50 }, { passed: 10, onClock: 70, isRestored: true })).toEqual([20, true]);
});

it('keeps the time before a restart whose clock is behind', () => {
  const restart = { passed: 0, onClock: -45, boot: 'next' };
  expect(measure({ passed: 50, onClock: 50 }, restart, { passed: 20, onClock: 20, isRestored: true })).toEqual([
    70,
    false,
  ]);
});

it('does not change when the clock is set after the service is back', () => {
  expect(measure({ passed: 30, onClock: 30, isRestored: true }, { passed: 1, onClock: -120 })).toEqual([30, true]);
});
