/**
 * Measures the time until the window is usable (Home shows the engine's data and its primary action), against a "hello
 * world" window. Also measures the round-trip time of a call from the renderer to the engine. The two windows are
 * opened alternately on the same runtime.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { _electron, type Page } from 'playwright';
import { z } from 'zod';
import { ensureBuilt } from '../../scripts/build.mjs';
import { median, printGoal } from '../support/bench-figures.ts';
import { runtimeFor } from '../support/electron.ts';
import { setup as openScreen } from '../support/screen.ts';

const ROUNDS = 9;
const CALLS = 2_000;
const HELLO = `
const { app, BrowserWindow } = require('electron');
app.disableHardwareAcceleration();
app.whenReady().then(() => { const w = new BrowserWindow({ width: 1280, height: 800 }); w.loadFile('index.html'); });
app.on('window-all-closed', () => app.quit());
`;

function makeHello(folder: string): void {
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name: 'hello', version: '0.0.0', main: 'main.cjs' }));
  writeFileSync(join(folder, 'main.cjs'), HELLO);
  writeFileSync(join(folder, 'index.html'), '<!doctype html><title>hello</title><h1>Hello</h1>');
}

/** What the user waits for. Until the engine responds, Home shows only a heading and no enabled button. */
const USABLE = { selector: '[data-primary][aria-disabled="false"]', text: 'Run the demo' };
const GREETED = { selector: 'h1', text: 'Hello' };

/**
 * Returns a script that runs in the renderer and resolves on the frame in which the element becomes visible. Polling
 * from outside would round the times up to the polling interval.
 */
const seen = ({ selector, text }: typeof USABLE): string => `new Promise((resolve) => {
  const look = () => {
    const found = [...document.querySelectorAll(${JSON.stringify(selector)})].some((element) => element.textContent.includes(${JSON.stringify(text)}) && element.getBoundingClientRect().height > 0);
    if (!found) return;
    observer.disconnect();
    requestAnimationFrame(() => resolve(true));
  };
  const observer = new MutationObserver(look);
  observer.observe(document, { subtree: true, childList: true, attributes: true });
  look();
  setTimeout(() => resolve(false), 30000);
})`;

/** Returns the milliseconds from launch until the expected element is visible. Rejects if it never appears. */
async function open(
  app: string | undefined,
  dataDir: string,
  then: (page: Page) => Promise<void> = async () => Promise.resolve(),
): Promise<number> {
  const { executable, args, env } = await runtimeFor(app === undefined ? { dataDir } : { app, dataDir });
  const start = performance.now();
  const running = await _electron.launch({ executablePath: executable, args, env });
  const page = await running.firstWindow();
  const came = await page.evaluate(seen(app === undefined ? USABLE : GREETED));
  const taken = performance.now() - start;
  if (came !== true) throw new Error('what the person waits for did not come');
  await then(page);
  await running.close();
  return taken;
}

/** Script that runs in the renderer and times sequential calls over the bridge. */
const IN_THE_PAGE = `(async () => {
  const waiting = new Map();
  window.blackstart.onFrame((frame) => waiting.get(frame.id)?.());
  const times = [];
  for (let id = 1000000; id < 1000000 + ${CALLS}; id += 1) {
    const from = performance.now();
    await new Promise((resolve) => {
      waiting.set(id, resolve);
      window.blackstart.post({ id, method: 'task.list', params: {} });
    });
    times.push(performance.now() - from);
  }
  return times;
})()`;

async function measureCalls(page: Page): Promise<number[]> {
  return z.array(z.number()).parse(await page.evaluate(IN_THE_PAGE));
}

const folder = mkdtempSync(join(tmpdir(), 'window-start-'));
const closeScreen = await openScreen();
try {
  await ensureBuilt(['engine', 'shell', 'renderer']);
  const hello = join(folder, 'hello');
  makeHello(hello);
  const ours: number[] = [];
  const theirs: number[] = [];
  await open(hello, folder);
  await open(undefined, join(folder, 'data'));
  for (let round = 0; round < ROUNDS; round += 1) {
    theirs.push(await open(hello, folder));
    ours.push(await open(undefined, join(folder, 'data')));
  }
  let calls: number[] = [];
  await open(undefined, join(folder, 'data'), async (page) => {
    calls = await measureCalls(page);
  });
  const ratio = median(ours) / median(theirs);
  process.stdout.write(
    `window usable: ${median(ours).toFixed(0)} ms, hello-world window ${median(theirs).toFixed(0)} ms: ${ratio.toFixed(2)} ×\n`,
  );
  printGoal('at most 1.6 ×', ratio <= 1.6, 'the engine loads beside Chromium, whose start alone fills two cores');
  process.stdout.write(
    `page → engine → page: median ${median(calls).toFixed(2)} ms over ${CALLS} calls (reach < 1 ms)\n`,
  );
} finally {
  await closeScreen();
  rmSync(folder, { recursive: true, force: true });
}
