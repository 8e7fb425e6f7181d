/** An empty Docker daemon that shares the test's files, as the laptop's own engine does. It has no network, and needs root. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startHolder } from '../hosts/holder.ts';
import { withPrivateSettings } from '../hosts/private-settings.ts';

export interface LaptopEngine {
  /** A folder for the PATH that has only the client. */
  bin: string;
  env: { DOCKER_HOST: string };
  docker(...args: string[]): string;
  /** Returns the ids of all containers, images and volumes. */
  contents(): string;
  stop(): Promise<void>;
}

export async function startLaptopEngine(): Promise<LaptopEngine> {
  const folder = mkdtempSync(join(tmpdir(), 'engine-'));
  const bin = join(folder, 'bin');
  mkdirSync(bin);
  symlinkSync('/usr/bin/docker', join(bin, 'docker'));
  const script = ['sh', join(import.meta.dirname, 'laptop-engine.sh'), folder];
  const namespaces = ['unshare', '--net', '--pid', '--fork', '--mount-proc'];
  const holder = await startHolder([...namespaces, ...withPrivateSettings(join(folder, 'settings'), script)]);
  const env = { DOCKER_HOST: `unix://${join(folder, 'docker.sock')}` };
  const docker = (...args: string[]): string =>
    execFileSync(join(bin, 'docker'), args, { env, encoding: 'utf8', stdio: 'pipe' }).trim();
  return {
    bin,
    env,
    docker,
    contents: () => docker('ps', '-aq') + docker('images', '-aq') + docker('volume', 'ls', '-q'),
    async stop() {
      await holder.release();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
