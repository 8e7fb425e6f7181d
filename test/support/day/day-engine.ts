/**
 * Runs the window's engine in a separate process with a test-controlled clock. No test code runs here, so the memory
 * use is the engine's own.
 * Usage: `day-engine.ts DATA RUNBOOKS [leak]`, with `--expose-gc`.
 */
import { readdirSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { openConsoleEngine } from '../../../electron/engine/window-api/page-engine.ts';
import { servePage } from '../../../electron/engine/window-api/serve-page.ts';
import { findInstallation } from '../../../electron/engine/base/tool/installation.ts';
import { steppedClock } from '../stepped-clock.ts';
import { ToEngine, type DayEngineCommand, type Usage } from './messages.ts';

const [, , dataDir = '', runbooks = '', leak] = process.argv;
const clock = steppedClock();
const { node, launcher } = findInstallation(process.execPath);
const engine = openConsoleEngine({
  dataDir,
  runbookDirs: [runbooks],
  clock,
  nodePath: node,
  launcher,
  env: { PATH: process.env['PATH'] },
});

let windows = 0;
let closed = new AbortController();
let receive: (frame: unknown) => void = () => undefined;

function openWindow(): void {
  const window = (windows += 1);
  closed = new AbortController();
  servePage(
    { post: (frame) => void process.send?.({ window, frame }), onFrame: (listener) => void (receive = listener) },
    closed.signal,
    engine,
  );
}

/** A deliberate leak that retains all tool output. */
const leaked: Uint8Array[] = [];
if (leak === 'leak')
  engine.subscribe((event) => {
    if (event.event === 'run.output') leaked.push(event.bytes);
  });

async function measure(): Promise<Usage> {
  if (globalThis.gc === undefined) throw new Error('Start this program with --expose-gc.');
  // Buffers are freed and finalizers run only after the GC call has returned.
  for (let turn = 0; turn < 2; turn += 1) {
    await setImmediate();
    globalThis.gc();
  }
  const { heapUsed, external } = process.memoryUsage();
  return { bytes: heapUsed + external, openFiles: readdirSync('/proc/self/fd').length };
}

async function obey(order: DayEngineCommand): Promise<Usage | null> {
  if (order.do === 'pass') await clock.pass(order.ms);
  if (order.do === 'suspend') clock.suspend(order.ms);
  if (order.do === 'jump') clock.jump(order.ms);
  if (order.do === 'open-window') openWindow();
  if (order.do === 'close-window') closed.abort();
  return order.do === 'measure' ? measure() : null;
}

process.on('message', (raw) => {
  const message = ToEngine.parse(raw);
  if ('order' in message) void obey(message.order).then((done) => process.send?.({ done }));
  else receive(message.frame);
});
process.on('disconnect', () => process.exit(1));
