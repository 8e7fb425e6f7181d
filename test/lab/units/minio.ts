/**
 * Two MinIO servers and the mc client, from conda-forge: a replica with Object Lock, and the store that is restored
 * from it.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { findConda } from '../../../electron/engine/backups/servers/download-by-conda.ts';
import { fetchPackage } from '../../../electron/engine/backups/servers/fetch-package.ts';
import { splitPackageName, type PinnedPackage } from '../../../electron/engine/backups/servers/pinned-builds.ts';
import { putInPlace } from '../../../electron/engine/backups/servers/put-in-place.ts';
import { unpackPackage } from '../../../electron/engine/backups/servers/unpack-package.ts';
import { daemonRuns, labEnv, startDaemon, stopDaemon, until } from '../daemon.ts';
import { labPlace, unitFolder } from '../place.ts';
import { S3_KEY, S3_SECRET } from '../s3/client.ts';
import type { LabPlace, LabUnit } from '../unit.ts';

const PACKAGES: readonly PinnedPackage[] = [
  {
    path: 'linux-64/minio-server-2025.01.20.14.49.07-hbcca054_1.conda',
    size: 32_642_210,
    sha256: '64ec235861580506d91aea596e7459afe2587322567246a35b247318606db43b',
  },
  {
    path: 'linux-64/minio-client-2025.08.13.08.35.41-hfc2019e_0.conda',
    size: 20_955_794,
    sha256: '5dc8fdb7306c97d7243328350cc43b44a7f4e1c08b3d0bf22df18d3adb476c39',
  },
];
export const MINIO_PORTS = { replica: 17_691, store: 17_692 } as const;
type Server = keyof typeof MINIO_PORTS;
const SERVERS: readonly Server[] = ['replica', 'store'];
const SETTINGS = { MINIO_ROOT_USER: S3_KEY, MINIO_ROOT_PASSWORD: S3_SECRET, MINIO_BROWSER: 'off', MINIO_UPDATE: 'off' };

export const minioUrl = (server: Server): string => `http://127.0.0.1:${MINIO_PORTS[server]}`;
const keptIn = ({ cache }: LabPlace): string => join(cache, 'minio-2025');
const context = { env: process.env, signal: new AbortController().signal };

export const unit: LabUnit = {
  name: 'minio',
  what: 'MinIO: two servers, and the client mc',
  fidelity: 'real',
  needs: [],
  async missing() {
    if (process.arch !== 'x64') return `the packages with MinIO are for x64, this machine is ${process.arch}`;
    const isAvailable = existsSync(keptIn(labPlace())) || findConda('.', context) !== null;
    return isAvailable ? null : 'MinIO comes from conda-forge, and neither micromamba nor conda is installed';
  },
  async up(place) {
    if ((await unit.status(place)) !== null) return;
    if (!existsSync(keptIn(place))) await putInPlace(keptIn(place), download);
    const folder = unitFolder(place, unit.name);
    cpSync(keptIn(place), minioPrograms(place), { recursive: true });
    for (const name of ['.', 'mc']) chmodSync(join(minioPrograms(place), name), 0o755);
    for (const name of SERVERS) {
      const address = `--address=127.0.0.1:${MINIO_PORTS[name]}`;
      const argv = [join(minioPrograms(place), 'minio'), 'server', address, join(folder, name)];
      startDaemon({ folder, name, argv, env: { ...SETTINGS, HOME: folder } });
    }
    try {
      await until('MinIO answers', () => SERVERS.every((name) => mc(place, 'ls', name) === ''), 120_000);
    } catch (error) {
      await unit.down(place);
      throw error;
    }
  },
  async down(place) {
    for (const name of SERVERS) await stopDaemon(join(place.state, unit.name), name);
    rmSync(join(place.state, unit.name), { recursive: true, force: true });
  },
  async status(place) {
    const isUp = SERVERS.every((name) => daemonRuns(join(place.state, unit.name), name));
    return isUp ? { replica: minioUrl('replica'), store: minioUrl('store'), programs: minioPrograms(place) } : null;
  },
};

/** Returns the folder to add to a run's PATH. */
export function minioPrograms(place: LabPlace): string {
  return join(place.state, unit.name, 'bin');
}

/** Runs mc with the aliases `replica` and `store`, and returns its output. */
function mc(place: LabPlace, ...words: string[]): string {
  const aliases = SERVERS.map(
    (name) => [`MC_HOST_${name}`, minioUrl(name).replace('//', `//${S3_KEY}:${S3_SECRET}@`)] as const,
  );
  const env = { ...labEnv(), ...Object.fromEntries(aliases), HOME: join(place.state, unit.name) };
  return execFileSync(join(minioPrograms(place), 'mc'), ['--quiet', ...words], { env, stdio: 'pipe' }).toString();
}

async function download(into: string, work: string): Promise<void> {
  const conda = findConda(work, context);
  if (conda === null) throw new Error('neither micromamba nor conda is installed');
  const from = await conda.download(
    PACKAGES.map(splitPackageName).map(({ name, version, build }) => `${name}=${version}=${build}`),
  );
  const isWanted = (path: string): boolean => path.startsWith('bin/');
  for (const one of PACKAGES)
    await unpackPackage(await fetchPackage(from, one, context), { into: work, prefix: work, isWanted });
  renameSync(join(work, 'bin'), into);
}
