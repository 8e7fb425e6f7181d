/**
 * Paces the folder steps of a run, which may all start at once. Only a few work at a time. Once the target has restored
 * their folders, the steps wait for each other, so that one command stages all folders and one swaps them.
 */
import { MAX_PARALLEL_RESTORES } from '../../../../contract/stage-request.ts';
import { Slots } from '../../../base/platform/slots.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import { toHostLine, combineLines, type HostLine, outcomeInBatch } from './command-batch.ts';
import { type Attempt, runPreparedProgram } from './program-step.ts';
import { reachesHost } from './reaches-host.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { randomId } from '../../../base/tool/ssh/connection.ts';
import { discardOutput } from './run-helper.ts';

interface Waiting {
  command: BatchedCommand;
  resolve(outcome: Promise<ToolOutcome>): void;
}

interface Turns {
  slots: Slots;
  /** The steps that the target may restore together, by the name of their group. */
  groups: Map<string, Set<FolderTurn>>;
}

const OF_RUN = new WeakMap<RunContext, Turns>();
/** This keeps a batch well below the size limit of a program's arguments. */
const MAX_BATCH = 100;

/** One attempt of a folder step. */
export class FolderTurn {
  readonly #context: RunContext;
  readonly #signal: AbortSignal;
  readonly #slots: Slots;
  readonly #group: Set<FolderTurn>;
  #release: (() => void) | null = null;
  #isRestored = false;
  #isStaged = false;
  #waiting: Waiting | null = null;

  /** @param group Names the steps with the same backup and host. Without it, the step runs its commands alone. */
  constructor(context: RunContext, signal: AbortSignal, group: string | undefined) {
    const turns: Turns = OF_RUN.get(context) ?? { slots: new Slots(MAX_PARALLEL_RESTORES), groups: new Map() };
    OF_RUN.set(context, turns);
    this.#context = context;
    this.#signal = signal;
    this.#slots = turns.slots;
    this.#group = new Set();
    if (group === undefined) return;
    this.#group = turns.groups.get(group) ?? this.#group;
    turns.groups.set(group, this.#group.add(this));
  }

  get mustWait(): boolean {
    return this.#release === null && this.#slots.isFull;
  }

  /** Waits until the step may work. It also resolves if the step is stopped. */
  async take(): Promise<void> {
    this.#release ??= await this.#slots.take(this.#signal);
  }

  /** Call this before the step waits for other steps, which may need its slot. */
  pause(): void {
    this.#release?.();
    this.#release = null;
  }

  /** The target has the step's files, so its further commands are short. */
  noteRestored(): void {
    this.#isRestored = true;
  }

  /**
   * A step that starts over with another restore point waits for nobody, because the others may be waiting for it to
   * restore their folders.
   */
  noteUnrestored(): void {
    if (!this.#isRestored) return;
    this.#release ??= () => {};
    this.leaveGroup();
  }

  /** The step's next command changes live data. */
  noteStaged(): void {
    this.#isStaged = true;
    this.#sendIfComplete();
  }

  /** The others no longer wait for this step, because it streams its data, was stopped or has ended. */
  leaveGroup(): void {
    this.#group.delete(this);
    this.#sendIfComplete();
  }

  /** Runs a command together with those of the group. Resolves to null if the step must run it alone. */
  async runInBatch(
    execution: StepExecution,
    attempt: Attempt,
    print: BatchedCommand['print'],
  ): Promise<ToolOutcome | null> {
    const { signal } = execution;
    const { stages, stdin } = attempt.prepared;
    const [argv = []] = stages;
    const hasCompany = this.#isRestored && this.#group.has(this) && this.#group.size > 1;
    if (!hasCompany || !reachesHost(argv) || stages.length > 1 || stdin !== undefined || signal.aborted) return null;
    const { promise, resolve } = Promise.withResolvers<ToolOutcome | null>();
    const withdraw = (): void => {
      if (this.#waiting === null) return;
      this.#waiting = null;
      resolve(null);
      this.leaveGroup();
    };
    signal.addEventListener('abort', withdraw);
    this.#waiting = { command: { ...toHostLine(argv), execution, attempt, print }, resolve };
    this.pause();
    this.#sendIfComplete();
    return promise.finally(() => signal.removeEventListener('abort', withdraw));
  }

  /** Staging goes first, because a staged step may be waiting at the gate for the others. */
  #sendIfComplete(): void {
    const staging = [...this.#group].filter((turn) => !turn.#isStaged);
    const due = staging.length > 0 ? staging : [...this.#group];
    const waiting = due.flatMap((turn) => turn.#waiting ?? []);
    if (waiting.length < due.length) return;
    for (const turn of due) turn.#waiting = null;
    const batches = Map.groupBy(waiting, ({ command }, index) =>
      JSON.stringify([command.entry, command.attempt.prepared.env, Math.floor(index / MAX_BATCH)]),
    );
    for (const batch of batches.values()) this.#send(batch);
  }

  #send(batch: readonly Waiting[]): void {
    const [first, ...others] = batch.map(({ command }) => command);
    if (first === undefined) return;
    const ended = runBatch(this.#context, [first, ...others]);
    for (const waiting of batch) waiting.resolve(ended.then((outcomeOf) => outcomeOf(waiting.command)));
  }
}

interface BatchedCommand extends HostLine {
  execution: StepExecution;
  attempt: Attempt;
  print(text: string): void;
}

/**
 * Runs the waiting commands of several steps as one command on their host. Each step has journaled its own intent.
 * Returns a function that gives each command its outcome, and adds its output to its own step.
 */
async function runBatch(
  context: RunContext,
  [first, ...others]: readonly [BatchedCommand, ...BatchedCommand[]],
): Promise<(command: BatchedCommand) => ToolOutcome> {
  const commands = [first, ...others];
  const marker = randomId();
  const lines = commands.map(({ line }) => line);
  const prepared = { ...first.attempt.prepared, stages: [combineLines(first.entry, lines, marker)] };
  const batch = await runPreparedProgram(
    context,
    { step: first.execution.step, signal: whenAllAbort(commands.map(({ execution }) => execution.signal)) },
    { ...first.attempt, prepared },
    {
      sink: discardOutput(),
      isUnpublished: true,
      print: (text) => commands.forEach((command) => command.print(text)),
      alsoFor: others.map(({ execution }) => execution.step),
    },
  );
  return (command) => {
    const outcome = outcomeInBatch(batch, marker, commands.indexOf(command));
    command.print(outcome.stdout.text + outcome.stderr.text);
    return outcome;
  };
}

/** Stopping one step must not interrupt the swap of another. */
function whenAllAbort(signals: readonly AbortSignal[]): AbortSignal {
  const all = new AbortController();
  const check = (): void => {
    if (signals.every(({ aborted }) => aborted)) all.abort();
  };
  for (const signal of signals) signal.addEventListener('abort', check, { signal: all.signal });
  check();
  return all.signal;
}
