/** Runs the action that a function of the engine does. Each of its commands is journaled before it starts. */
import { isDeepStrictEqual } from 'node:util';
import { describeError, EngineError } from '../../../../contract/errors.ts';
import type { OutputSink, ToolOutcome, ToolRequest } from '../../../base/tool/tool.ts';
import { emptyResult, type ResultData } from '../rules/common-events.ts';
import { type AwaitedSystems, NONE_AWAITED } from '../state/awaited-systems.ts';
import { systemName, joinWithAnd } from '../../../../contract/wording.ts';
import { runPreparedProgram, prepareProgram, type ProgramOptions, type PreparedProgram } from './program-step.ts';
import { PackedSize } from '../../../base/tool/packed-size.ts';
import { reachesHost } from './reaches-host.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { discardOutput } from './run-helper.ts';
import { ConnectionLost, HostKeyNeeded, throwSshProblem } from './ssh-problems.ts';
import { waitForRebuiltHost } from './rebuilt-host.ts';
import { type EngineWork, EngineCall } from '../../../../contract/engine-work.ts';
import { toCommandResult, RebuildProblem, type RebuildCommand, type CommandResult } from '../../../rebuild/host.ts';
import { fillNestedTemplates } from '../../../runbooks/format/nested-templates.ts';
import { createRebuildContext, type RebuildChannel } from './rebuild-context.ts';
import { type RowStep, commandRow } from './row-steps.ts';

/** Captures and reasons are stored in events, whose size is limited. */
const CAPTURE_BYTES = 8_000;
export const REASON_CHARACTERS = 1_800;
const TENANT_POLL_MS = 500;
const SMALLEST_BYTES = 1e6;

/** Journals and prints the actions of one attempt of a step. */
export interface ActionRunner {
  context: RunContext;
  execution: StepExecution;
  attempt: number;
  print: (text: string) => void;
  onRestoresAllowed?: (() => void) | undefined;
  printHeading(title: string): void;
  rowSink(): OutputSink;
  recordIntent(row: string, shown: string[][], signal: AbortSignal): Promise<void>;
  recordCaptures(row: string, captures: Record<string, string>): Promise<void>;
}

/** @returns The result, and the title of the function's last action if it has begun one. */
export async function executeEngineWork(
  runner: ActionRunner,
  row: RowStep,
  work: EngineWork,
): Promise<{ data: ResultData; title: string | undefined }> {
  const { runVerb } = await import('../../../platforms/run-verb.ts');
  const { withRebuiltServices } = await import('../../../platforms/rebuilt-services.ts');
  const { context, execution } = runner;
  const { signal } = execution;
  const channel = new JournaledChannel(runner, row);
  const rebuild = await createRebuildContext(context, execution, work, channel);
  const call = EngineCall.parse(fillNestedTemplates(work.call, rebuild.fill));
  let problem: string | undefined;
  try {
    if (call.do === 'compare') await waitForRebuiltHost(context, execution);
    await withRebuiltServices(rebuild, (watched) => runVerb(call, watched));
    await channel.endAction();
  } catch (thrown) {
    problem = describeProblem(thrown, signal);
  }
  const result = { ...emptyResult(row.step, runner.attempt, 'work'), captures: channel.captures };
  const reason = signal.aborted
    ? 'The step was stopped.'
    : problem && rebuild.mask(problem).slice(0, REASON_CHARACTERS);
  const how = signal.aborted ? 'killed' : 'judged';
  return { data: reason === undefined ? result : { ...result, ok: false, how, reason }, title: channel.title };
}

function describeProblem(thrown: unknown, signal: AbortSignal): string | undefined {
  if (signal.aborted && thrown === signal.reason) return undefined;
  if (thrown instanceof RebuildProblem) return thrown.message;
  if (thrown instanceof HostKeyNeeded || thrown instanceof ConnectionLost || !(thrown instanceof EngineError))
    throw thrown;
  return describeError(thrown);
}

class JournaledChannel implements RebuildChannel {
  /** The current action, unless that is the row itself. */
  title: string | undefined;
  /** Those that are not journaled yet. */
  captures: Record<string, string> = {};
  readonly print: ActionRunner['print'];
  readonly #runner: ActionRunner;
  readonly #row: RowStep;
  /** A poll repeats its command and input, which are journaled once. */
  #intent: { command: unknown; recorded: Promise<void> } | undefined;

  constructor(runner: ActionRunner, row: RowStep) {
    this.#runner = runner;
    this.#row = row;
    this.print = runner.print;
  }

  readonly begin = async (title: string): Promise<void> => {
    if (title === this.title) return;
    await this.#switchTo(title);
    await this.#recordIntent([]);
  };

