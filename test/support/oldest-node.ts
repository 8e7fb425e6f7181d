/**
 * The oldest Node version that the README lists as supported. It is not a dependency, which keeps it out of
 * installations and `node_modules/.bin`.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { npmCommand } from '../../scripts/install.mjs';
import { CACHE } from '../../scripts/places.mjs';

export const OLDEST_NODE = '22.15.0';
const SHA512 = {
  'linux-x64': 'zOr1BZnxwcJUsIxIQK/MdRKMUAUg6s5YmVhq+nMFeipbE9mEnIND39y3XC0ZHg3IgY4gAXYVAk5mbJMSxKob3A==',
  'linux-arm64': 'QpXg3oWj0L2iVtOsyZzlDXE6jTuMUL3KFUu4i7Kw+Sl+9aU9TqaKkwJ/2/o/0uOG7Vn/LpHvxtIsjMjk7uhZhg==',
  'win-x64': 'bDdKB40D0hqsCHl5/1FrJDdLH96dC0DUwOQ3UtGvdLcfm1wkayD4EOY47XnYCrIQHoLg1mGX897CEmV1TC0NiA==',
};

/** Downloads that version from the package registry on first use, and returns the path of its executable. */
export function fetchOldestNode(system: keyof typeof SHA512 = 'linux-x64'): string {
  const folder = join(CACHE, `node-${system}-${OLDEST_NODE}`);
  const name = system === 'win-x64' ? 'node.exe' : 'node';
  if (existsSync(folder)) return join(folder, name);
  mkdirSync(CACHE, { recursive: true });
  const work = mkdtempSync(`${folder}.new-`);
  try {
    const [npm, words] = npmCommand(['pack', `node-${system}@${OLDEST_NODE}`, '--pack-destination', work]);
    execFileSync(npm, words, { cwd: work, stdio: 'pipe', maxBuffer: 2 ** 26 });
    const archive = join(work, `node-${system}-${OLDEST_NODE}.tgz`);
    if (createHash('sha512').update(readFileSync(archive)).digest('base64') !== SHA512[system])
      throw new Error(`${archive} does not have its pinned SHA-512`);
    execFileSync('tar', ['xzf', archive, `package/bin/${name}`], { cwd: work });
    renameSync(join(work, 'package', 'bin'), folder);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
  return join(folder, name);
}
