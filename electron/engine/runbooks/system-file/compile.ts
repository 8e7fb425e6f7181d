/** Compiles a step or check to commands for standard tools, for one mode. */
import { compileRdsCheck, compileRdsRestore } from './rds.ts';
import { STORED_DATA_CHECK } from '../../../contract/stored-data.ts';
import { probeOfStoredData, withStoredData } from './stored-data.ts';
import { type Assertion, needsStepOutput } from '../../../contract/assertion.ts';
import { CheckBlock } from '../../../contract/check.ts';
import { type StepAction, StepBlock } from '../../../contract/step.ts';
import type { WrittenCheck, WrittenStep, WrittenStepOf } from '../../../contract/written-step.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { kindOf } from './targets/behaviour-of.ts';
import { TargetError } from './targets/target-behaviour.ts';
import { compileRebuild, REBUILD_BUDGETS, requireSnapshots } from './rebuild/compile-rebuild.ts';
import { compileRestore } from './compile-restore.ts';
import { describePlace, machineOf, type ResolvedTargets } from './resolved-targets.ts';
import { probeOfRestoredData } from './snapshot-checks.ts';
import { expectations, StepPlacer } from './step-placer.ts';
import { compileStopOrStart } from './stop-and-start.ts';
import { HEALTH_CHECK } from '../../../contract/application.ts';
import { asWaitStep, checkActions, isHealthCheckStep, runsOnce, selectAskedChecks } from './health-check.ts';
import { scriptModes } from './rebuild/script-steps.ts';
import { ownerOfTarget } from './cluster/database-owners.ts';
import { nameFromId } from '../../../contract/wording.ts';
import { listDatabases } from './rebuild/database-targets.ts';

type Fields = Record<string, unknown>;

const BUDGETS: Partial<Record<WrittenStep['kind'], string>> = {
  sql: '1m',
  stop: '2m',
  start: '5m',
  restore: '15m',
  'restore-rds': '30m',
};

/** @throws TargetError, or NoSandbox in a rehearsal. */
export function compileStep(written: WrittenStep, resolver: ResolvedTargets): StepBlock {
  if (isHealthCheckStep(written, resolver.system)) return compileHealthChecks(written, resolver);
  if (written.kind === 'check' && written.checks !== undefined)
    throw new TargetError(
      'Only a step that runs the health checks of the system file can select some of them.',
      `Set check: ${HEALTH_CHECK}, and list the checks in the system file.`,
      ['checks'],
    );
  return compileWith(written, resolver, (step, placer) => compileWork(step, placer));
}

function compileHealthChecks(written: WrittenStepOf<'check'>, resolver: ResolvedTargets): StepBlock {
  const { asked, skipped } = selectAskedChecks(written, resolver);
  const { wait, env } = asWaitStep(written, asked[0], resolver);
  const isSingle = asked.length + skipped.length === 1 && written.checks === undefined && !runsOnce(asked[0]);
  if (isSingle) return compileWith(wait, resolver, (step, placer) => compileResults(step, placer, { env }));
  return compileWith({ ...wait, on: written.on ?? wait.on, wait_until: undefined }, resolver, (step, placer) => {
    const { verify, ...results } = compileResults(step, placer);
    const verifying = verify === undefined ? [] : [{ title: 'Verify the result', verify }];
    const actions = [...checkActions(asked, placer), ...verifying];
    return { ...results, kind: 'run', actions, implied_checks: skipped.length === 0 ? undefined : skipped };
  });
}

function compileWith(
  written: WrittenStep,
  resolver: ResolvedTargets,
  work: (step: WrittenStep, placer: StepPlacer) => Fields,
): StepBlock {
  const step = resolver.isRehearsal ? withRehearsalCommand(written) : written;
  const verb = step.kind === 'rebuild' ? step.do : undefined;
  const on = step.kind === 'rebuild' ? requireSnapshots(resolver.system).settings.on : step.on;
  const own = { ...step, on: undefined };
  const budget = verb === undefined ? BUDGETS[step.kind] : REBUILD_BUDGETS[verb];
  const placer = new StepPlacer(resolver, on, step.kind === 'run' || step.kind === 'secret' || budget !== undefined);
  const fields: Fields = { ...(budget === undefined ? {} : { budget }), ...own, ...work(step, placer) };
  if (Object.keys(placer.env).length > 0) fields['env'] = placer.env;
  const instead = written.modes?.rehearsal;
  // The live block only records that a rehearsal runs a different command.
  if (typeof instead === 'object')
    fields['modes'] = { ...written.modes, rehearsal: resolver.isRehearsal ? commandIn(fields) : unplaced(instead) };
  if (on !== undefined)
    fields['at'] = {
      name: on,
      title: describePlace(placer.place()),
      does: budget === undefined ? undefined : step.kind,
      verb,
      confined: resolver.isRehearsal && placer.isConfined ? true : undefined,
    };
  return StepBlock.parse(finish(fields, resolver));
}

