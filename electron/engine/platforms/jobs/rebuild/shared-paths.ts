/** Finds the paths of a host's jobs that another system of that host brings back. */
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { deviceOf } from '../../../snapshots/compose-file/bound-volumes.ts';
import { isInside } from '../../../snapshots/sources/host-files.ts';
import type { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import { jobsOf } from '../paused-state.ts';

/** Installing such a path would make the target look occupied to that system, or replace its version. */
export function findSharedPaths(catalog: SnapshotCatalog, snapshot: Snapshot): (path: string) => boolean {
  // After a rebuild, the systems are not all refreshed at once, so an earlier host counts too.
  const hosts = new Set(catalog.list(snapshot.system).flatMap(identitiesOf));
  const others = catalog.systems().flatMap((system) => {
    const all = catalog.list(system).filter((other) => jobsOf(other).length === 0);
    const isNeighbour = system !== snapshot.system && all.flatMap(identitiesOf).some((one) => hosts.has(one));
    return isNeighbour ? all.slice(-1) : [];
  });
  const files = new Set(
    others.flatMap((other) => other.files.flatMap(({ kind, path }) => (kind === 'folder' ? [] : path))),
  );
  const folders = others
    .flatMap(({ data, images }) => [
      ...data.flatMap((item) => [item.path ?? '', deviceOf(item)]),
      ...images.flatMap(({ kind, names }) => (kind === 'program' ? names : [])),
    ])
    .filter((path) => path !== '');
  return (path) => files.has(path) || folders.some((folder) => isInside(path, folder));
}

const identitiesOf = ({ host }: Snapshot): string[] => (host === null ? [] : [host.address, ...host.host_keys]);
