/** Manages the process of a temporary database server: start, wait until ready, stop. Its data is discarded. */
import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { EngineError } from '../../../contract/errors.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { ProgramHost } from '../core/run-program.ts';
import { InconclusiveError } from '../core/outcome.ts';

const POLL_MS = 20;
const STOP_MS = 10_000;

export interface TempServerOptions {
  clock: Clock;
  /** Display name, such as "PostgreSQL". */
  name: string;
  argv: readonly string[];
  env: Readonly<Record<string, string>>;
  cwd: string;
  /** File that receives the server's stdout and stderr. */
  log: string;
  /** Keeps the server's stdin open until `close`, or the end of this process. */
  holdsInput?: boolean;
  isReady(): boolean;
  /** Startup timeout. A server normally starts in a second, but recovering a large archive takes much longer. */
  withinMs: number;
  /** Returns a number that grows while the server works towards its start. The timeout then begins again. */
  progress?: (() => number) | undefined;
  /** Signal for an immediate shutdown. */
  stopWith: NodeJS.Signals;
  /** Requests a clean shutdown instead of SIGTERM, which a container engine's client does not pass on. */
  requestClose?: (() => Promise<unknown>) | undefined;
  signal?: AbortSignal;
}

export interface TempServer {
  /** Stops the server immediately, since its data is discarded anyway. */
  stop(): Promise<void>;
  /** Shuts down cleanly so that the server can be restarted. Throws InconclusiveError on timeout. */
  close(withinMs: number): Promise<void>;
}

/**
 * Resolves once the server accepts connections. Throws EngineError `bad` with the last logged error if it fails to
 * start, and InconclusiveError on timeout.
 */
export async function startTempServer(start: TempServerOptions): Promise<TempServer> {
  const log = openSync(start.log, 'a', 0o600);
  const child = spawn(start.argv[0] ?? '', start.argv.slice(1), {
    stdio: [start.holdsInput === true ? 'pipe' : 'ignore', log, log],
    env: start.env,
    cwd: start.cwd,
    detached: true,
  });
  closeSync(log);
  const ended = new Promise<void>((resolve) => {
    child.once('exit', () => resolve());
    child.once('error', () => resolve());
  });
  const hasEnded = (): boolean => child.pid === undefined || child.exitCode !== null || child.signalCode !== null;
  const ending = { clock: start.clock, pid: child.pid, hasEnded, ended };
  const server: TempServer = {
    async stop() {
      await endServer(ending, start.stopWith, STOP_MS);
    },
    async close(withinMs) {
      child.stdin?.destroy();
      await start.requestClose?.();
      const isRequested = start.holdsInput === true || start.requestClose !== undefined;
      if (await endServer(ending, isRequested ? null : 'SIGTERM', withinMs)) return;
      throw timedOut(start, 'stop');
    },
  };
  try {
    await waitUntilReady(start, hasEnded);
  } catch (thrown) {
    await server.stop();
    throw thrown;
  }
  return server;
}

/** A slow laptop says nothing about the backup. */
function timedOut({ name, log }: TempServerOptions, action: 'start' | 'stop'): InconclusiveError {
  return new InconclusiveError(
    'timeout',
    `Timed out waiting for the temporary ${name} server to ${action}: ${lastServerError(log)}. Try again when the laptop is less busy.`,
  );
}

async function waitUntilReady(start: TempServerOptions, hasEnded: () => boolean): Promise<void> {
  let deadline = start.clock.uptime() + start.withinMs;
  let done = 0;
  while (!start.isReady()) {
    start.signal?.throwIfAborted();
    if (hasEnded())
      throw new EngineError(
        'bad',
        `The temporary ${start.name} server failed to start: ${lastServerError(start.log)}.`,
      );
    if (start.clock.uptime() > deadline) {
      const before = done;
      done = start.progress?.() ?? 0;
      if (done <= before) throw timedOut(start, 'start');
      deadline = start.clock.uptime() + start.withinMs;
    }
    await start.clock.sleep(POLL_MS, start.signal);
  }
}

interface Ending {
  clock: Clock;
  pid: number | undefined;
  hasEnded: () => boolean;
  ended: Promise<void>;
}

/** Returns true if the server exited on the `first` signal, or false if it had to be killed. */
async function endServer(
  { clock, pid, hasEnded, ended }: Ending,
  first: NodeJS.Signals | null,
  withinMs: number,
): Promise<boolean> {
  if (pid === undefined || hasEnded()) return true;
  if (first !== null) signalQuietly(pid, first);
  const over = new AbortController();
  await Promise.race([ended, clock.sleep(withinMs, over.signal)]);
  over.abort(); // A pending timer would keep this process alive.
  if (hasEnded()) return true;
  signalQuietly(-pid, 'SIGKILL');
  await ended;
  return false;
}

function signalQuietly(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The process has already exited.
  }
}

/** Returns the last FATAL, PANIC or ERROR line of the server log, or else its last line. */
function lastServerError(log: string): string {
  const lines = readServerLog(log)
    .split('\n')
    .filter((line) => line.trim() !== '');
  const telling = lines.findLast((line) => /FATAL|PANIC|ERROR/u.test(line)) ?? lines.at(-1) ?? 'no log output';
  return telling.replace(/^\d{4}-\d\d-\d\d +\S+ \S+ \[\d+\] |\.$/gu, '').slice(0, 300);
}

/** Returns the server log so far, or an empty string if there is none. */
export function readServerLog(path: string): string {
  return tryReadText(path) ?? '';
}

export interface TempServerHost extends ProgramHost {
  clock: Clock;
}
