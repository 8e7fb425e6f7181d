// Runs the static checks and the Vitest suites, and returns their counts.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { ALL } from './build.mjs';
import { countsWithSecond, durationsOf, failedFiles, readCounts, sum, withFailures } from './counts.mjs';
import { findNode } from './node.mjs';
import { CACHE, MODULES, ROOT, say } from './places.mjs';
import { watchForStalls } from './stalled.mjs';

const RESULTS = join(CACHE, 'results');

/**
 * Runs a tool with the toolchain's Node, which is also put first on its PATH.
 * @param {string[]} command A file in node_modules, and its arguments.
 * @param {{log?: string, isUrgent?: boolean, stalledAfter?: number}} options
 * With `log`, the output goes to a file of that name, and is printed only if the tool fails.
 */
async function runTool([file, ...args], { log, isUrgent = false, stalledAfter }) {
  const node = findNode();
  const { NODE_OPTIONS: _, Path: _onWindows, ...env } = process.env;
  mkdirSync(RESULTS, { recursive: true });
  const output = log === undefined ? 'inherit' : openSync(join(RESULTS, log), 'w');
  const child = spawn(node, [join(MODULES, file), ...args], {
    cwd: ROOT,
    stdio: ['ignore', output, output],
    env: { ...env, PATH: `${dirname(node)}${delimiter}${process.env.PATH}` },
  });
  if (output !== 'inherit') closeSync(output);
  if (!isUrgent) setPriority(child.pid, Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));
  const ended = new AbortController();
  if (stalledAfter !== undefined)
    void watchForStalls(child.pid, { limit: stalledAfter, tell: say, signal: ended.signal });
  const [status] = await once(child, 'exit');
  ended.abort();
  if (status !== 0 && log !== undefined) process.stdout.write(readFileSync(join(RESULTS, log)));
  return status === 0;
}

/** Runs a check, suite or shard, and prints its outcome and time. */
export async function announced(name, work) {
  say(`${name} …`);
  const start = Date.now();
  const counts = await work();
  const seconds = Math.round((Date.now() - start) / 1000);
  say(`${name}: ${counts.failed === 0 ? 'passed' : 'FAILED'} after ${seconds} s`);
  return counts;
}

/** A check counts as one test. */
async function runCheck(name, commands) {
  const ended = await Promise.all(commands.map((command, index) => runTool(command, { log: `${name}-${index}.log` })));
  const outcome = ended.every(Boolean) ? { passed: 1 } : { failed: 1, failures: [name] };
  return { ...sum([]), ...outcome };
}

function check(name, ...commands) {
  return () => announced(name, () => runCheck(name, commands));
}

export const CHECKS = {
  // Every further checker repeats much of the work, and the tests need the other cores.
  types: check('types', ['typescript-native/bin/tsc', '-b', '--checkers', '1']),
  lint: check(
    'lint',
    ['oxfmt/bin/oxfmt', '--check', '.'],
    ['oxlint/bin/oxlint', '--type-aware', '--deny-warnings', '.'],
  ),
  rule: check('dependency rule', ['../scripts/dependency-rule.mjs']),
};

/**
 * @typedef {object} Suite
 * @property {string} config
 * @property {import('./build.mjs').Target[]} built
 * @property {'unit' | 'journeys' | 'packages'} lane The suites of a lane run in turn, beside those of the other lanes.
 * @property {string[]} [flags] For Vitest.
 * @property {number} [stalledAfter] The seconds after which a file counts as hung.
 * @property {boolean} [isUrgent] Everything else runs at a lower priority.
 * @property {boolean} [isRetried] Failed files run once more, because a window that shares two cores can time out.
 */

const WINDOWS = { built: ALL, lane: 'journeys', isUrgent: true };
/** Such a file is often the longest of its shard, and uses one core. They share the folder of the packaged app. */
const PACKAGES = { built: ALL, lane: 'packages', isUrgent: true };
const ENGINE = { config: 'test/vitest.config.ts', built: ['engine', 'shell'] };

/** @type {Record<string, Suite>} */
export const SUITES = {
  unit: { ...ENGINE, lane: 'unit', stalledAfter: 1800 },
  // The first files build the roots and images, which some window tests use too.
  hosts: { ...ENGINE, lane: 'journeys', flags: ['--maxWorkers=2'], stalledAfter: 1800 },
  e2e: { ...WINDOWS, config: 'test/e2e/vitest.config.ts', isRetried: true, stalledAfter: 1800 },
  shipping: { ...PACKAGES, config: 'test/shipping/vitest.config.ts', isRetried: true, stalledAfter: 600 },
  install: { ...PACKAGES, config: 'test/install/vitest.config.ts' },
  platforms: { ...PACKAGES, config: 'test/platforms/vitest.config.ts' },
};

/** Returns Vitest's report (null if none was written) and whether the run passed. */
async function runVitest(name, { config, flags = [], isUrgent, stalledAfter }, paths, { isBrief }) {
  const file = join(RESULTS, `${name}.json`);
  rmSync(file, { force: true });
  const reporters = [`--reporter=${isBrief ? 'minimal' : 'default'}`, '--reporter=json', `--outputFile.json=${file}`];
  const good = await runTool(['vitest/vitest.mjs', 'run', '--config', config, ...flags, ...reporters, ...paths], {
    log: isBrief ? `${name}.log` : undefined,
    isUrgent,
    stalledAfter: process.env.BLACKSTART_LONG_TESTS === undefined ? stalledAfter : undefined,
  });
  return { report: existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : null, good };
}

async function runWithRetry(name, paths, options) {
  const suite = SUITES[name];
  const { report, good } = await runVitest(name, suite, paths, options);
  const durations = durationsOf(report);
  const failed = suite.isRetried ? failedFiles(report) : [];
  if (failed.length === 0) return { ...withFailures(readCounts(report, good), name, report), durations };
  say(`retrying the failed files (${failed.length}): ${failed.join(', ')}`);
  const second = await runVitest(`${name}-again`, suite, failed, options);
  return { ...withFailures(countsWithSecond(report, second), name, second.report), durations };
}

/**
 * Runs the given files of a suite, which must be built.
 * @param {string} name
 * @param {string[]} paths
 * @param {{isBrief: boolean}} options
 */
export function runSuite(name, paths, options) {
  return announced(`${name} tests`, () => runWithRetry(name, paths, options));
}
