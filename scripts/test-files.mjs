// Lists test files by suite, and by the areas that `npm test -- NAME` selects.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './places.mjs';

/** Suites with their own folder under `test/`. All other folders contain unit tests. */
const OWN_FOLDER = ['e2e', 'shipping', 'platforms'];
/** Fixture programs, and tests that only run in their own stage. */
const LEFT_OUT = ['fixtures', 'install'];

const inEngine = (folders) => folders.split(' ').map((folder) => `engine/${folder}`);

/** Folders whose tests start servers or processes, or check passphrases. They take 90% of the unit test time. */
export const SLOW = [
  ...['cli', 'integration', 'released', 'runbooks', 'scripts'],
  ...inEngine('base/secrets base/tool runbooks/kit escrow backup proof/readiness recovery/run console/window'),
  ...inEngine('record/action-items record/credentials record/journal record/people record/verify'),
  ...inEngine('reports/replicate reports/run-report'),
];

/** Folders whose tests also run on macOS and Windows. Linux-only tests in them are guarded with `it.runIf`. */
export const PORTABLE = [
  ...['contract', 'renderer', 'systems'],
  ...inEngine(
    'base/files base/platform base/signed-note record/witnesses recovery/comms console/demo console/drill console/nightly',
  ),
];

/**
 * Returns all test files by suite, relative to the repository root.
 * @returns {Record<'unit' | 'e2e' | 'shipping' | 'platforms', string[]>}
 */
export function testFiles(root = ROOT) {
  const suites = { unit: [], e2e: [], shipping: [], platforms: [] };
  for (const entry of readdirSync(join(root, 'test'), { recursive: true })) {
    const path = entry.replaceAll('\\', '/');
    const [folder] = path.split('/');
    if (/\.test\.tsx?$/.test(path) && !LEFT_OUT.includes(folder))
      suites[OWN_FOLDER.includes(folder) ? folder : 'unit'].push(`test/${path}`);
  }
  return suites;
}

/** Returns the fast unit tests. */
export function quickFiles({ unit } = testFiles()) {
  return unit.filter((file) => !SLOW.some((folder) => file.startsWith(`test/${folder}/`)));
}

/** Returns the unit tests that do not need Linux tools, servers or /proc. */
export function portableFiles({ unit } = testFiles()) {
  return unit.filter((file) => PORTABLE.some((folder) => file.startsWith(`test/${folder}/`)));
}

/**
 * Returns the test files whose path contains `word`, grouped by suite.
 * @param {string} word
 * @returns {[suite: string, files: string[]][]}
 */
export function filesOfArea(word, suites = testFiles()) {
  return Object.entries(suites)
    .map(([suite, files]) => [suite, files.filter((file) => file.slice('test/'.length).includes(word.toLowerCase()))])
    .filter(([, files]) => files.length > 0);
}

/** Returns the test folder names, which can be used to select an area. */
export function areaNames(suites = testFiles()) {
  const folders = Object.values(suites).flatMap((files) => files.flatMap((file) => file.split('/').slice(1, -1)));
  return [...new Set(folders)].sort();
}
