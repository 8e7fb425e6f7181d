// Lists the test files with their suite and with what their first lines declare.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './places.mjs';
import { NEEDS } from './test-needs.mjs';

/** @typedef {{path: string, suite: string, needs: string[], isLong: boolean, isPortable: boolean}} TestFile */

/** Suites with their own folder under `test/`, and what all their files need. Other folders contain unit tests. */
const SUITE_NEEDS = { e2e: ['window'], shipping: ['window'], install: ['window', 'root'], platforms: ['root'] };

/** Folders whose tests also run on macOS and Windows. Linux-only tests in them are guarded with `it.runIf`. */
export const PORTABLE = [
  ...['contract', 'renderer', 'systems'],
  ...'base/files base/platform base/signed-note record/witnesses recovery/comms console/demo console/drill console/nightly'
    .split(' ')
    .map((folder) => `engine/${folder}`),
];

/**
 * Reads the `// @needs NAME, …` and `// @long` lines of a test file. Throws if a need is unknown.
 * @param {string} text
 * @param {string} path
 */
export function readDeclarations(text, path) {
  const needs = [...text.matchAll(/^\/\/ @needs (.*)$/gm)].flatMap(([, names]) => names.trim().split(/[,\s]+/));
  const unknown = needs.find((name) => !Object.hasOwn(NEEDS, name));
  if (unknown !== undefined)
    throw new Error(`${path} declares the unknown need "${unknown}". Add it to scripts/test-needs.mjs.`);
  return { needs, isLong: /^\/\/ @long\b/m.test(text) };
}

/**
 * Returns all test files, with paths relative to the repository root.
 * @returns {TestFile[]}
 */
export function testFiles(root = ROOT) {
  return readdirSync(join(root, 'test'), { recursive: true })
    .map((entry) => `test/${entry.replaceAll('\\', '/')}`)
    .filter((path) => /\.test\.tsx?$/.test(path) && !path.startsWith('test/fixtures/'))
    .sort()
    .map((path) => {
      const folder = path.split('/')[1];
      const { needs, isLong } = readDeclarations(readFileSync(join(root, path), 'utf8'), path);
      return {
        path,
        suite: Object.hasOwn(SUITE_NEEDS, folder) ? folder : 'unit',
        needs: [...new Set([...(SUITE_NEEDS[folder] ?? []), ...needs])],
        isLong,
        isPortable: PORTABLE.some((portable) => path.startsWith(`test/${portable}/`)),
      };
    });
}

/**
 * Returns the files whose path contains `word`. The install tests only run as a stage.
 * @param {string} word
 * @param {TestFile[]} files
 */
export function filesOfArea(word, files) {
  return files.filter(
    ({ path, suite }) => suite !== 'install' && path.slice('test/'.length).includes(word.toLowerCase()),
  );
}

/**
 * Returns the test folder names, which can be used to select an area.
 * @param {TestFile[]} files
 */
export function areaNames(files) {
  return [...new Set(filesOfArea('', files).flatMap(({ path }) => path.split('/').slice(1, -1)))].sort();
}
