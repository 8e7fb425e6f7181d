/**
 * Lists all checks that determine a runbook's readiness for given parameters, each with its subject. No side effects.
 */
import { hash } from 'node:crypto';
import { dirname, isAbsolute, resolve } from 'node:path';
import type { CheckBlock } from '../../../contract/check.ts';
import { allIdsOfCheck } from './current-check-id.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { type CheckScope, type CheckScopes, listScopes, type ValuesByName, valuesInScope } from './check-scopes.ts';
import type { Param } from '../../../contract/front-matter.ts';
import { quoteValue } from '../../../contract/quoting.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { isOnCluster } from '../../../contract/system.ts';
import { LOGIN_VARIABLES } from '../../runbooks/system-file/cluster/cluster-variables.ts';
import { secretNamesIn } from '../../runbooks/format/probe-secrets.ts';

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

// Computes a digest of what a check examines. Results are keyed by this digest, so they survive unrelated edits and are
// shared by all of the system's runbooks that check the same thing. No I/O is done: globs are not expanded, and local
// folders remain templates.

interface CheckSubject {
  exact: string;
  /** For a backup check, the digest without the age limits, which depend on the recovery objectives. */
  ageless: string | null;
}

/** Excluded from the digest, like assertion titles. `wal_rpo` is excluded so that stored results stay valid. */
const METADATA_FIELD = /^(?:id|title|severity|expires|remedy|suspects|covers|target|wal_rpo)$/u;
const PATH_FIELD = /^(?:at|path|sums|file|config|credentials|cert|key|ca|wal|chain)$/u;
const COMMAND_FIELD = /^(?:run|version_run)$/u;

const folderOf = ({ path }: Runbook): string => dirname(resolve(path));

/** Returns the parameter values that are used to compute a subject. */
function completeWrittenValues(runbook: Runbook, given: ValuesByName): ValuesByName {
  const own = { runbook_dir: folderOf(runbook), data_dir: '{{data_dir}}', blackstart: '{{blackstart}}' };
  const values = Object.entries(runbook.front.params ?? {}).flatMap(([name, param]): [string, string][] => {
    const text = given[name] ?? defaultOf(param, own);
    if (text === undefined) return [];
    const isPath = (param.type === 'file' || param.type === 'directory') && !text.startsWith('{{');
    return [[name, isPath ? resolve(own.runbook_dir, text) : text]];
  });
  return { ...Object.fromEntries(values), ...own };
}

function defaultOf(param: Param, own: ValuesByName): string | undefined {
  if (param.default !== undefined) return fillKnown(String(param.default), own);
  return 'glob' in param && param.glob !== undefined
    ? `${fillKnown(param.glob, own)}\n${param.pick ?? 'only'}`
    : undefined;
}

function fillKnown(text: string, values: ValuesByName): string {
  return text.replace(/\{\{\{\{|\{\{(\w+)((?:\|[a-z]+)*)\}\}/gu, (whole, name?: string, marks: string = '') =>
    name !== undefined && Object.hasOwn(values, name) ? quoteValue(values[name] ?? '', marks) : whole,
  );
}

function subjectOf(block: CheckBlock, runbook: Runbook, values: ValuesByName): CheckSubject {
  const { system, secrets = {}, env_pass: variables = [] } = runbook.front;
  // Earlier releases did not pass these to a cluster's programs, and their results stay valid.
  const implied = isOnCluster(runbook.system?.definition.snapshot) ? LOGIN_VARIABLES : [];
  const passed = variables.filter((name) => !implied.includes(name));
  const probe = Object.fromEntries(Object.entries(block).filter(([field]) => !METADATA_FIELD.test(field)));
  // With an empty age limit the RPO applies, so a result must not outlive a change of the RPO.
  if (block.kind === 'backup' && block.max_age !== undefined && fillKnown(block.max_age, values) === '')
    probe['rpo'] = block.rpo ?? block.wal_rpo;
  // Stored results stay valid, unless a step selects from a series of dumps: the result then depends on its pattern.
  if (
    block.kind === 'backup' &&
    block.restores?.some(({ into, only = '' }) => into !== 'folder' && only.includes('*')) !== true
  )
    delete probe['restores'];
  const sources = secretNamesIn(probe).flatMap((name) => {
    const spec = Object.hasOwn(secrets, name) ? secrets[name] : undefined;
    return spec === undefined ? [] : [{ name, ...spec, prompt: null }];
  });
  const digest = (fields: object): string => {
    const looked = withoutTitles({ fields, sources }, values);
    const folder = isRelative(looked, '') ? folderOf(runbook) : null;
    // An attestation only applies to the exact runbook text that the person read.
    const text = block.kind === 'attest' ? [block.id, runbook.sha256] : null;
    return hash('sha256', JSON.stringify({ system, passed: passed.toSorted(), looked, folder, text }));
  };
  const ageless = block.kind === 'backup' ? digest({ ...probe, rpo: 'any', max_age: 'any' }) : null;
  const masterKey =
    block.kind === 'snapshot' && block.prerequisite === 'keys' ? runbook.system?.definition.master_key : undefined;
  return { exact: digest({ ...probe, masterKey }), ageless };
}

/** Also fills in parameter values and sorts the fields. */
function withoutTitles(value: unknown, values: ValuesByName): unknown {
  if (typeof value === 'string') return fillKnown(value, values);
  if (Array.isArray(value)) return value.map((item) => withoutTitles(item, values));
  if (!isRecord(value)) return value;
  const fields = Object.entries(value).filter(([field, item]) => field !== 'title' && item !== undefined);
  fields.sort(([a], [b]) => compareCodeUnits(a, b));
  return Object.fromEntries(fields.map(([field, item]) => [field, withoutTitles(item, values)]));
}

/** Returns true if the value's meaning depends on the runbook's folder. */
function isRelative(value: unknown, field: string): boolean {
  if (COMMAND_FIELD.test(field)) return true;
  if (Array.isArray(value)) return value.some((item) => isRelative(item, field));
  if (isRecord(value)) return Object.entries(value).some(([inner, item]) => isRelative(item, inner));
  if (typeof value !== 'string' || isAbsolute(value) || /^(?:\{\{data_dir\}\}|[a-z][a-z\d+]+:)/u.test(value))
    return false;
  return field === 'tool' ? /[/\\]/u.test(value) : PATH_FIELD.test(field);
}
