/** Lists what a new server or cluster must provide for a snapshot. */
import type { Snapshot } from '../../../contract/snapshot.ts';
import type { SnapshotView } from '../../../contract/system-view.ts';
import { formatBytes } from '../../../contract/wording.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { processorOfPlatform } from '../../snapshots/store/processors.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { describeMount } from '../../../contract/host-jobs.ts';
import type { DiskSpace } from '../../../contract/disk-space.ts';

/** Returns null if the system of these runbooks has no snapshot. */
export function findRequirements(dataDir: string, runbooks: readonly Runbook[], disk: DiskSpace | undefined) {
  const definition = runbooks.find(({ system }) => system !== undefined)?.system?.definition;
  if (definition?.snapshot === undefined) return null;
  const snapshot = new SnapshotCatalog(dataDir).latest(definition.system);
  return snapshot && { site: modelOf(snapshot).site, requirements: listRequirements(snapshot, disk) };
}

export function listRequirements(snapshot: Snapshot, disk: DiskSpace | undefined): SnapshotView['requirements'] {
  const model = modelOf(snapshot);
  const running = snapshot.workloads.filter(({ is_running }) => is_running && model.site === 'server');
  const ports = running.flatMap((workload) => workload.ports).filter(({ port }) => port > 0);
  const ofPlatform = model.requirementsOf(snapshot.runtime);
  const mounts = snapshot.links?.mounts ?? [];
  const all = {
    Processor: snapshot.images.map(({ platform }) => processorOfPlatform(platform)),
    'Disk space':
      disk === undefined ? [] : [`${disk.is_lower_bound ? 'At least' : 'About'} ${formatBytes(disk.target_bytes)}`],
    ...ofPlatform,
    'Network storage': [...(ofPlatform['Network storage'] ?? []), ...mounts.map(describeMount)],
    'Free ports': ports.map(({ port, protocol }) => (protocol === 'tcp' ? String(port) : `${port}/udp`)),
  };
  return Object.entries(all)
    .map(([label, values]) => ({ label, value: [...new Set(values)].filter(Boolean).join(', ') }))
    .filter(({ value }) => value !== '');
}
