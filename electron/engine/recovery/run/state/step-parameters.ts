/** Finds the parameters that are asked for at a step, and not at the start of the run. Pure. */
import type { Param } from '../../../../contract/front-matter.ts';
import type { StepView } from '../../../../contract/run.ts';
import type { StepBlock } from '../../../../contract/step.ts';
import { valuesFilledInto } from '../../../base/shell/template.ts';
import { pathInScope, runbookOf } from './plan.ts';
import { paramsInScope, type RunState, type StepState } from './state.ts';

export function listAtStepParams({ plan }: RunState, scope: string): [string, Param][] {
  return Object.entries(runbookOf(plan, scope).front.params ?? {}).filter(([, param]) => param.at_step === true);
}

/** Returns the fields that become commands in this run. A text for a person only shows the blank. */
function commandFields({ mode, plan }: RunState, block: StepBlock, scope: string): unknown {
  const form = block.modes?.[mode];
  if (['manual', 'decide', 'approve', 'notify'].includes(block.kind)) return [block.verify];
  const check = block.kind === 'check' ? runbookOf(plan, scope).checks.find(({ id }) => id === block.check) : undefined;
  const replacement = typeof form === 'object' && { run: undefined, pipe: undefined, ...form };
  return [{ ...block, ...replacement, modes: undefined, proven_by: undefined }, check?.block];
}

/** Returns them in the order of their use. */
export function listParamsOfStep(run: RunState, { plan: { block, scope } }: StepState): [string, Param][] {
  const params = listAtStepParams(run, scope);
  if (params.length === 0) return [];
  const used = new Set(valuesFilledInto(commandFields(run, block, scope)));
  return [...used].flatMap((name) => params.filter(([other]) => other === name));
}

/** Returns the first of the step's parameters that has no value yet. */
export function findBlank(run: RunState, step: StepState): [string, Param] | undefined {
  return listParamsOfStep(run, step).find(([name]) => paramsInScope(run, step.plan.scope)[name] === undefined);
}

/** The editor keeps the angle brackets of a blank in its prompt. */
const blankLabel = (name: string, { prompt = name }: Param): string => prompt.replace(/^<([^<>]+)>$/u, '$1');

export function viewBlank(run: RunState, step: StepState): StepView['asks'] {
  const [name, param] = findBlank(run, step) ?? [];
  if (name === undefined || param === undefined) return null;
  return {
    kind: 'parameter',
    name: pathInScope(step.plan.scope, name),
    label: blankLabel(name, param),
    example: param.example ?? null,
    choices: param.type === 'enum' ? [...param.values] : [],
  };
}

export function viewEntered(run: RunState, step: StepState): Pick<StepView, 'entered'> {
  const entered = listParamsOfStep(run, step).flatMap(([name, param]) => {
    const value = paramsInScope(run, step.plan.scope)[name];
    return value === undefined ? [] : { label: blankLabel(name, param), value };
  });
  return entered.length === 0 ? {} : { entered };
}

export const confirmsFirst = ({ mode }: RunState, { plan: { block } }: StepState): boolean =>
  mode === 'live' && block.confirm_first === true && block.point_of_no_return !== true;
