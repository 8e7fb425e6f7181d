/** Runs and journals the rows of one attempt of a step, and collects their output and assertions. */
import type { AssertionResult, WaitUntil } from '../../../../contract/assertion.ts';
import type { BlobReference } from '../../../../contract/run/events.ts';
import type { StepAction } from '../../../../contract/step.ts';
import { toSentence } from '../../../../contract/wording.ts';
import type { SentStream } from '../../../base/tool/sent-stream.ts';
import type { OutputSink, ToolOutcome, ToolRequest } from '../../../base/tool/tool.ts';
import { emptyResult, type ResultData } from '../rules/common-events.ts';
import { pollUntil } from './evaluate-assertions.ts';
import type { FolderTurn } from './folder-turn.ts';
import { type Attempt, judgeProgram, prepareProgram, type ProgramOptions, runPreparedProgram } from './program-step.ts';
import { withoutRows } from './open-step-backup.ts';
import { commandRow, isLeftOut, type RowStep, underRowName } from './row-steps.ts';
import { reachesHost } from './reaches-host.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { discardOutput, storeOutput } from './run-helper.ts';
import { describeFailures } from './step-result.ts';
import { verifyWithoutOutput } from './verify-without-output.ts';
import { fillForDisplay } from '../../../runbooks/format/fill-for-display.ts';
import { executeEngineWork } from './engine-work.ts';
import { judgeHealthCommand } from './health-command.ts';

const CLEAN_UP = 'Remove the incomplete data';
const CLEAN_UP_MS = 60_000;

/** `title` names the part of the row that has failed. */
type Judged = Awaited<ReturnType<typeof judgeProgram>> & { title?: string | undefined };

/** Connects a row's command to the backup reader. */
interface RowStreams {
  stdin: { stream: SentStream; isSelfChecking?: boolean; feeder?: object } | undefined;
  takeStdout?: ToolRequest['takeStdout'];
  /** Receives the error output, which can quote rows. */
  takeStderr?(printed: string): void;
}

export const withOutcome = (data: ResultData, outcome: string | null): ResultData =>
  outcome === null ? data : { ...data, reason: `${toSentence(data.reason ?? '')} ${outcome}` };

const onlyVerifies = (action?: StepAction): boolean =>
  action !== undefined && (action.run ?? action.pipe ?? action.wait_until) === undefined;

/** Any other input is a list of names, or the instructions for a target that has the data itself. */
const isData = (stdin: NonNullable<RowStreams['stdin']>, action?: StepAction): boolean =>
  action === undefined ? stdin.isSelfChecking === true : stdin.feeder === undefined;

export class RowRunner {
  readonly context: RunContext;
  readonly execution: StepExecution;
  readonly attempt: number;
  readonly results: AssertionResult[] = [];
  /** The concatenated output of all rows. */
  readonly output: OutputSink;
  /** The streams that the rows have read, and how long that took. */
  readonly sent = { bytes: 0, ms: 0, until: 0 };
  /** Set while a folder is restored. */
  turn: FolderTurn | null = null;
  /** Set while a rebuild installs its software. */
  onRestoresAllowed: (() => void) | undefined;
  #size = 0;

  constructor(context: RunContext, execution: StepExecution, attempt: number) {
    this.context = context;
    this.execution = execution;
    this.attempt = attempt;
    this.output = storeOutput(context, execution.step.plan.path);
  }

  readonly print = (text: string): void => this.#write(Buffer.from(this.context.redactor().text(text)));

  printHeading(title: string): void {
    this.print(`${this.#size === 0 ? '' : '\n'}── ${title}\n`);
  }

  isLeftOut(row: RowStep): boolean {
    return isLeftOut(row, this.context.templateVariables(row.step.plan.scope));
  }

  /** Stops at the first row that fails, and cleans up after it. */
  async runAll(rows: readonly RowStep[], run = (row: RowStep) => this.run(row)): Promise<ResultData> {
    let data = emptyResult(this.execution.step, this.attempt, 'work');
    for (const row of rows) {
      if (this.isLeftOut(row)) continue;
      data = await run(row);
      if (!data.ok) return withOutcome(data, await this.cleanUp(row));
    }
    return data;
  }

