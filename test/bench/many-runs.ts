/**
 * Benchmarks a data folder with a long history. Reports each metric at several sizes, with its scaling and its goal.
 * Usage: `node test/bench/many-runs.ts [RUNS…]`, after `npm run build`. The default sizes are 10, 2,000 and 10,000 runs
 * of 100 events each.
 * Commands run the built CLI in a separate process, so their times include startup. Commands that must read every entry
 * are only measured up to 2,000 runs, unless sizes are given explicitly.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { METHODS } from '../../electron/contract/methods.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import type { DataFolderOptions } from '../../electron/engine/data-folder/open/folder-options.ts';
import { openDataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { findInstallation } from '../../electron/engine/base/tool/installation.ts';
import { openConsoleEngine, type ConsoleEngine } from '../../electron/engine/window-api/page-engine.ts';
import { runWithAnswers } from '../../electron/engine/recovery/run/manager/run-with-answers.ts';
import { callHandler } from '../../electron/engine/window-api/serve-page.ts';
import { repeatRun } from '../support/record/repeat-run.ts';

const EVENTS = 100;
const USUAL = 2000;
const HOME_ROUNDS = 200;
const named = process.argv.slice(2).map(Number);
const sizes = named.length > 0 ? named.toSorted((a, b) => a - b) : [10, USUAL, 10_000];
const build = fileURLToPath(new URL('../../build', import.meta.url));
mkdirSync(build, { recursive: true });
const folder = mkdtempSync(join(build, 'many-runs-'));
const books = join(folder, 'books');

/** Times in milliseconds, keyed by metric and then by number of runs. */
const figures = new Map<string, Map<number, number>>();

interface Mark {
  text: string;
  /** Returns undefined if a required size was not measured. */
  isReached(at: (runs: number) => number): boolean | undefined;
}

const judge = (value: number, limit: number): boolean | undefined =>
  Number.isNaN(value + limit) ? undefined : value <= limit;
const below = (ms: number): Mark => ({ text: `< ${ms} ms at ${USUAL}`, isReached: (at) => judge(at(USUAL), ms) });

const HOME = 'Home after a change';
const OPENING = 'opening the data folder';
const EXPORT = 'audit-log export';
const VERIFY = 'audit-log verify (peer of export)';
const MARKS: Readonly<Record<string, Mark>> = {
  [HOME]: { text: 'at 10000 ≤ 1.2 × at 10', isReached: (at) => judge(at(10_000), 1.2 * at(10)) },
  [OPENING]: below(300),
  runs: below(1000),
  'runs --json': below(1000),
  // A bundle has one line per audit log entry, so an export costs at least one full scan.
  [EXPORT]: {
    text: `≤ 2 × record verify at ${USUAL}`,
    isReached: (at) => judge(at(USUAL), 2 * (figures.get(VERIFY)?.get(USUAL) ?? NaN)),
  },
};

function optionsOf(runs: number): DataFolderOptions {
  return {
    dataDir: join(folder, String(runs)),
    runbookDirs: [books],
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: findInstallation().launcher,
    env: process.env,
  };
}

function writeBook(): void {
  mkdirSync(books, { recursive: true });
  // Each step produces three events (start, process, result), on top of the run-level events.
  const steps = Array.from(
    { length: Math.floor((EVENTS - 7) / 3) },
    (_, i) => `### Step ${i}\n\n\`\`\`yaml step\nid: s${i}\nkind: run\nbudget: 1m\nrun: ["true"]\n\`\`\`\n`,
  );
  const end =
    '### Choose\n\n```yaml step\nid: choose\nkind: decide\nquestion: Which?\nas: way\noptions: { left: { label: Left }, right: { label: Right } }\n```\n';
  writeFileSync(
    join(books, 'bench.runbook.md'),
    `---\nblackstart: 1\nid: bench\ntitle: Nothing, often\nsystem: bench\nowner: bench\nreviewed: 2026-11-01\nseverity: low\nscenario: A bench.\n---\n\n## All\n\n${steps.join('\n')}\n${end}`,
  );
}

/**
 * Executes one real run and duplicates its events under new IDs. Starts from a copy of the next smaller audit log, if
 * any.
 */
async function makeRecord(runs: number, smaller: number | undefined): Promise<void> {
  const options = optionsOf(runs);
  if (smaller !== undefined) cpSync(optionsOf(smaller).dataDir, options.dataDir, { recursive: true });
  const data = openDataFolder(options);
  const live = await data.runs.start({ id: 'bench', mode: 'rehearsal', params: {} }, 'auto');
  await runWithAnswers(live, { decisions: { choose: 'left' } }, { people: data.people, env: {}, folder });
  repeatRun(data.journal, live.id, runs - (smaller ?? 0) - 1);
  data.journal.checkpoint('as at the end of every run');
  data.journal.close(); // Closing the data folder would replay the new runs to update the index.
  rmSync(join(options.dataDir, 'index'), { recursive: true, force: true });
}

