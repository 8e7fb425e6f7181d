/**
 * Prepares a run: snapshots the runbooks, resolves the required input and finds the risks that the user must accept.
 */
import { dirname, resolve } from 'node:path';
import { exampleOfDemo } from '../../../../contract/demo.ts';
import type { RunOperator } from '../../../../contract/run/operator.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { ParamQuestion } from '../../../../contract/run-methods.ts';
import type { Person } from '../../../../contract/audit-log.ts';
import type { RunbookSnapshot, RunSnapshot } from '../../../../contract/run/snapshot.ts';
import type { Runbook, SignatureState } from '../../../../contract/runbook.ts';
import { isReadyToRun, type Mode, type ReadinessState } from '../../../../contract/vocabulary.ts';
import { type People } from '../../../audit-log/people/people.ts';
import { listRestorePointUses, type RunToRestore } from '../../point-selection/restore-point-uses.ts';
import { readTemplateFile } from '../steps/programs.ts';
import { requireValidParams } from '../../../runbooks/format/invalid-params.ts';
import { resolveParams } from '../../../runbooks/format/params.ts';
import { valuesFilledInto, variablesIn } from '../../../base/shell/template.ts';
import { pathInScope } from '../state/plan.ts';
import { refuseUnsafeRehearsal } from '../../../runbooks/format/drafts/unsafe-rehearsals.ts';
import { listOwnCommands } from '../../../runbooks/format/own-commands.ts';
import { refuseUnreviewed } from '../../../runbooks/format/unreviewed.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { runbookForMode } from '../../prepare/for-mode.ts';
import { withRenamedValues, withValuesOfCalled } from '../../../runbooks/system-file/shared-values.ts';
import { withParamsOfMode } from '../../prepare/open-values.ts';
import { HEALTH_CHECK_ADDRESS } from '../../../runbooks/system-file/health-check-address.ts';
import { parsePersonName } from '../../../audit-log/people/person-name.ts';
import type { HostParams } from '../../../../contract/host-address.ts';
import { actionsOf, isRebuild, stageRequestOf } from '../../../../contract/step.ts';
import type { ClusterParams } from '../../../../contract/cluster-address.ts';
import { siteParamsOf } from '../../../runbooks/system-file/rebuild/host-params.ts';
import { RECOVERY_TIME } from '../../../../contract/point-in-time.ts';
import type { Placement } from './shared-host.ts';

export interface FoundRunbook {
  runbook: Runbook;
  signature: SignatureState;
}
/** Finds a runbook by ID or path. Throws EngineError `not-found` or `refused`. */
export type FindRunbook = (idOrPath: string) => FoundRunbook;

export interface StartRequest {
  id: string; // Runbook ID or path.
  mode: Mode;
  /** The restore point for a called runbook uses the key `CALL/NAME`. */
  params: Readonly<Record<string, string>>;
  outage_at?: string | undefined;
  declared_at?: string | undefined;
  /** The operator's ID or name. A live run requires a registered person. */
  operator?: string | undefined;
  /** Authenticates the operator. It is always verified if present. */
  passphrase?: string | undefined;
  /** The operator has given their passphrase for the whole incident. It is never taken from user input. */
  isAuthenticated?: boolean | undefined;
  acknowledge_unsigned?: string | undefined;
  proceed_not_ready?: string | undefined;
  fetch_on_target?: boolean | undefined;
  /** Services that an exercise simulates as down. A live run uses the service status instead. */
  dead?: readonly string[] | undefined;
  /** The incident to join, and the reason for starting before its dependencies are recovered. */
  incident?: string | undefined;
  despite_dependencies?: string | undefined;
  /** A short description of the incident. */
  what?: string | undefined;
  /** The author of the description, if no operator is given. */
  by?: string | undefined;
  /** An attended run goes from stage to stage by itself. */
  isContinuous?: boolean | undefined;
  /** People are there to walk through the steps that a rehearsal does not run. */
  isAttended?: boolean | undefined;
  /** Without it, a rehearsal starts a throwaway host of its own. */
  placement?: Placement | undefined;
}

export interface StartPreparation {
  questions: ParamQuestion[];
  confirm: string[];
  fixed: string[];
  /** The parameters that determine the run's targets. */
  of_places: string[];
  /** All parameters that a target test depends on: `of_places` plus those that locate secrets. */
  of_tests: string[];
  rebuild?: { host: HostParams | null; cluster?: ClusterParams };
  signature: SignatureState;
  readiness: ReadinessState;
  operators: Person[];
  /** Roles with fewer registered people than the runbook requires. Only checked for live runs. */
  short_of: UnderstaffedRole[];
  needs: ('operator' | 'unsigned' | 'not-ready' | 'params' | 'outage')[];
}

