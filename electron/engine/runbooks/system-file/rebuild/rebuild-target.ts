/**
 * The interface that every platform implements to be rebuilt. It only places commands on the system's host or cluster, so
 * the same steps run live and in a sandbox. The snapshot is selected at run time, so whatever depends on it is a task; see
 * `rebuild/`.
 */
import type { HealthCheck } from '../../../../contract/application.ts';
import type { StepAction } from '../../../../contract/step.ts';
import type { SystemFile } from '../../../../contract/system.ts';
import { asShellLine } from '../targets/command-wrappers.ts';
import type { ResolvedTarget } from '../targets/target-behaviour.ts';
import type { StepPlacer } from '../step-placer.ts';
import type { ClusterArgs } from './declared-tasks.ts';

/** Every action must be repeatable, because each attempt of a step starts at its first action. */
export interface RebuildTarget {
  /** Runs after the snapshot is selected, and captures what the later commands need from it. */
  describe(): StepAction[];
  /** Restores the databases on RDS, and makes the later steps use their new addresses. */
  restoreManaged?(): StepAction[];
  /** Lets the restore start while the other images load. */
  loadDatabaseImages?(): StepAction[];
  /** Installs images, packages or programs. Its stored verb is `load-images`. */
  installSoftware(): StepAction[];
  /** Stops whatever runs of the system, then installs configuration and secrets, and creates what files are restored into. */
  install(): StepAction[];
  /** Only starts the servers. Waiting for them and creating their accounts is the same for all platforms. */
  startDatabase(): StepAction[];
  /** Runs the `imports` of the system file, and starts the services that they need. */
  importBackups?(): StepAction[];
  /** Starts everything that is not paused. */
  start(): StepAction[];
  /** Runs once the other servers of the recovery run too. */
  beforeHandOver?(): StepAction[];
  /** Runs when the other servers of the site have started. Each command is a shell on the host, like that of the comparison. */
  beforeComparison?(): StepAction[];
  /** Runs once the operator has confirmed the cutover. */
  afterCutover?(): StepAction[];
}

/** What differs between a host and a cluster. */
export interface SiteActions {
  /** Tell the tasks that all platforms share how to reach the site. */
  args: Partial<ClusterArgs>;
  /** Only installs the packages that the operator has agreed to. The last action runs the task `check-target`. */
  inspect(): StepAction[];
  /** How to verify manually that the old site is down. */
  oldSiteByHand: string;
  /** The task `compare`. On a host, its command starts a shell there. */
  compare(): StepAction[];
  /** The task `hand-over`, and its command if it needs one. */
  handOver(): Pick<StepAction, 'task' | 'run'>;
  startTunnels?(at: 'hand-over' | 'cutover'): StepAction[];
  /** The task `move-site` with its command, if it needs one. */
  move?(): Pick<StepAction, 'task' | 'run'>;
  /** The request goes to the new site, whatever DNS says. */
  requestUrl(works: Extract<HealthCheck, { http: string }>): StepAction[];
}

export interface RebuildSite {
  system: SystemFile;
  placer: StepPlacer;
  host: ResolvedTarget;
  /** One target for each database server of the site. */
  databases: readonly ResolvedTarget[];
  /** Wraps a command for the host. */
  there: (argv: readonly string[], readsInput?: boolean) => string[];
}

/** Runs the lines once for every `count` NUL-terminated values on stdin, so no name is ever parsed by a shell. */
export function forEachInput(count: number, lines: readonly string[]): string[] {
  return ['xargs', '-0', '-r', '-n', String(count), 'sh', '-ec', lines.join('; '), 'sh'];
}

/** Where an operator without Blackstart finds the files of the selected snapshot. */
const snapshotFolder = ({ system }: RebuildSite): string =>
  `{{data_dir}}/snapshots/systems/${system.system}/{{snapshot_id}}`;

export const decryptCommand = (site: RebuildSite, file: string): string =>
  asShellLine(['age', '--decrypt', '--identity', 'KEY', `${snapshotFolder(site)}/${file}`]);

/** Sets `$d` to the folder in which a rebuild stores its own files on a host. */
export const FIND_STATE_FOLDER =
  'd=${XDG_STATE_HOME:-$HOME/.local/state}; [ "${BLACKSTART_LOGIN_UID:-$(id -u)}" != 0 ] || d=/var/lib';

/** The captures that translate the old host's ids to the new host's, such as `0=0,1500=998`. */
export const USER_MAP = 'uid_map';
export const GROUP_MAP = 'gid_map';
