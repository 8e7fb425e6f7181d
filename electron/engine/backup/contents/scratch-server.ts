/** A database server of our own for a restore, as a process: started, waited for, stopped. Its data is thrown away. */
import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { EngineError } from '../../../contract/errors.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { ProgramHost } from '../core/run-program.ts';

const POLL_MS = 20;
const STOP_MS = 10_000;

export interface ScratchServerOptions {
  clock: Clock;
  /** As people call it: "PostgreSQL". */
  name: string;
  argv: readonly string[];
  env: Readonly<Record<string, string>>;
  cwd: string;
  /** Takes what the server prints. */
  log: string;
  /** Its input stays open for as long as this process lives. */
  holdsInput?: boolean;
  isReady(): boolean;
  /** Recovery of a large archive takes long; without recovery a server is up in a second. */
  withinMs: number;
  /** Ends the server at once, as its data is thrown away. */
  stopWith: NodeJS.Signals;
  signal?: AbortSignal;
}

export interface ScratchServer {
  pid: number;
  /** Ends it at once; its data is thrown away anyway. */
  stop(): Promise<void>;
  /** Ends it in order, so that another start finds everything. EngineError `bad` when it does not end in time. */
  close(withinMs: number): Promise<void>;
}

/** Resolves when the server takes connections. EngineError `bad` with the server's last words when it does not come up. */
export async function startScratchServer(start: ScratchServerOptions): Promise<ScratchServer> {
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
  const server: ScratchServer = {
    pid: child.pid ?? 0,
    async stop() {
      await endServer(ending, start.stopWith, STOP_MS);
    },
    async close(withinMs) {
      if (await endServer(ending, 'SIGTERM', withinMs)) return;
      throw new EngineError(
        'bad',
        `The scratch ${start.name} server did not stop in time: ${lastServerError(start.log)}.`,
      );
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

async function waitUntilReady(start: ScratchServerOptions, hasEnded: () => boolean): Promise<void> {
  const deadline = start.clock.uptime() + start.withinMs;
  while (!start.isReady()) {
    start.signal?.throwIfAborted();
    if (hasEnded())
      throw new EngineError('bad', `The scratch ${start.name} server did not start: ${lastServerError(start.log)}.`);
    if (start.clock.uptime() > deadline)
      throw new EngineError(
        'bad',
        `The scratch ${start.name} server was not ready in time: ${lastServerError(start.log)}.`,
      );
    await start.clock.sleep(POLL_MS, start.signal);
  }
}

interface Ending {
  clock: Clock;
  pid: number | undefined;
  hasEnded: () => boolean;
  ended: Promise<void>;
}

/** @returns whether it ended by `first`; else it was killed */
async function endServer(
  { clock, pid, hasEnded, ended }: Ending,
  first: NodeJS.Signals,
  withinMs: number,
): Promise<boolean> {
  if (pid === undefined || hasEnded()) return true;
  signalQuietly(pid, first);
  const over = new AbortController();
  await Promise.race([ended, clock.sleep(withinMs, over.signal)]);
  over.abort(); // a timer that goes on would hold the whole process
  if (hasEnded()) return true;
  signalQuietly(-pid, 'SIGKILL');
  await ended;
  return false;
}

function signalQuietly(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // it has ended in the meantime
  }
}

/** The server's complaint in its log: the last FATAL, PANIC or ERROR, else the last line. */
export function lastServerError(log: string): string {
  const lines = readServerLog(log)
    .split('\n')
    .filter((line) => line.trim() !== '');
  const telling = lines.findLast((line) => /FATAL|PANIC|ERROR/u.test(line)) ?? lines.at(-1) ?? 'it left no log';
  return telling.replace(/^\d{4}-\d\d-\d\d +\S+ \S+ \[\d+\] |\.$/gu, '').slice(0, 300);
}

/** What a server has printed so far; empty when it has not. */
export function readServerLog(path: string): string {
  return tryReadText(path) ?? '';
}

export interface ScratchHost extends ProgramHost {
  clock: Clock;
}
