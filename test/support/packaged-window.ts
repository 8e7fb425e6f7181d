/**
 * Drives a packaged window over Chromium's own protocol. To launch one, Playwright needs the inspector of Electron's main process, which
 * a package has fused off.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';

const Targets = z.array(
  z.looseObject({ type: z.string(), url: z.string(), webSocketDebuggerUrl: z.string().optional() }),
);
const Reply = z.looseObject({
  id: z.int(),
  result: z
    .looseObject({ result: z.looseObject({ value: z.unknown() }).optional(), exceptionDetails: z.unknown().optional() })
    .optional(),
});

export interface PackagedWindow {
  process: ChildProcess;
  /** Where it speaks that protocol. */
  address: string;
  /** What it wrote to its standard error. */
  said(): string;
  /** @returns the value of an expression in the page; a promise is awaited; null when no reply came */
  evaluate(expression: string): Promise<unknown>;
  close(): Promise<void>;
}

/** Not vitest's: this file also serves a program of its own, which runs where the network is cut. */
async function waitUntil<T>(
  find: () => Promise<T | undefined | false> | T | undefined,
  { timeout, interval }: { timeout: number; interval: number },
): Promise<T> {
  for (const end = Date.now() + timeout; Date.now() < end; await delay(interval)) {
    const found = await find();
    if (found !== undefined && found !== false) return found;
  }
  throw new Error(`the window did not get there within ${timeout / 1000} s`);
}

/** Reads on for as long as the window lives: a closed pipe would be one more thing that no user has. */
function keepErrors(stderr: Readable): () => string {
  let text = '';
  stderr.on('data', (chunk) => {
    text = (text + String(chunk)).slice(-8_000);
  });
  return () => text;
}

async function debuggingPort(child: ChildProcess, said: () => string): Promise<string> {
  return waitUntil(
    () => {
      if (child.exitCode !== null || child.signalCode !== null)
        throw new Error(`the window ended before it could be reached: ${said().slice(-2000)}`);
      return /DevTools listening on ws:\/\/127\.0\.0\.1:(\d+)/.exec(said())?.[1];
    },
    { timeout: 60_000, interval: 50 },
  );
}

async function pageAddress(port: string): Promise<string> {
  const find = async (): Promise<string | undefined> => {
    const answer = await fetch(`http://127.0.0.1:${port}/json/list`);
    return Targets.parse(await answer.json()).find(({ type, url }) => type === 'page' && url.startsWith('app://'))
      ?.webSocketDebuggerUrl;
  };
  return waitUntil(find, { timeout: 20_000, interval: 100 });
}

/** A reply that a page's navigation swallowed never comes; the question is put again. */
const REPLY_MS = 5_000;

/** @param words the executable's arguments @param env its whole environment */
export async function openPackagedWindow(
  executable: string,
  words: string[],
  env: NodeJS.ProcessEnv,
): Promise<PackagedWindow> {
  const child = spawn(executable, [...words, '--remote-debugging-port=0'], {
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const said = keepErrors(child.stderr);
  const close = async (): Promise<void> => {
    if (child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, 'exit');
    child.kill();
    await ended;
  };
  try {
    const port = await debuggingPort(child, said);
    const socket = new WebSocket(await pageAddress(port));
    await once(socket, 'open');
    return {
      process: child,
      address: `http://127.0.0.1:${port}`,
      said,
      evaluate: evaluator(socket),
      close: async () => {
        socket.close();
        await close();
      },
    };
  } catch (error) {
    // A window left behind would hold the data folder, and the next one would leave at once.
    await close();
    throw error;
  }
}

/** Clicks until the First drill runs: by then key material was made and enrolled in children of the engine. */
export async function startFirstDrill(window: PackagedWindow): Promise<void> {
  await waitUntil(
    async () => {
      const isRunning = await window.evaluate(`(() => {
      [...document.querySelectorAll('button')].find((button) => button.textContent.includes('Run the First drill'))?.click();
      return document.querySelector('.clocks') !== null;
    })()`);
      return isRunning === true;
    },
    { timeout: 90_000, interval: 500 },
  );
}

function evaluator(socket: WebSocket): PackagedWindow['evaluate'] {
  const waiting = new Map<number, (reply: z.infer<typeof Reply> | null) => void>();
  socket.addEventListener('message', (event) => {
    const reply = Reply.safeParse(JSON.parse(String(event.data)));
    if (reply.success) waiting.get(reply.data.id)?.(reply.data);
  });
  let last = 0;
  return async (expression) => {
    const id = ++last;
    const answered = new Promise<z.infer<typeof Reply> | null>((resolve) => {
      waiting.set(id, resolve);
      setTimeout(() => resolve(null), REPLY_MS).unref();
    });
    socket.send(
      JSON.stringify({
        id,
        method: 'Runtime.evaluate',
        params: { expression, awaitPromise: true, returnByValue: true },
      }),
    );
    const reply = await answered;
    if (reply === null) return null;
    if (reply.result?.exceptionDetails !== undefined)
      throw new Error(`the page threw: ${JSON.stringify(reply.result.exceptionDetails)}`);
    return reply.result?.result?.value;
  };
}
