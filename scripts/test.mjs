// `npm test [STAGE or AREA…]` runs all checks and ends with `N passed, N failed`. A pass/fail stage counts as one test.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { ALL, ensureBuilt } from './build.mjs';
import { closingLines, countsWithSecond, failedFiles, readCounts, sum, withFailures, withLeftOut } from './counts.mjs';
import { ensureElectron } from './electron-runtime.mjs';
import { ensureInstalled } from './install.mjs';
import { findNode } from './node.mjs';
import { CACHE, MODULES, ROOT, say, stop } from './places.mjs';
import { watchForStalls } from './stalled.mjs';
import { ensureSystemPackages, FOR_WINDOWS } from './system-packages.mjs';
import { areaNames, filesOfArea, PORTABLE, portableFiles, quickFiles, SLOW } from './test-files.mjs';

/** In seconds. The slowest file takes three minutes on two busy cores. */
const STALLED = 600;

/** Runs a tool with the toolchain's Node, which is also put first on its PATH. */
async function runTool(words, { isUrgent = false, meanwhile = () => undefined } = {}) {
  const node = findNode();
  const { NODE_OPTIONS: _, Path: _onWindows, ...env } = process.env;
  const child = spawn(node, words, {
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

/** Defines a stage that passes if all of its tools pass. Each command is `[file in node_modules, ...args]`. */
const tools =
  (name, ...commands) =>
  async () => {
    const ended = await Promise.all(commands.map(([file, ...words]) => runTool([join(MODULES, file), ...words])));
    const good = ended.every(Boolean);
    say(`${name}: ${good ? 'good' : 'FAILED'}`);
    return { ...sum([]), ...(good ? { passed: 1 } : { failed: 1, failures: [name] }) };
  };

const endStalls = (pid, signal) =>
  process.env.BLACKSTART_LONG_TESTS === undefined && watchForStalls(pid, { limit: STALLED, tell: say, signal });

/** Runs a suite or some of its files. Returns Vitest's report (null if none was written) and whether the run passed. */
async function runVitest(name, { config, hasWindows, takesLong = false }, files = []) {
  const file = join(CACHE, 'results', `${name}.json`);
  rmSync(file, { force: true });
  mkdirSync(dirname(file), { recursive: true });
  const good = await runTool(
    [
      join(MODULES, 'vitest', 'vitest.mjs'),
      'run',
      '--config',
      config,
      '--reporter=default',
      '--reporter=json',
      `--outputFile.json=${file}`,
      ...files,
    ],
    { isUrgent: hasWindows, meanwhile: takesLong ? undefined : endStalls },
  );
  return { report: existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : null, good };
}

/**
 * These suites are retried once, because a window that shares two cores with a build can time out. A second failure is
 * real.
 */
const AGAIN = new Set(['e2e', 'shipping']);
const SUITES = {
  unit: { config: 'test/vitest.config.ts', built: ['engine', 'shell'] },
  e2e: { config: 'test/e2e/vitest.config.ts', built: ALL, hasWindows: true },
  shipping: { config: 'test/shipping/vitest.config.ts', built: ALL, hasWindows: true },
  install: { config: 'test/install/vitest.config.ts', built: ALL, hasWindows: true, takesLong: true },
  platforms: { config: 'test/platforms/vitest.config.ts', built: ALL, takesLong: true },
};

/** Runs a whole suite, or only the given files. */
async function runSuite(name, files = []) {
  const suite = SUITES[name];
  if (suite.hasWindows && whyNoElectron !== null) return { ...sum([]), leftOut: [name] };
  await ensureBuilt(suite.built);
  const { report, good } = await runVitest(name, suite, files);
  const failed = AGAIN.has(name) ? failedFiles(report) : [];
  if (failed.length === 0) return withFailures(readCounts(report, good), name, report);
  say(`retrying the failed files (${failed.length}): ${failed.join(', ')}`);
  const second = await runVitest(`${name}-again`, suite, failed);
  return withFailures(countsWithSecond(report, second), name, second.report);
}

/** Skips unchanged files. */
const cached = (tool) => ['--cache', '--cache-strategy', 'content', '--cache-location', join(CACHE, tool)];
const ESLINT = 'scripts/eslint.config.mjs';

const STAGES = {
  types: tools('types', ['typescript-native/bin/tsc', '-b']),
  lint: tools(
    'lint',
    ['prettier/bin/prettier.cjs', '--check', '--log-level', 'warn', ...cached('prettier'), '.'],
    ['eslint/bin/eslint.js', '--config', ESLINT, '--max-warnings', '0', ...cached('eslint'), '.'],
    ['oxlint/bin/oxlint', '--type-aware', '--deny-warnings', '.'],
  ),
  rule: tools('dependency rule', ['../scripts/dependency-rule.mjs']),
  ...Object.fromEntries(Object.keys(SUITES).map((name) => [name, () => runSuite(name)])),
  /** Fast checks for use during development. */
  quick: async () => {
    say(`not run: lint, dependency rule, window tests, packaged app tests and slow unit tests (${SLOW.join(', ')})`);
    return sum([await STAGES.types(), await runSuite('unit', quickFiles())]);
  },
  /** The subset that runs on macOS and Windows. */
  portable: async () => {
    say(`running only the type check and the unit tests in ${PORTABLE.join(', ')}`);
    return sum([await STAGES.types(), await runSuite('unit', portableFiles())]);
  },
  /** Runs the same tests with thousands of kills and power failures instead of dozens. Takes hours. */
  long: async () => {
    process.env.BLACKSTART_LONG_TESTS = '1';
    return sum([await runSuite('unit'), await runSuite('e2e')]);
  },
};
/** Stages that need a different set of Debian packages than the full test run. */
const OWN_PACKAGES = {
  shipping: [...FOR_WINDOWS, 'iproute2'],
  install: [...FOR_WINDOWS, 'debootstrap', 'iproute2', 'rpm'],
  portable: [],
};
const USUAL = ['types', 'lint', 'rule', 'unit', 'e2e', 'shipping'];

/** @param jobs `[name, work]` pairs. The name is a stage, or a suite that is limited to one area. */
async function runInTurn(jobs) {
  const counts = [];
  for (const [name, work] of jobs) {
    say(`── ${name}`);
    counts.push(await work());
  }
  return sum(counts);
}

/** Window tests are idle half the time, so the other stages run in parallel at a lower priority. */
async function runJobs(jobs) {
  const windows = jobs.filter(([name]) => SUITES[name]?.hasWindows);
  if (windows.length > 0 && whyNoElectron === null) await ensureBuilt(ALL);
  return sum(await Promise.all([runInTurn(windows), runInTurn(jobs.filter((job) => !windows.includes(job)))]));
}

/** Returns jobs for the named stages, followed by one job per suite for the files in the named areas. */
function jobsFor(words) {
  const isStage = (word) => Object.hasOwn(STAGES, word);
  const filesOfSuite = new Map();
  for (const [suite, files] of words.filter((word) => !isStage(word)).flatMap(requireArea))
    filesOfSuite.set(suite, [...new Set([...(filesOfSuite.get(suite) ?? []), ...files])]);
  return [
    ...words.filter(isStage).map((word) => [word, STAGES[word]]),
    ...[...filesOfSuite].map(([suite, files]) => [suite, () => runSuite(suite, files)]),
  ];
}

function requireArea(word) {
  const area = filesOfArea(word);
  if (area.length === 0)
    stop(
      `unknown stage or test: ${word}. Stages: ${Object.keys(STAGES).join(', ')}. ` +
        `An area is any part of a test's path, such as ${areaNames().join(', ')}`,
    );
  return area;
}

const words = process.argv.slice(2);
const jobs = jobsFor(words.length > 0 ? words : USUAL);
await ensureInstalled();
for (const [name] of jobs) ensureSystemPackages(OWN_PACKAGES[name]);
const needsElectron = jobs.some(([name]) => name === 'long' || SUITES[name]?.hasWindows);
const whyNoElectron = needsElectron
  ? await ensureElectron().then(
      () => null,
      (error) => error.message,
    )
  : null;
const counts = withLeftOut(await runJobs(jobs), whyNoElectron ?? '', Boolean(process.env.CI));
process.stdout.write(`${closingLines(counts).join('\n')}\n`);
process.exitCode = counts.failed === 0 ? 0 : 1;
