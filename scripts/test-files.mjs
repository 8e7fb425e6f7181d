// Which tests there are: suites, and the areas that `npm test -- NAME` takes from them.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './places.mjs';

/** Suites with a folder of their own below `test/`; all other folders are the unit tests'. */
const OWN_FOLDER = ['e2e', 'shipping', 'platforms'];
/** Programs that tests run, and what only its own stage tests. */
const LEFT_OUT = ['fixtures', 'install'];

const inEngine = (folders) => folders.split(' ').map((folder) => `engine/${folder}`);

/** Folders whose tests start servers and programs, or check passphrases: nine tenths of the unit tests' time. */
export const SLOW = [
  ...['cli', 'integration', 'released', 'runbooks', 'scripts'],
  ...inEngine('base/secrets base/tool runbooks/kit escrow backup proof/readiness recovery/run console/window'),
  ...inEngine('record/action-items record/credentials record/journal record/people record/verify'),
  ...inEngine('reports/replicate reports/run-report'),
];

/** Folders whose tests also run on macOS and Windows. One that needs Linux is guarded there with `it.runIf`. */
export const PORTABLE = [
  ...['contract', 'renderer', 'systems'],
  ...inEngine(
    'base/files base/platform base/signed-note record/witnesses recovery/comms console/drill console/nightly',
  ),
];

/** Every test file, relative to the checkout, by suite. @returns {Record<'unit' | 'e2e' | 'shipping' | 'platforms', string[]>} */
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

/** The unit tests for the inner loop. */
export function quickFiles({ unit } = testFiles()) {
  return unit.filter((file) => !SLOW.some((folder) => file.startsWith(`test/${folder}/`)));
}

/** The unit tests that need no Linux program, no server and no /proc. */
export function portableFiles({ unit } = testFiles()) {
  return unit.filter((file) => PORTABLE.some((folder) => file.startsWith(`test/${folder}/`)));
}

/**
 * The files of an area by suite: those whose path has the word.
 * @param {string} word @returns {[suite: string, files: string[]][]}
 */
export function filesOfArea(word, suites = testFiles()) {
  return Object.entries(suites)
    .map(([suite, files]) => [suite, files.filter((file) => file.slice('test/'.length).includes(word.toLowerCase()))])
    .filter(([, files]) => files.length > 0);
}

/** Words to choose an area by: the folders of the tests. */
export function areaNames(suites = testFiles()) {
  const folders = Object.values(suites).flatMap((files) => files.flatMap((file) => file.split('/').slice(1, -1)));
  return [...new Set(folders)].sort();
}