/** @throws TargetError, or NoSandbox in a rehearsal. */
export function compileCheck(written: WrittenCheck, resolver: ResolvedTargets): CheckBlock {
  if (written.kind === 'rds') return CheckBlock.parse(finish(compileRdsCheck(written, resolver), resolver));
  if (!('on' in written)) return withStoredData(CheckBlock.parse(finish(written, resolver)), resolver.system);
  const { on, ...check } = written;
  const placer = new StepPlacer(resolver, on, false);
  const verify = check.verify.map((item) => placer.assertion(item));
  return CheckBlock.parse(finish({ ...check, run: placer.at(placer.place(), check.run), verify }, resolver));
}

/** In a rehearsal, the replacement command is compiled for the target instead of the step's own command. */
function withRehearsalCommand(step: WrittenStep): WrittenStep {
  const instead = step.modes?.rehearsal;
  if (typeof instead !== 'object') return step;
  if (step.kind === 'run') return { ...step, run: undefined, pipe: undefined, ...instead };
  if (step.kind === 'secret' && 'run' in instead) return { ...step, ...instead };
  if (step.kind !== 'sql') return step;
  const { query: _, ...rest } = step;
  return { ...rest, kind: 'run', budget: step.budget ?? BUDGETS.sql, ...instead };
}

type Instead = Extract<NonNullable<WrittenStep['modes']>['rehearsal'], object>;

function unplaced(instead: Instead): Fields {
  if ('run' in instead) return { run: instead.run };
  return { pipe: instead.pipe.map((stage) => (Array.isArray(stage) ? stage : stage.run)) };
}

function commandIn({ run, pipe, modes }: Fields): unknown {
  if (run !== undefined) return { run };
  return pipe === undefined && isRecord(modes) ? modes['rehearsal'] : { pipe };
}

function compileWork(step: WrittenStep, placer: StepPlacer): Fields {
  switch (step.kind) {
    case 'run':
    case 'secret':
      return compileProgram(step, placer);
    case 'sql': {
      const run = placer.sql(step.query);
      return { kind: 'run', query: undefined, run, ...compileResults(step, placer) };
    }
    case 'restore': {
      const written = { backup: undefined, before: undefined, copy: undefined, only: undefined, replace: undefined };
      const options = { time: undefined, database: undefined, all_databases: undefined, new_host: undefined };
      const { system, isRehearsal } = placer.resolver;
      const owner = step.new_host === true && !isRehearsal ? ownerOfTarget(system, step.on) : undefined;
      if (owner !== undefined) return { ...written, ...options, ...leaveToOwner(step, owner) };
      const { actions, needs_alive } = compileRestore(step, placer);
      return { kind: 'run', ...written, ...options, needs_alive, ...withActions(step, actions, placer) };
    }
    case 'restore-rds':
      return { kind: 'run', database: undefined, ...withActions(step, compileRdsRestore(step, placer), placer) };
    case 'rebuild':
      if (step.url !== undefined && step.do !== 'health-check')
        throw new TargetError('Only a health-check step has a URL.', 'Remove url.', ['url']);
      if (step.do === 'verify-data') {
        const check = probeOfRestoredData(placer.resolver, listDatabases(placer.resolver, placer.place().name));
        return { kind: 'check', do: undefined, check, ...compileResults(step, placer) };
      }
      return {
        kind: 'run',
        do: undefined,
        url: undefined,
        ...scriptModes(placer.resolver.system, step.do),
        ...withActions(step, compileRebuild(step.do, placer, step), placer),
      };
    case 'check': {
      const isBuiltIn = step.check === STORED_DATA_CHECK && placer.resolver.system?.stored_data !== undefined;
      return { ...(isBuiltIn && { check: probeOfStoredData(placer) }), ...compileResults(step, placer) };
    }
    case 'manual': {
      const entered = step.as === undefined ? {} : { capture: { [step.as]: { stdout: true, type: 'string' } } };
      return { ...entered, ...compileResults(step, placer) };
    }
    case 'stop':
    case 'start': {
      const { actions, undo } = compileStopOrStart(step, placer);
      return { kind: 'run', what: undefined, size: undefined, ...withActions(step, actions, placer, undo) };
    }
    default:
      return compileResults(step, placer);
  }
}

