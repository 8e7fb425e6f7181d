/**
 * Provides n8n from its official npm package. Install scripts are disabled, and its SQLite module is built against
 * Debian's library.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { labEnv } from '../daemon.ts';
import { ensurePackages, packagesMissing } from '../packages.ts';
import { unitFolder } from '../place.ts';
import type { LabUnit } from '../unit.ts';

const PACKAGES = ['libsqlite3-dev', 'g++', 'make', 'python3'];
const VERSION = '2.39.10';

export const unit: LabUnit = {
  name: 'n8n',
  what: `n8n ${VERSION}, the program`,
  fidelity: 'real',
  needs: [],
  missing: async () => packagesMissing(PACKAGES),
  async up(place) {
    if ((await unit.status(place)) !== null) return;
    ensurePackages(PACKAGES);
    const kept = join(place.cache, `n8n-${VERSION}`);
    install(kept);
    // The lab's account cannot read the cache.
    const folder = unitFolder(place, unit.name);
    execFileSync('cp', [
      statSync(kept).dev === statSync(folder).dev ? '-al' : '-a',
      join(kept, 'node_modules'),
      folder,
    ]);
    mkdirSync(join(folder, 'bin'));
    const script = `#!/bin/sh\nexec ${process.execPath} ${join(folder, 'node_modules/n8n/bin/n8n')} "$@"\n`;
    writeFileSync(join(folder, 'bin/n8n'), script, { mode: 0o755 });
  },
  async down(place) {
    rmSync(join(place.state, unit.name), { recursive: true, force: true });
  },
  async status(place) {
    const program = join(place.state, unit.name, 'bin/n8n');
    return existsSync(program) ? { program } : null;
  },
};

function install(folder: string): void {
  const bin = dirname(process.execPath);
  const env = { ...labEnv(), PATH: `${bin}:${labEnv()['PATH'] ?? ''}` };
  mkdirSync(folder, { recursive: true });
  const options = [
    '--prefix=.',
    '--ignore-scripts',
    '--no-audit',
    '--no-fund',
    '--legacy-peer-deps',
    '--loglevel=error',
  ];
  // npm would treat a package that an interrupted install only partly extracted as complete.
  const installed = join(folder, 'installed');
  if (!existsSync(installed)) {
    rmSync(join(folder, 'node_modules'), { recursive: true, force: true });
    execFileSync('npm', ['install', ...options, `n8n@${VERSION}`], { cwd: folder, env, stdio: 'pipe' });
    writeFileSync(installed, '');
  }
  const cwd = join(folder, 'node_modules/sqlite3');
  if (!existsSync(join(cwd, 'build/Release/node_sqlite3.node')))
    execFileSync(
      join(folder, 'node_modules/.bin/node-gyp'),
      ['rebuild', `--nodedir=${dirname(bin)}`, '--sqlite=/usr'],
      { cwd, env, stdio: 'pipe' },
    );
}
