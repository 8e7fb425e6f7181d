/** Runs a plan's actions without a runbook. On failure, it runs the plan's cleanup or reports what was left behind. */
import { CREATED, describeAllCreated } from '../../../contract/run/created-roles.ts';
import type { StepAction } from '../../../contract/step.ts';
import { captureValue } from '../../base/assertion/capture.ts';
import { errorMessage } from '../../../contract/error-message.ts';
import { ALL_COUNTED, HAS_ALL_ROWS, STAGED } from '../../databases/core/load-target.ts';
import { fillTemplate } from '../../base/shell/template.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { applies, fillArgs, type Values } from '../../databases/load-commands.ts';
import type { Delivery } from './conclude-restore.ts';
import { ServerRefused, type TargetServer } from './target-server.ts';
import { SentStream } from '../../base/tool/sent-stream.ts';
import type { ToolInput } from '../../base/tool/tool.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { type DataReceiver, ReceiverFailed, type SentData, type StageFacts } from '../../backups/core/data-receiver.ts';

const COMMITTED = 'The dump was already loaded. Drop its tables before you restore again.';
const ANSWER_BYTES = 64 * 1024 * 1024;

const reads = ({ stdin }: StepAction, file: string): boolean =>
  stdin !== undefined && 'file' in stdin && stdin.file.endsWith(`/${file}`);

export type PlanTarget = Pick<TargetServer, 'run'>;

export class PlanRunner implements DataReceiver {
  /** The facts, extended with the captured values. */
  readonly values: Record<string, string>;
  readonly #actions: readonly StepAction[];
  readonly #server: PlanTarget;
  readonly #signal: AbortSignal;
  /** The action that reads the data, once the target is ready for it. */
  #opened: StepAction | null = null;
  #isLoaded = false;
  /** The backup reader turns exceptions into verdicts, so the target's failure is kept here. */
  #failure: { action: StepAction; thrown: unknown } | null = null;

  constructor(actions: readonly StepAction[], server: PlanTarget, { scratchDir, signal }: BackupContext) {
    this.values = { staged: scratchDir };
    this.#actions = actions;
    this.#server = server;
    this.#signal = signal;
  }

  async open(facts: StageFacts): Promise<Values> {
    if (this.#failure !== null) throw new ReceiverFailed('The server has already rejected the restore.');
    await this.discard();
    Object.assign(this.values, facts);
    for (const action of this.#actions) {
      if (!applies(action, this.values)) continue;
      if (reads(action, STAGED.data)) {
        this.#opened = action;
        return this.values;
      }
      await this.#run(action).catch((thrown: unknown) => this.#fail(action, thrown));
    }
    throw new Error('the facts select no action that reads the data');
  }

  async send(data: SentData): Promise<void> {
    const action = this.#opened;
    if (action === null) throw new Error('the receiver is not open');
    const stream = new SentStream(data.stream);
    try {
      await this.#run(action, { stream });
      this.#isLoaded = true;
      await stream.drain();
    } catch (thrown) {
      if (stream.failure !== null) throw stream.failure.thrown;
      if (thrown instanceof ServerRefused) await data.explain?.(thrown.printed);
      this.#fail(action, thrown);
    } finally {
      stream.close();
    }
  }

  async query(sql: string): Promise<{ ok: boolean; printed: string }> {
    const { run = [] } =
      this.#actions.find((action) => reads(action, STAGED.counts) && applies(action, this.values)) ?? {};
    const options = { stdin: { bytes: Buffer.from(sql) }, keepBytes: ANSWER_BYTES };
    try {
      return { ok: true, printed: await this.#server.run(fillArgs(run, this.values), options) };
    } catch (thrown) {
      if (thrown instanceof ServerRefused) return { ok: false, printed: thrown.printed };
      throw thrown;
    }
  }

  /** Removes the data of a backup that will not be used, and returns what remains of it. */
  async discard(): Promise<Delivery> {
    const action = this.#opened;
    this.#opened = null;
    const isCommitted = this.#isLoaded && action?.on_failure === undefined;
    const left = action && (isCommitted ? COMMITTED : await cleanUp(action, this.values, this.#server));
    this.#isLoaded = false;
    return this.#end(left === null ? 'nothing' : 'some', left);
  }

  /** Cleans up if the target failed while the backup was read. Otherwise it returns null. */
  async concludeFailure(): Promise<Delivery | null> {
    return this.#failure && this.#concludeError(this.#failure.action, this.#failure.thrown);
  }

  /** Runs the actions after the load, or all of them if the data is a file. */
  async finish(facts: StageFacts): Promise<Delivery> {
    const loaded = this.#opened;
    this.#opened = null;
    Object.assign(this.values, facts);
    for (const action of this.#actions.slice(loaded === null ? 0 : this.#actions.indexOf(loaded) + 1)) {
      if (!applies(action, this.values)) continue;
      const isCount = action.verify === HAS_ALL_ROWS;
      try {
        const printed = await this.#run(action);
        const short = isCount ? printed.split(/\r?\n/u).filter((line) => line !== '' && line !== ALL_COUNTED) : [];
        if (short.length > 0)
          return this.#end(
            'some',
            `The data was loaded, but these tables have fewer rows than the backup: ${listSome(short)}. Do not use the database until you have found the cause.`,
          );
      } catch (thrown) {
        if (!isCount) return this.#concludeError(action, thrown);
        return this.#end('all', null, `Row counts could not be verified on the server: ${errorMessage(thrown)}.`);
      }
    }
    return this.#end('all', null);
  }

  #fail(action: StepAction, thrown: unknown): never {
    this.#failure = { action, thrown };
    throw new ReceiverFailed('The server did not take the data.', { cause: thrown });
  }

  async #concludeError(action: StepAction, thrown: unknown): Promise<Delivery> {
    const { aborted } = this.#signal;
    this.#opened = null;
    const left = await cleanUp(action, this.values, this.#server);
    if (!(thrown instanceof ServerRefused) && !aborted) throw thrown;
    const why = aborted ? 'The restore was cancelled.' : `The server rejected the restore: ${errorMessage(thrown)}.`;
    return left === null ? this.#end('nothing', why) : this.#end('some', `${why} ${left}`);
  }

  #end(written: Delivery['written'], fault: string | null, ...more: string[]): Delivery {
    const created = `${this.values[CREATED] ?? ''} ${this.values['late_roles'] ?? ''}`;
    return { written, fault, notes: [...describeAllCreated(created), ...more] };
  }

  /**
   * Runs one action and adds its captures to `values`.
   * @throws ServerRefused
   */
  async #run({ run = [], stdin, capture = {} }: StepAction, sent?: ToolInput): Promise<string> {
    const { values } = this;
    const file = stdin !== undefined && 'file' in stdin ? fillTemplate(stdin.file, values, { in: 'path' }) : null;
    const text = await this.#server.run(fillArgs(run, values), file === null ? {} : { stdin: sent ?? { file } });
    for (const [name, spec] of Object.entries(capture)) {
      const found = await captureValue({ text, truncated: false }, spec);
      if ('problem' in found) throw new ServerRefused(found.problem, false);
      values[name] = found.text;
    }
    return text;
  }
}

/** Returns a description of what was left behind, or null if nothing was. */
async function cleanUp({ on_failure: failure }: StepAction, values: Values, server: PlanTarget) {
  if (failure === undefined) return null;
  const left = fillTemplate(failure.left, values, { in: 'text' });
  if (failure.run === undefined) return left;
  return server.run(fillArgs(failure.run, values), { isCleanup: true }).then(
    () => null,
    () => left,
  );
}
