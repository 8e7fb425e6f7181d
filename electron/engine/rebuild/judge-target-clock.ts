/** Compares this laptop's clock with that of a rebuild's target. A difference never stops the rebuild. */
import type { RebuildFinding } from '../../contract/rebuild.ts';
import { adviseOnClock, describeWrongClock, MAX_CLOCK_SKEW_MS } from '../../contract/wrong-clock.ts';
import { warning } from './findings.ts';
import type { HostFacts } from './host-facts.ts';

export function judgeTargetClock(facts: HostFacts, now: number): RebuildFinding[] {
  const seconds = facts.text('time');
  if (!/^\d+$/u.test(seconds)) return [];
  const clock = { offsetMs: now - Number(seconds) * 1000, host: 'the target' };
  if (Math.abs(clock.offsetMs) <= MAX_CLOCK_SKEW_MS) return [];
  return [warning('clock', describeWrongClock(clock), adviseOnClock(clock))];
}
