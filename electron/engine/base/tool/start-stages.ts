/** Starts the stages of a pipeline. Each stage is the leader of its own session and process group. */
import { execa } from 'execa';
import { closeSync, createReadStream, createWriteStream, fstatSync, openSync, realpathSync, statSync } from 'node:fs';
import { Socket } from 'node:net';
import { constants } from 'node:os';
import { Readable, type Writable } from 'node:stream';
import { z } from 'zod';
import { errorMessage } from '../../../contract/error-message.ts';
import { drainInBackground } from './drain-in-background.ts';
import { PipeReader } from './pipe-reader.ts';
import { openPipes, type Pipe, type PipeSet } from './pipes.ts';
import { startTimeOf } from './process-table.ts';
import type { ProcessEnd, Spawner } from './spawner.ts';
import type { StageOutcome, ToolInput, ToolProcess } from './tool.ts';

export interface PipelineStage {
  program: string; // An absolute path.
  arguments: readonly string[];
}

export interface StartedStage extends ToolProcess {
  program: string;
  /** Resolves when the process exits, even if another process still holds its pipes. Never rejects. */
  ended: Promise<StageOutcome>;
  /** Stops waiting for the stage, so this process can exit first. */
  forget?(): void;
  /** Signals a hangup to a program that runs on a terminal. */
  hangUp?(): void;
}

export interface StartedTool {
  stages: StartedStage[];
  stdout: Readable;
  stderr: Readable;
}

export interface StartOptions {
  cwd: string;
  env: Readonly<Record<string, string>>;
  stdin: ToolInput | undefined;
  /** Whether the tool may keep running after this process exits. */
  mayOutlive?: boolean;
  /** Returns the spawner that starts programs on behalf of this process. It is called again for each tool. */
  spawner?: () => Spawner | null;
}

/** Thrown when a stage fails to start. Earlier stages may already be running. The message is shown to the operator. */
export class StartFailure extends Error {
  override readonly name = 'StartFailure';
  readonly started: readonly StartedStage[];
  /** True if the failed stage might be running anyway. */
  readonly unclear: boolean;
  constructor(message: string, started: readonly StartedStage[], unclear = false) {
    super(message);
    this.started = started;
    this.unclear = unclear;
  }
}

type Source = 'ignore' | 'pipe' | number;
/** A file descriptor and the path at which another process can open it, or null if there is no such path. */
interface End {
  descriptor: number;
  path: string | null;
}

type Fed = Uint8Array | AsyncIterable<Uint8Array>;

const WAKE_MS = 50;

/** @throws StartFailure */
export async function startStages(stages: readonly PipelineStage[], options: StartOptions): Promise<StartedTool> {
  const input = options.stdin !== undefined && 'file' in options.stdin ? openInput(options.stdin.file) : null;
  const { stdin } = options;
  const bytes = stdin === undefined || 'file' in stdin ? null : 'bytes' in stdin ? stdin.bytes : stdin.stream;
  const spawner = options.spawner?.() ?? null;
  const pipes = await openPipes(stages.length + 1 + (bytes === null ? 0 : 1), spawner).catch((error: unknown) => {
    throw new StartFailure(`Blackstart could not create a local pipe: ${errorMessage(error)}`, []);
  });
  if (pipes === null) return startOverSockets(stages, options, input?.descriptor ?? null, bytes);
  return startOverPipes(stages, options, spawner, input, bytes, pipes);
}

async function startOverPipes(
  stages: readonly PipelineStage[],
  options: StartOptions,
  spawner: Spawner | null,
  input: End | null,
  bytes: Fed | null,
  { pipes, remove }: PipeSet,
): Promise<StartedTool> {
  const [stdout, stderr, ...others] = pipes;
  const inputs = pipes.slice(2);
  const feed = bytes === null ? null : (others.pop() ?? null);
  if (stdout === undefined || stderr === undefined || others.length !== stages.length - 1)
    throw new Error('the number of pipes does not match the number of stages');
  const ours = feed === null ? null : new Socket({ fd: feed.writeEnd, readable: false, writable: true });
  const started: StartedStage[] = [];
  const childEnds = [
    stderr.writeEnd,
    stdout.writeEnd,
    ...others.flatMap((link) => [link.readEnd, link.writeEnd]),
    ...(feed === null ? [] : [feed.readEnd]),
    ...(input === null ? [] : [input.descriptor]),
  ];
  try {
    for (const [index, stage] of stages.entries()) {
      const from = index > 0 ? toRead(others[index - 1]) : (input ?? toRead(feed ?? undefined));
      const ends: Ends = [from, toWrite(others[index] ?? stdout), toWrite(stderr)];
      started.push(
        await (spawner === null || from?.path === null
          ? startAsChild(stage, index, options, ends, started)
          : startViaSpawner(spawner, stage, index, options, ends, started)),
      );
    }
  } catch (error) {
    closeSync(stdout.readEnd);
    closeSync(stderr.readEnd);
    ours?.destroy();
    remove();
    throw error;
  } finally {
    for (const end of childEnds) closeSync(end);
  }
  if (ours !== null && bytes !== null) feedBytes(ours, bytes);
  keepAwake(started, inputs, remove);
  return { stages: started, stdout: new PipeReader(stdout.readEnd), stderr: new PipeReader(stderr.readEnd) };
}

