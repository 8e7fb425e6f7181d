/** Pure rules that decide where a staged run pauses for the operator, apart from approvals and prompts. */
import { goesByStages, isStageRunning } from '../state/stage-pace.ts';
import { attestationOf, runbookOf } from '../state/plan.ts';
import { type RunState, type StepState, requireStep, valuesInScope } from '../state/state.ts';
import { commandLinesOf, destructiveEffectOfKind, destructiveEffectOfLine } from '../../../runbooks/format/commands.ts';
import { rowsOf } from '../../../runbooks/format/table-rows.ts';
import { downWithAlternate, modeRule } from './mode-rules.ts';
import { isPartOfRebuild, stageRequestOf } from '../../../../contract/step.ts';
import { listParamsOfStep } from '../state/step-parameters.ts';
import { fillForDisplay } from '../../../runbooks/format/fill-for-display.ts';

/** Returns true if a ready step must wait for the operator to start it. */
export function waitsForStageStart(runState: RunState, step: StepState): boolean {
  const { block } = step.plan;
  if (['decide', 'manual', 'approve', 'notify'].includes(block.kind)) return false;
  if (attestationOf(runState.plan, step.plan) !== null) return false;
  if (block.point_of_no_return === true) return true;
  if (destructiveEffectOfStep(runState, step) !== null && (block.teardown === true || !wasJustApproved(runState, step)))
    return true;
  // These steps run no command and may lead to the first prompt of their stage.
  if (block.kind === 'call' || (block.kind === 'secret' && block.run === undefined)) return false;
  return !isStageRunning(runState, step);
}

/** Returns true if the step's last dependency was an approval, in which case the approver saw this exact command. */
function wasJustApproved(runState: RunState, step: StepState): boolean {
  if (listParamsOfStep(runState, step).length > 0) return false;
  const { plan } = step;
  const needs = plan.needs.map((need) => requireStep(runState, need));
  const last = Math.max(...needs.map(({ finishedAt }) => finishedAt?.wall ?? Number.POSITIVE_INFINITY));
  return (
    goesByStages(runState) &&
    needs.some(
      ({ plan: { block, index }, state, released, simulated, finishedAt }) =>
        block.kind === 'approve' &&
        index < plan.index &&
        state === 'succeeded' &&
        released &&
        !simulated &&
        finishedAt?.wall === last,
    )
  );
}

/**
 * Returns the linter's description of the step's destructive effect, or null if it has none. Commands are checked both
 * as written and with their values substituted.
 */
export function destructiveEffectOfStep(runState: RunState, step: StepState): string | null {
  if (stageRequestOf(step.plan.block)?.replace === false || isPartOfRebuild(step.plan.block)) return null;
  const ofKind = modeRule(runState, step).do === 'run' ? destructiveEffectOfKind(step.plan.block) : null;
  if (ofKind !== null) return ofKind;
  const names = { values: valuesInScope(runState, step.plan.scope), captures: new Set<string>() };
  for (const argv of commandsInThisRun(runState, step)) {
    const why =
      destructiveEffectOfLine(argv.map((word) => fillForDisplay(word, names))) ?? destructiveEffectOfLine(argv);
    if (why !== null) return why;
  }
  return null;
}

function commandsInThisRun(runState: RunState, step: StepState): (readonly string[])[] {
  const { block, scope } = step.plan;
  const rows = rowsOf(block);
  if (rows.length > 0)
    return rows.flatMap((row) => commandsInThisRun(runState, { ...step, plan: { ...step.plan, block: row.block } }));
  const rule = modeRule(runState, step);
  if (rule.do !== 'run') return [];
  const written = commandLinesOf(block);
  const usedAs = (...uses: string[]): (readonly string[])[] =>
    written.filter(({ use }) => uses.includes(use)).map(({ argv }) => argv);
  const isAlternate = block.alternate?.run !== undefined && downWithAlternate(runState, step).length > 0;
  const main = rule.instead ?? (isAlternate ? usedAs('alternate') : usedAs('run', 'pipe'));
  // Database clients execute statements from stdin as well as from arguments.
  const input = 'stdin' in block && block.stdin !== undefined && 'text' in block.stdin ? block.stdin.text : null;
  const named =
    block.kind === 'check'
      ? runbookOf(runState.plan, scope).checks.find(({ id }) => id === block.check)?.block
      : undefined;
  return [
    ...main,
    ...(input === null ? [] : main.map((argv) => [...argv, input])),
    ...(named?.kind === 'command' ? [named.run] : []),
    ...usedAs('poll', 'verify'),
  ];
}
