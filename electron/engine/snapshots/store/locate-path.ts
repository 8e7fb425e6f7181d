/** Finds the volume or folder behind a path that a workload sees. */
import { posix } from 'node:path';
import type { DatabaseServer, DataItem, Deployment } from '../../../contract/snapshot.ts';
import { engineOfServer } from '../../databases/registry.ts';
import { contains } from '../../runbooks/system-file/rebuild/data-of-target.ts';

/** The result's `path` is relative to the holder. Returns undefined if what the workload writes there is no data item. */
export function locatePath(
  { workloads, data }: Deployment,
  workload: string,
  path: string,
): { holder: DataItem; path: string; isAnonymous: boolean } | undefined {
  const { mounts = [] } = workloads.find(({ name }) => name === workload) ?? {};
  const [mount] = mounts
    .filter(({ target }) => contains({ path: posix.resolve('/', target) }, path))
    .toSorted((a, b) => b.target.length - a.target.length);
  const isAnonymous = mount?.source === '';
  // Without a mount, the path is the host's own, which only a service outside a container can write to.
  const outer =
    mount === undefined
      ? path
      : posix.join(mount.source || workload + mount.target, posix.relative(mount.target, path));
  const [holder] = data
    .filter(({ kind, name }) => kind !== 'database' && contains({ path: name }, outer))
    .filter((item) => mount !== undefined || (mounts.length === 0 && item.workloads.includes(workload)))
    .toSorted((a, b) => b.name.length - a.name.length);
  return holder && { holder, path: outer.slice(holder.name.length + 1), isAnonymous };
}

/** Returns the data directory as the server sees it, and where that is stored. */
export function locateDirectory(
  deployment: Deployment,
  server: DatabaseServer,
): { directory: string | undefined; stored: ReturnType<typeof locatePath> } {
  const { id } = server;
  const { mounts = [] } = deployment.workloads.find(({ name }) => name === id) ?? {};
  const candidates = [
    ...mounts.map(({ target }) => target),
    ...deployment.data.flatMap((item) => (item.workloads.includes(id) ? item.name : [])),
  ];
  const usual = engineOfServer(server).server.directory?.paths;
  const directory = server.data_directory ?? candidates.find((path) => usual?.test(path));
  return { directory, stored: directory === undefined ? undefined : locatePath(deployment, id, directory) };
}
