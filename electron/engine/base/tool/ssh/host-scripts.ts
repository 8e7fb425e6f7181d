/**
 * POSIX shell scripts that run on the remote host. Each command is first uploaded as a file through the stdin of the
 * control shell, so no login shell parses its arguments and its secrets never appear in a process list. A running
 * command has a state folder, `blackstart.KEY.ID.PID`, which identifies it even from another connection.
 */
import { shellText } from '../../../../contract/quoting.ts';
import { scriptFile } from '../../shell/script-file.ts';
import type { CopiedSecrets } from '../copy-secrets.ts';

/**
 * How a program gets its stdin:
 * - `inline`: a small input is part of the uploaded script, which saves a round trip.
 * - `segments`: this process writes it, in the format of `segments.ts`.
 * - `marked`: it comes from a file or another program, and `ssh-wrapper.sh` appends an end marker.
 * - `direct`: it is passed on unchanged and at once, because the program itself notices a cut.
 */
export type CommandInput =
  | { kind: 'inline'; bytes: Uint8Array }
  | { kind: 'segments'; chunks: AsyncIterable<Uint8Array> | readonly Uint8Array[] }
  | { kind: 'none' | 'marked' | 'direct' | 'terminal' };

export interface HostCommand extends CopiedSecrets {
  id: string;
  /**
   * The uploaded script. Removing it acts as a lock: either the command removes it and starts, or the command never
   * starts.
   */
  file: string;
  /** Identifies the step. It is the same for every attempt. */
  key: string;
  /** The keys of the other steps whose work the command does. Each is a file in the state folder. */
  otherKeys: readonly string[];
  input: CommandInput;
  /** Parent of the command's state folder. */
  stateIn: string;
  endsLeftovers: boolean;
}

const PROCESSES = scriptFile(new URL('./processes.sh', import.meta.url));
const CONTROL_SHELL = scriptFile(new URL('./control-shell.sh', import.meta.url));
const FEED_INPUT = scriptFile(new URL('./feed-input.sh', import.meta.url));

export function openingScript(connection: string): string {
  return `CONNECTION_ID=${connection}\n${PROCESSES}\n${CONTROL_SHELL}\n`;
}

// `control-shell.sh` defines these functions, and describes what they print.
export const HOST_SCRIPT = 'report_host';
export const endScript = ({ id, file }: HostCommand): string => `report_end ${id} ${file}`;
export const stopScript = ({ id, file, input }: HostCommand): string => `stop_command ${id} ${file} ${input.kind}`;

const requirement = (name: string, test: string): string =>
  `[ "$(printf ab | ${name} ${test} 2>/dev/null)" = a ] || { echo 'The host requires ${name} from coreutils or BusyBox.'; return; }`;
const REQUIREMENTS: Partial<Record<CommandInput['kind'], string>> = {
  segments: requirement('dd', 'bs=1 count=1 iflag=fullblock'),
  marked: requirement('head', '-c -1'),
};

/**
 * Uploads the command and prints `left`, unless another one with any of its keys is running.
 * @param owner The prefix of the ids of the transfers that may be stopped to make room.
 */
export function uploadScript(command: HostCommand, owner = 'nobody'): string {
  const claims = [command.key, ...command.otherKeys].map((key) => `claim ${key} ${owner} || return`);
  return `${claims.join('\n')}
${REQUIREMENTS[command.input.kind] ?? ''}
umask 077; set -C; printf %s ${shellText(commandScript(command))} >${command.file} && echo left`;
}

/** Returns a command that prints the bytes. It is built into the shell, so they appear in no process list. */
export function printBytes(bytes: Uint8Array): string {
  const toOctal = (byte: string): string => `\\${byte.charCodeAt(0).toString(8).padStart(3, '0')}`;
  const text = Buffer.from(bytes).toString('latin1');
  return `printf '${text.replace(/^-|[^ -~]|[%'\\]/gu, toOctal)}'`;
}

/** Returns the lines that run the program with its input. */
function runScript({ id, line, input }: HostCommand): string {
  const run = `(export BLACKSTART_STEP=${id}; exec ${line})`;
  switch (input.kind) {
    case 'inline':
      // The writer outlasts a signal, so that the program never takes a part for the whole input.
      return `(trap '' TERM HUP; ${printBytes(input.bytes)} 2>/dev/null) | ${run}`;
    case 'segments':
    case 'marked':
      return `FRAMING=${input.kind} END_MARKER=${id}\n${FEED_INPUT}\n${run} <"$state/input" 3<&-`;
    case 'terminal':
      return `${run}\nended=$?; [ -z "$closed" ] || hangup $$; exit $ended`;
    default:
      return run;
  }
}

/** Prints the command ID to stdout and stderr to mark the start. Any earlier output is from the login shell. */
function commandScript(command: HostCommand): string {
  const { id, file, key, otherKeys, line, secrets, input, stateIn } = command;
  const isFed = input.kind === 'segments' || input.kind === 'marked';
  return `${PROCESSES}
state=${stateIn}/blackstart.${key}.${id}.$$
trap : HUP INT TERM PIPE
mkdir -m 700 "$state" || exit
trap 'status=$?; clean "$state"; [ $status != 255 ] || mkdir -p "$state/255"; exit $status' EXIT
printf %s ${shellText(secrets.remove)} >"$state/clean" || exit
${/\bsudo /u.test(line) ? 'echo yes >"$state/sudo"' : ''}
${otherKeys.map((other) => `true >"$state/${other}" || exit`).join('\n')}
${secrets.write}
${isFed ? 'mkfifo "$state/input" "$state/copy" || exit' : ''}
rm ${file} || exit
${input.kind === 'terminal' ? "closed=; trap 'closed=1' HUP" : `echo ${id}; echo ${id} >&2`}
${runScript(command)}
${command.endsLeftovers ? 'ended=$?; stop "$state"; exit $ended' : ''}
`;
}
