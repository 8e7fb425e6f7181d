/** The values that a call hands to the runbook that it calls. Pure. */
import { runbookOf } from '../../../../contract/run/plan.ts';
import type { RunState, StepState } from '../../../../contract/run/state.ts';
import { takesValue } from '../../../../contract/shown-params.ts';
import { withRenamedValues } from '../../../runbooks/format/system/shared-values.ts';
import { fillForDisplay, fillWithVariables, findFrozenRunbook, type TemplateVariables } from './template-variables.ts';

/** The values of a system reach every runbook that is called, except where that has its own for this mode. */
function sharedNames(runState: RunState, { plan }: StepState): string[] {
  const { mode } = runState;
  const { runbook: caller, open } = findFrozenRunbook(runState, plan.scope);
  const called = runbookOf(runState.plan, plan.path);
  // Another system may have a place of the same name.
  const opened = caller.front.system === called.front.system ? Object.keys(caller.system?.opened ?? {}) : [];
  return [...(caller.system?.values ?? []), ...opened].filter(
    (name) =>
      !open.includes(name) &&
      takesValue(called, name) &&
      (mode === 'live' || called.front.params?.[name]?.[mode] === undefined),
  );
}

function writtenValues(runState: RunState, { plan: { block, path } }: StepState): Record<string, string> {
  return withRenamedValues(runbookOf(runState.plan, path), (block.kind === 'call' ? block.params : undefined) ?? {});
}

/** As templates in the names of the caller. */
export function templatesForCall(runState: RunState, call: StepState): Record<string, string> {
  const shared = sharedNames(runState, call).map((name) => [name, `{{${name}}}`] as const);
  return { ...Object.fromEntries(shared), ...writtenValues(runState, call) };
}

export function valuesForCall(runState: RunState, call: StepState, names: TemplateVariables): Record<string, string> {
  const shared = sharedNames(runState, call);
  // At the table nothing was captured, and only people read the value.
  const fill = (text: string): string =>
    runState.mode === 'tabletop' ? fillForDisplay(text, names) : fillWithVariables(text, names, 'text');
  return Object.fromEntries([
    ...Object.entries(names.values).filter(([name]) => shared.includes(name)),
    ...Object.entries(writtenValues(runState, call)).map(([name, text]) => [name, fill(text)] as const),
  ]);
}
