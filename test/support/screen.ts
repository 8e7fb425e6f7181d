/** Starts virtual X displays for the e2e suite, one per worker. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';

/** @returns the display number that Xvfb chose, which it writes once it accepts connections */
async function displayNumber(pipe: Readable): Promise<string> {
  let text = '';
  for await (const chunk of pipe.setEncoding('utf8')) {
    text += String(chunk);
    if (text.includes('\n')) return text.trim();
  }
  throw new Error('Xvfb ended before it offered a display; is the package xvfb installed?');
}

/** Starts a separate display that a test can stop while a window is open on it. */
export async function startScreen(): Promise<{ display: string; stop(): Promise<void> }> {
  const screen = spawn('Xvfb', ['-displayfd', '3', '-screen', '0', '2560x1600x24', '-nolisten', 'tcp'], {
    stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
  });
  const failed = once(screen, 'error').then(([error]) => {
    throw new Error('Xvfb could not be started', { cause: error });
  });
  const pipe = screen.stdio[3];
  if (pipe === null || pipe === undefined || !('setEncoding' in pipe)) throw new Error('Xvfb has no descriptor 3');
  const display = `:${await Promise.race([displayNumber(pipe), failed])}`;
  return {
    display,
    stop: async () => {
      if (screen.exitCode !== null || screen.signalCode !== null) return;
      screen.kill();
      await once(screen, 'exit');
    },
  };
}

/** Each worker has its own display, because windows on a shared display would steal keyboard focus from each other. */
const SCREENS = 'BLACKSTART_TEST_SCREENS';

interface Project {
  config: { maxWorkers?: number | string };
}

export async function setup(project?: Project): Promise<() => Promise<void>> {
  if (process.platform !== 'linux') return () => Promise.resolve();
  const screens = await Promise.all(Array.from({ length: Number(project?.config.maxWorkers ?? 1) }, startScreen));
  process.env[SCREENS] = screens.map(({ display }) => display).join(' ');
  process.env['DISPLAY'] = screens[0]?.display;
  return async () => {
    await Promise.all(screens.map(({ stop }) => stop()));
  };
}

/** Called in a worker to select its own display from those started for the suite. */
export function takeOwnScreen(): void {
  const screens = process.env[SCREENS]?.split(' ') ?? [];
  const own = screens[(Number(process.env['VITEST_POOL_ID'] ?? 1) - 1) % screens.length];
  if (own !== undefined) process.env['DISPLAY'] = own;
}
