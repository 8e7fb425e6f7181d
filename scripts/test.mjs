// `npm test -- [STAGE or AREA…] [--shard=N/COUNT]` runs checks and tests, names what it left out, and ends with
// `N passed, N failed`.
import { spawnSync } from 'node:child_process';
import { ensureBuilt } from './build.mjs';
import { closingLines, sum, withLeftOut } from './counts.mjs';
import { ensureElectron } from './electron-runtime.mjs';
import { ensureInstalled } from './install.mjs';
import { ROOT, say, stop } from './places.mjs';
import { describeSource } from './record-build.mjs';
import { ensureSystemPackages } from './system-packages.mjs';
import { areaNames, filesOfArea, testFiles } from './test-files.mjs';
import { BASE_TOOLS, metNeeds, missingPrograms } from './test-needs.mjs';
import { describeOthers, describeUnmet, filesOfShard, parseShard, shardOfCommit, unmetNeeds } from './test-plan.mjs';
import { announced, CHECKS, runSuite, SUITES } from './test-runners.mjs';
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

async function inspectMachine(selected) {
  const machine = { met: metNeeds(), isLinux: process.platform === 'linux' };
  const missing = machine.isLinux ? missingPrograms(BASE_TOOLS) : [];
  if (missing.length > 0) stop(`the tests need these common tools, which were not found: ${missing.join(', ')}`);
  const wantsWindow = selected.some(({ needs }) => needs.includes('window'));
  const problem = wantsWindow && machine.met.has('window') ? await findElectronProblem() : null;
  if (problem !== null) {
    say(problem);
    machine.met.delete('window');
  }
  return machine;
}

async function runInTurn(jobs) {
  const counts = [];
  for (const job of jobs) counts.push(await job());
  return sum(counts);
}

/** Host, window and package tests leave cores idle, so the checks and the unit tests run beside them. */
async function run(checks, files, options) {
  const pathsOf = (suite) => files.filter((file) => file.suite === suite).map(({ path }) => path);
  const suites = Object.keys(SUITES).filter((name) => pathsOf(name).length > 0);
  await ensureBuilt([...new Set(suites.flatMap((name) => SUITES[name].built))]);
  const jobsOf = (lane) =>
    suites.filter((name) => SUITES[name].lane === lane).map((name) => () => runSuite(name, pathsOf(name), options));
  const lanes = [jobsOf('journeys'), jobsOf('packages'), checks.map((name) => CHECKS[name]), jobsOf('unit')];
  return sum(await Promise.all(lanes.map(runInTurn)));
}

/** Returns the shard that the arguments name or the commit selects, or else all shards of the stages. */
function shardsOf(args, stages) {
  const text = args.find((arg) => arg.startsWith(SHARD_FLAG))?.slice(SHARD_FLAG.length);
  if (text !== undefined)
    return [parseShard(text) ?? stop(`invalid shard: ${text}. For the second of four, use --shard=2/4`)];
  const count = Math.max(...stages.map(({ shards = 1 }) => shards));
  if (stages.some(({ isSliced }) => isSliced)) return [shardOfCommit(describeSource(ROOT), count)];
  return Array.from({ length: count }, (_, index) => ({ number: index + 1, count }));
}

const isSelected = (file, stages) => stages.some(({ selects }) => selects?.(file));

/** The checks cannot be divided, so they belong to the first shard. */
function runShard(shard, stages, machine) {
  const checks = ALL_CHECKS.filter((name) => stages.some((stage) => stage.checks?.includes(name)));
  const selected = filesOfShard(FILES, shard).filter((file) => isSelected(file, stages));
  const files = selected.filter((file) => unmetNeeds(file, machine).length === 0);
  const options = { isBrief: stages.every(({ isBrief }) => isBrief) };
  const work = () => run(shard.number === 1 ? checks : [], files, options);
  return shard.count === 1 ? work() : announced(`shard ${shard.number}/${shard.count}`, work);
}

const args = process.argv.slice(2);
const named = args.filter((arg) => !arg.startsWith(SHARD_FLAG));
const words = named.length > 0 ? named : ['basic'];
const stages = words.map(stageOf);
const shards = shardsOf(args, stages);
if (words.includes('long')) process.env.BLACKSTART_LONG_TESTS = '1';
await ensureInstalled();
const packages = stages.flatMap((stage) => stage.packages ?? []);
if (packages.length > 0) ensureSystemPackages([...new Set(packages)]);

const share = shards.flatMap((shard) => filesOfShard(FILES, shard));
const selected = share.filter((file) => isSelected(file, stages));
const machine = await inspectMachine(selected);
const counts = await runInTurn(shards.map((shard) => () => runShard(shard, stages, machine)));
const closed = withLeftOut(counts, {
  unmet: describeUnmet(selected, machine),
  others: stages.some(({ namesOthers }) => namesOthers)
    ? describeOthers(share.filter((file) => !selected.includes(file)))
    : [],
  mustRunAll: Boolean(process.env.CI) && !stages.every(({ mayLeaveOut }) => mayLeaveOut),
});
if (stages.some(({ isSliced }) => isSliced))
  process.stdout.write(`repeat: npm test -- ${words.join(' ')} --shard=${shards[0].number}/${shards[0].count}\n`);
process.stdout.write(`${closingLines(closed).join('\n')}\n`);
process.exitCode = closed.failed === 0 ? 0 : 1;
