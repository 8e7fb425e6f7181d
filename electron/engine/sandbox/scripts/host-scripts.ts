/** A throwaway host needs only a POSIX shell and util-linux, so the same scripts create it here and over SSH. */
import { shellText } from '../../../contract/quoting.ts';
import { REMOVE_HOST } from '../../base/tool/subordinate-ids.ts';
import { BOOT, BUILD } from './build.ts';
import { ENGINE, SERVICES } from './engine.ts';
import { ENTER, KEEP } from './keep.ts';

const FILES = {
  keep: KEEP,
  remove: REMOVE_HOST,
  enter: ENTER,
  build: BUILD,
  boot: BOOT,
  engine: ENGINE,
  services: SERVICES,
};

/** Takes an empty folder, then the arguments of `keep`. */
export const START_HOST = [
  'set -e',
  ...Object.entries(FILES).map(([name, text]) => `printf %s ${shellText(text)} >"$0/${name}"`),
  'exec sh "$0/keep" "$@"',
].join('\n');

/** Takes the arguments of `keep`. It first removes the hosts that a lost connection or a power failure has left. */
export const START_REMOTE_HOST = `remove=${shellText(REMOVE_HOST)} start=${shellText(START_HOST)}
for old in /var/tmp/blackstart-host.*; do
  [ -O "$old" ] && [ ! -h "$old" ] && [ -e "$old/keeper" ] || continue
  grep -qsF "$old/keep" "/proc/$(cat "$old/keeper")/cmdline" || sh -c "$remove" sh "$old"
done </dev/null
folder=$(mktemp -d /var/tmp/blackstart-host.XXXXXX) && exec sh -c "$start" "$folder" "$@"`;