  readonly capture = (values: Readonly<Record<string, string>>): void => {
    const captures = { ...this.captures, ...values };
    if (Buffer.byteLength(JSON.stringify(captures)) > CAPTURE_BYTES)
      throw new RebuildProblem('The names in the snapshot are too long for the audit log. Do this step manually.');
    this.captures = captures;
  };

  readonly startRestores = (): void => this.#runner.onRestoresAllowed?.();

  /** A server's services need those of the servers that it uses, and its ports and sites include those of its containers. */
  readonly waitForOthers = async (): Promise<void> => {
    const { context, execution, attempt } = this.#runner;
    const { step, signal } = execution;
    const verb = step.plan.block.at?.verb;
    if (verb !== 'start' && verb !== 'compare' && verb !== 'health-check') return;
    const find = (): AwaitedSystems => context.findAwaitedSystems?.(verb) ?? NONE_AWAITED;
    const { starting } = find();
    if (starting.length > 0) this.print(`Waiting for ${joinWithAnd(starting.map(systemName))} to start.\n`);
    while (!signal.aborted && find().starting.length > 0) await context.clock.sleep(TENANT_POLL_MS, signal);
    signal.throwIfAborted();
    const stopped = joinWithAnd(find().stopped.map(systemName));
    if (stopped === '' || attempt > 1) return;
    throw new RebuildProblem(
      `The recovery of ${stopped} has stopped, and this server needs it. Continue that one first. A retry of this step starts the services in any case.`,
    );
  };

  async execute(command: RebuildCommand, mask: (text: string) => string): Promise<CommandResult> {
    const { title, argv, env, input } = command;
    if (title !== undefined && title !== this.title) await this.#switchTo(title);
    const { context, execution, attempt } = this.#runner;
    const own = { ...execution, step: commandRow(this.#row.step, this.#row.key, [...argv], env).step };
    const prepared = prepareProgram(context, own);
    try {
      await this.#recordIntent(prepared.shown, input);
      const output = collectOutput(command);
      const outcome = await recordSent(context, prepared, input, (stdin) =>
        runPreparedProgram(
          context,
          own,
          { number: attempt, prepared: { ...prepared, stdin } },
          { ...this.#optionsOf(command), takeStdout: output?.take },
        ),
      );
      throwSshProblem(outcome);
      const result = toCommandResult(outcome, mask);
      return output === undefined ? result : { ...result, stdout: output.text() };
    } finally {
      prepared.files.remove();
    }
  }

  async endAction(): Promise<void> {
    if (this.title === undefined) return;
    await this.#runner.recordCaptures(this.title, this.captures);
    this.captures = {};
    this.title = undefined;
  }

  async #switchTo(title: string): Promise<void> {
    await this.endAction();
    this.title = title;
    this.#runner.execution.signal.throwIfAborted();
    this.#runner.printHeading(title);
  }

  #recordIntent(shown: string[][], input?: ToolRequest['stdin']): Promise<void> {
    const title = this.title ?? this.#row.key;
    const command = [title, shown, input];
    if (this.#intent === undefined || !isDeepStrictEqual(this.#intent.command, command))
      this.#intent = { command, recorded: this.#runner.recordIntent(title, shown, this.#runner.execution.signal) };
    return this.#intent.recorded;
  }

  #optionsOf({ timeoutMs, lane, isNewLogin, isShown }: RebuildCommand): ProgramOptions {
    const hasOwnTimeout = this.#row.step.plan.block.timeout !== undefined;
    return {
      sink: isShown === true ? this.#runner.rowSink() : discardOutput(),
      isUnpublished: true,
      print: this.print,
      lane,
      isNewLogin,
      ...(timeoutMs !== undefined && !hasOwnTimeout && { timeoutMs }),
    };
  }
}

/** Takes the output past the redactor, if the command asks for that. */
function collectOutput({ isUnmasked = false, onLine }: RebuildCommand) {
  if (!isUnmasked) return undefined;
  const chunks: Buffer[] = [];
  let unfinished = '';
  const take = (bytes: Uint8Array): void => {
    chunks.push(Buffer.from(bytes));
    if (onLine === undefined) return;
    const lines = `${unfinished}${Buffer.from(bytes).toString()}`.split('\n');
    unfinished = lines.pop() ?? '';
    for (const line of lines) onLine(line);
  };
  return { take, text: (): string => Buffer.concat(chunks).toString() };
}

/**
 * Journals how fast a command's input reached the target, for the measured link speed.
 * The time ends with the last byte, because the target may then work for long without the link.
 */
async function recordSent(
  context: RunContext,
  prepared: PreparedProgram,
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
