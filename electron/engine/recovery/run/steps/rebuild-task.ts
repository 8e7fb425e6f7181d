/** Executes the task of a rebuild action, with access to the run's snapshot, secrets and host. */
import { describeError, EngineError } from '../../../../contract/errors.ts';
import { listDirectChecks } from '../../../../contract/health-checks.ts';
import type { SnapshotTask } from '../../../../contract/rebuild.ts';
import type { ToolOutcome, ToolRequest } from '../../../base/tool/tool.ts';
import { runbookOf } from '../state/plan.ts';
import { SNAPSHOT_KEY } from '../../../../contract/snapshot.ts';
import { requireSnapshots } from '../../../runbooks/system-file/rebuild/compile-rebuild.ts';
import { defaultsOf } from '../../../runbooks/system-file/health-check-address.ts';
import { hostsOf } from '../../../runbooks/system-file/rebuild/host-params.ts';
import { toCommandResult } from '../../../rebuild/command-result.ts';
import type { RunCommand, TaskContext, TaskResult } from '../../../rebuild/task.ts';
import { SnapshotStore } from '../../../snapshots/store/store.ts';
import { emptyResult, type ResultData } from '../rules/common-events.ts';
import { fillWithVariables } from '../rules/template-variables.ts';
import type { HealthCheck } from '../../../../contract/application.ts';
import { describeAssertion } from '../../../../contract/describe-assertion.ts';
import { expectations } from '../../../runbooks/system-file/step-placer.ts';
import { readSizes } from '../../../rebuild/read-sizes.ts';
import { type AwaitedSystems, NONE_AWAITED } from '../state/awaited-systems.ts';
import { requireStep } from '../state/state.ts';
import { systemName, joinWithAnd } from '../../../../contract/wording.ts';
import { type Attempt, judgeProgram, runPreparedProgram } from './program-step.ts';
import { PackedSize } from '../../../base/tool/packed-size.ts';
import { reachesHost } from './reaches-host.ts';
import { findRestorePointOfRun } from './open-step-backup.ts';
import { type RunContext, type StepExecution, processMarker } from './run-context.ts';
import { discardOutput } from './run-helper.ts';
import { ConnectionLost, HostKeyNeeded, throwSshProblem } from './ssh-problems.ts';
import { waitForRebuiltHost } from './rebuilt-host.ts';
import type { RunClients } from '../../../rebuild/run-clients.ts';
import { fetchFromSources } from './obtain-secrets.ts';
import { recordHealth } from './record-health.ts';
import { createRedactor } from '../../../base/secrets/create-redactor.ts';
import { secretsToMask } from '../../../base/secrets/mask-forms.ts';
import type { Redactor } from '../../../base/secrets/redactor.ts';

/** Captures and reasons are stored in events, whose size is limited. */
const CAPTURE_BYTES = 8_000;
const REASON_CHARACTERS = 1_800;
/** The database already answered during the restore, so a query only has to outlast a restart. */
const QUERY_PATIENCE_MS = 20_000;
const TENANT_POLL_MS = 500;

/** A step has several tasks, and only the first has to list the secrets. */
const examined = new WeakSet<StepExecution>();

interface ActionAttempt {
  attempt: Attempt;
  print: (text: string) => void;
}

const SMALLEST_BYTES = 1e6;

/**
 * Journals how fast a task's input reached the target, for the measured link speed.
 * The time ends with the last byte, because the target may then work for long without the link.
 */
