/**
 * Runs a tool or pipeline to completion. On timeout, the tool and all its descendants are killed.
 *
 * Arguments are passed to the program verbatim, without a shell. On Windows, a process whose parent has exited cannot
 * be found and is not killed.
 */
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import type { Readable } from 'node:stream';
import { formatRunbookDuration } from '../../../contract/typed-duration.ts';
import { CapturedBytes } from './captured-bytes.ts';
import { findProgram } from './find-program.ts';
import { findSurvivors, killSurvivors } from './find-survivors.ts';
import { MARKER_NAME } from './process-table.ts';
import { drainInBackground } from './drain-in-background.ts';
import { pumpStream, type StreamPump } from './pump.ts';
import { spawnerIn, type Spawner } from './spawner.ts';
import {
  StartFailure,
  startStages,
  type PipelineStage,
  type StartedStage,
  type StartedTool,
  type StartOptions,
} from './start-stages.ts';
import { startOnTerminal } from './start-terminal.ts';
import type { RunTool, StageOutcome, ToolOutcome, ToolRequest } from './tool.ts';
import { killWindowsTree } from './processes-without-proc.ts';
import { attempt } from '../platform/attempt.ts';
import { setAnswerTimeout, waitAtMost } from '../platform/answer-timeout.ts';
import { hasNamedPipes } from './pipes.ts';
import { withLocalCopies } from './copy-secrets.ts';

const KEEP_BYTES = 16 * 1024 * 1024;

export interface RunToolOptions {
  /** Delay between SIGTERM and SIGKILL in milliseconds. */
  graceMs?: number;
  /** How long to wait for further output after the process exits, if a child still holds its pipes open. */
  drainMs?: number;
  /** Node binary for the spawner. If omitted, programs are spawned directly from this process. */
  node?: string;
}

/**
 * A tool failure never causes a rejection. If the output cannot be stored or `onSpawn` throws, the tool is stopped and
 * the promise rejects.
 */
export function createRunTool(options: RunToolOptions = {}): RunTool {
  return (request) => new ToolRun(request, options).run();
}

export const runTool: RunTool = createRunTool();

/** The reason for stopping the tool. It is null until the tool is stopped. */
type Stop = 'timed-out' | 'killed' | 'fault';

class ToolRun {
  readonly #request: ToolRequest;
  readonly #graceMs: number;
  readonly #drainMs: number;
  readonly #begin = performance.now();
  readonly #kept: { stdout: CapturedBytes; stderr: CapturedBytes };
  #stages: readonly StartedStage[] = [];
  #stop: Stop | null = null;
  /** Resolves to the surviving PIDs after a kill. Stays pending if the tool is never killed. */
  readonly #killed: Promise<number[]>;
  #kill: () => void = () => {};
  #fault: { thrown: unknown } | null = null;
  #isRunning = false;
  readonly #attended = Promise.withResolvers<void>();
  readonly #over = Promise.withResolvers<void>();

  readonly #spawner: (() => Spawner | null) | null;

