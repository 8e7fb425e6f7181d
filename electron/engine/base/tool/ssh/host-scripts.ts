/**
 * POSIX shell scripts that run on the remote host. Each command is first uploaded as a file through the stdin of the
 * control shell, so no login shell parses its arguments and its secrets never appear in a process list. A running
 * command has a state folder, `blackstart.KEY.ID.PID`, which identifies it even from another connection.
 */
import { shellText } from '../../../../contract/quoting.ts';

export interface HostCommand {
  id: string;
  /**
   * The uploaded script. Removing it acts as a lock: either the command removes it and starts, or the command never
   * starts.
   */
  file: string;
  /** Identifies the step. It is the same for every attempt. */
  key: string;
  line: string;
  /** Shell commands that write and remove the command's secrets. */
  secrets: { write: string; remove: string };
  /** `direct` is a stream without an end marker, which saves copying it four times. */
  input: 'none' | 'stream' | 'direct' | 'terminal';
  /** Parent of the command's state folder. */
  stateIn: string;
}

const STATE_FOLDERS = ['/tmp', '/dev/shm', '/var/tmp'];
const statesOf = (id: string): string => STATE_FOLDERS.map((folder) => `${folder}/blackstart.*.${id}.*`).join(' ');

/**
 * `look STATE` sets `found` to a command's live processes: its session, processes with its marker, and their
 * descendants.
 * `stop STATE` kills them and fails if any survive. It spares the command's own shell, which cleans up, and the process
 * that holds its stdin open, because EOF could be mistaken for the end of the data.
 * `hangup LEADER` sends SIGHUP to the other processes in a session.
 */
const PROCESSES = String.raw`
look() {
  leader=${'$'}{1##*.} id=${'$'}{1%.*} found=; id=${'$'}{id##*.}
  if [ ! -r /proc/self/stat ]; then kill -s 0 "$leader" 2>/dev/null && found=$leader; return 0; fi
  case $(tr -d '\000' 2>/dev/null </proc/"$leader"/cmdline) in *"$id"*|'') ;; *) leader=none ;; esac
  known="$known $(grep -ls "BLACKSTART_STEP=$id" /proc/[0-9]*/environ | cut -d/ -f3 | tr '\n' ' ') "
  for stat in /proc/[0-9]*/stat; do
    read -r row 2>/dev/null <"$stat" || continue
    pid=${'$'}{row%% *}; set -- ${'$'}{row##*) }
    case $known in *" $pid "*|*" $2 "*) ;; *) [ "$4" = "$leader" ] || continue ;; esac
    [ "$1" = Z ] || [ "$pid" = "$feeder" ] || found="$found $pid"
  done
  known="$known$found "
}
stop() {
  known= feeder=$(cat "$1/feeder" 2>/dev/null) may_sudo=$(cat "$1/sudo" 2>/dev/null)
  for round in TERM:0.1 :0.2 :0.7 :1 :1 :1 :1 KILL:0.2 KILL:0.8 KILL:1 KILL:1 :0; do
    look "$1"; [ -n "$found" ] || return 0
    signal=${'$'}{round%:*}
    [ -r /proc/self/stat ] || found=-$leader
    [ -z "$signal" ] || for pid in $found; do
      [ "$pid" = "$leader" ] || kill -s "$signal" -- "$pid" || kill -s "$signal" "$pid" ||
        { [ -n "$may_sudo" ] && sudo -n sh -c "kill -s $signal $pid"; }
    done 2>/dev/null
    sleep "${'$'}{round#*:}" 2>/dev/null || sleep 1
  done
  return 1
}
hangup() {
  for stat in /proc/[0-9]*/stat; do
    read -r row <"$stat" || continue
    pid=${'$'}{row%% *}; set -- "$1" ${'$'}{row##*) }
    [ "$5" != "$1" ] || [ "$pid" = "$1" ] || kill -s HUP "$pid"
  done 2>/dev/null
}
clean() { [ ! -f "$1/clean" ] || sh "$1/clean"; rm -rf "$1"; } >/dev/null 2>&1
`;

/** Initialises the control shell. On exit, it removes uploaded commands that never started. */
export function openingScript(connection: string): string {
  return `${PROCESSES}
answer() { printf '\\n%s %s\\n' "$1" "$(question 2>&1 | tr '\\n' ' ')"; }
trap 'rm -f ${STATE_FOLDERS.map((folder) => `${folder}/blackstart-${connection}-*`).join(' ')}' EXIT
trap exit HUP TERM PIPE
`;
}