export interface UnderstaffedRole {
  role: string;
  wanted: number;
  enrolled: number;
}

/** The person running the recovery counts as `operator`, regardless of their enrolled roles. */
export function findUnderstaffedRoles(
  { front }: Runbook,
  people: readonly Person[],
  operator: string | null,
): UnderstaffedRole[] {
  const here = people.filter(({ revoked_at }) => revoked_at === null);
  return Object.entries(front.roles ?? {}).flatMap(([role, { min }]) => {
    const enrolled = here.filter(
      ({ id, roles }) => roles.includes(role) || (role === 'operator' && id === operator),
    ).length;
    return min === undefined || enrolled >= min ? [] : [{ role, wanted: min, enrolled }];
  });
}

export interface StartContext {
  findRunbook: FindRunbook;
  readiness(runbook: Runbook, params: StartRequest['params']): ReadinessState;
  people: People;
  builtIns: Readonly<Record<string, string>>;
  /** Base folder for relative paths in the parameters. Defaults to the runbook folder. */
  base?: string;
  /** Returns milliseconds since the epoch. Used for relative times such as "10 min ago". */
  now?: () => number;
}

/** What is needed to resolve the parameters and calls of a runbook. */
export type FreezeContext = Omit<StartContext, 'readiness' | 'people'>;

export function prepareStart(
  sources: StartContext,
  request: StartRequest,
  readiness: ReadinessState,
): StartPreparation {
  const { runbook, signature } = sources.findRunbook(request.id);
  refuseUnreviewed(runbook);
  const asking = withCalled(sources, withParamsOfMode(runbook, request.mode));
  const { questions: all, confirm } = resolveParams(asking, paramsOfScope(request.params, ''), request.mode, {
    builtIns: { ...sources.builtIns, runbook_dir: runbookFolder(runbook) },
    ...(sources.now === undefined ? {} : { now: sources.now() }),
  });
  const used = [...valuesFilledInto(asking.steps), ...(callsRestore(sources, runbook) ? [RECOVERY_TIME] : [])];
  const opened = asking.system?.opened ?? {};
  const isAsked = (name: string): boolean =>
    (asking.front.params?.[name]?.at_step !== true || name in request.params) &&
    asking.system?.unasked[name] === undefined &&
    (!(name in opened) || used.includes(name));
  const questions = all.filter(({ name, problem }) => problem !== null || isAsked(name));
  const live = request.mode === 'live';
  const needs: StartPreparation['needs'] = [];
  if (questions.some(({ problem }) => problem !== null)) needs.push('params');
  if (live) needs.push('operator', 'outage');
  if (live && signature.state !== 'signed') needs.push('unsigned');
  const here = sources.people.list().filter(({ revoked_at }) => revoked_at === null);
  // Until an operator is specified, any registered person is a candidate.
  const operator = here.find(({ id }) => request.operator === undefined || id === request.operator)?.id ?? null;
  const short_of = live ? findUnderstaffedRoles(runbook, here, operator) : [];
  if (live && (!isReadyToRun(readiness) || short_of.length > 0)) needs.push('not-ready');
  const fixed = Object.entries(asking.front.params ?? {}).flatMap(([name, param]) =>
    request.mode !== 'live' && param[request.mode] !== undefined ? [name] : [],
  );
  return {
    questions,
    confirm,
    fixed,
    of_places: valuesOfTargets(asking),
    of_tests: valuesOfTargetTests(asking),
    ...(isRebuild(runbook) ? { rebuild: live ? siteParamsOf(asking) : { host: null } } : {}),
    signature,
    readiness,
    short_of,
    operators: here,
    needs,
  };
}

/** A runbook without a system file specifies its server in the environment variables of its steps. */
export function valuesOfTargets({ system, steps, front }: Runbook): string[] {
  const variables = steps.flatMap(({ block }) => Object.entries(('env' in block ? block.env : undefined) ?? {}));
  const named = valuesFilledInto([
    system?.definition.places,
    variables.filter(([name]) => /^(?:PG|MYSQL_)/u.test(name)),
  ]);
  return Object.keys(front.params ?? {}).filter((name) => named.includes(name) || name === HEALTH_CHECK_ADDRESS);
}

export function valuesOfTargetTests(runbook: Runbook): string[] {
  // The check of a rebuild also depends on the snapshot, and so on the restore point.
  const ofCheck = runbook.steps.filter(({ block }) => block.at?.verb === 'check-target').map(({ block }) => block);
  const ofRebuild = valuesFilledInto(ofCheck).filter((name) => runbook.front.params?.[name] !== undefined);
  return [...new Set([...valuesOfTargets(runbook), ...ofRebuild, ...valuesFilledInto(runbook.front.secrets ?? {})])];
}

