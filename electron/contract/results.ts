/** The words for results. The window, the terminal and the reports take them from here. */
import { z } from 'zod';

/** The result of a test. `inconclusive` is the stored name of "Not verified". */
export const Grade = z.enum(['passed', 'failed', 'inconclusive']);
export type Grade = z.infer<typeof Grade>;

/** A rehearsal has a grade. A live recovery is `complete`, or `incomplete` if data or a system is known to be missing. */
export const RunResult = z.enum([...Grade.options, 'complete', 'incomplete', 'aborted']);
export type RunResult = z.infer<typeof RunResult>;

/** A backup is `verified` where any other test is `passed`. */
export const RESULT_WORDS: Readonly<Record<RunResult | 'verified', string>> = {
  passed: 'Passed',
  verified: 'Verified',
  failed: 'Failed',
  inconclusive: 'Not verified',
  complete: 'Complete',
  incomplete: 'Incomplete',
  aborted: 'Aborted',
};

/** Returns the word for the middle of a sentence. */
export const nameResult = (result: RunResult | 'verified'): string => RESULT_WORDS[result].toLowerCase();
