// Lists the test files with their suite, the tier in their name, and the needs in their first line.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './places.mjs';
import { NEEDS } from './test-needs.mjs';

/**
 * @typedef {'fast' | 'gate' | 'slow'} Tier
 * @typedef {{path: string, suite: string, tier: Tier, needs: string[], isPortable: boolean}} TestFile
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

const TIER_SUFFIX = /\.(gate|slow)(?=\.test\.tsx?$)/;

/**
 * Reads the `// @needs NAME, …` lines of a test file. Throws if a name is unknown.
 * @param {string} text
 * @param {string} path
 * @returns {string[]}
 */
export function readNeeds(text, path) {
  const needs = [...text.matchAll(/^\/\/ @needs (.*)$/gm)].flatMap(([, names]) => names.trim().split(/[,\s]+/));
  const unknown = needs.find((name) => !Object.hasOwn(NEEDS, name));
  if (unknown !== undefined)
    throw new Error(`${path} declares the unknown need "${unknown}". Add it to scripts/test-needs.mjs.`);
  return needs;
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
      const needs = readNeeds(readFileSync(join(root, path), 'utf8'), path);
      return {
        path,
        suite: suiteOf(folder, needs),
        needs: [...new Set([...(SUITE_NEEDS[folder] ?? []), ...needs])],
        tier: TIER_SUFFIX.exec(path)?.[1] ?? 'fast',
        isPortable: PORTABLE.some((portable) => path.startsWith(`test/${portable}/`)),
      };
    });
}

/**
 * Returns the files whose path contains `word`, with or without its tier. The install tests only run as a stage.
 * @param {string} word
 * @param {TestFile[]} files
 */
export function filesOfArea(word, files) {
  const hasWord = (path) => path.slice('test/'.length).includes(word.toLowerCase());
  const candidates = files.filter(({ suite }) => suite !== 'install');
  return candidates.filter(({ path }) => hasWord(path) || hasWord(path.replace(TIER_SUFFIX, '')));
}

/**
 * Returns the test folder names, which can be used to select an area.
 * @param {TestFile[]} files
 */
export function areaNames(files) {
  return [...new Set(filesOfArea('', files).flatMap(({ path }) => path.split('/').slice(1, -1)))].sort();
}
