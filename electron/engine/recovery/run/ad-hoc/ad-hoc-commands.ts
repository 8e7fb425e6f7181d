/**
 * Runs ad-hoc commands and terminals for the operator of a live run. Each is journaled before it starts. Only the
 * digest of its output is journaled.
 */
import { createHash } from 'node:crypto';
import { describeError, EngineError } from '../../../../contract/errors.ts';
import type { RunCommand } from '../../../../contract/run.ts';
import type { RunEventOf } from '../../../../contract/run/events.ts';
import { runbookOf } from '../state/plan.ts';
import type { StepState } from '../state/state.ts';
import { terminalName } from '../../../../contract/run/unplanned.ts';
import { plainText } from '../../../base/tool/terminal-text.ts';
import type { ToolOutcome, ToolRequest, OutputSink } from '../../../base/tool/tool.ts';
import { storeSecret } from '../../../audit-log/credentials/obtain-secret.ts';
import { secretFilesIn } from '../../../base/shell/template.ts';
import { THIS_LAPTOP } from '../../../runbooks/system-file/resolved-targets.ts';
import type { Actor } from '../rules/decide-command.ts';
import { fetchFromSources } from '../steps/obtain-secrets.ts';
import { fillArgv, fillEnv, findAssertionSecrets } from '../steps/programs.ts';
import type { RunContext } from '../steps/run-context.ts';
import { writeSecretFiles } from '../../../audit-log/credentials/secret-file.ts';
import { exitCodes } from '../steps/step-result.ts';
import { inputFor, listCommandTargets, type ReachableTarget } from './command-targets.ts';
import { fillForDisplay } from '../../../runbooks/format/fill-for-display.ts';
import { createRedactor } from '../../../base/secrets/create-redactor.ts';
import { isDistinctive, listSecretValues } from '../../../base/secrets/find-secrets.ts';
import { secretsToMask } from '../../../base/secrets/mask-forms.ts';
import { maskFoundSecrets } from '../../../base/secrets/typed-secrets.ts';

/** The buffer limit for one output, and for all earlier outputs combined. Above it, only the tail is kept. */
const HELD_BYTES = 1024 * 1024;
const END_BYTES = 16 * 1024;

class HeldOutput implements OutputSink {
  #bytes = Buffer.alloc(0);
  #size = 0;
  readonly #hash = createHash('sha256');

  get whole(): Buffer | null {
    return this.#bytes.length === this.#size ? this.#bytes : null;
  }

  get end(): Buffer {
    return this.#bytes.subarray(-END_BYTES);
  }

