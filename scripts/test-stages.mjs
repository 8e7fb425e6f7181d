// The stages of `npm test -- STAGE`: which checks and test files each one runs, and what it installs.
import { testFiles } from './test-files.mjs';
import { packagesFor } from './test-needs.mjs';
import { isBasic, isInFullRun, needsOnlyCommonTools, unmetNeeds } from './test-plan.mjs';
import { CHECKS } from './test-runners.mjs';
import { isRotated, readCommit, selectForCommit } from './test-selection.mjs';

export const ALL_CHECKS = Object.keys(CHECKS);
const inSuite = (name) => (file) => file.suite === name && file.cost !== 'long';
const isBasicUnit = (file) => file.suite === 'unit' && isBasic(file);
const isPortable = (file) => file.isPortable && isInFullRun(file) && needsOnlyCommonTools(file);
/** True if plain `npm test` runs the file on this machine. */
const runsByDefault = (file, machine) => isBasic(file) && unmetNeeds(file, machine).length === 0;
const isInRest = (file, machine) => isInFullRun(file) && !runsByDefault(file, machine);

let selectedForCommit;

function runsForCommit(file, machine) {
  if (!isRotated(file)) return isInRest(file, machine);
  selectedForCommit ??= selectForCommit(testFiles(), readCommit());
  return selectedForCommit.some(({ path }) => path === file.path);
}

/**
 * @typedef {object} Stage
 * @property {string[]} [checks]
 * @property {(file: import('./test-files.mjs').TestFile, machine: import('./test-plan.mjs').Machine) => boolean} [selects]
 * @property {string[]} [packages] Only a stage with packages installs anything outside the checkout.
 * @property {boolean} [namesOthers] The summary counts the files that the stage does not select.
 * @property {boolean} [mayLeaveOut] Without this, an unmet need is a failure in CI.
 * @property {boolean} [isBrief] Only failures and the summary are printed.
 */

/** @type {Record<string, Stage>} */
export const STAGES = {
  basic: { checks: ALL_CHECKS, selects: isBasic, namesOthers: true, mayLeaveOut: true, isBrief: true },
  all: { checks: ALL_CHECKS, selects: isInFullRun, packages: packagesFor(), namesOthers: true },
  /** What `all` adds to `basic`. */
  rest: { selects: isInRest, packages: packagesFor() },
  /** What `.ci/run` adds to `basic`: the integration tests, the journeys, and the files that this commit selects. */
  commit: { selects: runsForCommit, packages: packagesFor() },
  quick: { checks: ['types'], selects: isBasicUnit, namesOthers: true, mayLeaveOut: true, isBrief: true },
  portable: { checks: ['types'], selects: isPortable, mayLeaveOut: true },
  /** The `@long` files, at the normal size. */
  slow: { selects: (file) => file.cost === 'long', packages: packagesFor() },
  /** Every unit, host and window test, with thousands of kills and power failures instead of dozens. Takes hours. */
  long: { selects: (file) => ['unit', 'hosts', 'e2e'].includes(file.suite), packages: packagesFor() },
  ...Object.fromEntries(ALL_CHECKS.map((name) => [name, { checks: [name] }])),
  unit: { selects: inSuite('unit') },
  e2e: { selects: inSuite('e2e') },
  shipping: { selects: inSuite('shipping'), packages: packagesFor(['window', 'iproute2']) },
  install: { selects: inSuite('install'), packages: [...packagesFor(['window', 'iproute2']), 'debootstrap', 'rpm'] },
  platforms: { selects: inSuite('platforms'), packages: packagesFor() },
};
