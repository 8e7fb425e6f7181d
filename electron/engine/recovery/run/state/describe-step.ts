/** The texts that the reducer records about a step. */
import type { RunState, StepState } from './state.ts';

/** Until a manually completed step is verified, its assertions are those of its failed attempt. */
function hasNewAssertions({ confirmed, assertions }: StepState): boolean {
  return confirmed && assertions !== null && !('inline' in assertions && assertions.inline.length === 0);
}

export const isVerifiedManually = (step: StepState): boolean =>
  step.state === 'succeeded' && (step.pasted !== null || (hasNewAssertions(step) && step.unjudged.length === 0));

/** Describes a manually completed step and how much of it was verified. */
export function describeManualCompletion(step: StepState): string {
  const open =
    step.unjudged.length === 0 ? '' : `; not verified because the command did not run: ${step.unjudged.join('; ')}`;
  if (step.pasted !== null) return `${stepLabel(step)}: run on another machine and verified from the pasted output`;
  if (!hasNewAssertions(step)) return `${stepLabel(step)}: done manually, not verified by Blackstart${open}`;
  return `${stepLabel(step)}: done manually, then ${open === '' ? '' : 'partially '}verified by Blackstart${open}`;
}

export function stepLabel({ plan: { number, title } }: StepState): string {
  return `Step ${number} (${title})`;
}

export function downServicesOf(run: RunState, { plan: { block } }: StepState): string {
  const names = (block.alternate?.when_dead ?? []).filter((name) => run.dead.includes(name));
  return `${names.join(' and ')} ${names.length === 1 ? 'is' : 'are'} down`;
}
