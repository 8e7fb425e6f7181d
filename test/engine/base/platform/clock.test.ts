import { expect, it } from 'vitest';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';

it('the system clock provides wall time, uptime and a stable boot ID', () => {
  const clock = systemClock();
  expect(Math.abs(clock.now() - Date.now())).toBeLessThan(5000);
  const before = clock.uptime();
  expect(Number.isInteger(before)).toBe(true);
  expect(clock.uptime()).toBeGreaterThanOrEqual(before);
  expect(clock.bootId()).toMatch(/^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/u);
  expect(systemClock().bootId()).toBe(clock.bootId());
});

it('sleep resolves on timeout or abort, and never rejects', async () => {
  const clock = systemClock();
  await clock.sleep(1);
  const stop = new AbortController();
  const asleep = clock.sleep(3_600_000, stop.signal);
  stop.abort();
  await asleep;
  await clock.sleep(3_600_000, stop.signal);
});
