/** The programs that the templates use. Each rehearsal starts its own servers. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { labEnv } from '../daemon.ts';
import { ensurePackages, packagesMissing } from '../packages.ts';
import { unitFolder } from '../place.ts';
import type { LabUnit } from '../unit.ts';

const PACKAGES = [
  'postgresql',
  'mariadb-server-core',
  'mariadb-client',
  'redis-tools',
  'etcd-client',
  'sqlite3',
  'php-cli',
  'php-mysql',
  'docker-compose',
  'curl',
];
/** These packages are only extracted, because installing them would start a service. */
const UNPACKED = ['wordpress', 'wordpress-theme-twentytwentythree', 'etcd-server'];
const DOCKER = `#!/bin/sh
# A stand-in: it passes on the one command that needs no engine.
[ "$1 $3" = "compose config" ] || exit 64
shift
exec docker-compose "$@"
`;

export const unit: LabUnit = {
  name: 'starter-programs',
  what: 'WordPress, etcd, Redis and Compose, the programs',
  fidelity: 'real',
  needs: [],
  missing: async () => packagesMissing(PACKAGES),
  async up(place) {
    if ((await unit.status(place)) !== null) return;
    ensurePackages(PACKAGES);
    const cwd = unitFolder(place, unit.name);
    execFileSync('apt-get', ['download', ...UNPACKED], { cwd, env: labEnv(), stdio: 'pipe' });
    for (const file of readdirSync(cwd).filter((name) => name.endsWith('.deb')))
      execFileSync('dpkg-deb', ['--extract', file, '.'], { cwd });
    symlinkSync('/usr/bin/redis-check-rdb', join(cwd, 'usr/bin/redis-server')); // Same symlink as in Debian's redis-server.
    writeFileSync(join(cwd, 'usr/bin/docker'), DOCKER, { mode: 0o755 });
  },
  async down(place) {
    rmSync(join(place.state, unit.name), { recursive: true, force: true });
  },
  async status(place) {
    const programs = join(place.state, unit.name, 'usr/bin');
    return existsSync(join(programs, 'docker')) ? { programs } : null;
  },
};
