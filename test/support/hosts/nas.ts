/** A restic repository on a NAS. Hosts write to it through restic's REST protocol, and the laptop has it as a folder. */
import { hash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { resticInitStandIn } from '../restic.ts';
import { startHolder } from './holder.ts';
import type { HostLab } from './host-lab.ts';

export const RESTIC_PASSWORD = 'made-up-password-of-the-repository-4Tz';
export const NAS_PASSWORD = 'made-up-password-of-the-nas-8Lw';
const SERVE = `rclone serve restic --quiet --config '' --cache-objects=false --addr "$1" --user backup --pass "$2" "$0" &
curl --silent --output /dev/null --retry 60 --retry-delay 1 --retry-connrefused "http://$1/" && echo listening && cat
kill $!`;

export interface Nas {
  /** `RESTIC_REPOSITORY` for a host. */
  url: string;
  /** Returns the digest of each file of the repository, keyed by path. */
  digests(): Record<string, string>;
  close(): Promise<void>;
}

export async function startNas(lab: HostLab, repository: string): Promise<Nas> {
  resticInitStandIn(repository, RESTIC_PASSWORD);
  const address = `${lab.address}:8000`;
  const server = await startHolder(['sh', '-c', SERVE, dirname(repository), address, NAS_PASSWORD]);
  return {
    url: `rest:http://backup:${NAS_PASSWORD}@${address}/${basename(repository)}/`,
    digests() {
      const files = readdirSync(repository, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
      const paths = files.map(({ parentPath, name }) => join(parentPath, name));
      return Object.fromEntries(paths.map((path) => [path, hash('sha256', readFileSync(path))]));
    },
    close: () => server.release(),
  };
}
