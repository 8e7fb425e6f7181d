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
  /** Programs with this marker are ended, on Linux. A step gives none: see `endingWhenKilled`. */
  marker?: string;
}

export async function removeWhenKilled<T>(leftovers: Leftovers, work: () => Promise<T>): Promise<T> {
  const cancel = scheduleRemovalOnKill(leftovers);
  try {
    return await work();
  } finally {
    cancel();
  }
}

/** Without a shell, and after a power cut, the folders stay for the next start. @returns a function that cancels the removal */
export function scheduleRemovalOnKill({ scratchDir, marker = '' }: Leftovers): () => void {
  if (process.platform === 'win32') return () => {};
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
  return () => void shell.stdin.end('\n');
}
