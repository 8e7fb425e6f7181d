/** Selects the few finished runs that the start page and the exercise schedule need. */
import { isMeasuredRecovery, type RunSummary } from '../../../../contract/run/summary.ts';

/** Returns the last started and last finished run for each combination of runbook, mode, snapshot and result. */
export function selectLatestRuns(finished: Iterable<RunSummary>): RunSummary[] {
  const begun = new Map<string, RunSummary>();
  const ended = new Map<string, RunSummary>();
  for (const run of finished) {
    const kind = [
      run.runbook.id,
      run.mode,
      run.state,
      isMeasuredRecovery(run),
      run.flaws,
      run.left_behind === undefined,
      run.coverage?.scope,
      run.coverage?.untested_steps === 0,
      run.coverage?.is_content_verified,
      run.coverage?.failed_step === null,
      run.coverage?.snapshot,
      run.coverage?.procedure,
      run.coverage?.depends_on,
      JSON.stringify({ ...run.coverage?.comparison, blob: undefined }),
      run.tabletop?.outcome,
      run.tabletop?.systems,
    ].join();
    if (run.id >= (begun.get(kind)?.id ?? '')) begun.set(kind, run);
    if ((run.finished_at ?? '') >= (ended.get(kind)?.finished_at ?? '')) ended.set(kind, run);
  }
  return [...new Set([...begun.values(), ...ended.values()])];
}
