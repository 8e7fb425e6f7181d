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
      `The runbook ${runbook.front.id} has ${pluralize(length, 'imported step', 'imported steps')} that nobody has reviewed.`,
      {
        hint: 'Press Edit on its page in the window, or run "blackstart runbook review" with its file.',
        at: { file: runbook.path },
      },
    );
}
