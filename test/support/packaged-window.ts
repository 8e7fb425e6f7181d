/**
 * Drives a packaged window over the Chrome DevTools Protocol. Playwright cannot launch it, because it needs the
 * inspector in Electron's main process, which a fuse disables in packaged builds.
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
  /** Address of the DevTools endpoint. */
  address: string;
  /** Returns the process's stderr output. */
  said(): string;
  /** Evaluates an expression in the page, awaiting it if it is a promise. Returns null if no reply arrives. */
  evaluate(expression: string): Promise<unknown>;
  close(): Promise<void>;
}

/**
 * Does not use vitest's version, because this file is also used by a standalone program that runs without network
 * access.
 */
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

/** Keeps draining stderr while the window is open, because a closed pipe is a condition that real users do not have. */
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

/**
 * A reply can be lost when the page navigates. After this timeout the call resolves to null so that the caller can
 * retry.
 */
const REPLY_MS = 5_000;

/**
 * @param words the executable's arguments
 * @param env its complete environment
 */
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
    // A leftover window would keep the data folder locked, and the next window would exit immediately.
    await close();
    throw error;
  }
}

/**
 * Clicks until the demo is running. By then, the engine's child processes have generated and enrolled the key material.
 */
export async function startDemo(window: PackagedWindow): Promise<void> {
  await waitUntil(
    async () => {
      const isRunning = await window.evaluate(`(() => {
      [...document.querySelectorAll('button')].find((button) => /^Run the demo/.test(button.textContent.trim()))?.click();
      return document.querySelector('.shop-page iframe') !== null;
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
