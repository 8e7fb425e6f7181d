/** Pure functions that list every restore in a live run, including those in called runbooks. */
import { nullIfRefused } from '../../../contract/errors.ts';
import { pathInScope } from '../run/state/plan.ts';
import type { RunbookSnapshot, RunSnapshot } from '../../../contract/run/snapshot.ts';
import type { Runbook, Step } from '../../../contract/runbook.ts';
import { evaluateExpression, valueTypes } from '../../runbooks/format/expression.ts';
import { passedTemplates } from '../../runbooks/system-file/passed-templates.ts';
import { fillTemplate } from '../../base/shell/template.ts';
import { type RestorePointParam, findRestorePointParams, soleValueIn } from './restore-point-params.ts';

type Values = Readonly<Record<string, string>>;

/** The runbooks of a run, plus any values known in addition to the frozen parameters. */
export interface RunToRestore extends Pick<RunSnapshot, 'root' | 'calls'> {
  valuesIn?(scope: string): Values;
}

/** The run parameter that selects a restore point. */
interface Chooser {
  path: string;
  /** Null if the value is only determined by a step during the run. */
  value: string | null;
  /** True if the call sets the value, so the user cannot choose it. */
  isFixed: boolean;
}

export interface RestorePointUse extends RestorePointParam {
  runbook: Runbook;
  /** Path of the call, or empty for the root runbook. */
  scope: string;
  values: Values;
  chooser: Chooser;
}

interface Scope {
  path: string;
  frozen: RunbookSnapshot;
  values: Values;
  /** Templates that refer to the caller's variables. */
  passed: Values;
  caller: Scope | null;
}

export function listRestorePointUses(run: RunToRestore, builtInsOf: (runbook: Runbook) => Values): RestorePointUse[] {
  const enter = (path: string, frozen: RunbookSnapshot, passed: Values, caller: Scope | null): RestorePointUse[] => {
    const { runbook, params } = frozen;
    // Do not fall back to the default for a parameter that is passed but not yet resolved.
    const own = Object.entries(params).filter(([name]) => !(name in passed));
    const filled = Object.entries(passed).flatMap(([name, text]) => {
      const value = nullIfRefused(() => fillTemplate(text, caller?.values ?? {}, { in: 'text' }));
      return value === null ? [] : [[name, value] as const];
    });
    const values = { ...builtInsOf(runbook), ...Object.fromEntries([...own, ...filled]), ...run.valuesIn?.(path) };
    const scope = { path, frozen, values, passed, caller };
    const uses = findRestorePointParams(runbook)
      .filter(({ step }) => mayHold(step?.when, scope))
      .map((one) => ({ ...one, runbook, scope: path, values, chooser: findChooser(scope, one.name) }));
    const below = runbook.steps.flatMap((step) => {
      const inner = pathInScope(path, step.id);
      const called = run.calls[inner];
      if (called === undefined || !mayRunLive(step, scope)) return [];
      const call = { caller: frozen, block: step.block, called: called.runbook, mode: 'live' } as const;
      return enter(inner, called, passedTemplates(call), scope);
    });
    return [...uses, ...below];
  };
  return enter('', run.root, {}, null);
}

/** A condition that cannot be evaluated before the run is treated as possibly true. */
function mayHold(when: string | undefined, { frozen, values }: Scope): boolean {
  if (when === undefined) return true;
  const judged = evaluateExpression(when, valueTypes(frozen.runbook), values);
  return judged.kind !== 'value' || judged.value;
}

function mayRunLive({ id, block }: Step, scope: Scope): boolean {
  const isFallback = scope.frozen.runbook.steps.some((step) => step.block.alternate?.step === id);
  const runsLive = (block.modes?.live ?? (block.teardown === true ? 'skip' : 'run')) === 'run';
  return runsLive && !isFallback && mayHold(block.when, scope);
}

function findChooser({ path, values, passed, caller }: Scope, name: string): Chooser {
  const outer = soleValueIn(passed[name]);
  if (outer !== undefined && caller?.frozen.runbook.front.params?.[outer] !== undefined)
    return findChooser(caller, outer);
  const isFixed = name in passed;
  return { path: pathInScope(path, name), value: values[name] ?? (isFixed ? null : ''), isFixed };
}
