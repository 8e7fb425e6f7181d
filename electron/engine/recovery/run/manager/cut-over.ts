/** Switches the users to the rebuilt systems of one server or cluster. */
import { CUTOVER_STEP, isAtCutover } from '../../../../contract/cutover.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { systemName } from '../../../../contract/wording.ts';
import type { RunManager } from './run-manager.ts';

/**
 * Each run records its own confirmation. All are checked first, because a run may have changed since it was shown.
 * @throws EngineError `waiting` or `refused`
 */
export async function cutOver(runs: RunManager, ids: readonly string[]): Promise<void> {
  for (const id of ids) requireCutover(runs, id);
  for (const id of ids) await runs.executeCommand(id, { do: 'confirm', step: CUTOVER_STEP });
}

function requireCutover(runs: RunManager, id: string): void {
  const view = runs.view(id);
  const name = systemName(view.system);
  if (!isAtCutover(view))
    throw new EngineError('refused', `${name} is not waiting for its cutover, so nothing was switched.`, {
      hint: 'Check its run, then confirm again.',
    });
  if (runs.live(id) === null)
    throw new EngineError('waiting', `The recovery of ${name} is paused, so nothing was switched.`, {
      hint: 'Resume its run, then confirm again.',
    });
}
