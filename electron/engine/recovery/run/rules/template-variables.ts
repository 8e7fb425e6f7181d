/** Resolves the variables available to a step's templates and conditions. */
import { EngineError } from '../../../../contract/errors.ts';
import { type RunState, type StepState, valuesInScope, paramsInScope, capturesInScope } from '../state/state.ts';
import { runbookOf } from '../state/plan.ts';
import type { RunbookSnapshot } from '../../../../contract/run/snapshot.ts';
import { paramsEscapingRehearsal, rehearsalRefusalReason } from '../../../runbooks/format/rules/rehearsal-rules.ts';
import { evaluateExpression, valueTypes } from '../../../runbooks/format/expression.ts';
import { fillTemplate, type TemplateLocation, withoutEmptyOptions } from '../../../base/shell/template.ts';
import { containsMask } from '../../../base/secrets/create-redactor.ts';
import type { PinnedTarget } from '../../../../contract/runbook.ts';
import { type DisplayVariables, fillForDisplay } from '../../../runbooks/format/fill-for-display.ts';

export interface BuiltInVariables {
  run_dir: string;
  data_dir: string;
  blackstart: string;
}

/** Variable values by name, and the names that were captured from tool output. */
export interface TemplateVariables extends DisplayVariables {
  captures: ReadonlySet<string>;
}

export function findFrozenRunbook(runState: RunState, scope: string): RunbookSnapshot {
  const frozen = scope === '' ? runState.plan.snapshot.root : runState.plan.snapshot.calls[scope];
  if (frozen === undefined) throw new Error(`the run snapshot has no runbook for call ${scope}`);
  return frozen;
}

/** A hundred restores capture thousands of values, which are too many to collect again for each command. */
const LATEST = new WeakMap<RunState, { inputs: readonly unknown[]; variables: TemplateVariables }>();

/** @throws EngineError `refused` if a parameter depends on a sandbox resource that does not exist. */
export function templateVariables(runState: RunState, scope: string, builtIns: BuiltInVariables): TemplateVariables {
  const settings = [scope, builtIns, paramsInScope(runState, scope), sandboxNames(runState), runState.pins];
  const inputs = [JSON.stringify(settings), ...capturesInScope(runState, scope)];
  const latest = LATEST.get(runState);
  if (latest !== undefined && inputs.every((input, index) => input === latest.inputs[index])) return latest.variables;
  const variables = collectVariables(runState, scope, builtIns);
  LATEST.set(runState, { inputs, variables });
  return variables;
}

function collectVariables(runState: RunState, scope: string, builtIns: BuiltInVariables): TemplateVariables {
  const frozen = findFrozenRunbook(runState, scope);
  const own = { ...builtIns, runbook_dir: frozen.folder, ...sandboxNames(runState) };
  const named = valuesInScope(runState, scope);
  const open = Object.fromEntries(frozen.open.flatMap((name) => fillOpen(name, named[name], own)));
  const captures = new Set(capturesInScope(runState, scope).flatMap((captured) => Object.keys(captured)));
  for (const name of frozen.open) delete named[name];
  const values: Record<string, string> = { ...own, ...named, ...open };
  const pinned = (frozen.runbook.system?.pins ?? []).flatMap((place) =>
    Object.entries(findPin(runState, place, values) ?? {}).map(
      ([field, value]) => [`place.${place.name}.${field}`, value] as const,
    ),
  );
  return { values: Object.assign(values, Object.fromEntries(pinned)), captures };
}