/**
 * Cleans up after killed commands. Prints `busy PID` if a command with this key is running. Otherwise prints `ready`, a
 * folder for secrets (preferably in memory) and a folder for state. The state folder is preferably on disk, because
 * systemd clears a user's shared memory when their last session ends.
 */
export function readyScript(key: string): string {
  return `for state in ${statesOf('*')}; do
  [ -d "$state" ] && [ -O "$state" ] && [ ! -h "$state" ] && [ ! -e "$state/255" ] || continue
  known=; look "$state"
  case $found:$state in :*) clean "$state" ;; */blackstart.${key}.*) echo busy $found; return ;; esac
done
usable() { for one; do [ -w "$one" ] && echo "$one" && return; done; echo none; }
echo ready $(usable /dev/shm /tmp /var/tmp) $(usable ${STATE_FOLDERS.join(' ')})`;
}

/** Uploads the command and prints `left` on success. */
export function uploadScript(command: HostCommand): string {
  const needs =
    command.input === 'stream'
      ? `[ "$(printf ab | head -c -1 2>&1)" = a ] || { echo 'The host requires head from coreutils or BusyBox.'; return; }\n`
      : '';
  return `${needs}umask 077; set -C; printf %s ${shellText(commandScript(command))} >${command.file} && echo left`;
}

/** Prints the command ID to stdout and stderr to mark the start. Any earlier output is from the login shell. */
function commandScript({ id, file, key, line, secrets, input, stateIn }: HostCommand): string {
  const run = `(export BLACKSTART_STEP=${id}; exec ${line})`;
  return `${PROCESSES}
state=${stateIn}/blackstart.${key}.${id}.$$
trap : HUP INT TERM PIPE
mkdir -m 700 "$state" || exit
trap 'status=$?; clean "$state"; [ $status != 255 ] || mkdir -p "$state/255"; exit $status' EXIT
printf %s ${shellText(secrets.remove)} >"$state/clean" || exit
${/\bsudo /u.test(line) ? 'echo yes >"$state/sudo"' : ''}
${secrets.write}
${input === 'stream' ? 'mkfifo "$state/input" "$state/copy" || exit' : ''}
rm ${file} || exit
${input === 'terminal' ? "closed=; trap 'closed=1' HUP" : `echo ${id}; echo ${id} >&2`}
${input === 'stream' ? `${feedScript(id)}\n${run} <"$state/input" 3<&-` : run}
${input === 'terminal' ? 'ended=$?; [ -z "$closed" ] || hangup $$; exit $ended' : ''}
`;
}

/**
 * The input is terminated by the command ID, which is not passed to the program. If the ID is missing, the connection
 * was lost. The program is then killed without seeing EOF, because it might otherwise commit a partial dump.
 */
function feedScript(id: string): string {
  return `exec 3<&0
(
  trap '' TERM HUP; exec 2>/dev/null >"$state/input"
  read -r self rest </proc/self/stat; echo "$self" >"$state/feeder"
  tee "$state/copy" <&3 | head -c -${id.length} &
  last=$(tail -c ${id.length} <"$state/copy")
  if wait $!; then [ "$last" != ${id} ] || exit; [ ! -p "$state/input" ] || stop "$state"; fi
  while [ -p "$state/input" ]; do sleep 1; done
) &`;
}

/** Used after `ssh` exits with 255. Prints `not-begun`, `255` if that was the program's own exit code, or `unknown`. */
export function endScript({ id, file }: HostCommand): string {
  return `result=unknown; rm ${file} 2>/dev/null && result=not-begun
for state in ${statesOf(id)}; do
  [ -d "$state" ] && [ -O "$state" ] || continue
  if [ -e "$state/255" ]; then [ $result = not-begun ] || result=255; found=; else known=; look "$state"; fi
  [ -n "$found" ] || clean "$state"
done
echo $result`;
}

/** Prints `stopped`, or `left` followed by the PIDs that could not be killed. */
export function stopScript({ id, file, input }: HostCommand): string {
  // Hang up a terminal first, which lets daemons survive. Its state folder disappears as soon as its program exits.
  const close = 'hangup "${state##*.}"; for round in 1 2 3 4 5; do [ -d "$state" ] || continue 2; sleep 1; done';
  return `rm -f ${file}
for state in ${statesOf(id)}; do
  [ -d "$state" ] && [ -O "$state" ] || continue
  ${input === 'terminal' ? close : ''}
  stop "$state" || { [ ! -f "$state/clean" ] || sh "$state/clean" >/dev/null 2>&1; echo left $found; return; }
  clean "$state"
done
echo stopped`;
}
