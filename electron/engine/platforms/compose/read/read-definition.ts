/** Reads a project's Compose files from the host or from its manager, or else derives one from its containers. */
import { posix } from 'node:path';
import { ConfigFiles } from '../../../snapshots/sources/config-files.ts';
import { filesOn, type HostFiles, isInside } from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { DERIVED_FOLDER, isGenerated } from '../own-files.ts';
import { findAccountVariables } from './account-variables.ts';
import { isExcludedBy } from './assemble.ts';
import type { Definition, RunningProject } from './definition.ts';
import { deriveDefinition } from './derive/derived-definition.ts';
import { type Container, containersByService, parseVolumes } from './inspect.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { type ProjectFiles, type ProjectLocation, readProjectFiles } from './project-files.ts';
import { hidingHolds, type RebuildTraces, withoutOwnFiles } from './rebuild-traces.ts';
import { labelledLocation } from './container-labels.ts';
import { declaredService, runningService, volumeKeys } from './services.ts';
import { findShellVariables } from './shell-variables.ts';

export async function readDefinition(running: RunningProject, traces: RebuildTraces): Promise<Definition> {
  const { host, settings, containers } = running;
  if (settings.container !== undefined) return deriveDefinition(running, null);
  const onHost = filesOn(host);
  const location = await locateProject(onHost, settings.compose, containers, traces);
  const [main = ''] = location.files;
  const isMissing = (await onHost.list(main, 0)).problem?.fault === 'missing';
  const isDerived = posix.basename(posix.dirname(location.folder)) === DERIVED_FOLDER;
  // A paused service has no container yet, so only the file that the rebuild installed describes it.
  if (isDerived && !traces.holds.some(({ kind }) => kind === 'service')) return deriveDefinition(running, null);
  const managed = isMissing || traces.isRebuilt ? await findManagedFiles(host, location, containers) : null;
  if (managed !== null) return { ...(await readFiles(running, location, managed)), origin: 'manager' };
  if (isMissing) return deriveDefinition(running, main);
  return { ...(await readFiles(running, location, onHost)), ...(isDerived && { origin: 'stack' }) };
}

async function readFiles(running: RunningProject, location: ProjectLocation, source: HostFiles): Promise<Definition> {
  const { host, settings, containers, images } = running;
  const read = async (shell: ReadonlyMap<string, string>) => {
    const config = new ConfigFiles(hidingHolds(source));
    return { config, files: await readProjectFiles(config, location, { shell, isExcluded: isExcludedBy(settings) }) };
  };
  const written = await read(new Map());
  const { files, config } = written;
  const services = [...containersByService(containers)].map(([name, container]) =>
    runningService(files, declaredService(files, config, name, images.get(name) ?? null), container),
  );
  const shell = findShellVariables(files, config, services);
  const devices = await listDevices(host, files);
  const account = findAccountVariables({ ...location, contents: config, services, devices });
  const all = new Map([...account.values, ...shell]);
  // Without those variables, some paths were wrong, so the files and their gaps are collected again.
  return { ...(all.size === 0 ? written : await read(all)), variables: { all, shell }, gaps: [] };
}

/** A container does not show the folder that its volume is bound to. */
async function listDevices(host: ProductionHost, files: ProjectFiles): Promise<string[]> {
  const isAnyBound = [...volumeKeys(files).values()].some((key) => files.model.deviceOf(key) !== undefined);
  return isAnyBound ? parseVolumes(await host.ask('volumes')).map(({ Options }) => Options.device) : [];
}

/**
 * Finds a project's files from the labels of its containers.
 * A container keeps the list of files that it was created with. The longest list that still exists counts.
 */
async function locateProject(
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

/**
 * A manager such as Portainer runs Compose in its own container, so the labels name paths inside it. The files are
 * stored under those paths, because the engine has resolved relative bind mounts against them on the host.
 * Returns the host's files with the manager's laid over them, or null if no container has the project's files.
 */
async function findManagedFiles(
  host: ProductionHost,
  { files }: ProjectLocation,
  containers: readonly Container[],
): Promise<HostFiles | null> {
  const [latest] = containers;
  if (latest === undefined) return null;
  const [inside = '', outside = ''] = (await host.ask('manager', [latest.Id])).stdout.toString().split('\n');
  if (outside === '' || !files.some((file) => isInside(file, inside))) return null;
  const onHost = filesOn(host);
  // A rebuild installs a copy on the host. It counts until the stack is deployed again; after that, the newer file does.
  if (labelledLocation(latest).files.some(isGenerated)) return onHost;
  const binds = containers.flatMap(({ Mounts }) => Mounts ?? []).filter(({ Type }) => Type === 'bind');
  const sources = new Map<string, string>();
  return {
    ...onHost,
    async list(path, depth) {
      const own = await onHost.list(path, depth);
      if (!isInside(path, inside) || binds.some(({ Source }) => Source === path)) return own;
      const managed = await onHost.list(outside + path.slice(inside.length), 0);
      const [file] = managed.entries;
      if (file?.kind !== 'file' || file.modifiedMs < (own.entries[0]?.modifiedMs ?? 0)) return own;
      sources.set(path, file.path);
      // The manager's volume was private, and the folder on a new host is not.
      return { ...managed, entries: [{ ...file, path, mode: file.mode & 0o700 }] };
    },
    read: (path) => onHost.read(sources.get(path) ?? path),
  };
}
