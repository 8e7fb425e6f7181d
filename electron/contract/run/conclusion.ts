/** Turns the flaws of a run or an incident into its result. Every word, colour, grade and exit status comes from here. */
import { z } from 'zod';
import { EXIT, type ExitStatus } from '../exit-codes.ts';
import { Grade, nameResult, type RunResult } from '../results.ts';

/** What stands against a plain success, worst first. */
export const Flaw = z.enum([
  'aborted',
  'incomplete', // data or a system is known to be missing
  'failed-check',
  'unverified', // nothing has shown that the service works
  'missed-objective',
  'unmeasured', // the service works, but a figure or the data rests on no measurement
]);
export type Flaw = z.infer<typeof Flaw>;

/** `recovery` says whether the service is back. `grade` says how the run counts as a test. */
const EFFECTS: Readonly<Record<Flaw, { recovery: RunResult; grade: Grade }>> = {
  aborted: { recovery: 'aborted', grade: 'failed' },
  incomplete: { recovery: 'incomplete', grade: 'failed' },
  'failed-check': { recovery: 'inconclusive', grade: 'failed' },
  unverified: { recovery: 'inconclusive', grade: 'inconclusive' },
  'missed-objective': { recovery: 'complete', grade: 'failed' },
  unmeasured: { recovery: 'complete', grade: 'inconclusive' },
};

/** The part of a judgement that signed reports contain. */
export const RunOutcome = z.object({
  /** The colour of the title. */
  result: z.enum(['success', 'warning', 'failure']),
  title: z.string(),
  summary: z.string(),
  /** One sentence for each reason why the run is not a plain success. */
  warnings: z.array(z.string()),
  /** The service is back, and no check has failed. A missed objective leaves it true. */
  ok: z.boolean(),
  grade: Grade,
});
export type RunOutcome = z.infer<typeof RunOutcome>;

export interface Judgement extends RunOutcome {
  flaws: Flaw[];
  /** The result that the title names. */
  verdict: RunResult;
  exit: ExitStatus;
}

/** Returns how a run with these flaws counts as a test. */
export function gradeOf(flaws: readonly Flaw[]): Grade {
  if (flaws.some((flaw) => EFFECTS[flaw].grade === 'failed')) return 'failed';
  return flaws.length > 0 ? 'inconclusive' : 'passed';
}

interface Findings extends Pick<RunOutcome, 'summary' | 'warnings'> {
  /** A recovery and a demo are named by whether the service is back, and the others by their grade. */
  subject: 'Recovery' | 'Demo' | 'Rehearsal' | 'Data restore';
  flaws: readonly (Flaw | false)[];
}

export function conclude({ subject, flaws: found, summary, warnings }: Findings): Judgement {
  const flaws = Flaw.options.filter((flaw) => found.includes(flaw));
  const [worst] = flaws;
  const recovery = worst === undefined ? 'complete' : EFFECTS[worst].recovery;
  const grade = gradeOf(flaws);
  const ok = recovery === 'complete';
  const verdict = subject === 'Recovery' || subject === 'Demo' || recovery === 'aborted' ? recovery : grade;
  const isFailure = verdict === 'failed' || verdict === 'incomplete' || verdict === 'aborted';
  const isPlain = flaws.length === 0 && warnings.length === 0;
  return {
    result: isFailure ? 'failure' : isPlain ? 'success' : 'warning',
    title: `${subject} ${nameResult(verdict)}${qualify(subject, verdict, { ok, warnings })}`,
    summary,
    warnings,
    ok,
    grade,
    flaws,
    verdict,
    exit: ok && !isFailure ? EXIT.good : EXIT.bad,
  };
}

/** A demo and a data restore always leave steps out, which their names already say. */
function qualify(
  subject: Findings['subject'],
  verdict: RunResult,
  { ok, warnings }: Pick<RunOutcome, 'ok' | 'warnings'>,
): string {
  if (verdict === 'failed' && ok) return ' to meet an objective';
  const isGood = verdict === 'passed' || verdict === 'complete';
  return isGood && warnings.length > 0 && (subject === 'Recovery' || subject === 'Rehearsal') ? ' with warnings' : '';
}
