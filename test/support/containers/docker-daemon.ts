/**
 * Runs Debian's Docker inside a test laptop's namespaces. The package is only extracted, because installing it would
 * start a system-wide daemon.
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect } from 'vitest';
import { withPrivateSettings } from '../hosts/private-settings.ts';
import type { PodmanLaptop } from './podman-laptop.ts';

const UNPACK = `apt-get download -qq docker.io containerd rootlesskit
for file in *.deb; do dpkg-deb --extract "$file" docker; done`;

export interface DockerDaemon {
  docker(...args: string[]): string;
  stop(): Promise<void>;
}

/**
 * While the daemon runs, the laptop has the Docker programs on its PATH and DOCKER_HOST set. It runs rootless for any
 * account except root.
 */
export async function startDocker(laptop: PodmanLaptop, uid: number): Promise<DockerDaemon> {
  const { folder, env } = laptop;
  execFileSync('sh', ['-ec', UNPACK], { cwd: folder, stdio: 'pipe' });
  const path = env['PATH'] ?? '';
  const runtime = uid === 0 ? '/run' : `/run/user/${uid}`;
  const host = `unix://${join(folder, 'docker.sock')}`;
  Object.assign(env, { PATH: `${folder}/docker/usr/bin:${folder}/docker/usr/sbin:${path}`, DOCKER_HOST: host });
  const settings = {
    hosts: [host],
    'data-root': join(folder, 'docker-data'),
    'deprecated-key-path': join(folder, 'docker-key.json'),
    'storage-driver': 'vfs',
    bridge: 'none',
    iptables: false,
    'ip-forward': false,
  };
  const dockerd = ['dockerd', `--config-file=${laptop.write('daemon.json', JSON.stringify(settings))}`];
  const rootless = ['rootlesskit', '--copy-up=/etc', '--copy-up=/run', ...dockerd];
  const argv = uid === 0 ? withPrivateSettings(join(folder, 'settings'), dockerd) : rootless;
  const daemon = laptop.spawn('env', `XDG_RUNTIME_DIR=${runtime}`, ...argv);
  const ended = once(daemon, 'exit');
  const docker = (...args: string[]): string => {
    const [program = '', ...words] = laptop.enter(['docker', `--host=${host}`, ...args]);
    return execFileSync(program, words, { env, encoding: 'utf8', stdio: 'pipe' });
  };
  await expect.poll(() => daemon.exitCode ?? docker('info'), { interval: 500 }).toBeDefined();
  expect(daemon.exitCode, 'the exit status of dockerd').toBeNull();
  return {
    docker,
    async stop() {
      env['PATH'] = path;
      delete env['DOCKER_HOST'];
      daemon.kill();
      await ended;
    },
  };
}
