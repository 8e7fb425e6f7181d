// `npm test -- [STAGE or AREA…] [--shard=N/COUNT]` runs checks and tests, names what it left out, and ends with
// `N passed, N failed`.
import { spawnSync } from 'node:child_process';
import { ensureBuilt } from './build.mjs';
import { closingLines, sum, withLeftOut } from './counts.mjs';
import { isRecordingCosts, takeReadings } from './cpu-meter.mjs';
import { ensureElectron } from './electron-runtime.mjs';
import { ensureInstalled } from './install.mjs';
import { say, stop } from './places.mjs';
import { ensureSystemPackages } from './system-packages.mjs';
import { saveCosts } from './test-costs.mjs';
import { areaNames, filesOfArea, testFiles } from './test-files.mjs';
import { BASE_TOOLS, metNeeds, missingPrograms } from './test-needs.mjs';
import { describeOthers, describeUnmet, filesOfShard, unmetNeeds } from './test-plan.mjs';
import { CHECKS, runSuite, SUITES } from './test-runners.mjs';
import { isRotated } from './test-selection.mjs';
import { ALL_CHECKS, STAGES } from './test-stages.mjs';

const FILES = testFiles();
const SHARD_FLAG = '--shard=';

/** @returns {import('./test-stages.mjs').Stage} */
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

async function runInTurn(jobs) {
  const counts = [];
  for (const job of jobs) counts.push(await job());
  return sum(counts);
}

/** Host and window tests are idle half the time, so the checks and the unit tests run beside them. */
async function run(checks, files, options) {
  const pathsOf = (suite) => files.filter((file) => file.suite === suite).map(({ path }) => path);
  const suites = Object.keys(SUITES).filter((name) => pathsOf(name).length > 0);
  await ensureBuilt([...new Set(suites.flatMap((name) => SUITES[name].built))]);
  const jobs = (waitsOften) =>
    suites
      .filter((name) => Boolean(SUITES[name].waitsOften) === waitsOften)
      .map((name) => () => runSuite(name, pathsOf(name), options));
  const lanes = [jobs(true), checks.map((name) => CHECKS[name]), jobs(false)];
  return sum(await Promise.all(lanes.map(runInTurn)));
}

const args = process.argv.slice(2);
const shard = args.find((arg) => arg.startsWith(SHARD_FLAG))?.slice(SHARD_FLAG.length) ?? '1/1';
const share = filesOfShard(FILES, shard) ?? stop(`invalid shard: ${shard}. For the second of four, use --shard=2/4`);
const named = args.filter((arg) => !arg.startsWith(SHARD_FLAG));
const words = named.length > 0 ? named : ['basic'];
const stages = words.map(stageOf);
if (words.includes('long')) process.env.BLACKSTART_LONG_TESTS = '1';
await ensureInstalled();
const packages = stages.flatMap((stage) => stage.packages ?? []);
if (packages.length > 0) ensureSystemPackages([...new Set(packages)]);

const machine = await inspectMachine(stages);
const selected = share.filter((file) => stages.some(({ selects }) => selects?.(file, machine)));
if (words.includes('commit')) for (const { path } of selected.filter(isRotated)) say(`this commit selects ${path}`);
const counts = await run(
  ALL_CHECKS.filter((name) => stages.some(({ checks }) => checks?.includes(name))),
  selected.filter((file) => unmetNeeds(file, machine).length === 0),
  { isBrief: stages.every(({ isBrief }) => isBrief) },
);
if (isRecordingCosts) saveCosts(FILES, takeReadings());
const closed = withLeftOut(counts, {
  unmet: describeUnmet(selected, machine),
  others: stages.some(({ namesOthers }) => namesOthers)
    ? describeOthers(share.filter((file) => !selected.includes(file)))
    : [],
  mustRunAll: Boolean(process.env.CI) && !stages.every(({ mayLeaveOut }) => mayLeaveOut),
});
process.stdout.write(`${closingLines(closed).join('\n')}\n`);
process.exitCode = closed.failed === 0 ? 0 : 1;