/** @param scope The call path, or empty for the root runbook. */
export function paramsOfScope(params: StartRequest['params'], scope: string): Record<string, string> {
  return Object.fromEntries(
    Object.entries(params).flatMap(([path, value]) => {
      const name = path.slice(path.lastIndexOf('/') + 1);
      return pathInScope(scope, name) === path ? [[name, value]] : [];
    }),
  );
}

function callsRestore(sources: StartContext, { steps }: Runbook): boolean {
  const called = steps.flatMap(({ block }) =>
    block.kind === 'call' ? (attempt(() => sources.findRunbook(block.runbook).runbook.steps) ?? []) : [],
  );
  return called.some(({ block }) => stageRequestOf(block) !== undefined);
}

function withCalled(sources: FreezeContext, runbook: Runbook): Runbook {
  return withValuesOfCalled(runbook, (id) => attempt(() => sources.findRunbook(id).runbook));
}

export function runbookFolder(runbook: Runbook): string {
  return dirname(resolve(runbook.path));
}

/** @param revoked The revoked person with that name, if any. */
export function notEnrolled(named: string, revoked: Person | null): EngineError {
  return new EngineError(
    'refused',
    `${named} is ${revoked === null ? 'not' : 'no longer'} registered on this laptop. A live run requires a registered operator.`,
    { hint: 'Add them with "blackstart people enroll", or specify a different operator.' },
  );
}

/** @throws EngineError if the operator of a live run is not enrolled, or the passphrase does not unlock their key. */
export async function authenticateOperator(
  people: People,
  mode: Mode,
  { operator: named, passphrase, isAuthenticated }: Pick<StartRequest, 'operator' | 'passphrase' | 'isAuthenticated'>,
): Promise<RunOperator | null> {
  if (named === undefined) return null;
  // The facilitator of a tabletop exercise runs nothing.
  const authentication = (is_authenticated: boolean) => (mode === 'tabletop' ? {} : { is_authenticated });
  const known = people.findNamed(named);
  if (known === null || known.revoked_at !== null) {
    if (mode === 'live') throw notEnrolled(named, known);
    return { id: people.idOf(named), name: parsePersonName(named), role: 'operator', ...authentication(false) };
  }
  if (passphrase !== undefined) await people.unlock(known.id, passphrase);
  const isKnown = passphrase !== undefined || isAuthenticated === true;
  return { id: known.id, name: known.name, role: 'operator', ...authentication(isKnown) };
}

interface FreezeOptions {
  mode: Mode;
  runDir: string;
  /** Parameter values supplied by the user. */
  given?: Readonly<Record<string, string>>;
  /** Whether every parameter must have a valid value. */
  complete?: boolean;
}

/** @throws EngineError `usage` for invalid parameters, `refused` for circular runbook calls. */
export function createRunSnapshot(
  sources: FreezeContext,
  root: Runbook,
  options: FreezeOptions,
  measured: Record<string, number>,
): RunSnapshot {
  const calls: Record<string, RunbookSnapshot> = {};
  const { mode, runDir, given = {} } = options;
  // Traverse depth first, so that each call path includes its caller's path.
  const freezeCalls = (runbook: Runbook, scope: string, chain: readonly string[]): void => {
    for (const { id, block } of runbook.steps) {
      if (block.kind !== 'call') continue;
      const called = sources.findRunbook(block.runbook).runbook;
      refuseCircularCall(chain, runbook, called);
      const path = pathInScope(scope, id);
      calls[path] = freezeRunbook(sources, called, { mode, runDir, given: paramsOfScope(given, path) });
      freezeCalls(called, path, [...chain, called.front.id]);
    }
  };
  freezeCalls(root, '', [root.front.id]);
  const top = freezeRunbook(sources, root, { ...options, given: paramsOfScope(given, '') });
  if (options.complete === true) requireCopiesOfCalled(given, { root: top, calls: mode === 'live' ? calls : {} });
  if (options.complete === true) requireUseOfTime(top, Object.values(calls));
  return { format: 1, root: top, calls, measured };
}

/** A point in time that no step uses would silently restore the latest data. */
function requireUseOfTime({ runbook, params }: RunbookSnapshot, calls: readonly RunbookSnapshot[]): void {
  if ((params[RECOVERY_TIME] ?? '') === '' || runbook.system?.opened?.[RECOVERY_TIME] === undefined) return;
  const steps = [runbook, ...calls.map((call) => call.runbook)].flatMap((one) => one.steps);
  const times = steps.flatMap(({ block }) => actionsOf(block)).map(({ stage, rds }) => (stage ?? rds)?.time);
  if (!valuesFilledInto(times).includes(RECOVERY_TIME)) throw takesNoTime(runbook);
}

