// Records the commit that `--version` prints. It is a file beside the bundle, so a commit does not require a rebuild.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BUILD, ROOT } from './places.mjs';

/** @param {string} root A checkout, or an unpacked source archive. */
export function describeSource(root) {
  // Git would otherwise describe an unrelated repository in a parent folder.
  if (!existsSync(join(root, '.git'))) {
    const archived = readFileSync(join(root, 'scripts', 'archived-commit.txt'), 'utf8').trim();
    return archived.startsWith('$') ? 'unknown' : `${archived}, from a source archive`;
  }
  const git = (...args) => spawnSync('git', ['--no-optional-locks', ...args], { cwd: root, encoding: 'utf8' });
  const commit = git('log', '-1', '--no-show-signature', '--format=%h (%cs)');
  const changes = git('status', '--porcelain', '--untracked-files=no');
  if (commit.status !== 0 || changes.status !== 0) return 'unknown';
  return `${commit.stdout.trim()}${changes.stdout === '' ? '' : ', with local changes'}`;
}

/** @param {string} [folder] An engine bundle that is up to date. */
export function recordBuild(folder = join(BUILD, 'engine')) {
  const file = join(folder, 'build.txt');
  const build = describeSource(ROOT);
  if (!existsSync(file) || readFileSync(file, 'utf8') !== build) writeFileSync(file, build);
}
