/** Pure functions that forecast a branching run by taking the longest path that its open decisions allow. */
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';
import { isSettled } from '../../../../contract/run/final-status.ts';
import { type Forecast, forecastRun } from '../state/forecast.ts';
import { hasStages } from '../state/stage-pace.ts';
import { type RunState, type StepState, siblingPath, stepAndCallers } from '../state/state.ts';
import { isUnneededFallback } from './mode-rules.ts';
import { evaluateCondition } from './template-variables.ts';
import { CAPTURES_OF_REHEARSAL } from '../../../../contract/rebuild.ts';
import { isRebuild } from '../../../../contract/step.ts';

/**
 * The number of paths multiplies with each decision. Above this limit, some decisions count all their options, which
 * can only overestimate.
 */
const MAX_SPLITS = 64;

/** An option assumed for an open decision. */
interface Choice {
  decision: StepState;
  name: string;
  option: string;
  goto: StepState | undefined;
}

interface BranchPath {
  choices: readonly Choice[];
  forecast: Forecast;
  /** The first decision on this path that has no assumed option. */
  next: StepState | undefined;
}

/** Returns true if a step will not be needed. An open decision that is not in `choices` rules nothing out. */
export type RuleOut = (step: StepState, choices?: readonly Choice[]) => boolean;

/**
 * Only valid for the current run state. Results are memoised, because conditions are slow to evaluate and many steps
 * share them.
 */
export function createRuleOut(runState: RunState): RuleOut {
  const answers = new Map<string, boolean>();
  const known = runState.mode === 'rehearsal' && isRebuild(runState.plan) ? CAPTURES_OF_REHEARSAL : {};
  return (step, choices = []) => {
    const { scope, block } = step.plan;
    const { when } = block;
    if (hasStages(runState) && isUnneededFallback(runState, step)) return true;
    if (when === undefined) return false;
    const assumed = choices
      .filter(({ decision, name }) => decision.plan.scope === scope && when.includes(name))
      .map(({ name, option }): [string, string] => [name, option]);
    const key = `${scope} ${assumed.join()} ${when}`;
    if (!answers.has(key)) {
      const condition = evaluateCondition(runState, step, { ...known, ...Object.fromEntries(assumed) });
      answers.set(key, 'value' in condition && !condition.value);
    }
    return answers.get(key) === true;
  };
}

/** A choice can only remove steps, so repeatedly split the longest path at its next decision until it has none left. */
export function forecastLongestPath(
  runState: RunState,
  now: ClockReading,
  isRuledOut = createRuleOut(runState),
): Forecast {
  const open = runState.order.filter((step) => step.plan.block.kind === 'decide' && !isSettled(step));
  const follow = (choices: readonly Choice[]): BranchPath => {
    const isSkipped = (step: StepState): boolean =>
      step.state === 'pending' &&
      !choices.some(({ goto }) => goto === step) &&
      (choices.some((choice) => jumpsOver(choice, step)) || isRuledOut(step, choices));
    const isLeftOut = (step: StepState): boolean => stepAndCallers(runState, step).some(isSkipped);
    return {
      choices,
      forecast: forecastRun(runState, now, isLeftOut),
      next: open.find((step) => !choices.some(({ decision }) => decision === step) && !isLeftOut(step)),
    };
  };
  let longest = follow([]);
  const others: BranchPath[] = [];
  for (let splits = 0; splits < MAX_SPLITS && longest.next !== undefined; splits += 1) {
    for (const choice of choicesOf(runState, longest.next)) others.push(follow([...longest.choices, choice]));
    longest = others.sort(compareLength).pop() ?? longest;
  }
  return longest.forecast;
}

function choicesOf({ steps }: RunState, decision: StepState): Choice[] {
  const { block } = decision.plan;
  if (block.kind !== 'decide') return [];
  return Object.entries(block.options).map(([option, { goto }]) => ({
    decision,
    name: block.as,
    option,
    goto: goto === undefined ? undefined : steps.get(siblingPath(decision.plan, goto)),
  }));
}

function jumpsOver({ decision, goto }: Choice, { plan: { index } }: StepState): boolean {
  return goto !== undefined && decision.plan.index < index && index < goto.plan.index;
}

/** The RTO applies to service restoration, so compare that time first and the end of the run second. */
function compareLength({ forecast: a }: BranchPath, { forecast: b }: BranchPath): number {
  return (a.restored ?? 0) - (b.restored ?? 0) || (a.finish ?? 0) - (b.finish ?? 0);
}
