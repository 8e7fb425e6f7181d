// Rebuilds out-of-date bundles. Each bundle has its own target and stamp, so the CLI never waits for the renderer
// build.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withLock } from './lock.mjs';
import { findNode } from './node.mjs';
import { BUILD, MODULES, ROOT, say, stop } from './places.mjs';
import { recordBuild } from './record-build.mjs';

/** Inputs of each bundle. Folders are scanned recursively, and missing files are allowed. */
const TARGETS = {
  engine: {
    config: 'vite.engine.config.ts',
    modes: ['production'],
    sources: [
      'electron/contract',
      'electron/verifier',
      'electron/engine',
      'electron/cli',
      'renderer/src/theme',
      'runbooks',
    ],
  },
  shell: {
    config: 'vite.shell.config.ts',
    modes: ['main', 'preload', 'participants-preload'],
    sources: ['electron/contract', 'electron/engine/base/platform', 'electron/shell'],
  },
  renderer: {
    config: 'vite.page.config.ts',
    modes: ['index', 'participants'],
    sources: ['electron/contract', 'renderer', 'assets', 'docs/troubleshooting.md'],
  },
};
/** A build normally takes seconds, or about a minute on a busy machine. */
const BUILD_MS = 10 * 60 * 1000;
const EVERY_TARGET = ['package-lock.json', 'package.json', 'scripts', 'electron/tsconfig.base.json'];
/** @typedef {keyof typeof TARGETS} Target */
/** @type {Target[]} */
export const ALL = Object.keys(TARGETS);

function* filesUnder(path) {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return;
  if (!stat.isDirectory()) yield [path, stat];
  else for (const name of readdirSync(path).sort()) yield* filesUnder(join(path, name));
}

function* filesOf({ sources }) {
  for (const source of [...EVERY_TARGET, ...sources]) yield* filesUnder(join(ROOT, source));
}

/**
 * Fingerprints the sources by name, size and mtime, which takes milliseconds and is much faster than hashing their
 * contents.
 */
function stateOf(target, isShipping) {
  const hash = createHash('sha256').update(
    `${isShipping}\0${process.platform}\0${process.env.BLACKSTART_RELEASE_VKEY ?? ''}\0`,
  );
  for (const [path, stat] of filesOf(TARGETS[target])) hash.update(`${path}\0${stat.size}\0${stat.mtimeMs}\0`);
  return hash.digest('hex');
}

function outputOf(target, out) {
  return join(out, target);
}

function isFresh(target, { out, isShipping }) {
  const stamp = join(outputOf(target, out), '.stamp');
  return existsSync(stamp) && readFileSync(stamp, 'utf8') === stateOf(target, isShipping);
}

function buildTarget(target, { out, isShipping }) {
  const state = stateOf(target, isShipping);
  const final = outputOf(target, out);
  // Use a unique name, because the bundler of a killed build may still be writing.
  for (const name of readdirSync(out))
    if (name.startsWith(`${target}.new`)) rmSync(join(out, name), { recursive: true, force: true, maxRetries: 3 });
  const fresh = `${final}.new-${process.pid}`;
  say(`building ${target} …`);
  const { config, modes } = TARGETS[target];
  for (const mode of modes) {
    const options = ['--config', join('scripts', config), '--mode', mode, '--outDir', fresh, '--logLevel', 'warn'];
    const words = [join(MODULES, 'vite', 'bin', 'vite.js'), 'build', '--configLoader', 'native', ...options];
    const env = { ...process.env, NODE_ENV: 'production', BLACKSTART_SHIPPING: String(isShipping) };
    const { status, error } = spawnSync(findNode(), words, {
      cwd: ROOT,
      stdio: ['ignore', 2, 2],
      env,
      timeout: BUILD_MS,
      killSignal: 'SIGKILL',
    });
    if (status !== 0)
      stop(`failed to build ${target}${error === undefined ? '; see the output above' : ` (${error.message})`}`);
  }
  if (target === 'engine') recordBuild(fresh);
  writeFileSync(join(fresh, '.stamp'), state);
  // Keep the old bundle intact until the new one is complete. A running command keeps its open files.
  rmSync(`${final}.old`, { recursive: true, force: true });
  if (existsSync(final)) renameSync(final, `${final}.old`);
  renameSync(fresh, final);
  rmSync(`${final}.old`, { recursive: true, force: true });
  if (target === 'engine') rmSync(join(out, 'compiled'), { recursive: true, force: true }); // Node's compile cache for the old bundle.
}

/**
 * Returns true if the bundle in `build/` is up to date.
 * @param {Target} target
 */
export function isBuilt(target) {
  return isFresh(target, { out: BUILD, isShipping: false });
}

/**
 * @param {Target[]} targets
 * @param {{out?: string, isShipping?: boolean}} [options] `isShipping` selects the shell's features at build time.
 */
export async function ensureBuilt(targets, { out = BUILD, isShipping = false } = {}) {
  const place = { out, isShipping };
  if (targets.every((target) => isFresh(target, place))) return;
  mkdirSync(out, { recursive: true });
  await withLock('build', () => {
    for (const target of targets) if (!isFresh(target, place)) buildTarget(target, place);
  });
}
