/** The Node builds for the platforms that are tested under emulation. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { npmCommand } from '../../scripts/install.mjs';
import { CACHE } from '../../scripts/places.mjs';

const VERSION = '26.15.0';
const SHA512 = {
  'linux-arm64': 'fWMiHwDIwgnhWAH0i+m5H005V231HOdlePzjJ5yvShRlfkC+7vqAv87FyfNPaCQ2bgOCPZFcHIZhwtbrZfK+gA==',
  'win-x64': 'XeXugBYBWhPL0sp1CVGZC69td/Lx6y+XFA2Z/YNA1WqFuTNSwS5097YkK0TavOG62xp4T4uZSg/2GS9nnVU2ZA==',
};

/** Downloads a build from the package registry on first use, and returns the path of its executable. */
export function fetchForeignNode(system: keyof typeof SHA512): string {
  const folder = join(CACHE, `node-${system}-${VERSION}`);
  const name = system === 'win-x64' ? 'node.exe' : 'node';
  if (existsSync(folder)) return join(folder, name);
  mkdirSync(CACHE, { recursive: true });
  const work = mkdtempSync(`${folder}.new-`);
  try {
    const [npm, words] = npmCommand(['pack', `node-${system}@${VERSION}`, '--pack-destination', work]);
    execFileSync(npm, words, { cwd: work, stdio: 'pipe', maxBuffer: 2 ** 26 });
    const archive = join(work, `node-${system}-${VERSION}.tgz`);
    if (createHash('sha512').update(readFileSync(archive)).digest('base64') !== SHA512[system])
      throw new Error(`${archive} does not have its pinned SHA-512`);
    execFileSync('tar', ['xzf', archive, `package/bin/${name}`], { cwd: work });
    renameSync(join(work, 'package', 'bin'), folder);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
  return join(folder, name);
}
