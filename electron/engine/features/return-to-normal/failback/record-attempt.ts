/** Journals an attempt at an item of a failback before it changes a server, and then its result. */
import { describeError, EngineError } from '../../../../contract/errors.ts';
import { iso } from '../../../../contract/wording.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { recordFailbackResult } from '../../../recovery/incident/failovers.ts';
import { formatMinute } from '../../../recovery/incident/normal-list.ts';

export interface FailbackRequest {
  /** The system of the old primary. */
  system: string;
  by: string;
  signal: AbortSignal;
  onStage(stage: string): void;
}

/** @param work Returns the evidence. */
export async function recordAttempt(
  { journal, options }: DataFolder,
  attempt: { incident: string; item: string; by: string },
  work: () => Promise<string>,
): Promise<void> {
  const record = (state: 'done' | 'failed', text: string): void =>
    recordFailbackResult(journal, attempt, { state, text: text.toWellFormed(), is_manual: false });
  record('failed', 'It was started, but has not finished. If it was interrupted, repeat it.');
  try {
    const evidence = await work();
    record('done', `Done by ${attempt.by} on ${formatMinute(iso(options.clock.now()))}. ${evidence}`);
  } catch (thrown) {
    if (thrown instanceof EngineError) record('failed', describeError(thrown));
    throw thrown;
  }
}
