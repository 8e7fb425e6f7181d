/** Starts a program on its own PTY, for tools that prompt the operator or require a terminal. */
import { spawn, type IPty } from '@lydell/node-pty';
import { readSync } from 'node:fs';
import { constants } from 'node:os';
import { Readable } from 'node:stream';
import { errorMessage } from '../../../contract/error-message.ts';
import { attempt } from '../platform/attempt.ts';
import { startTimeOf } from './process-table.ts';
import { toExitStatus, StartFailure, type PipelineStage, type StartedTool, type StartOptions } from './start-stages.ts';
import type { StageOutcome } from './tool.ts';

/**
 * Linux limits one argument to 128 KiB and all arguments to 2 MiB. The limits are checked in advance, because exec
 * errors are not reported through a PTY.
 */
const MAX_ARGUMENT_LENGTH = 131_071;
const ALL_ARGUMENTS = 2_000_000;
/** More than a PTY holds. */
const MAX_UNREAD_BYTES = 256 * 1024;

/** @throws StartFailure */
export function startOnTerminal(
  stage: PipelineStage,
  options: StartOptions,
  size: { columns: number; rows: number },
): StartedTool {
  refuseLongArguments(stage);
  let terminal: IPty;
  try {
    terminal = spawn(stage.program, [...stage.arguments], {
      cols: size.columns,
      rows: size.rows,
      cwd: options.cwd,
      env: { ...options.env },
      encoding: null,
      name: options.env['TERM'] ?? 'xterm-256color',
    });
  } catch (error) {
    throw new StartFailure(`${stage.program} could not be started on a terminal: ${errorMessage(error)}`, []);
  }
  const ended = new Promise<StageOutcome>((resolve) => {
    terminal.onExit(({ exitCode, signal }) =>
      resolve({ program: stage.program, ...toExitStatus({ exitCode, signal: signalName(signal) }) }),
    );
  });
  const started = {
    stage: 0,
    /** On Windows, the PID may not be available immediately. */
    get pid() {
      return terminal.pid;
    },
    startTime: startTimeOf(terminal.pid),
    program: stage.program,
    ended,
    type: (text: string) => terminal.write(text),
    hangUp: () => void attempt(() => terminal.kill()),
  };
  return { stages: [started], stdout: screen(terminal), stderr: Readable.from([]) };
}

function screen(terminal: IPty): Readable {
  const stream = new Readable({ read: () => terminal.resume() });
  // The library types the data as a string, but it is a buffer with `encoding: null`.
  terminal.onData((data: string | Uint8Array) => {
    if (!stream.push(typeof data === 'string' ? Buffer.from(data) : data)) terminal.pause();
  });
  if (process.platform !== 'win32') readRestBeforeClose(terminal, stream);
  terminal.onExit(() => stream.push(null));
  return stream;
}

/** node-pty destroys its socket 200 ms after the program exits, with any unread output, and has no hook for that. */
function readRestBeforeClose(terminal: IPty, stream: Readable): void {
  const socket: unknown = Reflect.get(terminal, '_socket');
  const descriptor: unknown = Reflect.get(terminal, 'fd');
  if (!(socket instanceof Readable) || typeof descriptor !== 'number') return;
  const destroy = socket.destroy.bind(socket);
  socket.destroy = (error) => {
    socket.destroy = destroy;
    // Reading emits the buffered output as a data event.
    if (socket.readableLength > 0) socket.read(socket.readableLength);
    stream.push(readAvailable(descriptor));
    return destroy(error);
  };
}

/** The descriptor does not block, so a read fails once it is empty. */
function readAvailable(descriptor: number): Buffer {
  const buffer = Buffer.alloc(MAX_UNREAD_BYTES);
  let size = 0;
  for (;;) {
    const free = buffer.subarray(size);
    const count = attempt(() => readSync(descriptor, free)) ?? 0;
    if (count === 0) return buffer.subarray(0, size);
    size += count;
  }
}

function signalName(number: number | undefined): NodeJS.Signals | null {
  if (number === undefined) return null; // On Windows, undefined would match every unsupported signal.
  return SIGNALS.find((name) => constants.signals[name] === number) ?? null;
}

const SIGNALS: readonly NodeJS.Signals[] = [
  'SIGHUP',
  'SIGINT',
  'SIGQUIT',
  'SIGILL',
  'SIGTRAP',
  'SIGABRT',
  'SIGBUS',
  'SIGFPE',
  'SIGKILL',
  'SIGUSR1',
  'SIGSEGV',
  'SIGUSR2',
  'SIGPIPE',
  'SIGALRM',
  'SIGTERM',
  'SIGXCPU',
  'SIGXFSZ',
  'SIGSYS',
];

function refuseLongArguments(stage: PipelineStage): void {
  const sizes = stage.arguments.map((argument) => Buffer.byteLength(argument) + 1);
  const all = sizes.reduce((sum, size) => sum + size, 0);
  if (Math.max(0, ...sizes) <= MAX_ARGUMENT_LENGTH && all <= ALL_ARGUMENTS) return;
  throw new StartFailure(
    `${stage.program} could not be started: the argument list is too long (${all} bytes). Pass the long value in a file.`,
    [],
  );
}
