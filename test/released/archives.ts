/** Finds, packs and unpacks what the releases recorded. */
import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Lists the releases that recorded this file. */
export const releasesWith = (name: string): string[] =>
  globSync(`*/${name}`, { cwd: import.meta.dirname })
    .map((file) => dirname(file))
    .sort();

export const readRecorded = (release: string, name: string): unknown =>
  JSON.parse(readFileSync(join(import.meta.dirname, release, name), 'utf8'));

/** Writes `archive.tar.xz`. Unlike gzip, xz stores a font or an image layer once, however many files contain it. */
export function packHome(home: string, archive: string, excluded: readonly string[] = []): void {
  const exclusions = ['*.sqlite-shm', 'lock', ...excluded].map((pattern) => `--exclude=${pattern}`);
  // The default format drops milliseconds, and a kit would then take a key file for changed.
  execFileSync('tar', ['--format=posix', '-I', 'xz -9', '-cf', `${archive}.tar.xz`, ...exclusions, '-C', home, '.']);
}

/** Replaces `home` with the content of a release's archive. */
export function unpackHome(release: string, name: string, home: string): void {
  const [archive] = globSync(`${release}/${name}.tar.*`, { cwd: import.meta.dirname });
  if (archive === undefined) throw new Error(`Release ${release} has no archive ${name}.`);
  rmSync(home, { recursive: true, force: true });
  mkdirSync(home);
  execFileSync('tar', ['-xf', join(import.meta.dirname, archive), '-C', home]);
}