async function time(act: () => unknown): Promise<number> {
  const begun = performance.now();
  await act();
  return performance.now() - begun;
}

function note(what: string, runs: number, times: readonly number[]): void {
  const median = times.toSorted((a, b) => a - b)[Math.floor(times.length / 2)] ?? NaN;
  figures.set(what, (figures.get(what) ?? new Map<number, number>()).set(runs, median));
}

async function measure(what: string, runs: number, rounds: number, act: () => unknown): Promise<void> {
  const times: number[] = [];
  for (let round = 0; round < rounds; round += 1) times.push(await time(act));
  note(what, runs, times);
}

async function measureOpening(runs: number): Promise<void> {
  const options = optionsOf(runs);
  const openToHome = async (): Promise<void> => {
    const engine = openConsoleEngine(options);
    await callHandler(engine.handlers, 'home.view', {});
    await engine.close();
  };
  await measure('opening and Home, without index (once)', runs, 1, openToHome);
  await measure(OPENING, runs, 3, () => openConsoleEngine(options).close());
  await measure('opening and the first Home', runs, 3, openToHome);
}

async function measureCommands(runs: number): Promise<void> {
  const command = (...argv: string[]) => {
    const all = [join(build, 'engine', 'blackstart.mjs'), ...argv, '--data-dir', optionsOf(runs).dataDir];
    return () => execFileSync(process.execPath, [...all, '--runbooks', books], { stdio: ['ignore', 'ignore', 'pipe'] });
  };
  await measure('status last', runs, 3, command('status', 'last'));
  await measure('runs', runs, 3, command('runs'));
  if (named.length === 0 && runs > USUAL) return;
  await measure('runs --json, the first (once)', runs, 1, command('runs', '--json'));
  await measure('runs --json', runs, 3, command('runs', '--json'));
  await measure(EXPORT, runs, 1, command('audit-log', 'export', 'last', '-o', join(folder, 'evidence.zip')));
  await measure(VERIFY, runs, 1, command('audit-log', 'verify'));
}

/** Interleaves the sizes so that JIT warm-up and load spikes affect them equally. */
async function measureHome(): Promise<void> {
  const consoles: { runs: number; engine: ConsoleEngine; run: string; times: number[] }[] = [];
  for (const runs of sizes) {
    const engine = openConsoleEngine(optionsOf(runs));
    const started = await callHandler(engine.handlers, 'run.start', { id: 'bench', mode: 'rehearsal', params: {} });
    consoles.push({ runs, engine, run: METHODS['run.start'].result.parse(started).run, times: [] });
  }
  for (let round = 0; round < HOME_ROUNDS; round += 1)
    for (const { engine, run, times } of consoles) {
      await callHandler(engine.handlers, 'run.command', { run, command: { do: 'note', step: null, text: 'a note' } });
      times.push(await time(() => callHandler(engine.handlers, 'home.view', {})));
    }
  for (const { runs, engine, times } of consoles) {
    note(HOME, runs, times);
    await engine.close();
  }
}

function printFigures(): void {
  const row = (what: string, cells: readonly string[], rest: string): void =>
    console.log(`${what.padEnd(40)}${cells.map((cell) => cell.padStart(10)).join('')}  ${rest}`.trimEnd());
  row('milliseconds, at so many runs', [...sizes.map(String), 'growth'], 'mark');
  for (const [what, bySize] of figures) {
    const times = [...bySize.values()];
    const growth = `${((times.at(-1) ?? NaN) / (times[0] ?? NaN)).toFixed(2)} ×`;
    const mark = MARKS[what];
    const isReached = mark?.isReached((runs) => bySize.get(runs) ?? NaN);
    const verdict = isReached === undefined ? 'not measured' : isReached ? 'reached' : 'MISSED';
    const cells = sizes.map((runs) => bySize.get(runs)?.toFixed(1) ?? '-');
    row(what, [...cells, growth], mark === undefined ? '' : `${mark.text}: ${verdict}`);
  }
}

try {
  writeBook();
  for (const [place, runs] of sizes.entries()) {
    console.error(`making and measuring ${runs} runs`);
    await makeRecord(runs, sizes[place - 1]);
    await measureOpening(runs);
    await measureCommands(runs);
  }
  await measureHome();
  printFigures();
} finally {
  rmSync(folder, { recursive: true });
}