/** A null stdin means empty input. */
type Ends = [stdin: End | null, stdout: NamedEnd, stderr: NamedEnd];
type NamedEnd = End & { path: string };

function toRead(pipe: Pipe | undefined): End | null {
  return pipe === undefined ? null : { descriptor: pipe.readEnd, path: pipe.path };
}

function toWrite(pipe: Pipe): NamedEnd {
  return { descriptor: pipe.writeEnd, path: pipe.path };
}

/** Starts the stage as a child of this process. */
async function startAsChild(
  stage: PipelineStage,
  index: number,
  options: StartOptions,
  [from, to, errors]: Ends,
  before: readonly StartedStage[],
): Promise<StartedStage> {
  return (
    await startOne(stage, index, options, [from?.descriptor ?? 'ignore', to.descriptor, errors.descriptor], before)
  ).stage;
}

/** Starts the stage as a child of the spawner, which opens the same pipes by path. */
async function startViaSpawner(
  spawner: Spawner,
  stage: PipelineStage,
  index: number,
  options: StartOptions,
  [from, to, errors]: Ends,
  before: readonly StartedStage[],
): Promise<StartedStage> {
  const { program } = stage;
  const spawned = await spawner.start({
    program,
    arguments: [...stage.arguments],
    cwd: options.cwd,
    env: { ...options.env },
    stdin: from?.path ?? null,
    stdout: to.path,
    stderr: errors.path,
  });
  if (spawned === 'lost')
    throw new StartFailure(`${program} could not be started: the spawner process exited.`, before, true);
  if ('code' in spawned) throw new StartFailure(whyNotStarted(stage, spawned.code ?? undefined), before);
  const { pid, startTime, forget } = spawned;
  return {
    stage: index,
    pid,
    startTime,
    program,
    forget,
    ended: spawned.ended.then((how) => ({ program, ...toExitStatus(how) })),
  };
}

/** Keeps a stage that opens /dev/stdin late from blocking forever. See pipes.ts. */
function keepAwake(stages: readonly StartedStage[], inputs: readonly Pipe[], remove: () => void): void {
  if (inputs.length === 0) return remove();
  const timer = setInterval(() => inputs.forEach((pipe) => pipe.wake()), WAKE_MS).unref();
  void Promise.all(stages.map((stage) => stage.ended)).then(() => {
    clearInterval(timer);
    remove();
  });
}

/** Uses Node's own child pipes, on platforms without usable named pipes. */
export async function startOverSockets(
  stages: readonly PipelineStage[],
  options: StartOptions,
  input: number | null,
  bytes: Fed | null,
): Promise<StartedTool> {
  const started: StartedStage[] = [];
  const errors: Readable[] = [];
  let before: Readable | null = null;
  try {
    for (const [index, stage] of stages.entries()) {
      const from: Source = index > 0 || bytes !== null ? 'pipe' : (input ?? 'ignore');
      // If this process copied the data and died, the next stage would take that for the end of its input.
      const link: Readable | null = process.platform === 'win32' ? null : before;
      const one: OneStarted = await startOne(stage, index, options, [link ?? from, 'pipe', 'pipe'], started);
      link?.destroy();
      started.push(one.stage);
      if (before !== null && one.stdin !== null) connect(before, one.stdin);
      if (index === 0 && bytes instanceof Uint8Array) one.stdin?.end(bytes);
      else if (index === 0 && bytes !== null && one.stdin !== null) feedBytes(one.stdin, bytes);
      one.stdin?.on('error', () => {}); // The stage may exit before it has read all its input.
      before = one.stdout;
      if (one.stderr !== null) errors.push(one.stderr);
    }
  } finally {
    if (input !== null) closeSync(input);
  }
  return { stages: started, stdout: before ?? Readable.from([]), stderr: merged(errors) };
}

/** As with a real pipe, the writer fails instead of blocking when the reader closes. */
function connect(from: Readable, to: Writable): void {
  from.pipe(to).once('close', () => from.destroy());
}

interface OneStarted {
  stage: StartedStage;
  stdin: Writable | null;
  stdout: Readable | null;
  stderr: Readable | null;
}

