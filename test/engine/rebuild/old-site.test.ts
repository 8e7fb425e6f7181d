import { expect, it } from 'vitest';
import { rememberSilence } from '../../../electron/engine/rebuild/old-site.ts';

const { signal } = new AbortController();

/** The port is open from the second probe on. */
function portThatOpens(first: 'silent' | 'closed' | 'unknown') {
  const states = [first];
  const clock = { now: 0 };
  const probe = rememberSilence(
    async () => states.shift() ?? 'open',
    () => clock.now,
  );
  return { probe, clock };
}

it('takes a timeout for valid for five seconds, and only for its own port', async () => {
  const { probe, clock } = portThatOpens('silent');
  await probe('old', 443, signal);
  clock.now = 4_999;
  expect(await probe('old', 443, signal)).toBe('silent');
  expect(await probe('old', 80, signal)).toBe('open');
  expect(await probe('other', 443, signal)).toBe('open');
  clock.now = 5_000;
  expect(await probe('old', 443, signal)).toBe('open');
});

it.each([
  ['closed', signal],
  ['unknown', signal],
  ['silent', AbortSignal.abort()],
] as const)('probes again after the state %s, if that was no timeout', async (state, firstSignal) => {
  const { probe } = portThatOpens(state);
  await probe('old', 443, firstSignal);
  expect(await probe('old', 443, signal)).toBe('open');
});
