/**
 * Client for the spawner, a small process that spawns programs on the engine's behalf (see spawner-child.ts). The
 * engine has one spawner, which is started with the first tool and used once it is ready. Until then, callers spawn
 * programs directly, which is slower but otherwise equivalent.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { isLiving } from './process-table.ts';
import { SpawnerNotice, type SpawnRequest } from './spawner-protocol.ts';

/** Resolves to the source file in a checkout, and to a bundle in the package. */
const CHILD = fileURLToPath(new URL('./spawner-child.ts', import.meta.url));
/** Polling interval for a process whose exit will not be reported. */
const POLL_MS = 100;

/** Both fields are null if the exit was not observed. */
export interface ProcessEnd {
  exitCode: number | null;
  signal: string | null;
}
export type SpawnResult =
  | {
      pid: number;
      startTime: string | null;
      ended: Promise<ProcessEnd>;
      /** Stops waiting for the exit. */ forget(): void;
    }
  | { code: string | null } // An errno. Nothing was started.
  | 'lost'; // The spawner died during the request, so the program may or may not be running.

interface PendingSpawn {
  started: (spawned: SpawnResult) => void;
  process: { pid: number; startTime: string | null; ended: (ending: ProcessEnd) => void } | null;
}

export class Spawner {
  readonly #child: ChildProcess;
  readonly #orders = new Map<number, PendingSpawn>();
  #next = 1;
  #state: 'starting' | 'ready' | 'gone' = 'starting';
  /** True if the spawner was ever ready. If it never was, a restart would fail too. */
  served = false;

  /** @param node path of a Node binary, not Electron's executable */
  constructor(node: string) {
    // Use a separate session, so that terminal interrupts go only to the engine.
    this.#child = spawn(node, ['--disable-warning=ExperimentalWarning', CHILD], {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      env: {},
      cwd: '/',
      detached: true,
    });
    this.#child.on('message', (message) => this.#take(SpawnerNotice.parse(message)));
    this.#child.once('disconnect', () => this.#lose());
    this.#child.once('error', () => this.#lose());
    this.#child.unref();
    this.#child.channel?.unref();
  }

  get state(): 'starting' | 'ready' | 'gone' {
    return this.#state;
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  start(order: Omit<SpawnRequest, 'start'>): Promise<SpawnResult> {
    if (this.#state !== 'ready') return Promise.resolve('lost');
    const start = this.#next;
    this.#next += 1;
    return new Promise((started) => {
      this.#orders.set(start, { started, process: null });
      this.#child.channel?.ref(); // Keep this process alive until the reply arrives.
      this.#child.send({ start, ...order } satisfies SpawnRequest, () => undefined); // A broken channel is reported as a disconnect.
    });
  }

  #take(notice: SpawnerNotice): void {
    if ('ready' in notice) {
      this.#state = 'ready';
      this.served = true;
    } else if ('started' in notice) this.#started(notice);
    else if ('refused' in notice) this.#close(notice.refused)?.started({ code: notice.code });
    else this.#close(notice.ended)?.process?.ended({ exitCode: notice.exitCode, signal: notice.signal });
  }

  #started({ started, pid, startTime }: { started: number; pid: number; startTime: string | null }): void {
    const order = this.#orders.get(started);
    if (order === undefined) throw new Error(`the spawner reported a start for unknown request ${started}`);
    const ended = new Promise<ProcessEnd>((resolve) => {
      order.process = { pid, startTime, ended: resolve };
    });
    order.started({ pid, startTime, ended, forget: () => void this.#close(started) });
  }

  #close(number: number): PendingSpawn | undefined {
    const order = this.#orders.get(number);
    this.#orders.delete(number);
    if (this.#orders.size === 0) this.#child.channel?.unref();
    return order;
  }

  #lose(): void {
    if (this.#state === 'gone') return;
    this.#state = 'gone';
    for (const { started, process } of this.#orders.values()) {
      if (process === null) started('lost');
      else awaitEnd(process, process.ended);
    }
    this.#orders.clear();
  }
}

/** Only the parent receives an exit status, so this polls until the process disappears. */
function awaitEnd(known: { pid: number; startTime: string | null }, ended: (ending: ProcessEnd) => void): void {
  const timer = setInterval(() => {
    if (isLiving(known)) return;
    clearInterval(timer);
    ended({ exitCode: null, signal: null });
  }, POLL_MS);
}

const spawners = new Map<string, Spawner>();

/** Returns the spawner for this Node binary, or null if it is not ready. The first call starts it. */
export function spawnerIn(node: string): Spawner | null {
  const present = spawners.get(node);
  if (present?.state === 'ready') return present;
  if (present === undefined || (present.state === 'gone' && present.served)) spawners.set(node, new Spawner(node));
  return null;
}