async function recordSent(
  context: RunContext,
  { prepared }: Attempt,
  stdin: ToolRequest['stdin'],
  run: (stdin: ToolRequest['stdin']) => Promise<ToolOutcome>,
): Promise<ToolOutcome> {
  if (stdin === undefined || !('stream' in stdin)) return run(stdin);
  const { clock } = context;
  const data = { bytes: 0, ms: 0, until: 0 };
  const packed = stdin.isSelfChecking !== true && reachesHost(prepared.stages[0]) ? new PackedSize() : null;
  async function* measure(stream: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    const begun = clock.uptime();
    for await (const chunk of stream) {
      packed?.add(chunk);
      data.bytes = packed?.bytes ?? data.bytes + chunk.length;
      yield chunk;
    }
    data.ms = Math.ceil(clock.uptime() - begun);
    data.until = Math.round(clock.now());
  }
  const outcome = await run({ ...stdin, stream: measure(stdin.stream) });
  if (outcome.ok && data.until > 0 && data.bytes >= SMALLEST_BYTES)
    await context.record(() => [{ type: 'run.sent', data }]);
  return outcome;
}

function commandOf(
  context: RunContext,
  execution: StepExecution,
  { attempt, print }: ActionAttempt,
  mask: (text: string) => string,
): RunCommand {
  return async (stdin, timeoutMs, { isUnmasked = false, onLine, ...options } = {}) => {
    const limit = timeoutMs === undefined || execution.step.plan.block.timeout !== undefined ? {} : { timeoutMs };
    const chunks: Buffer[] = [];
    let unfinished = '';
    const collect = (bytes: Uint8Array): void => {
      chunks.push(Buffer.from(bytes));
      if (onLine === undefined) return;
      const lines = `${unfinished}${Buffer.from(bytes).toString()}`.split('\n');
      unfinished = lines.pop() ?? '';
      for (const line of lines) onLine(line);
    };
    const takeStdout = isUnmasked ? collect : undefined;
    const hidden = { sink: discardOutput(), isUnpublished: true, print, takeStdout, ...options, ...limit };
    const outcome = await recordSent(context, attempt, stdin, (measured) => {
      const withInput = { ...attempt, prepared: { ...attempt.prepared, stdin: measured } };
      return runPreparedProgram(context, execution, withInput, hidden);
    });
    throwSshProblem(outcome);
    const result = toCommandResult(outcome, mask);
    return isUnmasked ? { ...result, stdout: Buffer.concat(chunks).toString() } : result;
  };
}

interface TaskChannels {
  print: (text: string) => void;
  command: (mask: (text: string) => string) => RunCommand;
}

const channelsOf = (context: RunContext, execution: StepExecution, action: ActionAttempt): TaskChannels => ({
  print: action.print,
  command: (mask) => commandOf(context, execution, action, mask),
});

export async function createTaskContext(
  context: RunContext,
  execution: StepExecution,
  args: SnapshotTask['args'],
  { print, command }: TaskChannels,
): Promise<TaskContext & { mask(text: string): string }> {
  const { comparisonOfRun } = await import('./run-comparison.ts');
  const { step, signal } = execution;
  const { dataDir, nodePath, clock, journal } = context;
  const runbook = runbookOf(context.runState.plan, step.plan.scope);
  const { system, settings } = requireSnapshots(runbook.system?.definition ?? null);
  const names = context.templateVariables(step.plan.scope);
  const store = new SnapshotStore(dataDir);
  const isLive = context.runState.mode === 'live';
  const defaults = defaultsOf(runbook.front);
  const secrets = new Set<string>();
  let redactor: Redactor | undefined;
  const mask = (text: string): string => {
    redactor ??= createRedactor(secretsToMask('production', [...secrets]));
    return context.redactor().text(redactor.text(text));
  };
  let selected: ReturnType<TaskContext['snapshot']> | undefined;
  const snapshot: TaskContext['snapshot'] = () =>
    (selected ??= store.get(system.system, fillWithVariables('{{snapshot_id}}', names, 'text')));
  return {
    system,
    settings,
    store,
    snapshot,
    isLive,
    signal,
    values: names.values,
    defaults,
    clock,
    runDir: context.runDir,
    env: context.toolEnvironment(step.plan.scope),
    args: Object.fromEntries(Object.entries(args).map(([key, text]) => [key, fillWithVariables(text, names, 'text')])),
    hosts: isLive ? hostsOf(system, defaults, names.values) : null,
    async open(wanted = snapshot()) {
      const opened = await store.open(wanted, context.secrets.get(SNAPSHOT_KEY)?.bytes() ?? '');
      const { secrets: named, database_accounts: accounts } = opened.values;
      for (const { value } of Object.values(named)) secrets.add(value);
      for (const hash of Object.values(accounts).flatMap(({ hashes }) => Object.values(hashes))) secrets.add(hash);
      redactor = undefined;
      return opened;
    },
    run: command(mask),
    findRestorePoint: () => findRestorePointOfRun(context, execution, step.attempts),
    listRestorePoints: () => context.offerRestorePoints({}, signal),
    async measure() {
      const slots = isLive ? await context.offerRestorePoints({}, signal) : [];
      return readSizes(store, { runbook, slots, checks: context.checksOf(runbook.front.id) }, snapshot());
    },
    records: isLive ? context.rebuildRecords(runbook.front.id) : null,
    comparing: comparisonOfRun(context, step),
    clients: clientsOfRun(context, execution),
    serving: { dataDir, nodePath, clock, journal, incident: context.runState.created.incident?.id ?? null },
    mask,
    print: (line) => print(`${mask(line)}\n`),
  };
}

