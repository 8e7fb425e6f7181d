/** Pure functions that compute the parameters that a call passes to the called runbook. */
import { runbookOf } from '../state/plan.ts';
import type { RunState, StepState } from '../state/state.ts';
import {
  type Call,
  passedTemplates,
  sharedNames,
  writtenValues,
} from '../../../runbooks/system-file/passed-templates.ts';
import { fillWithVariables, findFrozenRunbook, type TemplateVariables } from './template-variables.ts';
import { fillForDisplay } from '../../../runbooks/format/fill-for-display.ts';

function describeCall(runState: RunState, { plan: { scope, path, block } }: StepState): Call {
  const caller = findFrozenRunbook(runState, scope);
  return { caller, block, called: runbookOf(runState.plan, path), mode: runState.mode };
}

/** Returns templates that refer to the caller's variables. */
export function templatesForCall(runState: RunState, call: StepState): Record<string, string> {
  return passedTemplates(describeCall(runState, call));
}

export function valuesForCall(runState: RunState, call: StepState, names: TemplateVariables): Record<string, string> {
  const shared = sharedNames(describeCall(runState, call));
  // A tabletop exercise captures no output, and the value is only displayed.
  const fill = (text: string): string =>
    runState.mode === 'tabletop' ? fillForDisplay(text, names) : fillWithVariables(text, names, 'text');
  return Object.fromEntries([
    ...Object.entries(names.values).filter(([name]) => shared.includes(name)),
    ...Object.entries(writtenValues(describeCall(runState, call))).map(([name, text]) => [name, fill(text)] as const),
  ]);
}
