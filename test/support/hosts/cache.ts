/** Roots, programs and images are built once. All checkouts and test files on a machine share them. */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, statSync, writeSync } from 'node:fs';
import { basename, join } from 'node:path';
import { runProgram } from './shell.ts';

/** The temporary folder will not do, because it may be a tmpfs or specific to one test run. */
export const HOSTS_FOLDER = process.env['BLACKSTART_TEST_HOSTS'] ?? '/var/tmp/blackstart-hosts';

/** Prints the seconds that the build took, or nothing if it was done before. */
const BUILD_ONCE = `[ ! -e "$0.done" ] || exit 0
rm -rf --one-file-system "$0"; mkdir "$0"; cd "$0"
start=$(date +%s); unshare --mount "$@" >&2; touch "$0.done"; echo $(($(date +%s) - start))`;

export const supportFile = (...names: string[]): string => join(import.meta.dirname, ...names);

/** Returns the contents of a file, or of all files in a folder. */
export function contentsOf(path: string): string {
  if (!statSync(path).isDirectory()) return readFileSync(path, 'utf8');
  const names = readdirSync(path).sort();
  return names.map((name) => `${name}\n${contentsOf(join(path, name))}`).join('\n');
}

function cacheFolder(name: string, inputs: readonly string[]): string {
  return join(HOSTS_FOLDER, `${name}-${createHash('sha256').update(inputs.join('\0')).digest('hex').slice(0, 10)}`);
}

/**
 * Runs `argv` in an empty folder and its own mount namespace, unless that was done before with the same inputs.
 * @returns the folder
 */
export async function buildOnce(name: string, inputs: readonly string[], argv: readonly string[]): Promise<string> {
  const folder = cacheFolder(name, inputs);
  mkdirSync(HOSTS_FOLDER, { recursive: true, mode: 0o700 });
  const seconds = await runProgram(['flock', `${folder}.lock`, 'sh', '-ec', BUILD_ONCE, folder, ...argv]);
  // Tests capture `process.stderr` while a command runs.
  if (seconds !== '') writeSync(2, `blackstart: built ${basename(folder)} in ${seconds.trim()} s\n`);
  return folder;
}
