/**
 * Lists all checks that determine a runbook's readiness for given parameters, each with its subject. No side effects.
 */
import type { CheckBlock } from '../../../contract/check.ts';
import { allIdsOfCheck } from './current-check-id.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { type CheckScope, type CheckScopes, listScopes, type ValuesByName, valuesInScope } from './check-scopes.ts';
import { type CheckSubject, completeWrittenValues, subjectOf } from './check-subject.ts';

export interface PlannedCheck {
  /** For a check in a called runbook, the format is `CALL/CHECK`. */
  id: string;
  /** The check's former ids, and the ids of duplicate checks that were merged into it. */
  aliases: string[];
  scope: CheckScope;
  /** Has the title and severity that apply in this plan. */
  block: CheckBlock;
  subject: CheckSubject;
  /**
   * The subject without the parameters that every run prompts for, so the result also applies to a view that lacks
   * them.
   */
  openSubject: CheckSubject;
}

export interface CheckPlan extends CheckScopes {
  runbook: Runbook;
  checks: PlannedCheck[];
}

/**
 * @param called All runbooks that it calls, directly or indirectly.
 * @param given The parameter values that differ from the defaults.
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

/** A parameter that is only known at run time is shown as `‹name›`. Glob values are stored with a line break. */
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

/** A check that needs a run-time value cannot pass before the run, so it must not block it. */
function canBlock(block: CheckBlock, { isNeeded, fromRun }: CheckScope): boolean {
  return isNeeded && !fromRun.some((name) => new RegExp(String.raw`\{\{${name}[|}]`, 'u').test(JSON.stringify(block)));
}

/** Skips a called runbook's check if an earlier check is at least as strict. */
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

/**
 * Matches the runbook's own check by current or former id. Otherwise matches checks in called runbooks by path or bare
 * id.
 */
export function checksNamed({ checks }: CheckPlan, name: string): PlannedCheck[] {
  const exact = checks.filter(({ aliases }) => aliases.includes(name));
  return exact.length > 0 ? exact : checks.filter(({ aliases }) => aliases.some((id) => id.endsWith(`/${name}`)));
}

/**
 * @param names Defaults to all checks.
 * @throws EngineError `not-found`
 */
export function chooseChecks(plan: CheckPlan, names: readonly string[] | undefined): PlannedCheck[] {
  if (names === undefined) return plan.checks;
  const unknown = names.find((name) => checksNamed(plan, name).length === 0);
  if (unknown === undefined) return [...new Set(names.flatMap((name) => checksNamed(plan, name)))];
  const known = plan.checks.map(({ id }) => id).join(', ');
  throw new EngineError('not-found', `Runbook ${plan.runbook.front.id} has no check "${unknown}".`, {
    hint: known === '' ? 'This runbook has no checks.' : `Available checks: ${known}.`,
  });
}

/** Merges in the secrets of called runbooks, so the user can provide them for their checks. */
export function withCalledSecrets({ runbook, scopes }: CheckPlan): Runbook {
  const all = scopes.toReversed().flatMap((scope) => Object.entries(scope.runbook.front.secrets ?? {}));
  return { ...runbook, front: { ...runbook.front, secrets: Object.fromEntries(all) } };
}