/**
 * A server's services need those of the servers that it uses, and its ports and sites include those of its containers.
 * @returns Why the step cannot begin, or undefined.
 */
async function waitForOtherSystems(
  context: RunContext,
  { step, signal }: StepExecution,
  { attempt, print }: ActionAttempt,
): Promise<string | undefined> {
  const verb = requireStep(context.runState, step.plan.path).plan.block.at?.verb;
  if (verb !== 'start' && verb !== 'compare' && verb !== 'health-check') return undefined;
  const find = (): AwaitedSystems => context.findAwaitedSystems?.(verb) ?? NONE_AWAITED;
  const { starting } = find();
  if (starting.length > 0) print(`Waiting for ${joinWithAnd(starting.map(systemName))} to start.\n`);
  while (!signal.aborted && find().starting.length > 0) await context.clock.sleep(TENANT_POLL_MS, signal);
  const stopped = joinWithAnd(find().stopped.map(systemName));
  if (stopped === '' || attempt.number > 1) return undefined;
  return `The recovery of ${stopped} has stopped, and this server needs it. Continue that one first. A retry of this step starts the services in any case.`;
}

export async function executeTaskAction(
  context: RunContext,
  execution: StepExecution,
  { name, args }: SnapshotTask,
  action: ActionAttempt,
): Promise<ResultData> {
  const { runTask } = await import('../../../platforms/tasks.ts');
  const { withRebuiltServices } = await import('../../../platforms/rebuilt-services.ts');
  const { step, signal } = execution;
  const verb = requireStep(context.runState, step.plan.path).plan.block.at?.verb;
  const result = emptyResult(step, action.attempt.number, 'work');
  const obstacle = await waitForOtherSystems(context, execution, action);
  if (obstacle !== undefined) return { ...result, ok: false, how: 'judged', reason: obstacle };
  if (verb === 'compare') await waitForRebuiltHost(context, execution, action.attempt.prepared.stages);
  const task = await createTaskContext(context, execution, args, channelsOf(context, execution, action));
  const { recordSecrets } = await import('./record-secrets.ts');
  task.recordSecrets = (restoredKeys) => recordSecrets(context, task, restoredKeys);
  if (verb === 'install' && !examined.has(execution)) await task.recordSecrets(new Map());
  examined.add(execution);
  const outcome = await withRebuiltServices(task, (watched) => runTask(name, watched)).catch((thrown: unknown) =>
    asProblem(thrown, signal),
  );
  const { captures = {}, problem } = withinLimit(outcome);
  const reason = signal.aborted ? 'The step was stopped.' : problem && task.mask(problem).slice(0, REASON_CHARACTERS);
  if (reason === undefined) return { ...result, captures };
  return { ...result, captures, ok: false, how: signal.aborted ? 'killed' : 'judged', reason };
}

