// `npm test [STAGE or AREA…]` runs checks and tests, names what it left out, and ends with `N passed, N failed`.
import { spawnSync } from 'node:child_process';
import { ensureBuilt } from './build.mjs';
import { closingLines, sum, withLeftOut } from './counts.mjs';
import { ensureElectron } from './electron-runtime.mjs';
import { ensureInstalled } from './install.mjs';
import { say, stop } from './places.mjs';
import { ensureSystemPackages } from './system-packages.mjs';
import { areaNames, filesOfArea, testFiles } from './test-files.mjs';
import { BASE_TOOLS, metNeeds, missingPrograms, packagesFor } from './test-needs.mjs';
import { describeOthers, describeUnmet, isBasic, isInFullRun, unmetNeeds } from './test-plan.mjs';
import { CHECKS, runSuite, SUITES } from './test-runners.mjs';

const ALL_CHECKS = Object.keys(CHECKS);
const FILES = testFiles();
const inSuite = (name) => (file) => file.suite === name && !file.isLong;
const isBasicUnit = (file) => file.suite === 'unit' && isBasic(file);
/** True if plain `npm test` runs the file on this machine. */
const runsByDefault = (file, machine) => isBasic(file) && unmetNeeds(file, machine).length === 0;

/**
 * @typedef {{checks?: string[], selects?: Function, packages?: string[], namesOthers?: boolean, mayLeaveOut?: boolean}} Stage
 * Only a stage with `packages` installs anything outside the checkout. In CI an unmet need is a failure, unless the stage
 * sets `mayLeaveOut`.
 * @type {Record<string, Stage>}
 */
const STAGES = {
  basic: { checks: ALL_CHECKS, selects: isBasic, namesOthers: true, mayLeaveOut: true },
  all: { checks: ALL_CHECKS, selects: isInFullRun, packages: packagesFor(), namesOthers: true },
  /** What `all` adds to `basic`. */
  rest: { selects: (file, machine) => isInFullRun(file) && !runsByDefault(file, machine), packages: packagesFor() },
  quick: { checks: ['types'], selects: isBasicUnit, namesOthers: true, mayLeaveOut: true },
  portable: { checks: ['types'], selects: (file) => isBasicUnit(file) && file.isPortable, mayLeaveOut: true },
  /** The `@long` files, at the normal size. */
  slow: { selects: (file) => file.isLong, packages: packagesFor() },
  /** Every unit and window test, with thousands of kills and power failures instead of dozens. Takes hours. */
  long: { selects: (file) => ['unit', 'e2e'].includes(file.suite), packages: packagesFor() },
  ...Object.fromEntries(ALL_CHECKS.map((name) => [name, { checks: [name] }])),
  unit: { selects: inSuite('unit') },
  e2e: { selects: inSuite('e2e') },
  shipping: { selects: inSuite('shipping'), packages: packagesFor(['window', 'iproute2']) },
  install: { selects: inSuite('install'), packages: [...packagesFor(['window', 'iproute2']), 'debootstrap', 'rpm'] },
  platforms: { selects: inSuite('platforms'), packages: packagesFor() },
};

/** @returns {Stage} */
function stageOf(word) {
  if (Object.hasOwn(STAGES, word)) return STAGES[word];
  const area = filesOfArea(word, FILES);
  if (area.length === 0)
    stop(
      `unknown stage or test: ${word}. Stages: ${Object.keys(STAGES).join(', ')}. ` +
        `An area is any part of a test's path, such as ${areaNames(FILES).join(', ')}`,
    );
  return { selects: (file) => area.includes(file) };
}

/** Returns why Electron cannot start on this machine, or null if it can. */
async function findElectronProblem() {
  try {
    const { executable } = await ensureElectron();
    const env = { ...process.env, ELECTRON_RUN_AS_NODE: '1' };
    const { status, stderr } = spawnSync(executable, ['-e', '0'], { env, encoding: 'utf8' });
    return status === 0 ? null : `Electron does not start: ${stderr}`;
  } catch (error) {
    return error.message;
  }
}

async function inspectMachine(stages) {
  const machine = { met: metNeeds(), isLinux: process.platform === 'linux' };
  const missing = machine.isLinux ? missingPrograms(BASE_TOOLS) : [];
  if (missing.length > 0) stop(`the tests need these common tools, which were not found: ${missing.join(', ')}`);
  const withoutWindow = { ...machine, met: new Set([...machine.met].filter((name) => name !== 'window')) };
  const wantsWindow = FILES.some(
    (file) => file.needs.includes('window') && stages.some(({ selects }) => selects?.(file, withoutWindow)),
  );
  const problem = wantsWindow && machine.met.has('window') ? await findElectronProblem() : null;
  if (problem !== null) say(problem);
  return problem === null ? machine : withoutWindow;
}

/** @param jobs `[name, work]` pairs */
async function runInTurn(jobs) {
  const counts = [];
  for (const [name, work] of jobs) {
    say(`── ${name}`);
    counts.push(await work());
  }
  return sum(counts);
}

/** Window tests are idle half the time, so everything else runs beside them at a lower priority. */
async function run(checks, files) {
  const pathsOf = (suite) => files.filter((file) => file.suite === suite).map(({ path }) => path);
  const suites = Object.keys(SUITES).filter((name) => pathsOf(name).length > 0);
  await ensureBuilt([...new Set(suites.flatMap((name) => SUITES[name].built))]);
  const jobs = (hasWindows) =>
    suites
      .filter((name) => Boolean(SUITES[name].hasWindows) === hasWindows)
      .map((name) => [name, () => runSuite(name, pathsOf(name))]);
  const lanes = [jobs(true), checks.map((name) => [name, CHECKS[name]]), jobs(false)];
  return sum(await Promise.all(lanes.map(runInTurn)));
}

const words = process.argv.length > 2 ? process.argv.slice(2) : ['basic'];
const stages = words.map(stageOf);
if (words.includes('long')) process.env.BLACKSTART_LONG_TESTS = '1';
await ensureInstalled();
const packages = stages.flatMap((stage) => stage.packages ?? []);
if (packages.length > 0) ensureSystemPackages([...new Set(packages)]);

const machine = await inspectMachine(stages);
const selected = FILES.filter((file) => stages.some(({ selects }) => selects?.(file, machine)));
const counts = await run(
  ALL_CHECKS.filter((name) => stages.some(({ checks }) => checks?.includes(name))),
  selected.filter((file) => unmetNeeds(file, machine).length === 0),
);
const closed = withLeftOut(counts, {
  unmet: describeUnmet(selected, machine),
  others: stages.some(({ namesOthers }) => namesOthers)
    ? describeOthers(FILES.filter((file) => !selected.includes(file)))
    : [],
  mustRunAll: Boolean(process.env.CI) && !stages.every(({ mayLeaveOut }) => mayLeaveOut),
});
process.stdout.write(`${closingLines(closed).join('\n')}\n`);
process.exitCode = closed.failed === 0 ? 0 : 1;
