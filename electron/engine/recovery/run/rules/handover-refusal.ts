/** Pure rules for handing a run over to another operator. */
import { type RunState, approvers } from '../state/state.ts';
import { isFinalStepStatus } from '../../../../contract/run/final-status.ts';

/** Returns the reason why the handover is not allowed, or null if it is. */
export function handoverRefusal(
  runState: RunState,
  from: { id: string; name: string },
  to: { id: string; name: string },
): { reason: string; hint?: string } | null {
  const { operator } = runState;
  if (operator === null)
    return {
      reason: 'This run has no named operator, so it cannot be handed over.',
      hint: 'Resume the run and specify an operator.',
    };
  if (from.id === to.id)
    return { reason: `${from.name} cannot hand the run over to themselves. A handover requires two people.` };
  if (from.id !== operator.id)
    return {
      reason: `${from.name} cannot hand over this run because ${operator.name} is the operator.`,
      hint: `${operator.name} must sign the handover. If they are unavailable, resume the run with the new operator. The audit log will show that no handover took place.`,
    };
  const approved = runState.order.find((step) => !isFinalStepStatus(step.state) && approvers(step).includes(to.id));
  return approved === undefined
    ? null
    : {
        reason: `${to.name} cannot take over yet: they approved step ${approved.plan.path}, which has not finished.`,
        hint: 'Wait for that step to finish, or select a different person.',
      };
}
