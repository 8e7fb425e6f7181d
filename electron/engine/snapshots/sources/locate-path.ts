/** Finds the volume or folder behind a path that a workload sees. */
import { posix } from 'node:path';
import type { DataItem, Deployment } from '../../../contract/snapshot.ts';
import { isInside } from './host-files.ts';

/** The result's `path` is relative to the holder. Returns undefined if what the workload writes there is no data item. */
export function locatePath(
  { workloads, data }: Deployment,
  workload: string,
  path: string,
): { holder: DataItem; path: string; isAnonymous: boolean } | undefined {
  const { mounts = [] } = workloads.find(({ name }) => name === workload) ?? {};
  const [mount] = mounts
    .filter(({ target }) => isInside(path, posix.resolve('/', target)))
    .toSorted((a, b) => b.target.length - a.target.length);
  const isAnonymous = mount?.source === '';
  // Without a mount, the path is the host's own, which only a service outside a container can write to.
  const outer =
    mount === undefined
      ? path
      : posix.join(mount.source || workload + mount.target, posix.relative(mount.target, path));
  const [holder] = data
    .filter(({ kind, name }) => kind !== 'database' && isInside(outer, name))
    .filter((item) => mount !== undefined || (mounts.length === 0 && item.workloads.includes(workload)))
    .toSorted((a, b) => b.name.length - a.name.length);
  return holder && { holder, path: outer.slice(holder.name.length + 1), isAnonymous };
}
