/** Finds a project's files from the labels of its containers. */
import { EngineError } from '../../../../contract/errors.ts';
import type { HostFiles } from '../../../snapshots/sources/host-files.ts';
import type { Container } from './inspect.ts';
import type { ProjectLocation } from './project-files.ts';
import { type RebuildTraces, withoutOwnFiles } from './rebuild-traces.ts';
import { labelledLocation } from './container-labels.ts';

/** A container keeps the list of files that it was created with. The longest list that still exists counts. */
export async function locateProject(
  host: HostFiles,
  project: string,
  containers: readonly Container[],
  traces: RebuildTraces,
): Promise<ProjectLocation> {
  const all = containers
    .map((container) => ({ project, ...withoutOwnFiles(labelledLocation(container), traces) }))
    .map((one) => (one.envFiles.join() === `${one.folder}/.env` ? { ...one, envFiles: [] } : one))
    .filter(({ folder, files }) => folder !== '/' && files.length > 0);
  const [latest] = all;
  if (latest === undefined)
    throw new EngineError('refused', `The containers of ${project} do not say which Compose files they come from.`, {
      hint: 'Recreate them with a current version of Compose, or add the system from a copy of its Compose file.',
    });
  const longer = all.filter(({ folder, files }) => folder === latest.folder && files.length > latest.files.length);
  for (const location of longer.sort((a, b) => b.files.length - a.files.length)) {
    const listings = await Promise.all(location.files.map((file) => host.list(file, 0)));
    if (listings.every(({ problem }) => problem === null)) return location;
  }
  return latest;
}
