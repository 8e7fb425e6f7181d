/** Decides which workloads stay stopped after a rebuild. */
import type { Snapshot } from '../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../contract/system.ts';

/** A job is paused even if the system file does not list it, because it may have been added since. */
export function pausedServices({ workloads }: Snapshot, { paused = [], not_paused = [] }: SnapshotSettings): string[] {
  return workloads
    .filter(({ name, role }) => paused.includes(name) || (role === 'job' && !not_paused.includes(name)))
    .map(({ name }) => name);
}
