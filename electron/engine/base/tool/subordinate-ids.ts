/** The files of a rehearsal's throwaway host belong to subordinate ids, so deleting them takes a user namespace. */
import { shellText } from '../../../contract/quoting.ts';
import { scriptFile } from '../shell/script-file.ts';
import { orphanedFolders } from './owned-folder.ts';
import { runBlocking } from './run-blocking.ts';

/** It does not start with `bs-`, because the watchdog for temporary folders cannot remove these. */
export const HOST_FOLDER = 'host';

export const ID_FUNCTIONS = scriptFile(new URL('./id-functions.sh', import.meta.url));
const WIPE_HOST = scriptFile(new URL('./wipe-host.sh', import.meta.url));

/** Deletes the folder `$1` of a host that has stopped, in a user namespace if necessary. */
export const REMOVE_HOST = `${ID_FUNCTIONS}
wipe=${shellText(WIPE_HOST)}
sh -c "$wipe" "$1" 2>/dev/null || as_owner sh -c "$wipe" "$1"`;

/** Removes the hosts that a power failure has left on disk. */
export function removeLeftoverHosts(scratchDir: string): void {
  for (const folder of orphanedFolders(scratchDir, HOST_FOLDER))
    runBlocking(['/bin/sh', '-c', REMOVE_HOST, 'sh', folder], {
      cwd: '/',
      env: { PATH: '/usr/bin:/bin' },
      timeoutMs: 600_000,
    });
}