  constructor(request: ToolRequest, { graceMs = 5_000, drainMs = 1_000, node }: RunToolOptions) {
    if (request.tty !== undefined && (request.stages.length !== 1 || request.stdin !== undefined))
      throw new Error('a tool on a terminal must have one stage and no stdin');
    this.#request = request;
    this.#graceMs = graceMs;
    this.#drainMs = drainMs;
    this.#spawner = node === undefined || !hasNamedPipes() ? null : () => spawnerIn(node); // The spawner requires named pipes.
    this.#killed = new Promise((resolve, reject) => {
      this.#kill = () => void this.#killAll().then(resolve, reject);
    });
    const keep = request.keepBytes ?? KEEP_BYTES;
    this.#kept = { stdout: new CapturedBytes(keep), stderr: new CapturedBytes(keep) };
  }

  async run(): Promise<ToolOutcome> {
    try {
      const tool = await this.#start();
      return await this.#attend(tool);
    } catch (error) {
      if (!(error instanceof StartFailure)) throw error;
      return await this.#notStarted(error);
    } finally {
      this.#over.resolve();
    }
  }

  /** Holds the pipe open until the tool is dead, because at EOF it might commit partial data. */
  async *#guardInput(stream: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    try {
      yield* stream;
    } catch (thrown) {
      await Promise.race([this.#attended.promise, this.#over.promise]);
      if (this.#isRunning && this.#stop === null) this.#fail(thrown);
      await this.#over.promise;
    }
  }

  async #start(): Promise<StartedTool> {
    const request = this.#request;
    if (request.signal?.aborted === true) throw new StartFailure('The command was stopped before it started.', []);
    if (!(statSync(request.cwd, { throwIfNoEntry: false })?.isDirectory() ?? false))
      throw new StartFailure(`The working directory ${request.cwd} does not exist.`, []);
    const stages = request.stages.map((argv) => this.#locate(withLocalCopies(argv)));
    const { stdin } = request;
    const options: StartOptions = {
      cwd: request.cwd,
      env: { ...request.env, [MARKER_NAME]: request.marker },
      stdin: stdin !== undefined && 'stream' in stdin ? { stream: this.#guardInput(stdin.stream) } : stdin,
      mayOutlive: request.letGo !== undefined,
      ...(this.#spawner === null ? {} : { spawner: this.#spawner }),
    };
    const [only] = stages;
    if (request.tty !== undefined && only !== undefined) return startOnTerminal(only, options, request.tty);
    return startStages(stages, options);
  }

  #locate(argv: readonly string[]): PipelineStage {
    const [name = '', ...rest] = argv;
    if (rest.some((argument) => argument.includes('\0')))
      throw new StartFailure(`An argument to ${name} contains a NUL byte, which is not allowed.`, []);
    const found = findProgram(name, this.#request.env, this.#request.cwd);
    if ('problem' in found) throw new StartFailure(found.problem, []);
    const [wrapper, ...options] = this.#request.wrapper ?? [];
    if (wrapper === undefined) return { program: found.path, arguments: rest };
    return { program: wrapper, arguments: [...options, found.path, ...rest] };
  }

  async #attend(tool: StartedTool): Promise<ToolOutcome> {
    this.#stages = tool.stages;
    this.#isRunning = true;
    this.#attended.resolve();
    const limit =
      this.#request.timeoutMs === undefined
        ? null
        : setAnswerTimeout(() => this.#end('timed-out'), this.#request.timeoutMs);
    const abort = (): void => this.#end('killed');
    this.#request.signal?.addEventListener('abort', abort, { once: true });
    if (this.#request.signal?.aborted === true) abort(); // The abort happened during startup.
    this.#announce();
    const stdout = this.#pumpStdout(tool.stdout);
    const stderr = this.#pump(tool.stderr, this.#kept.stderr);
    const outcomes = await Promise.race([this.#ended(), this.#letGo(tool)]);
    this.#isRunning = false;
    if (limit !== null) clearTimeout(limit);
    this.#request.signal?.removeEventListener('abort', abort);
    const isEnding = this.#stop !== null || this.#request.endsLeftovers === true;
    if (isEnding && this.#stop === null) this.#kill();
    const survivors = isEnding ? await this.#killed : [];
    await waitAtMost(Promise.all([stdout.closed, stderr.closed]), this.#drainMs);
    await stdout.finish();
    await stderr.finish();
    const output = await this.#request.output.finish();
    if (this.#fault !== null) throw this.#fault.thrown;
    return this.#outcome(outcomes, survivors, output);
  }

  /** Records each PID in the journal before anything else happens. If that fails, the tool must be stopped. */
  #announce(): void {
    for (const stage of this.#stages) {
      try {
        this.#request.onSpawn?.({
          stage: stage.stage,
          pid: stage.pid,
          startTime: stage.startTime,
          ...(stage.type === undefined ? {} : { type: stage.type }),
        });
      } catch (thrown) {
        this.#fail(thrown);
      }
    }
  }

  #fail(thrown: unknown): void {
    this.#fault ??= { thrown };
    this.#end('fault');
  }

  #end(why: Stop): void {
    if (this.#stop !== null) return;
    this.#stop = why;
    this.#kill();
  }

  async #killAll(): Promise<number[]> {
    if (this.#request.tty?.hangsUp === true) {
      this.#stages[0]?.hangUp?.();
      if ((await stagesRunningAfter(this.#stages, this.#graceMs)).length === 0) return [];
    }
    const trace = { processes: this.#stages, marker: this.#request.marker };
    const left = await killSurvivors(() => findSurvivors(trace), this.#graceMs);
    if (process.platform === 'linux') return left;
    // Kill any stage that the process table missed. Skip exited stages, because Windows reuses PIDs quickly.
    for (const { pid } of await stagesRunningAfter(this.#stages, 0)) {
      if (process.platform === 'win32') killWindowsTree(pid);
      else attempt(() => process.kill(-pid, 'SIGKILL'));
    }
    return [...new Set([...left, ...(await stagesRunningAfter(this.#stages, this.#graceMs)).map(({ pid }) => pid)])];
  }

  /**
   * Stops waiting for a process that survives SIGKILL (for example, blocked on a failed disk) once the kill attempt
   * ends.
   */
  async #ended(): Promise<StageOutcome[]> {
    const all = Promise.all(this.#stages.map((stage) => stage.ended));
    const givenUp = this.#killed.then((left) =>
      left.length === 0
        ? all
        : this.#stages.map((stage): StageOutcome => ({ program: stage.program, exitCode: null, signal: null })),
    );
    return Promise.race([all, givenUp]);
  }

  /** Stays pending unless the caller detaches the tool. */
  #letGo(tool: StartedTool): Promise<StageOutcome[]> {
    const { letGo } = this.#request;
    return new Promise((resolve) => {
      letGo?.addEventListener(
        'abort',
        () => {
          for (const stream of [tool.stdout, tool.stderr]) drainInBackground(stream);
          for (const stage of this.#stages) stage.forget?.();
          resolve(this.#stages.map(({ program }) => ({ program, exitCode: null, signal: null })));
        },
        { once: true },
      );
    });
  }

  #pumpStdout(stream: Readable): StreamPump {
    const { onStdout, takeStdout } = this.#request;
    if (takeStdout === undefined) return this.#pump(stream, this.#kept.stdout, onStdout);
    return pumpStream(stream, { push: (bytes) => bytes, end: () => Buffer.of() }, async (bytes) => {
      try {
        if (bytes.length > 0 && this.#fault === null) takeStdout(bytes);
      } catch (thrown) {
        this.#fail(thrown);
      }
    });
  }

  /** Masks, captures, displays and stores the output, with backpressure when storage falls behind. */
  #pump(stream: Readable, kept: CapturedBytes, onBytes?: (bytes: Uint8Array) => void): StreamPump {
    const masked = this.#request.redactor.stream();
    return pumpStream(stream, masked, async (bytes) => {
      if (bytes.length === 0 || this.#fault !== null) return;
      try {
        kept.add(bytes);
        if (kept.isTruncated && this.#isRunning && this.#request.stopsWhenFull === true) this.#end('killed');
        this.#request.output.write(bytes);
        this.#request.onOutput?.(bytes);
        onBytes?.(bytes);
        await this.#request.output.ready();
      } catch (thrown) {
        this.#fail(thrown);
      }
    });
  }

  #outcome(stages: StageOutcome[], survivors: number[], output: ToolOutcome['output']): ToolOutcome {
    const how = this.#stop === null || this.#stop === 'fault' ? 'exited' : this.#stop;
    const ok =
      how === 'exited' &&
      stages.every((stage) => stage.exitCode !== null && this.#request.okExitCodes.includes(stage.exitCode));
    return {
      how,
      ok,
      stages,
      survivors,
      output,
      reason: ok ? null : this.#request.redactor.text(this.#reason(how, stages, survivors)),
      durationMs: Math.round(performance.now() - this.#begin),
      stdout: this.#kept.stdout.text(),
      stderr: this.#kept.stderr.text(),
    };
  }

  #reason(
    how: 'exited' | 'timed-out' | 'killed',
    stages: readonly StageOutcome[],
    survivors: readonly number[],
  ): string {
    const stageNames = this.#request.names ?? this.#request.stages.map(([name = '']) => basename(name));
    const names = stageNames.join(' | ');
    const left =
      survivors.length === 0
        ? ''
        : ` ${survivors.length} of its processes could not be killed (PID ${survivors.join(', ')}).`;
    switch (how) {
      case 'timed-out':
        return `${names} timed out after ${formatTimeout(this.#request.timeoutMs ?? 0)} and was stopped.${left}`;
      case 'killed':
        return `${names} was stopped.${left}`;
      case 'exited':
        return stages
          .flatMap((stage, index) =>
            stage.exitCode !== null && this.#request.okExitCodes.includes(stage.exitCode)
              ? []
              : ended(stage, stageNames[index]),
          )
          .join('; ');
    }
  }

  async #notStarted(failure: StartFailure): Promise<ToolOutcome> {
    this.#stages = failure.started;
    if (this.#stages.length > 0 || failure.unclear) this.#end('killed');
    const survivors = this.#stop === null ? [] : await this.#killed;
    return {
      how: 'not-started',
      ok: false,
      survivors,
      reason: this.#request.redactor.text(failure.message),
      stages: this.#request.stages.map(() => ({ program: null, exitCode: null, signal: null })),
      durationMs: Math.round(performance.now() - this.#begin),
      stdout: this.#kept.stdout.text(),
      stderr: this.#kept.stderr.text(),
      output: await this.#request.output.finish(),
    };
  }
}

async function stagesRunningAfter(stages: readonly StartedStage[], ms: number): Promise<StartedStage[]> {
  const running = new Set(stages);
  await waitAtMost(Promise.all(stages.map((stage) => stage.ended.then(() => running.delete(stage)))), ms);
  return [...running];
}

function ended(stage: StageOutcome, name = 'a stage'): string {
  if (stage.signal !== null)
    return `${name} was terminated by ${stage.signal} (exit code ${stage.exitCode ?? 'unknown'})`;
  return `${name} exited with code ${stage.exitCode ?? 'unknown'}`;
}

/** Formats a duration, such as "1m30s" for 90000. */
function formatTimeout(milliseconds: number): string {
  return milliseconds < 10_000 ? `${milliseconds / 1000} s` : formatRunbookDuration(milliseconds / 1000);
}
