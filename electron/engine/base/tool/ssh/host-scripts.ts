/**
 * POSIX shell scripts that run on the remote host. Each command is first uploaded as a file through the stdin of the
 * control shell, so no login shell parses its arguments and its secrets never appear in a process list. A running
 * command has a state folder, `blackstart.KEY.ID.PID`, which identifies it even from another connection.
 */
import { shellText } from '../../../../contract/quoting.ts';
import { scriptFile } from '../../shell/script-file.ts';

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

const PROCESSES = scriptFile(new URL('./processes.sh', import.meta.url));
const CONTROL_SHELL = scriptFile(new URL('./control-shell.sh', import.meta.url));
const FEED_INPUT = scriptFile(new URL('./feed-input.sh', import.meta.url));

export function openingScript(connection: string): string {
  return `CONNECTION_ID=${connection}\n${PROCESSES}\n${CONTROL_SHELL}\n`;
}

// `control-shell.sh` defines these three functions, and describes what they print.
export const readyScript = (key: string, owner: string): string => `report_ready ${key} ${owner}`;
export const endScript = ({ id, file }: HostCommand): string => `report_end ${id} ${file}`;
export const stopScript = ({ id, file, input }: HostCommand): string => `stop_command ${id} ${file} ${input}`;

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
${input === 'stream' ? `END_MARKER=${id}\n${FEED_INPUT}\n${run} <"$state/input" 3<&-` : run}
${input === 'terminal' ? 'ended=$?; [ -z "$closed" ] || hangup $$; exit $ended' : ''}
`;
}