/** A called runbook inherits its caller's pin, unless its parameters point to a different cluster. */
export function findPin(
  { pins }: RunState,
  { name, ask }: PinnedTarget,
  values: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> | null {
  const asked = JSON.stringify(showArgv(ask, { values, captures: new Set() }));
  return pins.find((pin) => pin.name === name && pin.asked === asked)?.values ?? null;
}

/** A parameter that depends on a pending sandbox resource stays unset, so using it reports an error. */
function fillOpen(name: string, text: string | undefined, own: Readonly<Record<string, string>>): [string, string][] {
  if (text === undefined) return [];
  try {
    return [[name, fillTemplate(text, own, { in: 'text' })]];
  } catch {
    return [];
  }
}

/** Returns the variables of removed sandbox resources and the parameters derived from them. For display only. */
export function pastSandboxVariables(runState: RunState, scope: string): Record<string, string> {
  return { ...sandboxNames(runState, true), ...sandboxParams(runState, scope, true) };
}

/** Resolves the parameters that depend on sandbox resources, where those are available. */
function sandboxParams(runState: RunState, scope: string, isGoneToo: boolean): Record<string, string> {
  const own = sandboxNames(runState, isGoneToo);
  const named = paramsInScope(runState, scope);
  return Object.fromEntries(
    findFrozenRunbook(runState, scope).open.flatMap((name) => fillOpen(name, named[name], own)),
  );
}

function sandboxNames(runState: RunState, isGoneToo = false): Record<string, string> {
  return Object.fromEntries(
    [...runState.scratch]
      .filter(([, { gone }]) => isGoneToo || !gone)
      .flatMap(([name, { values }]) =>
        Object.entries(values).map(([field, value]) => [`scratch.${name}.${field}`, value]),
      ),
  );
}

/**
 * @param extra Values for `secret_file:NAME`.
 * @throws EngineError `refused` if a variable is unset or its value is not allowed in this position.
 */
export function fillWithVariables(
  text: string,
  names: TemplateVariables,
  place: TemplateLocation,
  extra: Readonly<Record<string, string>> = {},
): string {
  const values = text.includes('secret_file:') ? { ...names.values, ...extra } : names.values;
  const filled = fillTemplate(text, values, { in: place, captures: names.captures });
  if ((place === 'argv' || place === 'env') && containsMask(filled)) {
    throw new EngineError('refused', `"${text}" would expand to captured output that contains a masked secret.`, {
      hint: 'Masked values cannot be passed to tools. Have the tool read the secret from a file.',
    });
  }
  return filled;
}

/** Renders a command for display. */
export function showArgv(argv: readonly string[], names: TemplateVariables): string[] {
  return withoutEmptyOptions(argv, names.values).map((word) => fillForDisplay(word, names));
}

/**
 * The result of a step's `when`, or the reason it cannot be evaluated. `undecided` means that a decision was never
 * made.
 */
export type ConditionResult = { value: boolean } | { problem: string; undecided: boolean };

export function evaluateCondition(
  runState: RunState,
  step: StepState,
  assumed: Readonly<Record<string, string>> = {},
): ConditionResult {
  const text = step.plan.block.when ?? 'true';
  const result = evaluateExpression(text, valueTypes(runbookOf(runState.plan, step.plan.scope)), {
    ...valuesInScope(runState, step.plan.scope),
    ...sandboxParams(runState, step.plan.scope, false),
    ...assumed,
  });
  switch (result.kind) {
    case 'value':
      return { value: result.value };
    case 'unset':
      return {
        problem: `Condition "${text}" cannot be evaluated: ${result.name} has no value.`,
        undecided: runbookOf(runState.plan, step.plan.scope).steps.some(
          ({ block }) => block.kind === 'decide' && block.as === result.name,
        ),
      };
    case 'fault':
      return { problem: `Condition "${text}" cannot be evaluated: ${result.message}.`, undecided: false };
  }
}

/** Enforces the linter's rule at run time, so that a rehearsal cannot touch production because of a missing setting. */
export function exerciseRefusal(runState: RunState, { plan }: StepState): string | null {
  if (runState.mode !== 'rehearsal') return null;
  const { steps, front } = runbookOf(runState.plan, plan.scope);
  const step = steps.find(({ id }) => id === plan.block.id);
  if (step === undefined) return null;
  const misaimed =
    plan.block.kind === 'call'
      ? paramsEscapingRehearsal(plan.block, front.params, runbookOf(runState.plan, plan.path).front.params)
      : [];
  if (misaimed.length > 0)
    return `This step could affect production in a rehearsal: ${misaimed.join(', ')} would override the rehearsal values of the runbook that ${plan.block.id} calls. Use a parameter with a rehearsal value.`;
  const why = rehearsalRefusalReason(step, front.params);
  return why === null
    ? null
    : `This step could affect production in a rehearsal: ${why}. Add rehearsal values, or set modes: {rehearsal: {run: …}}, simulate or skip.`;
}
