/** Finds the changes of a whole server that a rebuild can undo one by one. No side effects. */
import { posix } from 'node:path';
import type { Snapshot, SnapshotChange } from '../../contract/snapshot.ts';
import { runtimeFacts } from '../runbooks/system-file/platforms/models.ts';

/** The snapshot also lists its services and jobs, so only another snapshot leaves out a new one. Jobs stay paused anyway. */
export function listRevertible(snapshot: Snapshot, changes: readonly SnapshotChange[]): string[] {
  const ofJobs = runtimeFacts(snapshot).jobs?.map(({ file }) => file) ?? [];
  const isNewService = ({ name: path, before }: SnapshotChange): boolean =>
    before === null && snapshot.workloads.some(({ name }) => name === posix.basename(path));
  return changes
    .filter((change) => change.risk !== undefined && change.what === 'file')
    .filter((change) => !ofJobs.includes(change.name) && !isNewService(change))
    .map(({ name }) => name);
}
