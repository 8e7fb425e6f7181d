/** Runs the actions of a `restore` step that take the data, while its first action is still reading the backup. */
import { join, dirname } from 'node:path';
import { appendFile, writeFile } from 'node:fs/promises';
import { shellText } from '../../../../contract/quoting.ts';
import { STAGE_FACTS, type StageRequest } from '../../../../contract/stage-request.ts';
import {
  type DataReceiver,
  type ReceiverCommand,
  ReceiverFailed,
  type SentData,
  type StageFacts,
} from '../../../backups/core/data-receiver.ts';
import { errorMessage } from '../../../../contract/error-message.ts';
import { SentStream } from '../../../base/tool/sent-stream.ts';
import { replaceColumns } from '../../../runbooks/format/table-rows.ts';
import { emptyResult, type ResultData } from '../rules/common-events.ts';
import { OPENED_ROW, readsData } from '../rules/interrupted-transfer.ts';
import { WORK_FOLDER } from '../rules/unused-work.ts';
import { requireStep } from '../state/state.ts';
import { STAGED } from '../../../databases/core/load-target.ts';
import { RESERVE } from '../../../../contract/disk-space.ts';
import { freeBytes } from '../../../base/files/file-access.ts';
import type { RowRunner } from './row-runner.ts';
import { commandRow, type RowStep } from './row-steps.ts';
import type { RunContext } from './run-context.ts';
import { SwapGate } from './swap-gate.ts';

export type TargetFailure = { row: RowStep; data: ResultData } | { thrown: unknown };

/** A fact that is not known is empty, so none remains from another backup. */
export function captureFacts(context: RunContext, { prefix }: StageRequest, facts: StageFacts): Record<string, string> {
  const redactor = context.redactor();
  return Object.fromEntries(STAGE_FACTS.map((fact) => [`${prefix}_${fact}`, redactor.text(facts[fact] ?? '')]));
}

export class StepReceiver {
  /** The backup reader turns exceptions into verdicts, so the target's failure is kept here. */
  failure: TargetFailure | null = null;
  /** Set once the target is ready for the data. `row` is the action that reads it. */
  opened: { row: RowStep; facts: StageFacts } | null = null;
  /** The file with the bytes that were sent, if a later action reads them from this laptop again. */
  savedDump: string | null = null;
  readonly gate: SwapGate;
  readonly #folder: string;
  readonly #runner: RowRunner;
  readonly #request: StageRequest;
  readonly #rows: readonly RowStep[];
  readonly #failed = new AbortController();

  /** @param rows The actions that follow the one with the request. */
  constructor(runner: RowRunner, request: StageRequest, rows: readonly RowStep[], folder: string) {
    this.gate = new SwapGate(runner);
    this.#folder = folder;
    this.#runner = runner;
    this.#request = request;
    this.#rows = rows;
  }

  /** Aborts when the target has failed, so that the reader stops and tries no other backup. */
  get signal(): AbortSignal {
    return this.#failed.signal;
  }

