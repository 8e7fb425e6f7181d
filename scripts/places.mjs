// Paths within a checkout. This is plain JavaScript, because it runs on the host's Node before anything is installed.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('..', import.meta.url));
export const CACHE = join(ROOT, '.cache');
export const BUILD = join(ROOT, 'build');
export const MODULES = join(ROOT, 'node_modules');
/** The built CLI, used by `npm run blackstart` and the terminal demo. */
export const CLI = join(BUILD, 'engine', 'blackstart.mjs');

/**
 * Writes progress and errors to stderr, because stdout is reserved for the requested command.
 * @param {string} text
 */
export function say(text) {
  process.stderr.write(`blackstart: ${text}\n`);
}

/**
 * Exits with a message instead of a stack trace, for problems with the environment rather than bugs.
 * @param {string} text
 * @returns {never}
 */
export function stop(text) {
  say(text);
  process.exit(1);
}
