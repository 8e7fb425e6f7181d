/** What an approver agrees to: what was decided before, and what the run does until somebody is asked for an approval again. Pure. */
import type { RunView, StepView } from '../run.ts';
import { cannotBeUndone, isLineStep } from './lines.ts';

/** So many of the next steps are shown; what cannot be undone is always shown. */
const NEXT = 3;

export interface ApprovalScope {
  chosen: { question: string; answer: string }[];
  next: StepView[];
  /** Steps after the approval that are not shown, up to the next one. */
  more: number;
}

function chosenIn({ steps }: Pick<RunView, 'steps'>): ApprovalScope['chosen'] {
  return steps.flatMap(({ asks, captures, state }) => {
    if (asks?.kind !== 'decide' || state !== 'succeeded') return [];
    const option = asks.options.find(({ id }) => Object.values(captures).includes(id));
    return option === undefined ? [] : [{ question: asks.question, answer: option.label }];
  });
}

/**
 * A step with a program of its own is approved alone; an approval that is a step of its own opens the way to what follows, and
 * that of a call to the called steps. With lines, the rest of the line runs without another key, so all of it is shown.
 */
export function approvalScope(view: Pick<RunView, 'steps' | 'pace'>, step: StepView): ApprovalScope {
  const chosen = chosenIn(view);
  const after = view.steps
    .slice(view.steps.findIndex(({ id }) => id === step.id) + 1)
    .filter(
      ({ state, not_needed, off_path }) =>
        (state === 'pending' || state === 'waiting') && not_needed !== true && off_path !== true,
    )
    .filter((other) => view.pace === undefined || isLineStep(other));
  const again = step.approvals_needed?.again_of;
  if (again !== undefined)
    return { chosen, next: after.filter(({ approvals_needed }) => approvals_needed?.again_of === again), more: 0 };
  const gate = after.findIndex(({ approvals_needed }) => approvals_needed !== null);
  const runsOn = (other: StepView): boolean => view.pace === 'lines' && other.phase === step.phase;
  const follows = ({ needs }: StepView): boolean => step.kind === 'approve' && needs.includes(step.id);
  const opened = after
    .filter((other, index) => gate === -1 || index < gate || (follows(other) && other.approvals_needed === null))
    .filter((other) => step.kind === 'approve' || other.id.startsWith(`${step.id}/`) || runsOn(other));
  const next = opened.filter((other, index) => index < NEXT || cannotBeUndone(other) || runsOn(other));
  return { chosen, next, more: opened.length - next.length };
}
