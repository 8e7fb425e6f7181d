/**
 * A rebuild marks the paused Compose services on the host, so that a later restore in place does not start them. The
 * marks are outside the project's folder, which a restore may replace.
 */
import { serviceContainers } from '../targets/compose.ts';
import { script } from '../../../databases/core/load-target.ts';

/** Sets `$d` to the folder in which a rebuild stores its own files on a host. */
export const FIND_STATE_FOLDER =
  'd=${XDG_STATE_HOME:-$HOME/.local/state}; [ "${BLACKSTART_LOGIN_UID:-$(id -u)}" != 0 ] || d=/var/lib';

/** Sets `$d` to the folder of the marks for project `$1`. It only exists on a rebuilt site. */
export const FIND_MARKS = `${FIND_STATE_FOLDER}; d=$d/blackstart-paused/$1`;
const IF_MARKED = 'if [ -e "$d/$2.paused" ]; then echo "$2 stays paused."; exit; fi';
const RUN_REST = 'shift 2; exec "$@"';

type Guard = (service: string, command: readonly string[]) => string[];

/** Wraps the commands that stop a service, start it, and list its running containers. */
export function pauseGuards(engine: string, project: string): Record<'stop' | 'start' | 'running', Guard> {
  const guard =
    (...lines: string[]): Guard =>
    (service, command) =>
      script([FIND_MARKS, ...lines, RUN_REST], project, service, ...command);
  return {
    // A service that runs has been released, even if not with the command from the hand-over.
    stop: guard(
      `[ ! -e "$d/$2.paused" ] || [ -z "$(${serviceContainers(engine, 'running')})" ] || unlink "$d/$2.paused"`,
    ),
    // Compose would recreate the container without the rebuild's override files, which keep WAL archiving off.
    start: guard(
      IF_MARKED,
      `if [ -d "$d" ]; then ids=$(${serviceContainers(engine, 'all')}) || exit; [ -z "$ids" ] || exec ${engine} start $ids; fi`,
    ),
    running: guard(IF_MARKED),
  };
}

/**
 * While this drop-in exists, nothing can start the unit: neither a unit that depends on it, nor its package, nor a
 * reboot.
 */
export const PAUSE_DROP_IN = 'blackstart-paused.conf';
export const pauseFile = (unit: string): string => `/etc/systemd/system/${unit}.d/${PAUSE_DROP_IN}`;

/** Prints `paused` instead of running the command if the unit is paused. systemd itself refuses to start it. */
export const unlessUnitPaused: Guard = (unit, command) =>
  script(
    [`for u in "$1" "$1.service"; do [ ! -e "${pauseFile('$u')}" ] || exec echo paused; done`, 'shift', 'exec "$@"'],
    unit,
    ...command,
  );

/** A `stop` step stores the replica count in the cluster, so it survives an aborted run or a laptop failure. */
export const REPLICAS_ANNOTATION = 'blackstart-size';

/** Marks a paused workload in a cluster. The value is a replica count that differs from the 0 of a stopped workload. */
export const PAUSED_SIZE = { annotation: 'blackstart-paused-size', value: '00' };
