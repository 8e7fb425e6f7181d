/**
 * Handles unfinished runs that no process owns, because they were started in a terminal, left open in a closed window
 * or interrupted. The window shows them as paused, and resumes them when the user acts on them.
 */
import { EngineError } from '../../contract/errors.ts';
import type { RunCommand, RunView } from '../../contract/run.ts';
import type { RunManager } from '../recovery/run/manager/run-manager.ts';

type ResumableRuns = Pick<RunManager, 'view' | 'live' | 'resume' | 'isActiveElsewhere' | 'executeCommand'>;

function isResumable(
  runs: Pick<RunManager, 'live'>,
  { id, finished_at }: Pick<RunView, 'id' | 'finished_at'>,
): boolean {
  return finished_at === null && runs.live(id) === null;
}

export const createPageRunView = (runs: ResumableRuns, run: string): RunView => withOwner(runs, runs.view(run));

/** Marks a run that this window does not drive. */
export function withOwner(runs: ResumableRuns, view: RunView): RunView {
  if (!isResumable(runs, view)) return view;
  return runs.isActiveElsewhere(view.id) ? { ...view, in_terminal: true } : { ...view, resumable: true };
}

/**
 * Resumes an unowned run, and executes the command.
 * @throws EngineError `waiting` for a live run, because the operator must be identified first.
 */
export async function resumeAndExecute(runs: ResumableRuns, run: string, command: RunCommand): Promise<RunView> {
  const view = runs.view(run);
  if (!isResumable(runs, view)) return runs.executeCommand(run, command);
  if (view.abort_only === true && command.do === 'abort') {
    const live = await runs.resume(view.id, { pace: 'auto', abort: { reason: command.reason, by: command.by } });
    return live.view();
  }
  if (view.mode === 'live' && view.abort_only !== true)
    throw new EngineError('waiting', 'This live recovery is paused.', {
      hint: 'Open the run, select "Resume run" and specify the operator.',
    });
  await runs.resume(view.id, { pace: 'step' });
  return runs.executeCommand(run, command);
}
