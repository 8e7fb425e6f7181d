/** A process that is killed cannot end its programs or remove its folders. A shell that waits beside it does. */
import { spawn } from 'node:child_process';
import { tmpdir } from 'node:os';
import { ownedFolderMark } from './owned-folder.ts';
import { MARKER_NAME } from './processes-without-proc.ts';

/** Its input ends without a line only when the owner is gone. The pause lets the owner's servers end. */
const WAIT_AND_REMOVE = `read -r _ && exit
[ -z "$1" ] || kill $(grep -lzxF -- "${MARKER_NAME}=$1" /proc/[0-9]*/environ | cut -d / -f 3)
shift
sleep 2
for parent; do rm -rf -- "$parent"/bs-*-"$0"-?????? || exit; done`;

interface Leftovers {
  scratchDir: string;
  /** Programs with this marker are ended, on Linux. Those of a run's step must go on, so a step gives none. */
  marker?: string;
}

/** Without a shell, and after a power cut, the folders stay for the next start. */
export async function removeWhenKilled<T>({ scratchDir, marker = '' }: Leftovers, work: () => Promise<T>): Promise<T> {
  if (process.platform === 'win32') return work();
  // The scratch folder is last, because what is left in it tells the next start to look in the others.
  const parents = ['/dev/shm', '/tmp', tmpdir(), scratchDir];
  const shell = spawn('/bin/sh', ['-c', WAIT_AND_REMOVE, ownedFolderMark(), marker, ...parents], {
    detached: true,
    cwd: '/',
    env: { PATH: '/usr/bin:/bin' },
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  shell.on('error', () => {});
  shell.stdin.on('error', () => {});
  try {
    return await work();
  } finally {
    shell.stdin.end('\n');
  }
}
