/** The files of a rehearsal's throwaway host belong to subordinate ids, so deleting them takes a user namespace. */
import { orphanedFolders } from './owned-folder.ts';
import { runBlocking } from './run-blocking.ts';

/** It does not start with `bs-`, because the watchdog for temporary folders cannot remove these. */
export const HOST_FOLDER = 'host';

/**
 * `fail TEXT` reports what is missing. HERE stands for the name of the machine.
 * `with_map MAPPER COMMAND…` replaces the shell with a command in a new user namespace, whose id map the function MAPPER
 * writes.
 * `as_owner COMMAND…` replaces the shell with a command that owns all of the host's ids, in a private mount namespace.
 */
export const ID_FUNCTIONS = String.raw`
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin
fail() { printf 'needs %s\n' "$*" >&2; exit 1; }
has() { command -v "$1" >/dev/null; }
first_id() { awk -F: -v name="$(id -un)" -v id="$(id -u)" '($1 == name || $1 == id) && $3 >= 65536 { print $2; exit }' "$1" 2>/dev/null; }
with_map() {
  mapper=$1 before=$(readlink /proc/$$/ns/user); shift
  { while now=$(readlink /proc/$$/ns/user) && [ "$now" = "$before" ]; do sleep 0.01; done; $mapper $$ || kill $$; } &
  exec unshare --user --keep-caps sh -c 'until read -r _ </proc/self/gid_map; do sleep 0.01; done; exec "$@"' sh "$@"
}
map_subordinate() {
  newuidmap "$1" 0 "$(id -u)" 1 1 "$(first_id /etc/subuid)" 65536 && newgidmap "$1" 0 "$(id -g)" 1 1 "$(first_id /etc/subgid)" 65536
}
as_owner() {
  [ "$(id -u)" != 0 ] || exec unshare --mount "$@"
  # Ubuntu allows user namespaces only to certain programs, among them Podman.
  if ! unshare --map-root-user true 2>/dev/null && has podman; then exec podman unshare unshare --mount "$@"; fi
  with_map map_subordinate unshare --mount "$@"
}
`;

/** Deletes the folder `$1` of a host that has stopped, and its cgroup. */
export const REMOVE_HOST = String.raw`${ID_FUNCTIONS}
wipe='group=$(cat "$0/cgroup"); [ ! -d "$group" ] || find "$group" -depth -type d -delete
rm -rf --one-file-system -- "$0/disk" || { chmod -R u+rwX -- "$0/disk"; rm -rf --one-file-system -- "$0/disk"; } && rm -rf -- "$0"'
sh -c "$wipe" "$1" 2>/dev/null || as_owner sh -c "$wipe" "$1"
`;

/** Removes the hosts that a power failure has left on disk. */
export function removeLeftoverHosts(scratchDir: string): void {
  for (const folder of orphanedFolders(scratchDir, HOST_FOLDER))
    runBlocking(['/bin/sh', '-c', REMOVE_HOST, 'sh', folder], {
      cwd: '/',
      env: { PATH: '/usr/bin:/bin' },
      timeoutMs: 600_000,
    });
}
