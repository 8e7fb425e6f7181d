/** Views and summarises a run from the journal alone. */
import { judgeRun } from '../../../../contract/run/outcome.ts';
import type { RunSummary } from '../../../../contract/run/summary.ts';
import type { JournalReader } from '../../../audit-log/journal/journal.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { templateVariables } from '../rules/template-variables.ts';
import type { RunState } from '../state/state.ts';
import { summariseRun } from '../state/view.ts';
import { createRunView, type RunViewSource } from './run-view.ts';

/** What is known of a run that this process does not own. */
export function storedRunSource(
  runState: RunState,
  journal: Pick<JournalReader, 'blobs'>,
  dataDir: string,
): RunViewSource {
  const fixed = { run_dir: runState.created.run_dir, data_dir: dataDir, blackstart: 'blackstart' };
  return {
    runState,
    journal,
    secrets: { get: () => null },
    redactor: () => ({ text: (text) => text }),
    now: () => runState.last,
    checkpointWords: null,
    diskProblem: null,
    lastOutputAt: () => null,
    clockChanges: () => [],
    templateVariables: (scope) => templateVariables(runState, scope, fixed),
  };
}

/** The summary has the result, so that every list shows the same word as the run's report. */
export function summariseFinishedRun(runState: RunState, journal: Pick<JournalReader, 'blobs'>): RunSummary {
  const summary = summariseRun(runState, { now: runState.last, alive: false });
  if (runState.mode === 'tabletop') return summary;
  // The result does not depend on the data folder. A run with corrupt evidence stays in the list, as not verified.
  const outcome = attempt(() => judgeRun(createRunView(storedRunSource(runState, journal, ''), false)));
  return { ...summary, result: outcome?.verdict ?? 'inconclusive', flaws: outcome?.flaws ?? ['unverified'] };
}
