/** Derives the Compose command line and the lists of services from a snapshot. */
import { script } from '../../../databases/core/load-target.ts';
import { posix } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { shellWord, shellCommand } from '../../../../contract/quoting.ts';
import type { ComposeProject, DatabaseServer, Snapshot } from '../../../../contract/snapshot.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import { IMAGES_FILE, NO_ARCHIVING_FILE } from '../own-files.ts';
import { composeProgram } from '../../../runbooks/system-file/targets/compose.ts';

/** @throws EngineError `refused` if a name could be mistaken for an option. */
export function projectOf({ runtime, workloads }: Snapshot): ComposeProject {
  if (runtime.kind !== 'compose') throw new Error('not the snapshot of a Compose project');
  const odd = [runtime.project, ...workloads.map(({ name }) => name)].find((name) => !/^[\w.][\w.-]*$/u.test(name));
  if (odd === undefined) return runtime;
  throw new EngineError('refused', `The snapshot contains the invalid name ${JSON.stringify(odd.slice(0, 80))}.`, {
    hint: 'Choose another snapshot.',
  });
}

/** Returns the servers that archive WAL in production, or could not be asked. */
export function archivingServers(snapshot: Snapshot): DatabaseServer[] {
  return snapshot.database_servers.filter(
    (server) => engineOfServer(server).server.archiving !== undefined && server.is_archiving !== false,
  );
}

/** Returns the name of the container from `docker run` that the snapshot stands for, as a list. */
export const standaloneNames = (snapshot: Snapshot): string[] =>
  projectOf(snapshot).origin === 'container' ? snapshot.workloads.map(({ name }) => name) : [];

const overridesOf = (snapshot: Snapshot): string[] =>
  archivingServers(snapshot).length === 0 ? [IMAGES_FILE] : [IMAGES_FILE, NO_ARCHIVING_FILE];

function composeOptions(snapshot: Snapshot, overrides: readonly string[] = overridesOf(snapshot)): string {
  const { project, folder, env_files, profiles, engine } = projectOf(snapshot);
  const own = projectOf(snapshot).files;
  const relative = (path: string): string => (path.startsWith(`${folder}/`) ? path.slice(folder.length + 1) : path);
  const isElsewhere = engine === 'docker' && posix.dirname(own[0] ?? '') !== folder;
  return [
    `--project-name=${project}`,
    ...(isElsewhere ? [`--project-directory=${folder}`] : []),
    ...[...own, ...overrides].map((path) => `--file=${relative(path)}`),
    ...env_files.map((path) => `--env-file=${relative(path)}`),
    ...profiles.map((profile) => `--profile=${profile}`),
  ]
    .map(shellWord)
    .join(' ');
}

/** Selects the containers of project `$1`. */
export const OF_PROJECT = '--filter "label=com.docker.compose.project=$1"';

export const withEngine = (snapshot: Snapshot, ...lines: string[]): string[] => [
  `engine=${projectOf(snapshot).engine}`,
  ...lines,
];

export const composeLine = (snapshot: Snapshot, overrides?: readonly string[]): string =>
  `${composeProgram(projectOf(snapshot)).join(' ')} ${composeOptions(snapshot, overrides)}`;

/** In podman-compose, `--pull` takes no value. The override file sets its pull policy. */
export const upOptions = (engine: ComposeProject['engine']): string =>
  `--no-deps --no-build${engine === 'docker' ? ' --pull=never' : ''}`;

/** Nothing is pulled or built. Without a list of services, Compose would start all of them. */
export function upCommand(snapshot: Snapshot, mode: '--detach' | '--no-start', services: readonly string[]): string[] {
  const { folder, engine } = projectOf(snapshot);
  const up = `${composeLine(snapshot)} up ${mode} ${upOptions(engine)} ${shellCommand(services)}`;
  return script([`cd -- "$1" && ${up}`], folder);
}
