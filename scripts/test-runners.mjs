// Runs the static checks and the Vitest suites, and returns their counts.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { ALL } from './build.mjs';
import { countsWithSecond, durationsOf, failedFiles, readCounts, sum, withFailures } from './counts.mjs';
import { findNode } from './node.mjs';
import { CACHE, MODULES, ROOT, say } from './places.mjs';
import { watchForStalls } from './stalled.mjs';

/** In seconds. The slowest file takes five minutes on two busy cores. */
const STALLED = 600;

/** Runs a tool with the toolchain's Node, which is also put first on its PATH. */
async function runTool(args, { isUrgent = false, meanwhile = () => undefined } = {}) {
  const node = findNode();
  const { NODE_OPTIONS: _, Path: _onWindows, ...env } = process.env;
  const child = spawn(node, args, {
    cwd: ROOT,
    stdio: ['ignore', 'inherit', 'inherit'],
    env: { ...env, PATH: `${dirname(node)}${delimiter}${process.env.PATH}` },
  });
  if (!isUrgent) setPriority(child.pid, Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));
  const ended = new AbortController();
  void meanwhile(child.pid, ended.signal);
  const [status] = await once(child, 'exit');
  ended.abort();
  return status === 0;
}

/** Defines a check that counts as one test. Each command is `[file in node_modules, ...args]`. */
const check =
  (name, ...commands) =>
  async () => {
    const ended = await Promise.all(commands.map(([file, ...args]) => runTool([join(MODULES, file), ...args])));
    const good = ended.every(Boolean);
    say(`${name}: ${good ? 'passed' : 'FAILED'}`);
    return { ...sum([]), ...(good ? { passed: 1 } : { failed: 1, failures: [name] }) };
  };

export const CHECKS = {
  types: check('types', ['typescript-native/bin/tsc', '-b']),
  lint: check(
    'lint',
    ['oxfmt/bin/oxfmt', '--check', '.'],
    ['oxlint/bin/oxlint', '--type-aware', '--deny-warnings', '.'],
  ),
  rule: check('dependency rule', ['../scripts/dependency-rule.mjs']),
};

/** `isRetried` suites run their failed files once more, because a window that shares two cores can time out. */
export const SUITES = {
  unit: { config: 'test/vitest.config.ts', built: ['engine', 'shell'] },
  e2e: { config: 'test/e2e/vitest.config.ts', built: ALL, hasWindows: true, isRetried: true },
  shipping: { config: 'test/shipping/vitest.config.ts', built: ALL, hasWindows: true, isRetried: true },
  install: { config: 'test/install/vitest.config.ts', built: ALL, hasWindows: true, takesLong: true },
  platforms: { config: 'test/platforms/vitest.config.ts', built: ALL, takesLong: true },
};

const endStalls = (pid, signal) =>
  process.env.BLACKSTART_LONG_TESTS === undefined && watchForStalls(pid, { limit: STALLED, tell: say, signal });

/** Returns Vitest's report (null if none was written) and whether the run passed. */
async function runVitest(name, { config, hasWindows, takesLong = false }, paths) {
  const file = join(CACHE, 'results', `${name}.json`);
  rmSync(file, { force: true });
  mkdirSync(dirname(file), { recursive: true });
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${file}`];
  const good = await runTool(
    [join(MODULES, 'vitest', 'vitest.mjs'), 'run', '--config', config, ...reporters, ...paths],
    {
      isUrgent: hasWindows,
      meanwhile: takesLong ? undefined : endStalls,
    },
  );
  return { report: existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : null, good };
}

/**
 * Runs the given files of a suite, which must be built.
 * @param {keyof typeof SUITES} name
 * @param {string[]} paths
 */
export async function runSuite(name, paths) {
  const suite = SUITES[name];
  const { report, good } = await runVitest(name, suite, paths);
  const durations = durationsOf(report);
  const failed = suite.isRetried ? failedFiles(report) : [];
  if (failed.length === 0) return { ...withFailures(readCounts(report, good), name, report), durations };
  say(`retrying the failed files (${failed.length}): ${failed.join(', ')}`);
  const second = await runVitest(`${name}-again`, suite, failed);
  return { ...withFailures(countsWithSecond(report, second), name, second.report), durations };
}
