/** Derives the Compose command line and the lists of services from a snapshot. */
import { posix } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import type { ComposeProject, Snapshot } from '../../../../contract/snapshot.ts';
import { engineOfServer } from '../../../databases/registry.ts';

/** Pins the images. It is merged after the project's own files. */
export const IMAGES_FILE = 'compose.blackstart.yaml';
/** Keeps WAL archiving off until the operator starts the database without this file. */
export const NO_ARCHIVING_FILE = 'compose.blackstart-paused.yaml';

/** @throws EngineError `refused` if a name could be mistaken for an option. */
export function projectOf({ runtime, workloads }: Snapshot): ComposeProject {
  if (runtime.kind !== 'compose') throw new Error('not the snapshot of a Compose project');
  const odd = [runtime.project, ...workloads.map(({ name }) => name)].find((name) => !/^[\w.][\w.-]*$/u.test(name));
  if (odd === undefined) return runtime;
  throw new EngineError('refused', `The snapshot contains the invalid name ${JSON.stringify(odd.slice(0, 80))}.`, {
    hint: 'Choose another snapshot.',
  });
}

export const mayArchive = ({ database_servers: servers }: Snapshot): boolean =>
  servers.some((server) => engineOfServer(server).server.archiving !== undefined);

/** A snapshot of a rebuilt site lists the files of that rebuild, which are generated again. */
export const isGenerated = (path: string): boolean => [IMAGES_FILE, NO_ARCHIVING_FILE].includes(posix.basename(path));

export function composeOptions(snapshot: Snapshot, { isArchiving = false } = {}): string {
  const { project, folder, files, env_files, profiles, engine } = projectOf(snapshot);
  const own = files.filter((path) => !isGenerated(path));
  const generated = [IMAGES_FILE, ...(mayArchive(snapshot) && !isArchiving ? [NO_ARCHIVING_FILE] : [])];
  const relative = (path: string): string => (path.startsWith(`${folder}/`) ? path.slice(folder.length + 1) : path);
  const isElsewhere = engine === 'docker' && posix.dirname(own[0] ?? '') !== folder;
  return [
    `--project-name=${project}`,
    ...(isElsewhere ? [`--project-directory=${folder}`] : []),
    ...[...own.map(relative), ...generated].map((path) => `--file=${path}`),
    ...env_files.map((path) => `--env-file=${relative(path)}`),
    ...profiles.map((profile) => `--profile=${profile}`),
  ]
    .map(shellWord)
    .join(' ');
}