  /** The actions that wait for the verdict on the backup. */
  get remainingRows(): readonly RowStep[] {
    if (this.opened === null) return this.#rows;
    const { row } = this.opened;
    const condition = row.action?.only_if;
    // The final facts may select another variant of the action that has already read the data.
    const isVariant = (one: RowStep): boolean =>
      condition !== undefined &&
      one.action?.only_if?.name === condition.name &&
      one.action.only_if.is !== condition.is &&
      readsData(one.action, this.#request);
    return this.#rows.slice(this.#rows.indexOf(row) + 1).filter((one) => !isVariant(one));
  }

  /** @param ofStep The facts that do not depend on the backup. */
  forReader(ofStep: StageFacts): DataReceiver {
    const { shell, prefix } = this.#request;
    return {
      open: (facts) => this.#guard(() => this.#open({ ...facts, ...ofStep })),
      send: (data) => this.#send(data),
      query: (sql) => this.#query(sql),
      noteWorkFolder: (path) =>
        this.#runner.recordCaptures('Create the work folder', { [`${prefix}_${WORK_FOLDER}`]: path }),
      ...(shell === undefined ? {} : { run: (command) => this.#run(shell, command) }),
    };
  }

  /** Uses the action that counts the loaded rows. */
  async #query(sql: string): Promise<{ ok: boolean; printed: string }> {
    const later = this.opened === null ? [] : this.remainingRows;
    const row = later.find(
      (one) => readsData(one.action, this.#request, STAGED.counts) && !this.#runner.isLeftOut(one),
    );
    if (row === undefined) throw new Error('no action can query the loaded data');
    return this.#guard(() => this.#runner.query(row, sql));
  }

  /** Removes what another backup has left on the target. */
  async reset(): Promise<void> {
    if (this.opened !== null) await this.#runner.cleanUp(this.opened.row);
    this.opened = null;
    this.savedDump = null;
  }

  async #open(facts: StageFacts): Promise<Record<string, string>> {
    const runner = this.#runner;
    // A folder that the target has restored replaces the empty staging folder.
    if (facts.restored !== undefined) {
      this.opened = null;
      runner.turn?.noteRestored();
    } else {
      runner.turn?.noteUnrestored();
    }
    await this.reset();
    await runner.recordCaptures(OPENED_ROW, captureFacts(runner.context, this.#request, facts));
    for (const row of this.#rows) {
      if (runner.isLeftOut(row)) continue;
      await this.gate.admit(row);
      if (readsData(row.action, this.#request)) {
        this.opened = { row, facts };
        return this.#captured();
      }
      // Without this check, facts that select no such action would let the swap run on an unverified backup.
      const ahead = this.#rows.slice(this.#rows.indexOf(row));
      if (!ahead.some((one) => readsData(one.action, this.#request))) break;
      this.#require(row, await runner.run(row));
    }
    throw new Error('the facts select no action that reads the data');
  }

  #captured(): Record<string, string> {
    const { context, execution } = this.#runner;
    const { captures } = requireStep(context.runState, execution.step.plan.path);
    const start = `${this.#request.prefix}_`;
    const own = Object.entries(captures).filter(([name]) => name.startsWith(start));
    return Object.fromEntries(own.map(([name, value]) => [name.slice(start.length), value]));
  }

  #send(input: SentData): Promise<void> {
    if (this.opened === null) throw new Error('the receiver is not open');
    const { row } = this.opened;
    this.#runner.turn?.leaveGroup();
    if (input.feeder !== undefined)
      return this.#execute(withFeeder(row, input.feeder), { input, onOutput: input.feeder.onOutput });
    if (!this.#isLoadedAgain()) return this.#execute(row, { input });
    this.savedDump = join(this.#folder, 'saved-dump');
    const stream = saveStream(input.stream, this.savedDump, (thrown) => this.#failToSave(row, thrown));
    return this.#execute(row, { input: { ...input, stream } });
  }

  /** True for MySQL and MongoDB if the client runs on this laptop. */
  #isLoadedAgain(): boolean {
    if (this.#request.into === 'folder') return false;
    return this.remainingRows.some((row) => readsData(row.action, this.#request) && !this.#runner.isLeftOut(row));
  }

  #failToSave(row: RowStep, thrown: unknown): Promise<void> {
    const { execution, attempt } = this.#runner;
    const reason = `The dump could not be saved on this laptop for its second load: ${errorMessage(thrown)}.`;
    const data: ResultData = { ...emptyResult(execution.step, attempt, 'work'), ok: false, how: 'judged', reason };
    return this.#guard(async () => this.#require(row, data));
  }

  #run(shell: readonly string[], command: ReceiverCommand): Promise<void> {
    const argv = withScript(shell, command);
    return this.#execute(commandRow(this.#runner.execution.step, command.title, argv), command);
  }

  async #execute(row: RowStep, { input, onOutput }: Pick<ReceiverCommand, 'input' | 'onOutput'>): Promise<void> {
    const stdin = input && { ...input, stream: new SentStream(input.stream) };
    const execute = async (): Promise<void> => {
      let printed = '';
      const takeStderr = (text: string): void => void (printed = text);
      const data = await this.#runner.run(row, { stdin, takeStdout: onOutput, takeStderr });
      if (!data.ok)
        await stdin?.explain?.(printed).catch((thrown: unknown) => {
          stdin.stream.failure = { thrown };
          throw thrown;
        });
      this.#require(this.opened?.row ?? row, data);
    };
    try {
      await this.#guard(execute, stdin?.stream);
      if (stdin?.isDialogue !== true) await stdin?.stream.drain();
    } finally {
      stdin?.stream.close();
    }
  }

  #require(row: RowStep, data: ResultData): void {
    if (data.ok) return;
    this.failure ??= { row, data };
    throw new ReceiverFailed(data.reason ?? '');
  }

  async #guard<T>(work: () => Promise<T>, stream?: SentStream): Promise<T> {
    this.signal.throwIfAborted();
    try {
      return await work();
    } catch (thrown) {
      if (stream?.failure != null && stream.failure.thrown === thrown) throw thrown;
      this.failure ??= { thrown };
      const failed = new ReceiverFailed('The target did not take the data.', { cause: thrown });
      this.#failed.abort(failed);
      throw failed;
    }
  }
}

/** Fills in `{{row.script}}`. The script's own arguments precede any that the command has. */
export function withScript(
  argv: readonly string[],
  { script, args }: Pick<ReceiverCommand, 'script' | 'args'>,
): string[] {
  const filled = `set -- ${args.map(shellText).join(' ')} "$@"\n${script}`.replaceAll('{{', '{{{{');
  return argv.map((word) => replaceColumns(word, () => filled));
}

function withFeeder(row: RowStep, feeder: NonNullable<SentData['feeder']>): RowStep {
  const argv = row.action?.run_with_feeder;
  if (argv === undefined) throw new Error(`the action "${row.key}" cannot read a dump on the target`);
  return { ...row, step: commandRow(row.step, row.key, withScript(argv, feeder)).step };
}

/**
 * Saves a stream on this laptop while it is sent.
 * @param fail Receives the errors of the file, which must not be mistaken for those of the stream. It must throw.
 */
async function* saveStream(
  stream: AsyncIterable<Uint8Array>,
  path: string,
  fail: (thrown: unknown) => Promise<void>,
): AsyncGenerator<Uint8Array> {
  await writeFile(path, '', { mode: 0o600 }).catch(fail);
  for await (const chunk of stream) {
    await append(path, chunk).catch(fail);
    yield chunk;
  }
}

async function append(path: string, chunk: Uint8Array): Promise<void> {
  if (freeBytes(dirname(path)) < RESERVE + chunk.length) throw new Error('not enough disk space');
  await appendFile(path, chunk);
}
