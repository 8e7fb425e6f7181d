/** Computes what an approval covers: the earlier decisions, and the steps that run before the next approval. */
import type { RunView, StepView } from '../run.ts';
import { cannotBeUndone, isStageStep } from './stages.ts';

/** Number of upcoming steps to show. Irreversible steps are always shown. */
const NEXT = 3;

export interface ApprovalScope {
  chosen: { question: string; answer: string }[];
  next: StepView[];
  /** Number of steps before the next approval that are not shown. */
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
 * An approval on a step with its own command covers only that step. A standalone approval step covers the steps after
 * it, and an approval on a call covers the called steps. When pacing by stage, the rest of the stage runs without
 * another key press, so all of it is shown.
 */
export function approvalScope(view: Pick<RunView, 'steps' | 'pace'>, step: StepView): ApprovalScope {
  const chosen = chosenIn(view);
  const after = view.steps
    .slice(view.steps.findIndex(({ id }) => id === step.id) + 1)
    .filter(
      ({ state, not_needed, off_path }) =>
        (state === 'pending' || state === 'waiting') && not_needed !== true && off_path !== true,
    )
    .filter((other) => view.pace === undefined || isStageStep(other));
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