  run(row: RowStep, streams?: RowStreams): Promise<ResultData> {
    return this.#run(row, this.execution.signal, streams);
  }

  /** Runs a row's client with a read-only query. Like an assertion, this is no row, and its output is not stored. */
  async query({ step }: RowStep, sql: string): Promise<{ ok: boolean; printed: string }> {
    const execution = { step, signal: this.execution.signal };
    const prepared = prepareProgram(this.context, execution, { bytes: Buffer.from(sql) });
    const chunks: Buffer[] = [];
    const takeStdout = (bytes: Uint8Array): void => void chunks.push(Buffer.from(bytes));
    const options = { sink: discardOutput(), isUnpublished: true, isBesideReader: true, takeStdout };
    try {
      const { ok, stderr } = await runPreparedProgram(
        this.context,
        execution,
        { number: this.attempt, prepared },
        options,
      );
      return { ok, printed: ok ? Buffer.concat(chunks).toString() : stderr.text };
    } finally {
      prepared.files.remove();
    }
  }

  /** Journals a row that has no command. */
  perform(row: RowStep, work: () => Promise<ResultData>): Promise<ResultData> {
    return this.#journal(row, [], this.execution.signal, async () => ({ data: await work(), results: [] }));
  }

  recordIntent(row: string, shown: string[][], signal: AbortSignal): Promise<void> {
    return this.context.record(
      () => [{ type: 'step.row-intent', data: { ...this.#about(row), commands: this.#store(shown) } }],
      signal,
    );
  }

  recordCaptures(row: string, captures: Record<string, string>, results: AssertionResult[] = []): Promise<void> {
    const found = Object.keys(captures).length === 0 ? {} : { captures };
    return this.context.record(() => [
      { type: 'step.row-done', data: { ...this.#about(row), assertions: this.#store(results), ...found } },
    ]);
  }

  /**
   * Cleanup also runs after the step was stopped, so it has its own timeout.
   * @returns A sentence that describes what was removed or left behind.
   */
  async cleanUp({ step, action }: RowStep): Promise<string | null> {
    const { run, left } = action?.on_failure ?? {};
    if (left === undefined) return null;
    const advice = this.describe(left);
    if (run === undefined) return advice;
    await this.turn?.take();
    const removal = this.#run(commandRow(step, CLEAN_UP, run), AbortSignal.timeout(CLEAN_UP_MS));
    const result = await removal.catch(() => null);
    return result?.ok === true ? 'The incomplete data was removed.' : advice;
  }

  /** Fills in the templates of a message. */
  describe(text: string): string {
    const names = this.context.templateVariables(this.execution.step.plan.scope);
    return this.context.redactor().text(fillForDisplay(text, names));
  }

  async #run(row: RowStep, signal: AbortSignal, streams?: RowStreams): Promise<ResultData> {
    if (signal.aborted) {
      const reason = `The step was stopped before ${row.name}.`;
      return { ...emptyResult(row.step, this.attempt, 'work'), ok: false, how: 'killed', reason };
    }
    const execution = { step: row.step, signal };
    const prepared = prepareProgram(this.context, execution, streams?.stdin);
    const attempt = { number: this.attempt, prepared };
    try {
      const shown = row.action?.work === undefined ? prepared.shown : [];
      return await this.#journal(row, shown, signal, () => this.#judge(row, execution, attempt, streams));
    } finally {
      prepared.files.remove();
    }
  }

  async #journal(
    row: RowStep,
    shown: string[][],
    signal: AbortSignal,
    work: () => Promise<Judged>,
  ): Promise<ResultData> {
    await this.recordIntent(row.key, shown, signal);
    this.printHeading(row.name);
    const { data, results, title = row.name } = await work();
    this.results.push(...underRowName(row.name, results));
    if (!data.ok) return { ...data, reason: `${title}: ${data.reason ?? 'The command failed.'}` };
    await this.recordCaptures(row.key, data.captures, results);
    return data;
  }

  async #judge(row: RowStep, execution: StepExecution, attempt: Attempt, streams?: RowStreams): Promise<Judged> {
    const { context, print } = this;
    const { action } = row;
    if (action?.work !== undefined) return { ...(await executeEngineWork(this, row, action.work)), results: [] };
    if (action?.rds !== undefined) {
      const { executeRdsAction } = await import('./rds-action.ts');
      const data = await executeRdsAction(context, execution, action.rds, { attempt: attempt.number, print });
      return { data, results: [] };
    }
    if (action?.team_script !== undefined) {
      const { executeTeamScript } = await import('./team-script-action.ts');
      const data = await executeTeamScript(context, execution, action.team_script, { attempt: attempt.number, print });
      return { data, results: [] };
    }
    if (onlyVerifies(action)) return this.#verify(execution);
    if (action?.wait_until !== undefined && (action.run ?? action.pipe) === undefined)
      return this.#poll(execution, attempt, action.wait_until);
    return this.#judgeCommand(action, execution, attempt, streams);
  }

  async #judgeCommand(
    action: StepAction | undefined,
    execution: StepExecution,
    attempt: Attempt,
    streams?: RowStreams,
  ): Promise<Judged> {
    const { context, print } = this;
    const hides = action?.hides_rows;
    const options: ProgramOptions = {
      sink: hides === undefined ? this.rowSink() : discardOutput(),
      isUnpublished: true,
      print,
      isBesideReader: streams !== undefined,
      takeStdout: streams?.takeStdout,
    };
    const inBatch = action === undefined ? null : await this.turn?.runInBatch(execution, attempt, print);
    const printed = inBatch ?? (await this.#runAlone(execution, attempt, options));
    if (streams?.stdin !== undefined && isData(streams.stdin, action) && printed.ok) {
      const { stream, isSelfChecking } = streams.stdin;
      const isPacked = isSelfChecking !== true && reachesHost(attempt.prepared.stages[0]);
      this.sent.bytes += isPacked ? stream.packed.bytes : stream.bytes;
      this.sent.ms += printed.durationMs;
      this.sent.until = context.clock.now();
    }
    streams?.takeStderr?.(printed.stderr.text);
    const outcome = hides === undefined ? printed : withoutRows(printed, hides);
    if (hides !== undefined && !outcome.ok) print(outcome.stderr.text);
    return execution.step.plan.block.at?.verb === 'health-check'
      ? judgeHealthCommand(this, execution, outcome, attempt, action?.health_check?.index ?? 0)
      : judgeProgram(context, execution, attempt, outcome);
  }

  async #runAlone(execution: StepExecution, attempt: Attempt, options: ProgramOptions): Promise<ToolOutcome> {
    await this.turn?.take();
    return runPreparedProgram(this.context, execution, attempt, options);
  }

  async #verify({ step, signal }: StepExecution): Promise<Judged> {
    const { context, attempt } = this;
    const results = await verifyWithoutOutput(context, step, step.plan.block.verify ?? [], { attempt, signal });
    const reason = describeFailures(results);
    return { results, data: { ...emptyResult(step, attempt, 'work'), ok: reason === null, reason } };
  }

  async #poll(
    { step, signal }: StepExecution,
    { number: attempt, prepared }: Attempt,
    wait: WaitUntil,
  ): Promise<Judged> {
    const given = { env: prepared.env, cwd: prepared.cwd, files: prepared.files.paths, attempt, signal };
    const { ok, reason, results } = await pollUntil(this.context, step, wait, given);
    return { results, data: { ...emptyResult(step, attempt, 'work'), ok, reason } };
  }

  /** Keeps the step's output open when a row ends. */
  rowSink(): OutputSink {
    return { ...discardOutput(), ready: () => this.output.ready(), write: (bytes) => this.#write(bytes) };
  }

  #write(bytes: Uint8Array): void {
    this.context.publishOutput(this.execution.step.plan.path, this.#size, bytes);
    this.#size += bytes.length;
    this.output.write(bytes);
  }

  #about(row: string): { step: string; attempt: number; row: string } {
    return { step: this.execution.step.plan.path, attempt: this.attempt, row };
  }

  #store(value: unknown): BlobReference {
    return this.context.journal.blobs.put(Buffer.from(JSON.stringify(value)));
  }
}
