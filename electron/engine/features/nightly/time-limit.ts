/** Ends a nightly run that times out or is stopped, and ensures that its result is still delivered. */
import { isVerified, type NightlyResult } from '../../../contract/nightly.ts';
import { formatDuration } from '../../../contract/wording.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { emptyNightlyResult } from './run-nightly.ts';

/** Grace period for a cancelled test. By default, systemd kills a process 90 seconds after asking it to stop. */
const GRACE_MS = 30_000;

export async function withTimeLimit(
  { clock, limitS, signal }: { clock: Clock; limitS: number; signal: AbortSignal },
  prove: (signal: AbortSignal) => Promise<NightlyResult>,
): Promise<NightlyResult> {
  const cancel = new AbortController();
  const ended = new AbortController();
  const why = (): string =>
    signal.aborted
      ? 'The nightly run was stopped before it finished.'
      : `The nightly run timed out after ${formatDuration(limitS)} (--time-limit).`;
  const giveUp = async (): Promise<null> => {
    await clock.sleep(limitS * 1000, AbortSignal.any([signal, ended.signal]));
    cancel.abort();
    await clock.sleep(GRACE_MS, ended.signal);
    return null;
  };
  try {
    const result = await Promise.race([prove(cancel.signal), giveUp()]);
    if (result === null)
      return unfinishedRunResult(clock, `${why()} A restore test is not responding. Check its disk or network share.`);
    return cancel.signal.aborted && !isVerified(result.outcome)
      ? { ...result, summary: `${result.summary} ${why()}` }
      : result;
  } finally {
    ended.abort();
  }
}

/** The scheduler sends this result, because a killed process cannot send its own. */
export function killedRunResult(clock: Clock): NightlyResult {
  return unfinishedRunResult(
    clock,
    'The nightly run was killed, possibly because it exceeded its time limit or ran out of memory.',
  );
}

function unfinishedRunResult(clock: Clock, why: string): NightlyResult {
  return {
    ...emptyNightlyResult(clock, why),
    summary: `${why} To see which backups are verified, run: blackstart status`,
  };
}
