/** The runbooks whose checks decide readiness: the one that is asked about, and those that a live run of it calls. Pure. */
import { nullIfRefused } from '../../../contract/errors.ts';
import type { Runbook, Step } from '../../../contract/runbook.ts';
import { takesValue } from '../../../contract/shown-params.ts';
import { evaluateExpression, valueTypes } from '../../runbooks/format/expression.ts';
import { withRenamedValues, withValuesOfCalled } from '../../runbooks/format/system/shared-values.ts';
import { fillTemplate, variablesIn } from '../../runbooks/format/template.ts';

export type ValuesByName = Readonly<Record<string, string>>;
/** All values of one runbook, from those that it is given. */
export type CompleteValues = (runbook: Runbook, given: ValuesByName) => ValuesByName;

export interface CheckScope {
  runbook: Runbook;
  /** The path of its call, with a slash at the end; empty at the top. */
  prefix: string;
  call: { step: Step; caller: CheckScope } | null;
  /** Whether a run with these values is expected to come here. */
  isNeeded: boolean;
  /** Parameters whose values a step of the run captures or decides. */
  fromRun: readonly string[];
}

export interface CheckScopes {
  scopes: CheckScope[];
  /** Ids of called runbooks that are not there or have errors. */
  missing: string[];
}

/** @param called the runbooks below it, at any depth */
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
        isNeeded: caller.isNeeded && isOnTheWay(step, caller, valuesOf),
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

/** A condition that only the run can judge may hold, so its call counts. */
function isOnTheWay({ id, block }: Step, caller: CheckScope, valuesOf: (scope: CheckScope) => ValuesByName): boolean {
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

/** As templates in the names of the caller: the values of its system, and what the step writes. */
function passedBy({ block }: Step, caller: Runbook, called: Runbook): ValuesByName {
  const shared = (caller.system?.values ?? []).filter((name) => takesValue(called, name));
  return {
    ...Object.fromEntries(shared.map((name) => [name, `{{${name}}}`])),
    ...withRenamedValues(called, (block.kind === 'call' ? block.params : undefined) ?? {}),
  };
}

/**
 * A value that the call writes and that is not known yet is absent: the default of the called runbook must not stand in for it.
 * @param given to the runbook at the top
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
