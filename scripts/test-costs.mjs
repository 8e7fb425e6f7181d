// The recorded CPU seconds of each test file. `docs/dev/tests.md` names the machine.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './places.mjs';

/** @typedef {import('./test-files.mjs').TestFile} TestFile */

const FILE = join(ROOT, 'test', 'costs.json');
/** @type {Record<string, number>} */
const RECORDED = JSON.parse(readFileSync(FILE, 'utf8'));

/**
 * A file without a record counts as a typical one of its kind.
 * @param {TestFile} file
 * @returns {number}
 */
export function costOf({ path, needs, cost }) {
  if (Object.hasOwn(RECORDED, path)) return RECORDED[path];
  if (needs.includes('hosts')) return 180;
  if (needs.includes('window') || cost === 'long') return 60;
  return cost === 'fast' && needs.length === 0 ? 1 : 12;
}

/**
 * Updates the measured files, and drops those that no longer exist.
 * @param {TestFile[]} files
 * @param {Record<string, number>} readings
 */
export function saveCosts(files, readings) {
  const costs = { ...RECORDED, ...readings };
  const known = files.filter(({ path }) => Object.hasOwn(costs, path));
  const rows = known.map(({ path }) => [path, Number(costs[path].toFixed(1))]);
  writeFileSync(FILE, `${JSON.stringify(Object.fromEntries(rows), null, 2)}\n`);
}
