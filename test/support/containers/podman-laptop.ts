/**
 * An account with a real Podman, running in the test's own namespaces. It has its own settings, images, /run and
 * subordinate IDs, and no network except loopback. Requires root.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, readdirSync, readlinkSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { namesInFolder } from '../../../electron/engine/base/files/file-access.ts';
import { attempt } from '../../../electron/engine/base/platform/attempt.ts';
import { livingProcesses } from '../../../electron/engine/base/tool/process-table.ts';
import { ensureSystemPackages } from '../../../scripts/system-packages.mjs';
import { blackstart } from '../../integration/command-line.ts';
import { commandFolder, type CommandFolder } from '../command-folder.ts';
import { importArguments, type ServerImage } from './server-images.ts';

/** Podman uses this registry instead of docker.io. */
export const OWN_REGISTRY = '127.0.0.1:5000';
export const ORDINARY_UID = 4711;
const OVERLAY_FILE_SYSTEM = 0x794c7630;

const SETUP = `
mkdir -p etc store t /var/lib/containers
chmod 1777 t
cp /etc/containers/policy.json *.conf etc
{ cat /etc/passwd; echo "tester:x:${ORDINARY_UID}:${ORDINARY_UID}::$PWD:/bin/sh"; } > passwd
echo tester:200000:65536 | tee subuid > subgid
{ cat /etc/group; echo tester:x:${ORDINARY_UID}:; } > group
for file in passwd group subuid subgid; do mount --bind $file /etc/$file; done
mount --bind etc /etc/containers
mount --bind store /var/lib/containers
for folder in /run /dev/shm; do mount -t tmpfs tmpfs $folder; done
install -d -m 700 -o ${ORDINARY_UID} -g ${ORDINARY_UID} /run/user/${ORDINARY_UID}
mount --make-rshared /
ip link set lo up
echo ready
exec cat`;

export interface PodmanLaptop extends CommandFolder {
  /** Environment for every process started on this laptop. Tests may modify it. */
  env: Record<string, string>;
  /** Wraps an argv so that it runs as the account. */
  enter(argv: readonly string[]): string[];
  /** Spawns a process that is killed when the laptop is removed, if it is still running. */
  spawn(...argv: string[]): ChildProcess;
  podman(...args: string[]): string;
  importImage(image: ServerImage, name: string): void;
  /** Returns leftover containers, volumes and temporary folders. */
  leftovers(): string[];
}

export async function startPodmanLaptop(uid: number): Promise<PodmanLaptop> {
  ensureSystemPackages([
    'podman',
    'runc',
    'uidmap',
    'busybox',
    'iproute2',
    'postgresql',
    'mariadb-server',
    'mariadb-backup',
  ]);
  const cli = commandFolder();
  const { folder } = cli;
  chmodSync(folder, 0o755);
  chownSync(folder, uid, uid);
  cli.write(
    'containers.conf',
    '[containers]\ndefault_ulimits = []\n[engine]\nruntime = "runc"\ncgroup_manager = "cgroupfs"\nevents_logger = "file"\n',
  );
  cli.write('registries.conf', `[[registry]]\nprefix = "docker.io"\nlocation = "${OWN_REGISTRY}"\ninsecure = true\n`);
  // overlay cannot be stacked on another overlay, so fall back to vfs, which copies the entire image for each
  // container.
  const driver = statfsSync(folder).type === OVERLAY_FILE_SYSTEM ? 'vfs' : 'overlay';
  cli.write(
    'storage.conf',
    `[storage]\ndriver = "${driver}"\nrunroot = "/run/containers"\ngraphroot = "/var/lib/containers/storage"\n`,
  );
  const holder = spawn('unshare', ['--mount', '--net', 'sh', '-ec', SETUP], {
    cwd: folder,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  await Promise.race([once(holder.stdout, 'data'), once(holder, 'exit')]);
  if (holder.exitCode !== null) throw new Error('The namespaces for Podman could not be made.');
  const network = readlinkSync(`/proc/${holder.pid}/ns/net`);
  const env = { PATH: process.env['PATH'] ?? '', HOME: folder, TMPDIR: join(folder, 't') };
  const inside = [`--target=${holder.pid}`, '--mount', '--net', '--wd', `--setuid=${uid}`, `--setgid=${uid}`];
  const enter = (argv: readonly string[]): string[] => ['nsenter', ...inside, ...argv];
  const podman = (...args: string[]): string =>
    execFileSync('nsenter', [...inside, 'podman', ...args], {
      env,
      encoding: 'utf8',
      stdio: 'pipe',
      maxBuffer: 2 ** 28,
    });
  const run: CommandFolder['run'] = (...argv) =>
    blackstart([...argv, '--data-dir', cli.data], { env, cwd: folder, as: enter });
  return {
    ...cli,
    env,
    enter,
    podman,
    run,
    start: run,
    spawn: (...argv) => spawn('nsenter', [...inside, ...argv], { env, stdio: 'ignore' }),
    importImage: (image, name) => void podman('import', '--quiet', ...importArguments(image), name),
    leftovers: () => [
      ...(podman('ps', '--all', '--quiet') + podman('volume', 'ls', '--quiet')).split('\n').filter(Boolean),
      ...[...readdirSync(env.TMPDIR), ...namesInFolder(join(cli.data, 'scratch'))].filter((name) =>
        name.startsWith('bs-'),
      ),
    ],
    remove() {
      attempt(() => podman('rm', '--all', '--force', '--time=0'));
      // Rootless Podman leaves a pause process running. This network namespace only contains processes that were
      // started here.
      for (const { pid } of livingProcesses())
        attempt(() => readlinkSync(`/proc/${pid}/ns/net`) === network && process.kill(pid, 'SIGKILL'));
      cli.remove();
    },
  };
}

/** Runs `sql` in a PostgreSQL server from the image, and returns the output of its pg_dump with these options. */
export function dumpInImage(laptop: PodmanLaptop, image: string, sql: string, options = ''): Buffer {
  const preload = sql.includes('timescaledb') ? '-c shared_preload_libraries=timescaledb' : '';
  const script = `export LANG=C PGDATA=/tmp/data PGHOST=/tmp PGUSER=postgres
    { initdb --no-sync -E UTF8 -U postgres; pg_ctl start -l /tmp/log -o '-F -k /tmp ${preload}'; psql -v ON_ERROR_STOP=1 -c "$0"; } >&2
    pg_dump ${options} -f /tmp/dump; base64 /tmp/dump`;
  return Buffer.from(
    laptop.podman('run', '--rm', '--network=none', '--user=999', '--entrypoint=sh', image, '-ec', script, sql),
    'base64',
  );
}
