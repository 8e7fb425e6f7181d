// Finds an Electron binary: the version in the lockfile or, if that cannot be downloaded, a fallback from conda-forge.
// The fallback is only for development and tests, and is never shipped.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withLock } from './lock.mjs';
import { findNode, hasPinnedNode } from './node.mjs';
import { CACHE, MODULES, ROOT, say } from './places.mjs';

const OWN = join(MODULES, 'electron');
const STAND_IN = join(CACHE, 'electron-41');
const UNREACHABLE = join(CACHE, 'electron-unreachable');
const REMEMBER_MS = 24 * 60 * 60 * 1000;
const REACH_MS = 4_000;
const DOWNLOAD_MS = 10 * 60 * 1000;
const RELEASES = 'https://github.com/electron/electron/releases';

/**
 * @typedef {{dist: string, executable: string, version: string, isStandIn: boolean}} Runtime
 * `dist` is the installation folder.
 */

/**
 * @param {string} dist
 * @param {string} name The executable name.
 * @returns {Runtime | null}
 */
function readRuntime(dist, name) {
  const executable = join(dist, name);
  if (!existsSync(executable)) return null;
  const version = readFileSync(join(dist, 'version'), 'utf8').trim().replace(/^v/, '');
  return { dist, executable, version, isStandIn: dist === STAND_IN };
}

function ownRuntime() {
  const note = join(OWN, 'path.txt');
  return existsSync(note) ? readRuntime(join(OWN, 'dist'), readFileSync(note, 'utf8')) : null;
}

function failedLately() {
  const note = statSync(UNREACHABLE, { throwIfNoEntry: false });
  return note !== undefined && Date.now() - note.mtimeMs < REMEMBER_MS;
}

async function isReachable() {
  try {
    const answer = await fetch(RELEASES, { method: 'HEAD', redirect: 'manual', signal: AbortSignal.timeout(REACH_MS) });
    return answer.status < 500;
  } catch {
    return false;
  }
}

async function fetchOwn() {
  if (failedLately()) return null;
  if (await isReachable()) {
    say('downloading Electron …');
    const { status } = spawnSync(findNode(), [join(OWN, 'install.js')], {
      cwd: ROOT,
      stdio: ['ignore', 2, 2],
      timeout: DOWNLOAD_MS,
    });
    if (status === 0) return ownRuntime();
  }
  mkdirSync(CACHE, { recursive: true });
  writeFileSync(UNREACHABLE, 'The Electron download failed. It is retried one day after this file was written.\n');
  return null;
}

/** @returns {Runtime} */
function fetchStandIn() {
  let why = `No fallback build is available for ${process.platform}-${process.arch}.`;
  if (hasPinnedNode && !existsSync(STAND_IN)) {
    say('downloading Electron 41 (97 MB) from conda-forge for development and tests …');
    const words = [join(ROOT, 'scripts', 'fetch-stand-in-electron.ts'), STAND_IN];
    const { stderr, error } = spawnSync(findNode(), words, { encoding: 'utf8', timeout: DOWNLOAD_MS });
    why = error?.message ?? stderr;
  }
  const runtime = readRuntime(STAND_IN, 'electron');
  if (runtime === null) throw new Error(`Failed to download Electron from GitHub or conda-forge. ${why}`);
  return runtime;
}

/**
 * Throws if no Electron runtime is available.
 * @returns {Promise<Runtime>}
 */
export async function ensureElectron() {
  return (
    ownRuntime() ??
    (await fetchOwn()) ??
    readRuntime(STAND_IN, 'electron') ??
    (await withLock('electron', fetchStandIn))
  );
}
