import { expect, it } from 'vitest';
import { withTimeLimit } from '../../../../electron/engine/features/nightly/time-limit.ts';
import { steppedClock } from '../../../support/stepped-clock.ts';

it('cancels a nightly run at its time limit, and returns a result although the test hangs', async () => {
  const clock = steppedClock();
  const signals: AbortSignal[] = [];
  const night = withTimeLimit(
    { clock, limitS: 3600, signal: new AbortController().signal },
    (signal) => new Promise(() => void signals.push(signal)),
  );
  await clock.pass(3_599_000);
  expect(signals[0]?.aborted).toBe(false);
  await clock.pass(60_000);
  expect(signals[0]?.aborted).toBe(true);
  const { outcome, summary } = await night;
  expect(outcome).toBe('unknown');
  expect(summary).toContain('timed out after');
});

it('lets a nightly run without a limit continue for days, until it is stopped', async () => {
  const clock = steppedClock();
  const stop = new AbortController();
  const signals: AbortSignal[] = [];
  const night = withTimeLimit(
    { clock, limitS: Infinity, signal: stop.signal },
    (signal) => new Promise(() => void signals.push(signal)),
  );
  await clock.pass(3 * 86_400_000);
  expect(signals[0]?.aborted).toBe(false);
  stop.abort();
  await clock.pass(60_000);
  expect((await night).summary).toContain('stopped before it finished');
});
