// Selects the further host and window tests that CI runs for a commit.
import { spawnSync } from 'node:child_process';
import { posix } from 'node:path';
import { ROOT } from './places.mjs';
import { costOf } from './test-costs.mjs';
import { JOURNEYS, TESTS_BY_FOLDER } from './test-journeys.mjs';

/**
 * @typedef {import('./test-files.mjs').TestFile} TestFile
 * @typedef {{turn: number, changed: string[]}} Commit
 */

/** The commits of one turn share their part of the rotation, so a failed file runs again for its fix. */
const TURN_SECONDS = 6 * 60 * 60;
/** An odd number, so that commits which are always made at the same time of day also reach every file. */
export const TURNS = 75;
/** The CPU seconds for a turn and the tests of changed folders together. An average turn takes half. */
export const BUDGET = 360;

export const JOURNEY_PATHS = Object.values(JOURNEYS).map((name) => `test/${name}.test.ts`);

/** @param {TestFile} file */
export function isRotated({ path, suite, cost, variantOf }) {
  if (cost === 'long') return variantOf !== null;
  return ['hosts', 'e2e'].includes(suite) && !JOURNEY_PATHS.includes(path);
}

/**
 * Returns the source folders that a test is about.
 * @param {TestFile} file
 */
export function foldersOf({ path }) {
  if (path.startsWith('test/engine/')) return [posix.dirname(path).replace('test/', 'electron/')];
  const isListed = (folder) => TESTS_BY_FOLDER[folder].some((name) => path.startsWith(`test/${name}`));
  return Object.keys(TESTS_BY_FOLDER).filter(isListed);
}

/**
 * Reads HEAD's turn, and the files that changed in the turn's length before it. A clone does not know what was pushed.
 * Without git, this is the first turn with no changes.
 * @returns {Commit}
 */
export function readCommit(root = ROOT) {
  const log = (...args) => spawnSync('git', ['log', ...args], { cwd: root, encoding: 'utf8' }).stdout ?? '';
  const seconds = Number(log('-1', '--format=%ct'));
  const names = log(`--max-age=${seconds - TURN_SECONDS}`, '--format=', '--name-only', '--no-renames');
  return { turn: Math.floor(seconds / TURN_SECONDS), changed: [...new Set(names.match(/.+/g))] };
}

function countChanges(file, changed) {
  const folders = foldersOf(file);
  return changed.filter((path) => path === file.path || folders.some((folder) => path.startsWith(`${folder}/`))).length;
}

/** Gives each file, costliest first, to the turn that costs least so far. */
function planTurns(rotated) {
  const turns = Array.from({ length: TURNS }, () => ({ files: [], cost: 0 }));
  for (const file of rotated.toSorted((a, b) => costOf(b) - costOf(a))) {
    const cheapest = turns.reduce((best, turn) => (turn.cost < best.cost ? turn : best));
    cheapest.files.push(file);
    cheapest.cost += costOf(file);
  }
  return turns;
}

/**
 * Returns the files whose turn it is, and then those with the most changes that fit into the budget.
 * @param {TestFile[]} files
 * @param {Commit} commit
 * @returns {TestFile[]}
 */
export function selectForCommit(files, { turn, changed }) {
  const rotated = files.filter(isRotated);
  const { files: selected, cost } = planTurns(rotated)[turn % TURNS];
  const affected = rotated
    .map((file) => ({ file, changes: countChanges(file, changed) }))
    .filter(({ file, changes }) => changes > 0 && !selected.includes(file))
    .toSorted((a, b) => b.changes - a.changes);
  let spent = cost;
  for (const { file } of affected) {
    if (spent + costOf(file) > BUDGET) continue;
    spent += costOf(file);
    selected.push(file);
  }
  return selected;
}
