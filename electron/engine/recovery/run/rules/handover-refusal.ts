/** Pure rules for handing a run over to another operator. */
import { type RunState, approvers } from '../../../../contract/run/state.ts';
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
      hint: 'Resume the run and name the operator.',
    };
  if (from.id === to.id)
    return { reason: `${from.name} cannot hand the run over to themselves. A handover needs two people.` };
  if (from.id !== operator.id)
    return {
      reason: `${from.name} cannot hand this run over, because ${operator.name} is the operator.`,
      hint: `${operator.name} has to sign. If they cannot, resume the run with the new operator; the record then shows that there was no handover.`,
    };
  const approved = runState.order.find((step) => !isFinalStepStatus(step.state) && approvers(step).includes(to.id));
  return approved === undefined
    ? null
    : {
        reason: `${to.name} cannot take the run now: they approved step ${approved.plan.path}, which has not finished.`,
        hint: 'Wait until that step has finished, or choose somebody else.',
      };
}
