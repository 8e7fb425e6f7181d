/** All checks that decide whether a runbook is ready with some values, each with what it looks at. Pure. */
import type { CheckBlock } from '../../../contract/check.ts';
import { allIdsOfCheck } from '../../../contract/current-check-id.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { type CheckScope, type CheckScopes, listScopes, type ValuesByName, valuesInScope } from './check-scopes.ts';
import { type CheckSubject, completeWrittenValues, subjectOf } from './check-subject.ts';

export interface PlannedCheck {
  /** Of a called runbook's check: `CALL/CHECK`. */
  id: string;
  /** Its former ids, and the ids of the checks that it stands for because they look at the same. */
  aliases: string[];
  scope: CheckScope;
  /** With the title and the severity that it has here. */
  block: CheckBlock;
  subject: CheckSubject;
  /** Without the values that every run asks for: a result holds for a view that was not given them. */
  openSubject: CheckSubject;
}

export interface CheckPlan extends CheckScopes {
  runbook: Runbook;
  checks: PlannedCheck[];
}

/**
 * @param called the runbooks below it, at any depth
 * @param given the values that differ from the defaults
 */
export function planChecks(runbook: Runbook, called: readonly Runbook[] = [], given: ValuesByName = {}): CheckPlan {
  const valuesOf = (scope: CheckScope): ValuesByName => valuesInScope(scope, given, completeWrittenValues);
  const { scopes, missing } = listScopes(runbook, called, valuesOf);
  const withDefault = Object.fromEntries(Object.entries(given).filter(([name]) => !isAlwaysAsked(scopes[0], name)));
  const isOpen = Object.keys(withDefault).length < Object.keys(given).length;
  const checks: PlannedCheck[] = [];
  for (const scope of scopes) {
    const values = valuesOf(scope);
    const open = isOpen ? valuesInScope(scope, withDefault, completeWrittenValues) : null;
    for (const { block } of scope.runbook.checks) {
      const subject = subjectOf(block, scope.runbook, values);
      addCheck(checks, {
        id: `${scope.prefix}${block.id}`,
        aliases: allIdsOfCheck(scope.runbook, block.id).map((id) => `${scope.prefix}${id}`),
        scope,
        block: {
          ...block,
          title: fillTitle(block.title, scope.runbook, values),
          severity: canBlock(block, scope) ? block.severity : 'warning',
        },
        subject,
        openSubject: open === null ? subject : subjectOf(block, scope.runbook, open),
      });
    }
  }
  return { runbook, scopes, missing, checks };
}

/** A parameter whose value only a run knows is shown as `‹name›`. A pattern for a file is stored with a line break. */
function fillTitle(title: string, { front }: Runbook, values: ValuesByName): string {
  return title.replace(/\{\{\{\{|\{\{(\w+)(?:\|[a-z]+)*\}\}/gu, (whole, name: string | undefined) => {
    if (name === undefined) return '{{';
    const value = Object.hasOwn(values, name) ? values[name] : undefined;
    if (value === undefined) return front.params?.[name] === undefined ? whole : `‹${name}›`;
    return value.includes('\n') || value.includes('{{') ? `‹${name}›` : value;
  });
}

function isAlwaysAsked(scope: CheckScope | undefined, name: string): boolean {
  const param = scope?.runbook.front.params?.[name];
  return param?.required === true && param.default === undefined && !('glob' in param);
}

/** A check that needs a value out of the run cannot pass before the run. */
function canBlock(block: CheckBlock, { isNeeded, fromRun }: CheckScope): boolean {
  return isNeeded && !fromRun.some((name) => new RegExp(String.raw`\{\{${name}[|}]`, 'u').test(JSON.stringify(block)));
}

/** A called runbook's check is left out where an earlier one demands at least the same. */
function addCheck(checks: PlannedCheck[], check: PlannedCheck): void {
  const same = checks.find(
    ({ subject, block }) =>
      subject.exact === check.subject.exact &&
      block.expires === check.block.expires &&
      (block.severity === 'blocker' || check.block.severity === 'warning'),
  );
  if (same === undefined || check.scope.call === null) checks.push(check);
  else same.aliases.push(...check.aliases);
}

/** The runbook's own check of that id, also a former one; else those of called runbooks, by their path or their id alone. */
export function checksNamed({ checks }: CheckPlan, name: string): PlannedCheck[] {
  const exact = checks.filter(({ aliases }) => aliases.includes(name));
  return exact.length > 0 ? exact : checks.filter(({ aliases }) => aliases.some((id) => id.endsWith(`/${name}`)));
}

/** @param names default all @throws EngineError `not-found` */
export function chooseChecks(plan: CheckPlan, names: readonly string[] | undefined): PlannedCheck[] {
  if (names === undefined) return plan.checks;
  const unknown = names.find((name) => checksNamed(plan, name).length === 0);
  if (unknown === undefined) return [...new Set(names.flatMap((name) => checksNamed(plan, name)))];
  const known = plan.checks.map(({ id }) => id).join(', ');
  throw new EngineError('not-found', `The runbook ${plan.runbook.front.id} has no check "${unknown}".`, {
    hint: known === '' ? 'This runbook has no checks.' : `Its checks are: ${known}.`,
  });
}

/** The runbook with the secrets of those that it calls, which a person may give for their checks. */
export function withCalledSecrets({ runbook, scopes }: CheckPlan): Runbook {
  const all = scopes.toReversed().flatMap((scope) => Object.entries(scope.runbook.front.secrets ?? {}));
  return { ...runbook, front: { ...runbook.front, secrets: Object.fromEntries(all) } };
}
