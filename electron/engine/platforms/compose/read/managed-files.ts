/**
 * A manager such as Portainer runs Compose in its own container, so the labels name paths inside it. The files are
 * stored under those paths, because the engine has resolved relative bind mounts against them on the host.
 */
import { filesOn, type HostFiles, isInside } from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { isGenerated } from '../own-files.ts';
import { labelledLocation } from './container-labels.ts';
import type { Container } from './inspect.ts';
import type { ProjectLocation } from './project-files.ts';

/** Returns the host's files with the manager's laid over them, or null if no container has the project's files. */
export async function findManagedFiles(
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
