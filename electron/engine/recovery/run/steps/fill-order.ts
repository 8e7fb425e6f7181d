/** Resolves the parameters in the request of a `restore` step. */
import { EngineError } from '../../../../contract/errors.ts';
import { StageRequest } from '../../../../contract/stage-request.ts';
import { fillNestedTemplates } from '../../../runbooks/format/nested-templates.ts';
import { fillWithVariables } from '../rules/template-variables.ts';
import type { StepState } from '../state/state.ts';
import type { RunContext } from './run-context.ts';

export function fillOrder(
  context: RunContext,
  { plan }: StepState,
  { shell: _shell, ...written }: StageRequest,
): StageRequest {
  const names = context.templateVariables(plan.scope);
  const filled = StageRequest.safeParse(fillNestedTemplates(written, (text) => fillWithVariables(text, names, 'text')));
  if (filled.success) return filled.data;
  throw new EngineError('refused', `A value in the rows field of backup ${written.name} is not an integer.`, {
    hint: 'Correct the value.',
  });
}
