// Divides the test files into shards, and describes the ones that a run leaves out.

/**
 * @typedef {import('./test-files.mjs').TestFile} TestFile
 * @typedef {{met: ReadonlySet<string>, isLinux: boolean}} Machine
 * @typedef {{number: number, count: number}} Shard
 */

/**
 * @param {string} text Such as `2/4`.
 * @returns {Shard | null} Null if there is no such shard.
 */
export function parseShard(text) {
  const [, number, count] = /^(\d+)\/(\d+)$/.exec(text)?.map(Number) ?? [];
  return number >= 1 && number <= count ? { number, count } : null;
}

/**
 * Selects a shard by the commit id, so that successive commits run all shards in no fixed order.
 * @param {string} source Begins with the commit id, unless that is unknown.
 * @param {number} count
 * @returns {Shard}
 */
export function shardOfCommit(source, count) {
  const [digits] = /^[\da-f]{7}/.exec(source) ?? ['0'];
  return { number: (Number.parseInt(digits, 16) % count) + 1, count };
}

/**
 * Returns the files of one shard. The suite and the tier tell most about a file's time, so each is dealt out evenly.
 * @param {TestFile[]} files
 * @param {Shard} shard
 */
export function filesOfShard(files, { number, count }) {
  const byKind = files.toSorted((a, b) => a.suite.localeCompare(b.suite) || a.tier.localeCompare(b.tier));
  return byKind.filter((_, index) => index % count === number - 1);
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
 * Describes the files that were not selected.
 * @param {TestFile[]} others
 */
export function describeOthers(others) {
  return others.length > 0 ? [`${countFiles(others)} for npm run test:all`] : [];
}
