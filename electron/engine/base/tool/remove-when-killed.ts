/** A process that is killed cannot remove its folders. A shell that waits beside it does. */
import { spawn } from 'node:child_process';
import { ownedFolderMark } from './owned-folder.ts';

/** Its input ends without a line only when the owner is gone. The pause lets the owner's servers end. */
const WAIT_AND_REMOVE = 'read -r _ && exit; sleep 2; for parent; do rm -rf -- "$parent"/bs-*-"$0"-?????? || exit; done';

/** Without a shell, and after a power cut, the folders stay for the next start. @param parents are cleared in this order */
export async function removeWhenKilled<T>(parents: readonly string[], work: () => Promise<T>): Promise<T> {
  if (process.platform === 'win32') return work();
  const shell = spawn('/bin/sh', ['-c', WAIT_AND_REMOVE, ownedFolderMark(), ...parents], {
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