/** Polls the command of a health check, and gives up as soon as the service behind it has failed. */
export async function judgeHealthCommand(
  context: RunContext,
  execution: StepExecution,
  outcome: ToolOutcome,
  action: ActionAttempt,
  index: number,
): ReturnType<typeof judgeProgram> {
  const { withRebuiltServices } = await import('../../../platforms/rebuilt-services.ts');
  const { watchHealthCommand } = await import('../../../rebuild/service-watch.ts');
  const channels = channelsOf(context, execution, action);
  return withRebuiltServices(await createTaskContext(context, execution, {}, channels), async (task) => {
    const works = listDirectChecks(task.system)[index];
    const watch = watchHealthCommand(task, works);
    const query = works !== undefined && 'sql' in works ? works : undefined;
    const deadline =
      query === undefined || query.within !== undefined ? Infinity : task.clock.uptime() + QUERY_PATIENCE_MS;
    const findReasonToStop = async (): Promise<string | null> =>
      task.clock.uptime() >= deadline || (await watch.isHopeless()) ? 'The health check failed.' : null;
    const polled = await judgeProgram(context, execution, action.attempt, outcome, findReasonToStop);
    if (polled.data.reason === null || execution.signal.aborted) return polled;
    const judged = query === undefined ? polled : asFailedQuery(polled, query);
    const reason = await watch.explain(judged.data.reason ?? '');
    return { ...judged, data: { ...judged.data, reason: reason.slice(0, REASON_CHARACTERS) } };
  });
}

type Judged = Awaited<ReturnType<typeof judgeProgram>>;

/** The command of a query is a long login script, which would bury the database's answer. */
function asFailedQuery({ data, results }: Judged, { sql, expect }: Extract<HealthCheck, { sql: string }>): Judged {
  const [result] = results;
  if (result === undefined) return { data, results };
  const wanted = [expectations(expect)].flat().map((one) => describeAssertion(one));
  const expected = wanted.join(' and ');
  const reason = `The query "${sql.slice(0, 300)}" failed. Expected: ${expected}. Result: ${result.actual}`;
  return { data: { ...data, reason }, results: [{ ...result, expected }] };
}

function asProblem(thrown: unknown, signal: AbortSignal): TaskResult {
  if (signal.aborted && thrown === signal.reason) return {};
  if (thrown instanceof HostKeyNeeded || thrown instanceof ConnectionLost || !(thrown instanceof EngineError))
    throw thrown;
  return { problem: describeError(thrown) };
}

function withinLimit(result: TaskResult): TaskResult {
  return Buffer.byteLength(JSON.stringify(result.captures ?? {})) <= CAPTURE_BYTES
    ? result
    : { problem: 'The names in the snapshot are too long for the audit log. Do this step manually.' };
}

/** Connects the client checks to a run: its secrets, its sandbox, the other systems of its incident and its journal. */
function clientsOfRun(context: RunContext, { step, signal }: StepExecution): RunClients {
  const { path, scope } = step.plan;
  return {
    sandbox: context.sandboxClient(),
    listCompany: () => context.company?.list() ?? [],
    share: (key, work) => context.company?.share(key, work) ?? work(),
    readSecret: async (name) => (await fetchFromSources(context, step, name))?.bytes() ?? null,
    run: (request) =>
      context.runTool({
        ...request,
        cwd: context.runDir,
        env: context.toolEnvironment(scope),
        // Stopping a tool kills every process with the same marker.
        marker: `${processMarker(context.id, path, step.attempts + 1)}.${crypto.randomUUID()}`,
        okExitCodes: [0],
        redactor: context.redactor(),
        output: discardOutput(),
        signal,
      }),
    record: (report) => recordHealth(context, path, report),
  };
}