export function takesNoTime({ front }: Runbook): EngineError {
  const [own] =
    Object.entries(front.params ?? {}).find(([name, { type }]) => type === 'datetime' && name !== RECOVERY_TIME) ?? [];
  return new EngineError('usage', `No step of ${front.id} takes the point in time of the run.`, {
    hint: own === undefined ? 'Omit the time, or add a restore step.' : `Use its own parameter: --param ${own}=TIME`,
  });
}

/** For a called runbook, only restore point parameters can be set at the start. */
function requireCopiesOfCalled(given: StartRequest['params'], run: RunToRestore): void {
  for (const [path, value] of Object.entries(given).filter(([name]) => name.includes('/'))) {
    const copies = listRestorePointUses(run, () => ({})).map(({ chooser }) => chooser.path);
    if (!copies.includes(path))
      throw new EngineError('usage', `The runbook has no parameter ${path}.`, {
        hint: `Restore point parameters in this run: ${[...new Set(copies)].join(', ') || 'none'}.`,
      });
    const slash = path.lastIndexOf('/');
    if (run.calls[path.slice(0, slash)]?.params[path.slice(slash + 1)] === undefined)
      throw new EngineError('usage', `Restore point ${value} not found for ${path}.`, {
        hint: 'Specify a different restore point.',
      });
  }
}

/** @param chain Runbook IDs from the root runbook to `caller`. */
export function refuseCircularCall(chain: readonly string[], caller: Runbook, { front: { id } }: Runbook): void {
  if (chain.includes(id))
    throw new EngineError('refused', `These runbooks have a circular call: ${[...chain, id].join(' → ')}.`, {
      hint: 'Remove one of these calls.',
      at: { file: caller.path },
    });
}

/** Snapshots one runbook with its parameter values. Throws EngineError `usage` like `createRunSnapshot`. */
export function freezeRunbook(sources: FreezeContext, written: Runbook, options: FreezeOptions): RunbookSnapshot {
  // This check covers every runbook in a run: the root runbook, called runbooks and edited versions.
  refuseUnreviewed(written);
  const { mode, runDir, complete = false } = options;
  if (mode === 'rehearsal') refuseUnsafeRehearsal(written);
  if (mode !== 'rehearsal' && exampleOfDemo(written.front.id) !== undefined)
    throw new EngineError('refused', 'The demo of an example can only run as a rehearsal.', {
      hint: 'To recover a real system, use its own runbook.',
    });
  const given = withRenamedValues(written, options.given ?? {});
  const folder = runbookFolder(written);
  const runbook = runbookForMode(withTemplates(withCalled(sources, written), folder), mode, Object.keys(given));
  const { values, questions } = resolveParams(runbook, given, mode, {
    builtIns: { ...sources.builtIns, runbook_dir: folder, run_dir: runDir },
    ...(sources.base === undefined ? {} : { base: sources.base }),
    ...(sources.now === undefined ? {} : { now: sources.now() }),
  });
  if (complete) requireValidParams(questions);
  const params =
    values ??
    Object.fromEntries(
      questions.flatMap(({ name, value, problem }) => (value === null || problem !== null ? [] : [[name, value]])),
    );
  // Braces in user input or in a file name must not be treated as a template.
  const hasOwnTemplate = (name: string): boolean => {
    const param = runbook.front.params?.[name];
    const replaced = mode === 'live' ? undefined : param?.[mode];
    return variablesIn(replaced ?? (given[name] === undefined ? String(param?.default ?? '') : '')).length > 0;
  };
  return {
    runbook,
    folder,
    params: { ...params },
    open: Object.keys(params).filter((name) => hasOwnTemplate(name) && variablesIn(params[name] ?? '').length > 0),
    ...(mode === 'rehearsal' && { own_commands: listOwnCommands(written, runbook) }),
  };
}

/** Inlines message templates into the snapshot. Throws EngineError `not-found` if a template file is missing. */
function withTemplates(runbook: Runbook, folder: string): Runbook {
  const steps = runbook.steps.map((step) => {
    if (step.block.kind !== 'notify' || step.block.template_file === undefined || step.block.template !== undefined)
      return step;
    return { ...step, block: { ...step.block, template: readTemplateFile(folder, step.block.template_file) } };
  });
  // A copy would miss the cache of `withExposedParams`, which compiles every step.
  return steps.every((step, index) => step === runbook.steps[index]) ? runbook : { ...runbook, steps };
}
