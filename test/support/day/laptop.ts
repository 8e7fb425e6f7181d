/**
 * The test's handle on `day-engine.ts`: its clock, its memory use, and a window that is simulated by the renderer's
 * client on a port.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { EngineClient } from '../../../renderer/src/engine-client.ts';
import { testProgram } from '../test-programs.ts';
import { FromEngine, Usage, type DayEngineCommand } from './messages.ts';

export interface Laptop {
  /** Sends a command to the engine. Only one may be in flight at a time. */
  order(order: DayEngineCommand): Promise<void>;
  openWindow(): Promise<EngineClient>;
  measure(): Promise<Usage>;
  /** Rejects if the engine exits unexpectedly. */
  crashed: Promise<never>;
  /** Kills the engine without giving it a chance to save anything. */
  kill(): Promise<void>;
}

export function startLaptop(dataDir: string, runbooks: string, hasLeak: boolean): Laptop {
  const child = fork(testProgram('day-engine'), [dataDir, runbooks, ...(hasLeak ? ['leak'] : [])], {
    execArgv: ['--expose-gc'],
    serialization: 'advanced',
  });
  const ended = once(child, 'exit');
  let windows = 0;
  let receive: (frame: unknown) => void = () => undefined;
  let answer: (done: Usage | null) => void = () => undefined;
  child.on('message', (raw) => {
    const message = FromEngine.parse(raw);
    if ('done' in message) answer(message.done);
    else if (message.window === windows) receive(message.frame);
  });
  const send = (order: DayEngineCommand): Promise<Usage | null> =>
    new Promise((resolve) => {
      answer = resolve;
      child.send({ order });
    });
  return {
    order: async (order) => void (await send(order)),
    async openWindow() {
      windows += 1;
      const client = new EngineClient({
        post: (frame) => void child.send({ frame }),
        onFrame: (listener) => void (receive = listener),
        onEngine: (listener) => listener('connected'),
      });
      await send({ do: 'open-window' });
      return client;
    },
    measure: async () => Usage.parse(await send({ do: 'measure' })),
    crashed: new Promise((_, reject) => {
      child.once('exit', (status, signal) => {
        if (!child.killed) reject(new Error(`The engine ended by itself (${status ?? signal}).`));
      });
    }),
    async kill() {
      child.kill('SIGKILL');
      await ended;
    },
  };
}
