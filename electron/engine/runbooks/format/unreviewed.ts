/** A runbook cannot run while it has imported steps that have not been reviewed. */
import { EngineError } from '../../../contract/errors.ts';
import type { Runbook, Step } from '../../../contract/runbook.ts';
import { pluralize } from '../../../contract/wording.ts';

export function unreviewedSteps({ steps }: Runbook): Step[] {
  return steps.filter(({ block }) => block.unreviewed === true);
}

export function refuseUnreviewed(runbook: Runbook): void {
  const { length } = unreviewedSteps(runbook);
  if (length > 0)
    throw new EngineError(
      'refused',
      `Runbook ${runbook.front.id} has ${pluralize(length, 'unreviewed imported step', 'unreviewed imported steps')}.`,
      {
        hint: 'Select Edit on the runbook\'s page in the window, or run "blackstart runbook review" on its file.',
        at: { file: runbook.path },
      },
    );
}
