/**
 * Runs that are not over and that no process works on: begun in a terminal, left when a window closed, or cut off. The page
 * shows them as such, and what a person does there goes on with them.
 */
import { EngineError } from '../../../contract/errors.ts';
import type { RunView } from '../../../contract/run.ts';
import type { RunManager } from '../../recovery/run/manager/run-manager.ts';

type ResumableRuns = Pick<RunManager, 'view' | 'live' | 'resume' | 'isActiveElsewhere'>;

export function isResumable(
  runs: Pick<RunManager, 'live'>,
  { id, finished_at }: Pick<RunView, 'id' | 'finished_at'>,
): boolean {
  return finished_at === null && runs.live(id) === null;
}

export function createPageRunView(runs: ResumableRuns, run: string): RunView {
  const view = runs.view(run);
  if (!isResumable(runs, view)) return view;
  return runs.isActiveElsewhere(view.id) ? { ...view, in_terminal: true } : { ...view, resumable: true };
}

/**
 * Before a command: goes on with a run that nobody works on.
 * @throws EngineError `waiting` for a live one: somebody has to say first who operates it
 */
export async function resumeBeforeCommand(runs: ResumableRuns, run: string): Promise<void> {
  const view = runs.view(run);
  if (!isResumable(runs, view)) return;
  if (view.mode === 'live')
    throw new EngineError('waiting', 'This live recovery is paused.', {
      hint: 'Open it, press "Resume the run" and name the operator.',
    });
  await runs.resume(view.id, { pace: 'step' });
}
