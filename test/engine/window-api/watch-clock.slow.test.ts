// @needs sqlite3
/** Tests that the window's views follow the wall clock, which jumps when the laptop resumes from sleep. */
import { expect, it, onTestFinished, vi } from 'vitest';
import type { EngineEvent } from '../../../electron/contract/methods.ts';
import { DAY_MS, DAY_S, HOUR_MS } from '../../../electron/contract/wording.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { openConsoleEngine } from '../../../electron/engine/window-api/page-engine.ts';
import { watchClock } from '../../../electron/engine/window-api/watch-clock.ts';
import { needsRefetch } from '../../../renderer/src/engine-context.ts';
import { callEngine } from '../../support/call-engine.ts';
import { setClock } from '../../support/set-clock.ts';
import { addTill, proveNights } from '../../support/till.ts';

it('refreshes the start page after sleep, so that a missed RPO is no longer shown as recoverable', async () => {
  const cli = await addTill();
  await proveNights(cli, [10]);
  let slept = 0;
  const engine = openConsoleEngine({
    dataDir: cli.data,
    clock: { ...systemClock(), now: () => Date.now() + slept, uptime: () => systemClock().uptime() + slept },
    nodePath: process.execPath,
    launcher: 'blackstart',
    env: {},
    runbookDirs: [],
  });
  onTestFinished(() => engine.close());
  const readRow = async () => (await callEngine(engine, 'home.view', {})).systems[0];
  let shown = await readRow();
  expect(shown?.lost_s).toBeLessThan(3600);
  const { verdict: before, because } = shown ?? {};
  expect(shown).not.toHaveProperty('inputs');
  expect(before).toBe('data-only');

  const events: EngineEvent[] = [];
  engine.subscribe((event) => events.push(event));
  slept = 3 * DAY_MS;
  await expect.poll(() => events).toContainEqual({ event: 'clock.changed' });
  for (const method of ['home.view', 'system.view', 'readiness.view'] as const)
    expect(needsRefetch(method, { event: 'clock.changed' })).toBe(true);
  shown = await readRow();
  expect(shown?.lost_s).toBeGreaterThanOrEqual(3 * DAY_S);
  expect(shown?.verdict).toBe('not-checked');
  expect(shown?.because).not.toBe(because);
});

it('reports a jump in either direction within a second, and ordinary time twice a minute', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const clock = setClock();
  let reports = 0;
  const stop = watchClock(clock, { emit: () => void (reports += 1) });
  const reportsDuring = (seconds: number): number => {
    reports = 0;
    for (let second = 0; second < seconds; second += 1) {
      clock.pass(1000);
      vi.advanceTimersByTime(1000);
    }
    return reports;
  };
  expect(reportsDuring(60)).toBe(2);
  for (const jump of [8 * HOUR_MS, -HOUR_MS]) {
    clock.setWall(clock.now() + jump);
    expect([reportsDuring(1), reportsDuring(10)]).toEqual([1, 0]);
  }
  stop();
  expect(reportsDuring(60)).toBe(0);
});

it('does not reload a form or repeat slow work when only time has passed', () => {
  for (const method of ['run.prepare', 'record.verify', 'editor.open'] as const)
    expect(needsRefetch(method, { event: 'clock.changed' })).toBe(false);
});