async function startOne(
  stage: PipelineStage,
  index: number,
  options: StartOptions,
  stdio: [Source | Readable, Source, Source],
  before: readonly StartedStage[],
): Promise<OneStarted> {
  const child = execa(stage.program, stage.arguments, {
    cwd: options.cwd,
    env: { ...options.env },
    extendEnv: false,
    stdin: incoming(stdio[0]),
    stdout: outgoing(stdio[1]),
    stderr: outgoing(stdio[2]),
    // On Windows, `detached` removes the console. PowerShell then does nothing, and each child opens a window.
    detached: process.platform !== 'win32' || options.mayOutlive === true,
    cleanup: false,
    buffer: false,
    reject: false,
    windowsHide: true,
  });
  const pid = child.pid;
  if (pid === undefined) throw new StartFailure(whyNotStarted(stage, (await child).code), before);
  // execa's promise also waits for the streams, which a service started by the program may keep open indefinitely.
  const ended = new Promise<StageOutcome>((resolve) => {
    child.nodeChildProcess.once('exit', (exitCode, signal) => {
      if (child.stderr instanceof Socket) child.stderr.unref();
      resolve({ program: stage.program, ...toExitStatus({ exitCode, signal }) });
    });
  });
  return {
    stage: {
      stage: index,
      pid,
      startTime: startTimeOf(pid),
      program: stage.program,
      ended,
      forget() {
        if (child.stderr !== null) drainInBackground(child.stderr);
        child.nodeChildProcess.unref();
      },
    },
    stdin: child.stdin,
    stdout: child.stdout,
    stderr: child.stderr,
  };
}

/**
 * These streams only pass a file descriptor to the child and are never read or written here. execa's types allow only
 * nine numeric descriptors.
 */
function incoming(source: Source | Readable): 'ignore' | 'pipe' | Readable {
  return typeof source === 'number' ? createReadStream('', { fd: source, autoClose: false }) : source;
}

function outgoing(target: Source): 'ignore' | 'pipe' | Writable {
  return typeof target === 'number' ? createWriteStream('', { fd: target, autoClose: false }) : target;
}

const Signal = z.custom<NodeJS.Signals>((name) => typeof name === 'string' && Object.hasOwn(constants.signals, name));

/** Maps a signal to exit code 128 + the signal number, as shells do. */
export function toExitStatus({ exitCode, signal }: ProcessEnd): ProcessEnd {
  return { exitCode: signal === null ? exitCode : 128 + constants.signals[Signal.parse(signal)], signal };
}

function whyNotStarted(stage: PipelineStage, code: string | undefined): string {
  switch (code) {
    case 'E2BIG':
      return tooLong(stage);
    case 'ENOENT':
      return `${stage.program} could not be started: the program or the interpreter in its shebang line was not found.`;
    case 'EACCES':
      return `${stage.program} could not be started: permission denied. Run chmod +x on it, or check whether the file system is mounted noexec.`;
    case 'EAGAIN':
    case 'ENOMEM':
    case 'EMFILE':
    case 'ENFILE':
      return `${stage.program} could not be started: the system is out of processes, memory or file descriptors (${code}).`;
    default:
      return `${stage.program} could not be started (${code ?? 'no reason given'}).`;
  }
}

function tooLong(stage: PipelineStage): string {
  const bytes = stage.arguments.reduce((sum, argument) => sum + Buffer.byteLength(argument) + 1, 0);
  return `${stage.program} could not be started: the argument list is too long (${bytes} bytes). Pass the long value in a file or on stdin.`;
}

function openInput(file: string): End {
  try {
    const descriptor = openSync(file, 'r');
    if (!fstatSync(descriptor).isDirectory()) return { descriptor, path: nameOf(file, descriptor) };
    closeSync(descriptor);
  } catch (error) {
    throw new StartFailure(`Cannot read the input file ${file}: ${errorMessage(error)}`, []);
  }
  throw new StartFailure(`The input ${file} is a folder.`, []);
}

/**
 * Returns a path only for a regular file. A device or pipe may resolve differently in another process, or be readable
 * only once.
 */
function nameOf(file: string, descriptor: number): string | null {
  const opened = fstatSync(descriptor);
  if (!opened.isFile()) return null;
  try {
    const path = realpathSync(file);
    const named = statSync(path);
    return named.ino === opened.ino && named.dev === opened.dev ? path : null;
  } catch {
    return null; // The file was deleted after it was opened.
  }
}

function feedBytes(stream: Writable, bytes: Fed): void {
  stream.on('error', () => {}); // Ignore EPIPE: a tool does not have to read all its input.
  const write = async (): Promise<void> => {
    for await (const chunk of bytes instanceof Uint8Array ? [bytes] : bytes)
      if (await new Promise((resolve) => stream.write(chunk, resolve))) return;
  };
  const close = (): void => void stream.destroy(); // `end` would wait for the read side, which a one-way pipe does not have.
  write().then(close, close);
}

function merged(streams: readonly Readable[]): Readable {
  const all = new Readable({
    read() {
      for (const stream of streams) stream.resume();
    },
  });
  let open = streams.length;
  for (const stream of streams) {
    stream.on('data', (chunk: Uint8Array) => {
      if (!all.push(chunk)) for (const each of streams) each.pause();
    });
    stream.once('close', () => {
      open -= 1;
      if (open === 0) all.push(null);
    });
  }
  if (open === 0) all.push(null);
  return all;
}