/** The block has no restore in it, so a live run neither lists nor reads the backup. */
function leaveToOwner({ modes }: WrittenStep, owner: string): Fields {
  const confirm = `${nameFromId(owner)} has restored this database.`;
  return { kind: 'manual', confirm, verify: undefined, undo: undefined, modes: { ...modes, live: 'skip' } };
}

/** The step's own assertions are evaluated after its last action. */
function withActions(
  step: WrittenStep,
  actions: StepAction[],
  placer: StepPlacer,
  ownUndo?: StepBlock['undo'],
): Fields {
  if (step.capture !== undefined || typeof step.modes?.rehearsal === 'object')
    throw new TargetError(
      `A ${step.kind} step does not support capture or a separate rehearsal command.`,
      'Move it to a separate step.',
      [step.capture === undefined ? 'modes' : 'capture'],
    );
  const { verify = [], undo = ownUndo, ...rest } = compileResults(step, placer);
  return { ...rest, actions: withAssertions(actions, verify), undo, verify: undefined };
}

/** Only an action that always runs a command of its own can evaluate the step's assertions. */
function withAssertions(actions: StepAction[], assertions: readonly Assertion[]): StepAction[] {
  const last = actions.findLast(
    (action) => action.only_if === undefined && (action.work ?? action.rds ?? action.team_script) === undefined,
  );
  const isAttached = (assertion: Assertion): boolean =>
    last !== undefined && (last === actions.at(-1) || needsStepOutput(assertion));
  const later = assertions.filter((assertion) => !isAttached(assertion));
  const attached = assertions.filter(isAttached);
  if (last !== undefined && attached.length > 0) last.verify = [...(last.verify ?? []), ...attached];
  return later.length === 0 ? actions : [...actions, { title: 'Verify the result', verify: later }];
}

function compileProgram(step: WrittenStepOf<'run' | 'secret'>, placer: StepPlacer): Fields {
  const { run, env = {}, cwd, on, stdin } = step;
  const pipe = step.kind === 'run' ? step.pipe : undefined;
  const place = placer.place();
  const isWhole = pipe?.every((stage) => Array.isArray(stage) && place.behaviour.takes(stage)) ?? true;
  // The step's env and cwd apply on the remote host, unless part of the pipeline runs locally.
  const travels = isWhole && (machineOf(place)?.definition ?? 'laptop') !== 'laptop';
  // A folder target would otherwise override the step's cwd.
  const movesCwd = travels || (isWhole && kindOf(place.definition) === 'folder');
  const settings = { ...(travels ? { env } : {}), ...(movesCwd ? { cwd } : {}) };
  if (!travels) Object.assign(placer.env, env);
  if (travels && step.kind === 'run' && step.tty === true)
    throw new TargetError('A step on a remote host cannot use a terminal.', 'Remove tty.', ['tty']);
  const main = (argv: string[]): string[] =>
    on === undefined
      ? placer.beside(argv, on)
      : placer.at(place, argv, { ...settings, readsInput: stdin !== undefined });
  const background = step.kind === 'run' ? step.background : undefined;
  return {
    ...(travels ? { env: undefined } : {}),
    ...(movesCwd ? { cwd: undefined } : {}),
    run: run && main(run),
    pipe: pipe && placer.pipe(pipe, stdin !== undefined, on, settings),
    background: background && { ...background, stop: placer.beside(background.stop, undefined, settings) },
    ...compileResults(step, placer, settings),
  };
}

function compileResults(step: WrittenStep, placer: StepPlacer, settings: Parameters<StepPlacer['beside']>[2] = {}) {
  const { undo, alternate } = step;
  const wait = 'wait_until' in step ? step.wait_until : undefined;
  const expected = 'expect' in step && step.expect !== undefined ? expectations(step.expect) : [];
  const verify = [...expected, ...(step.verify ?? []).map((item) => placer.assertion(item, settings))];
  return {
    expect: undefined,
    verify: verify.length === 0 ? undefined : verify,
    wait_until: wait && placer.wait(wait, settings),
    undo: undo && { run: placer.beside(undo.run, undo.on, settings) },
    alternate:
      alternate?.run === undefined ? alternate : { ...alternate, run: placer.beside(alternate.run, undefined) },
  };
}

/** Expands target templates and drops undefined fields. */
function finish(fields: object, resolver: ResolvedTargets): unknown {
  return JSON.parse(
    JSON.stringify(fields, (_key, value: unknown) =>
      typeof value === 'string' && value.includes('{{place.') ? resolver.fill(value) : value,
    ),
  );
}
