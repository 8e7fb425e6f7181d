// Decides which test files a run includes, and describes the ones that it leaves out.
import { NEEDS } from './test-needs.mjs';

/**
 * @typedef {import('./test-files.mjs').TestFile} TestFile
 * @typedef {{met: ReadonlySet<string>, isLinux: boolean}} Machine
 */

/** The only window test that `npm test` runs. */
export const DEMO = 'test/e2e/demo.test.ts';

/** @param {TestFile} file */
export const isInFullRun = ({ suite, cost }) => cost !== 'long' && ['unit', 'hosts', 'e2e', 'shipping'].includes(suite);

/** @param {TestFile} file */
export const needsOnlyCommonTools = ({ needs }) => needs.every((name) => NEEDS[name].isCommon);

/** @param {TestFile} file */
export const isBasic = (file) => file.path === DEMO || (file.cost === 'fast' && needsOnlyCommonTools(file));

/**
 * Returns one share of the files, for parallel jobs. Neighbours cost about the same, so they go to different shares.
 * @param {TestFile[]} files
 * @param {string} shard Such as `2/4`.
 * @returns {TestFile[] | null} Null if there is no such share.
 */
export function filesOfShard(files, shard) {
  const [, number, count] = /^(\d+)\/(\d+)$/.exec(shard)?.map(Number) ?? [];
  const exists = number >= 1 && number <= count;
  return exists ? files.filter((_, index) => index % count === number - 1) : null;
}

/**
 * Returns the needs of a file that the machine does not meet.
 * @param {TestFile} file
 * @param {Machine} machine
 */
export function unmetNeeds({ suite, needs, isPortable }, { met, isLinux }) {
  return [...(suite === 'unit' && !isPortable && !isLinux ? ['Linux'] : []), ...needs.filter((name) => !met.has(name))];
}

const countFiles = ({ length }) => `${length} ${length === 1 ? 'file' : 'files'}`;

/** Lists names with their frequency, most frequent first. */
function tally(names) {
  const counts = new Map();
  for (const name of names.toSorted()) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts]
    .sort((a, b) => b[1] - a[1])
    .map(([name, count]) => `${name} (${count})`)
    .join(', ');
}

/**
 * Describes the selected files that cannot run on this machine. Returns null if all can.
 * @param {TestFile[]} selected
 * @param {Machine} machine
 */
export function describeUnmet(selected, machine) {
  const unmet = selected.map((file) => unmetNeeds(file, machine)).filter((names) => names.length > 0);
  return unmet.length === 0 ? null : `${countFiles(unmet)}, because this machine lacks ${tally(unmet.flat())}`;
}

/**
 * Describes the files that were not selected, by the command that runs them.
 * @param {TestFile[]} others
 */
export function describeOthers(others) {
  const full = others.filter(isInFullRun);
  const long = others.filter(({ cost }) => cost === 'long');
  return [
    ...(full.length > 0 ? [`${countFiles(full)} for npm run test:all`] : []),
    ...(long.length > 0 ? [`${countFiles(long)} for npm run test:long`] : []),
  ];
}
