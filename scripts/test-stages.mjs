// The stages of `npm test -- STAGE`: which checks and test files each one runs, and what it installs.
import { NEEDS, packagesFor } from './test-needs.mjs';
import { CHECKS } from './test-runners.mjs';

export const ALL_CHECKS = Object.keys(CHECKS);

const inSuite = (name) => (file) => file.suite === name;
const inTier = (name) => (file) => file.tier === name;
const isFastUnit = (file) => file.suite === 'unit' && file.tier === 'fast';
const needsNoPackage = (file) => ['unit', 'hosts', 'e2e'].includes(file.suite);
const isPortable = (file) => file.isPortable && file.needs.every((name) => NEEDS[name].isCommon);

const EVERY_PACKAGE = [...packagesFor(), 'rpm'];

/**
 * @typedef {object} Stage
 * @property {string[]} [checks]
 * @property {(file: import('./test-files.mjs').TestFile) => boolean} [selects]
 * @property {string[]} [packages] Only a stage with packages installs anything outside the checkout.
 * @property {number} [shards] Without `--shard`, the stage runs as this many shards, one after another.
 * @property {boolean} [isSliced] Without `--shard`, only the shard that the commit selects is run.
 * @property {boolean} [namesOthers] The summary counts the files that the stage does not select.
 * @property {boolean} [mayLeaveOut] Without this, an unmet need is a failure in CI.
 * @property {boolean} [isBrief] Only failures and the summary are printed.
 */

/** @type {Stage} */
const GATE = { selects: inTier('gate'), packages: packagesFor() };

/** @type {Record<string, Stage>} */
export const STAGES = {
  basic: { selects: inTier('fast'), namesOthers: true, mayLeaveOut: true, isBrief: true },
  gate: GATE,
  slow: { selects: inTier('slow'), packages: EVERY_PACKAGE },
  /** A slice takes up to about five minutes. A test of the packages would take too long. */
  slice: {
    selects: (file) => file.tier === 'slow' && needsNoPackage(file),
    packages: packagesFor(),
    shards: 48,
    isSliced: true,
  },
  all: { checks: ALL_CHECKS, selects: () => true, packages: EVERY_PACKAGE, shards: 16 },
  /** Every unit, host and window test, with thousands of kills and power failures instead of dozens. Takes hours. */
  long: { selects: needsNoPackage, packages: packagesFor() },

  commit: GATE,
  rest: { selects: (file) => file.tier !== 'fast', packages: EVERY_PACKAGE },
  quick: { checks: ['types'], selects: isFastUnit, namesOthers: true, mayLeaveOut: true, isBrief: true },
  portable: { checks: ['types'], selects: isPortable, mayLeaveOut: true },
  ...Object.fromEntries(ALL_CHECKS.map((name) => [name, { checks: [name] }])),
  unit: { selects: inSuite('unit') },
  e2e: { selects: inSuite('e2e') },
  shipping: { selects: inSuite('shipping'), packages: packagesFor(['window', 'iproute2']) },
  install: { selects: inSuite('install'), packages: [...packagesFor(['window', 'iproute2']), 'debootstrap', 'rpm'] },
  platforms: { selects: inSuite('platforms'), packages: packagesFor() },
};
