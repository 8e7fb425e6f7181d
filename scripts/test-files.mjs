// Lists the test files with their suite and with what their first lines declare.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './places.mjs';
import { NEEDS } from './test-needs.mjs';

/**
 * @typedef {'fast' | 'integration' | 'long'} Cost
 * @typedef {{needs: string[], cost: Cost, variantOf: string | null}} Declarations
 * @typedef {Declarations & {path: string, suite: string, isPortable: boolean}} TestFile
 */

/** Suites with their own folder under `test/`, and what all their files need. */
const SUITE_NEEDS = { e2e: ['window'], shipping: ['window'], install: ['window', 'root'], platforms: ['root'] };

/** Folders whose tests also run on macOS and Windows. Linux-only tests in them are guarded with `it.runIf`. */
export const PORTABLE = [
  'contract',
  'renderer',
  'systems',
  'engine/base/files',
  'engine/base/platform',
  'engine/base/signed-note',
  'engine/audit-log/witnesses',
  'engine/recovery/comms',
  'engine/recovery/run/state',
  'engine/data-folder/exercises',
  'engine/features/demo',
  'engine/features/nightly',
];

/** The only reasons to keep a file out of CI. */
const LONG_REASON = /^ (?:versions|soak|variant of (?<original>\S+))$/;

/**
 * Reads the `// @needs NAME, …`, `// @integration` and `// @long REASON` lines of a test file. Throws if one is invalid.
 * @param {string} text
 * @param {string} path
 * @returns {Declarations}
 */
export function readDeclarations(text, path) {
  const needs = [...text.matchAll(/^\/\/ @needs (.*)$/gm)].flatMap(([, names]) => names.trim().split(/[,\s]+/));
  const unknown = needs.find((name) => !Object.hasOwn(NEEDS, name));
  if (unknown !== undefined)
    throw new Error(`${path} declares the unknown need "${unknown}". Add it to scripts/test-needs.mjs.`);
  const long = /^\/\/ @long\b(.*)$/m.exec(text);
  if (long === null)
    return { needs, cost: /^\/\/ @integration$/m.test(text) ? 'integration' : 'fast', variantOf: null };
  const reason = LONG_REASON.exec(long[1]);
  if (reason === null)
    throw new Error(`${path} needs a reason after @long: "versions", "soak", or "variant of" a file that CI runs.`);
  return { needs, cost: 'long', variantOf: reason.groups?.original ?? null };
}

function suiteOf(folder, needs) {
  if (Object.hasOwn(SUITE_NEEDS, folder)) return folder;
  return needs.includes('hosts') ? 'hosts' : 'unit';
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
      const { needs, cost, variantOf } = readDeclarations(readFileSync(join(root, path), 'utf8'), path);
      return {
        path,
        suite: suiteOf(folder, needs),
        needs: [...new Set([...(SUITE_NEEDS[folder] ?? []), ...needs])],
        cost,
        variantOf,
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
