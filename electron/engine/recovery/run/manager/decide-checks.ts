/** Repeats or overrides the failed health checks of several systems at once. */
import { EngineError } from '../../../../contract/errors.ts';
import { findFailedChecks } from '../../../../contract/failed-checks.ts';
import { systemName } from '../../../../contract/wording.ts';
import type { RunManager } from './run-manager.ts';

function requireFailedStep(runs: RunManager, id: string): string {
  const view = runs.view(id);
  const name = systemName(view.system);
  const step = findFailedChecks(view);
  if (step === undefined)
    throw new EngineError('refused', `${name} is no longer waiting at its health checks, so nothing was changed.`, {
      hint: 'Check its run, then try again.',
    });
  if (runs.live(id) === null)
    throw new EngineError('waiting', `The run of ${name} is paused, so nothing was changed.`, {
      hint: 'Resume it, then try again.',
    });
  return step.id;
}

/**
 * Each run records its own command. All are checked first, because a run may have changed since it was shown.
 * @param reason Overrides the failures. Without one, the checks run again.
 * @throws EngineError `waiting` or `refused`
 */
export async function decideChecks(runs: RunManager, ids: readonly string[], reason?: string): Promise<void> {
  const failed = ids.map((id) => ({ id, step: requireFailedStep(runs, id) }));
  for (const { id, step } of failed)
    await runs.executeCommand(id, reason === undefined ? { do: 'retry', step } : { do: 'override', step, reason });
}
