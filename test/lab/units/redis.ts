/** A real Redis server on loopback, with a password and on-disk persistence. */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { giveToLab } from '../lab-account.ts';
import { daemonRuns, labEnv, startDaemon, stopDaemon, until } from '../daemon.ts';
import { ensurePackages, packagesMissing } from '../packages.ts';
import { unitFolder } from '../place.ts';
import type { LabPlace, LabUnit } from '../unit.ts';

// Debian's redis-server package would start a system service. Its binary is the one in redis-tools under another name.
const PACKAGES = ['redis-tools'];
export const REDIS_PORT = 15_379;

export const unit: LabUnit = {
  name: 'redis',
  fidelity: 'real',
  needs: [],
  what: 'Redis with a password and snapshots on disk',
  async missing() {
    return packagesMissing(PACKAGES);
  },
  async up(place) {
    ensurePackages(PACKAGES);
    const folder = unitFolder(place, 'redis');
    const password = randomBytes(12).toString('hex');
    writeFileSync(join(folder, 'password'), `${password}\n`, { mode: 0o600 });
    writeFileSync(
      join(folder, 'redis.conf'),
      `bind 127.0.0.1\nport ${REDIS_PORT}\ndir ${folder}\nrequirepass ${password}\nsave 60 1\n`,
      { mode: 0o600 },
    );
    giveToLab(folder);
    startDaemon({
      folder,
      name: 'redis',
      account: 'lab',
      argv: ['bash', '-c', 'exec -a redis-server /usr/bin/redis-check-rdb redis.conf'],
    });
    try {
      await until('Redis answers', () => ask(place, 'PING') === 'PONG', 15_000);
    } catch (error) {
      await unit.down(place);
      throw error;
    }
  },
  async down(place) {
    const folder = join(place.state, 'redis');
    await stopDaemon(folder, 'redis');
    rmSync(folder, { recursive: true, force: true });
  },
  async status(place) {
    const folder = join(place.state, 'redis');
    return daemonRuns(folder, 'redis')
      ? { address: `127.0.0.1:${REDIS_PORT}`, 'password in': join(folder, 'password') }
      : null;
  },
};

/** Passes the password in the environment, because any user can read a command line. */
export function ask(place: LabPlace, ...command: string[]): string {
  const password = readFileSync(join(place.state, 'redis', 'password'), 'utf8').trim();
  return execFileSync('redis-cli', ['-p', String(REDIS_PORT), ...command], {
    env: { ...labEnv(), REDISCLI_AUTH: password },
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
  }).trim();
}
