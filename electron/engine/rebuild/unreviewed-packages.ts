/** A package runs scripts as root, and a compromised server can name any. So a new name waits for the review. */
import type { Snapshot } from '../../contract/snapshot.ts';
import { runtimeFacts } from '../runbooks/system-file/platforms/models.ts';
import type { SnapshotCatalog } from '../snapshots/store/catalog.ts';

function packagesOf(snapshot: Snapshot): string[] {
  const { packages = [], jobs = [] } = runtimeFacts(snapshot);
  const ofJobs = jobs.flatMap(({ programs }) => programs.flatMap((program) => program.package ?? []));
  return [...new Set([...packages.map(({ name }) => name), ...ofJobs])];
}

/** Returns the packages that the snapshot names, and the last accepted one does not. */
export function listUnreviewedPackages(store: SnapshotCatalog, snapshot: Snapshot): string[] {
  const accepted = store.find(snapshot.system, store.history(snapshot.system).accepted ?? '');
  const reviewed = accepted === null ? [] : packagesOf(accepted);
  return packagesOf(snapshot).filter((name) => !reviewed.includes(name));
}