  /** Copies the tail, because a subarray would keep the whole buffer in memory. */
  cutToEnd(): void {
    if (this.#bytes.length > END_BYTES) this.#bytes = Buffer.from(this.end);
  }

  write(more: Uint8Array): void {
    this.#hash.update(more);
    this.#size += more.length;
    this.#bytes = Buffer.concat([this.#bytes, more]);
    if (this.#size > HELD_BYTES) this.cutToEnd();
  }

  ready(): Promise<void> {
    return Promise.resolve();
  }

  finish(): Promise<{ sha256: string; size: number }> {
    return Promise.resolve({ sha256: this.#hash.copy().digest('hex'), size: this.#size });
  }
}

/**
 * Buffers the output of ad-hoc commands. It may contain secrets, so it stays in memory until the operator chooses to
 * store it. Buffered outputs, keyed by command number.
 */
class HeldOutputs {
  readonly #outputs = new Map<number, HeldOutput>();

  get(number: number): HeldOutput | undefined {
    return this.#outputs.get(number);
  }

  begin(number: number): HeldOutput {
    let held = 0;
    for (const earlier of [...this.#outputs.values()].toReversed()) {
      held += earlier.whole?.length ?? 0;
      if (held > HELD_BYTES) earlier.cutToEnd();
    }
    const output = new HeldOutput();
    this.#outputs.set(number, output);
    return output;
  }
}

type CommandRequest = Extract<RunCommand, { do: 'command' }>;

const refused = (message: string, hint: string): EngineError => new EngineError('refused', message, { hint });

/** Closing a terminal is not a failure, unless some of its processes may still be running. */
function findProblem({ ok, how, reason, survivors, ssh }: ToolOutcome, { terminal }: CommandRequest): string | null {
  const isClosed = terminal !== undefined && how === 'killed' && survivors.length === 0 && ssh === undefined;
  return ok || isClosed ? null : (reason ?? 'The command failed.');
}

/** Only one command or terminal can run at a time. */
export class AdHocCommands {
  readonly #context: RunContext;
  readonly #outputs = new HeldOutputs();
  #running: { stop: AbortController; done: Promise<void>; terminal: { name: string; of: string } | null } | null = null;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** Resolves when no command is running. */
  async ended(): Promise<void> {
    await this.#running?.done;
  }

  stop(): void {
    this.#running?.stop.abort();
  }

  /** Commands are allowed to finish, but a terminal never exits on its own and must be closed. */
  closeTerminal(): void {
    if (this.#running?.terminal != null) this.stop();
  }

  /**
   * The audit log attributes a terminal to the operator who opened it, so only they may type into it.
   * @throws EngineError `refused`
   */
  requireOwnTerminal(name: string, actor: Actor): void {
    const terminal = this.#running?.terminal;
    if (terminal?.name === name && terminal.of !== actor.id)
      throw refused(
        'Only the operator who opened this terminal can type into it.',
        'Close it and open a new terminal.',
      );
  }

  shownOutput(number: number): string | null {
    const held = this.#outputs.get(number);
    return held === undefined ? null : plainText(held.end.toString('utf8'));
  }

  /**
   * Resolves once the command has started.
   * @throws EngineError `refused`
   */
  async start(order: CommandRequest, actor: Actor): Promise<void> {
    const context = this.#context;
    const { runState } = context;
    const target = this.#findTarget(order, actor);
    const step = runState.steps.get(order.step ?? '') ?? runState.order[0];
    if (step === undefined) throw new Error('the run has no steps');
    const secrets = await this.#fetchSecrets(target, step);
    if (this.#running !== null)
      throw refused('Another command or terminal is still running.', 'Wait for it to finish, or stop it.');
    const number = runState.commands.length + 1;
    if (order.password !== undefined) this.#maskFromNowOn(`password_${number}`, order.password);
    // An ordinary word, such as "postgres", is only masked in this command's output.
    for (const [index, value] of listSecretValues(order.text).filter(isDistinctive).entries())
      if (context.redactor().text(value) === value) this.#maskFromNowOn(`typed_${number}_${index + 1}`, value);
    const title = fillForDisplay(target.title, context.templateVariables(''));
    const started: RunEventOf<'command.started'>['data'] = {
      number,
      text: maskFoundSecrets(context.redactor().text(order.text.trim())),
      ...(order.terminal === undefined ? {} : { terminal: true }),
      target: { id: target.id, title, language: target.language },
      step: order.step,
      by: actor.name,
      with_password: order.password !== undefined,
      open_approvals: runState.order.filter(({ waitingFor }) => waitingFor === 'approval').map(({ plan }) => plan.path),
    };
    context.append([{ type: 'command.started', data: started }], `person/${actor.id}`);
    const stop = new AbortController();
    const done = this.#run({ order, target, step, secrets, number }, stop.signal)
      .catch((thrown: unknown) => context.fault(thrown))
      .finally(() => (this.#running = null));
    const terminal = order.terminal === undefined ? null : { name: terminalName(number), of: actor.id };
    this.#running = { stop, done, terminal };
  }

  keep(number: number, actor: Actor): void {
    const { runState, journal } = this.#context;
    const command = runState.commands[number - 1];
    const whole = this.#outputs.get(number)?.whole;
    if (command?.end == null || whole == null)
      throw refused(
        `The full output of command ${number} is not available.`,
        'Run the command again, redirect its output to a file, and attach that file.',
      );
    const { sha256, size } = journal.blobs.put(whole);
    this.#context.append(
      [{ type: 'command.kept', data: { number, output: { sha256, size }, by: actor.name } }],
      `person/${actor.id}`,
    );
  }

  #findTarget({ target: id, text, password, step, terminal }: CommandRequest, actor: Actor): ReachableTarget {
    const { mode, operator, plan, aborted, steps } = this.#context.runState;
    if (mode !== 'live')
      throw refused('Ad-hoc commands are only available in a live run.', 'Add a step to the runbook instead.');
    if (actor.id !== operator?.id || aborted !== null)
      throw refused('Only the operator of an active run can run ad-hoc commands.', 'Resume the run as the operator.');
    if (terminal !== undefined && (text !== '' || password !== undefined))
      throw refused(
        'A terminal cannot be opened with a command or a password.',
        'Open the terminal first, then type into it.',
      );
    if (terminal === undefined && text.trim() === '') throw refused('The command is empty.', 'Enter a command.');
    if (step !== null && !steps.has(step))
      throw refused(`Step "${step}" not found in this run.`, 'Specify a step from this run.');
    const targets = listCommandTargets(runbookOf(plan, ''), terminal !== undefined);
    const target = targets.find((one) => one.id === id);
    if (target === undefined)
      throw refused(`Target ${id} not found.`, `Available targets: ${targets.map((one) => one.id).join(', ')}.`);
    if (target.language === 'sql' && password !== undefined && !text.includes('$PASSWORD'))
      throw refused(
        'The statement does not use the password.',
        'Use $PASSWORD in the statement where the password is needed.',
      );
    return target;
  }

  /** A local command inherits the current step's environment, which may identify the server. */
  async #fetchSecrets({ id, argv }: ReachableTarget, step: StepState): Promise<string[]> {
    const names = [
      ...argv.flatMap(secretFilesIn),
      ...(id === THIS_LAPTOP ? findAssertionSecrets(step.plan.block) : []),
    ];
    for (const name of names)
      if ((await fetchFromSources(this.#context, step, name)) === null)
        throw refused(
          `This target requires the secret ${name}, which the run does not have yet.`,
          'Start a step that requests the secret first.',
        );
    return names;
  }

  #maskFromNowOn(name: string, password: string): void {
    const context = this.#context;
    storeSecret(name, { sources: ['prompt'] }, Buffer.from(password), 'command', context.secrets);
    context.secretsChanged();
  }

  /** A command receives its text on stdin. A terminal handles input and output like a step with `tty`. */
  #connect(
    { text, password, terminal }: CommandRequest,
    target: ReachableTarget,
    number: number,
  ): Partial<ToolRequest> {
    if (terminal === undefined)
      return { names: ['The command'], stdin: { bytes: Buffer.from(inputFor(target, text, password)) } };
    const name = terminalName(number);
    let offset = 0;
    return {
      names: ['The terminal'],
      tty: { ...terminal, hangsUp: true },
      onSpawn: ({ type }) => this.#context.setTerminalInput(name, type ?? null),
      onOutput: (bytes) => {
        this.#context.publishOutput(name, offset, bytes);
        offset += bytes.length;
      },
    };
  }

  async #run(
    given: { order: CommandRequest; target: ReachableTarget; step: StepState; secrets: string[]; number: number },
    signal: AbortSignal,
  ): Promise<void> {
    const context = this.#context;
    const { order, target, step, secrets, number } = given;
    const { block, scope } = step.plan;
    const output = this.#outputs.begin(number);
    let end: { exit_code: number | null; problem: string | null };
    const typed = secretsToMask('typed', listSecretValues(order.text));
    const redactor = createRedactor([...context.secrets.all(), ...typed], context.processEnv);
    const files = writeSecretFiles(context, secrets);
    try {
      const hasOwn =
        target.id === THIS_LAPTOP && order.step !== null && (block.kind === 'run' || block.kind === 'secret');
      const own = hasOwn ? fillEnv(block, context.templateVariables(scope), files.paths, context.secrets) : {};
      const outcome = await context.runTool({
        ...this.#connect(order, target, number),
        stages: [fillArgv(target.argv, context.templateVariables(''), files.paths)],
        cwd: context.runDir,
        env: { ...context.toolEnvironment(''), ...own },
        marker: `${context.id}/_command/${number}`,
        okExitCodes: [0],
        redactor,
        output,
        signal,
      });
      end = { exit_code: exitCodes(outcome).at(-1) ?? null, problem: findProblem(outcome, order) };
    } catch (thrown) {
      end = { exit_code: null, problem: describeError(thrown) };
    } finally {
      context.setTerminalInput(terminalName(number), null);
      files.remove();
    }
    const { sha256, size } = await output.finish();
    const problem = end.problem === null ? null : redactor.text(end.problem).slice(0, 1000);
    redactor.forget();
    await context.record(() => [
      { type: 'command.ended', data: { ...end, problem, number, output_sha256: sha256, output_bytes: size } },
    ]);
  }
}
