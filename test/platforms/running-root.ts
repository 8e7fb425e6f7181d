/**
 * A clean root that can run daemons. It has its own processes, mounts, cgroup and loopback interface, and no other
 * network.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import type { CleanRoot } from '../install/clean-root.ts';

const START = `echo $$ >"$0/cgroup.procs" &&
  exec unshare --pid --fork --kill-child --net --mount --ipc --cgroup sh -ec "$2" "$1"`;
/** PID 1. When the test closes its stdin, it exits and takes all other processes with it. */
const INIT = `cd "$0"; ip link set lo up; mount -t proc proc proc; mount -t tmpfs none dev/shm
  mkdir -p sys/fs/cgroup; mount -t cgroup2 none sys/fs/cgroup; exec chroot . sh -c 'echo started; cat; true'`;

export interface RunningRoot {
  /** Runs a shell command in the home folder and returns its output. Throws if it fails. */
  must(line: string, account?: 'kim' | 'root'): string;
  stop(): Promise<void>;
}

function createControlGroup(): string {
  const mounted = /^\S+ (\S+) cgroup2 /mu.exec(readFileSync('/proc/mounts', 'utf8'))?.[1];
  const own = /^0::(.*)$/mu.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
  if (mounted === undefined || own === undefined) throw new Error('systemd needs control groups of version 2');
  return mkdtempSync(join(mounted, own, 'blackstart-test-'));
}

function removeControlGroup(folder: string): void {
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) removeControlGroup(join(folder, entry.name));
  rmdirSync(folder);
}

export async function startRoot(root: CleanRoot): Promise<RunningRoot> {
  const group = createControlGroup();
  const holder = spawn('sh', ['-c', START, group, root.path('/'), INIT], { stdio: ['pipe', 'pipe', 'inherit'] });
  const ended = once(holder, 'exit').then(() => removeControlGroup(group));
  await Promise.race([once(holder.stdout, 'data'), ended]);
  const init = readFileSync(`/proc/${holder.pid ?? 0}/task/${holder.pid ?? 0}/children`, 'utf8').trim();
  return {
    must(line, account = 'kim') {
      const home = account === 'root' ? '/root' : '/home/kim';
      const argv = [
        'nsenter',
        `--target=${init}`,
        '--pid',
        '--net',
        '--mount',
        '--ipc',
        '--cgroup',
        '--root',
        'setpriv',
        `--reuid=${account}`,
        `--regid=${account}`,
        '--clear-groups',
        'env',
        '-i',
        '-C',
        home,
        `HOME=${home}`,
        'PATH=/usr/local/bin:/usr/bin:/usr/sbin',
        'XDG_RUNTIME_DIR=/run/user/1000',
        'sh',
        '-ec',
        line,
      ];
      const { status, stdout, stderr } = spawnSync(
        'sh',
        ['-c', 'echo $$ >"$0/cgroup.procs" && exec "$@"', group, ...argv],
        { encoding: 'utf8', timeout: 300_000 },
      );
      if (status !== 0) throw new Error(`${line} ended with ${status}:\n${stdout}${stderr}`);
      return stdout;
    },
    async stop() {
      holder.stdin.end();
      await ended;
    },
  };
}
