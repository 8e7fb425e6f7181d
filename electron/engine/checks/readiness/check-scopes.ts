/**
 * Lists the runbooks whose checks determine readiness: the requested one and those that a live run would call. No side
 * effects.
 */
import { nullIfRefused } from '../../../contract/errors.ts';
import type { Runbook, Step } from '../../../contract/runbook.ts';
import { takesValue } from '../../../contract/shown-params.ts';
import { evaluateExpression, valueTypes } from '../../runbooks/format/expression.ts';
import { withRenamedValues, withValuesOfCalled } from '../../runbooks/system-file/shared-values.ts';
import { fillTemplate, variablesIn } from '../../base/shell/template.ts';

export type ValuesByName = Readonly<Record<string, string>>;
/** Returns all parameter values of a runbook, filling in those that were not given. */
export type CompleteValues = (runbook: Runbook, given: ValuesByName) => ValuesByName;

export interface CheckScope {
  runbook: Runbook;
  /** The call path with a trailing slash, or empty for the top-level runbook. */
  prefix: string;
  call: { step: Step; caller: CheckScope } | null;
  /** Whether a run with these parameters is expected to reach this runbook. */
  isNeeded: boolean;
  /** Parameters whose values are captured or decided by a step during the run. */
  fromRun: readonly string[];
}

export interface CheckScopes {
  scopes: CheckScope[];
  /** Ids of called runbooks that are missing or have errors. */
  missing: string[];
}

/** @param called All runbooks that it calls, directly or indirectly. */
export function listScopes(
  runbook: Runbook,
  called: readonly Runbook[],
  valuesOf: (scope: CheckScope) => ValuesByName,
): CheckScopes {
  const find = (id: string): Runbook | null => called.find(({ front }) => front.id === id) ?? null;
  const found: CheckScopes = { scopes: [], missing: [] };
  const visit = (caller: CheckScope, chain: readonly string[]): void => {
    found.scopes.push(caller);
    for (const step of caller.runbook.steps) {
      const { block } = step;
      if (block.kind !== 'call' || chain.includes(block.runbook)) continue;
      const inner = find(block.runbook);
      if (inner === null) found.missing.push(block.runbook);
      if (inner === null || !runsLive(step)) continue;
      const scope = {
        runbook: withValuesOfCalled(inner, find),
        prefix: `${caller.prefix}${step.id}/`,
        call: { step, caller },
        isNeeded: caller.isNeeded && isReachable(step, caller, valuesOf),
        fromRun: namesFromRun(step, caller, inner),
      };
      visit(scope, [...chain, block.runbook]);
    }
  };
  const top = { runbook: withValuesOfCalled(runbook, find), prefix: '', call: null, isNeeded: true, fromRun: [] };
  visit(top, [runbook.front.id]);
  return { scopes: found.scopes, missing: [...new Set(found.missing)] };
}

function runsLive({ block }: Step): boolean {
  return (block.modes?.live ?? (block.teardown === true ? 'skip' : 'run')) === 'run';
}

/** A condition that can only be evaluated during the run may be true, so the call is included. */
function isReachable({ id, block }: Step, caller: CheckScope, valuesOf: (scope: CheckScope) => ValuesByName): boolean {
  if (caller.runbook.steps.some((step) => step.block.alternate?.step === id)) return false;
  if (block.when === undefined) return true;
  const result = evaluateExpression(block.when, valueTypes(caller.runbook), valuesOf(caller));
  return result.kind !== 'value' || result.value;
}

function namesFromRun(step: Step, { runbook, fromRun }: CheckScope, called: Runbook): string[] {
  const isKnownBefore = (name: string): boolean =>
    !fromRun.includes(name) &&
    (runbook.front.params?.[name] !== undefined || ['runbook_dir', 'data_dir', 'blackstart'].includes(name));
  return Object.entries(passedBy(step, runbook, called)).flatMap(([name, text]) =>
    variablesIn(text).every(isKnownBefore) ? [] : name,
  );
}

/**
 * Returns the values that the call passes, as templates in the caller's scope: its system's parameters and the step's
 * own.
 */
function passedBy({ block }: Step, caller: Runbook, called: Runbook): ValuesByName {
  const shared = (caller.system?.values ?? []).filter((name) => takesValue(called, name));
  return {
    ...Object.fromEntries(shared.map((name) => [name, `{{${name}}}`])),
    ...withRenamedValues(called, (block.kind === 'call' ? block.params : undefined) ?? {}),
  };
}

/**
 * If the call passes a value that is still unknown, it is omitted. The called runbook's default must not be used
 * instead.
 * @param given The values passed to the top-level runbook.
 */
export function valuesInScope(
  { runbook, call }: CheckScope,
  given: ValuesByName,
  complete: CompleteValues,
): ValuesByName {
  if (call === null) return complete(runbook, given);
  const outer = valuesInScope(call.caller, given, complete);
  const passed = Object.entries(passedBy(call.step, call.caller.runbook, runbook))
    .filter(([name]) => runbook.front.params?.[name] !== undefined)
    .map(([name, text]) => [name, nullIfRefused(() => fillTemplate(text, outer, { in: 'text' }))] as const);
  const known = Object.fromEntries(passed.flatMap(([name, value]) => (value === null ? [] : [[name, value]])));
  const { block } = call.step;
  const written = withRenamedValues(runbook, (block.kind === 'call' ? block.params : undefined) ?? {});
  const isOpen = (name: string): boolean =>
    !Object.hasOwn(known, name) && (Object.hasOwn(written, name) || call.caller.fromRun.includes(name));
  return Object.fromEntries(Object.entries(complete(runbook, known)).filter(([name]) => !isOpen(name)));
}
