/** Converts the manifest of an earlier release in memory. The file never changes, because its digest is in its id. */
import { posix } from 'node:path';
import { declaredImageOf, type SnapshotManifest } from '../../../contract/snapshot.ts';
import { isKarpenter } from './acting-controllers.ts';

/** The names that those releases gave to the Compose files of a rebuild. */
const PAUSING_FILE = 'compose.blackstart-paused.yaml';
const GENERATED_FILES = ['compose.blackstart.yaml', PAUSING_FILE];

/** Karpenter was taken for an application, so a rebuild would start it. */
function withKarpenterAsJob(manifest: SnapshotManifest): SnapshotManifest {
  const workloads = manifest.workloads.map((workload) =>
    isKarpenter(declaredImageOf(workload)) ? { ...workload, role: 'job' as const } : workload,
  );
  return { ...manifest, workloads };
}

/** On a rebuilt site, the generated files and the paused WAL archiving were taken for production's own. */
export function upgradeManifest(manifest: SnapshotManifest): SnapshotManifest {
  const { runtime, database_servers: servers } = manifest;
  if (runtime.kind === 'kubernetes') return withKarpenterAsJob(manifest);
  if (runtime.kind !== 'compose') return manifest;
  const wasPaused = runtime.files.some((path) => posix.basename(path) === PAUSING_FILE);
  return {
    ...manifest,
    runtime: { ...runtime, files: runtime.files.filter((path) => !GENERATED_FILES.includes(posix.basename(path))) },
    database_servers: servers.map((server) =>
      wasPaused && server.is_archiving === false ? { ...server, is_archiving: undefined } : server,
    ),
  };
}
