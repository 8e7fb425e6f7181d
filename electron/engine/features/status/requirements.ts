/** Lists what a new server or cluster must provide for a snapshot. */
import type { ProductionComparison } from '../../../contract/production-comparison.ts';
import type { Deployment, Snapshot } from '../../../contract/snapshot.ts';
import type { SnapshotView } from '../../../contract/system-view.ts';
import { formatBytes } from '../../../contract/wording.ts';
import { modelOf, runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import { processorOfPlatform } from '../../snapshots/store/processors.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { usesVelero } from '../../../contract/velero.ts';
import { withVeleroNeed } from '../../snapshots/links/cluster-links.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { describeMount } from '../../../contract/host-jobs.ts';
import type { DiskSpace } from '../../../contract/disk-space.ts';
import { findProviders, type Providers, providersAmong } from '../../snapshots/links/cluster-providers.ts';
import { devicesOf } from '../../../contract/devices.ts';
import { isStore, needsOf } from '../../../contract/links.ts';
import { nameStore } from '../../snapshots/links/describe-need.ts';

/** Returns null if the system of these runbooks has no snapshot. */
export function findRequirements(
  dataDir: string,
  runbooks: readonly Runbook[],
  disk: DiskSpace | undefined,
  rebuild: ProductionComparison | null,
) {
  const definition = runbooks.find(({ system }) => system !== undefined)?.system?.definition;
  if (definition?.snapshot === undefined) return null;
  const catalog = new SnapshotCatalog(dataDir);
  const snapshot = catalog.latest(definition.system);
  return (
    snapshot && {
      site: modelOf(snapshot).site,
      requirements: listRequirements(
        withVeleroNeed(snapshot, usesVelero(definition)),
        disk,
        findProviders(catalog, snapshot),
        rebuild,
      ),
    }
  );
}

export function listRequirements(
  snapshot: Snapshot,
  disk: DiskSpace | undefined,
  providers?: Providers,
  rebuild?: ProductionComparison | null,
): SnapshotView['requirements'] {
  const model = modelOf(snapshot);
  const running = snapshot.workloads.filter(({ is_running }) => is_running && model.site === 'server');
  const ports = running.flatMap((workload) => workload.ports).filter(({ port }) => port > 0);
  const ofPlatform = model.requirementsOf(snapshot.runtime, providers);
  const mounts = snapshot.links?.mounts ?? [];
  const all = {
    Processor: snapshot.images.map(({ platform }) => processorOfPlatform(platform)),
    'Disk space':
      disk === undefined ? [] : [`${disk.is_lower_bound ? 'At least' : 'About'} ${formatBytes(disk.target_bytes)}`],
    ...ofPlatform,
    'Network storage': [...(ofPlatform['Network storage'] ?? []), ...mounts.map(describeMount)],
    'Access to': needsOf(snapshot).filter(isStore).map(nameStore),
    Devices: devicesOf(snapshot),
    'Free ports': ports.map(({ port, protocol }) => (protocol === 'tcp' ? String(port) : `${port}/udp`)),
  };
  const unreached = (rebuild?.rows ?? []).flatMap(({ needs }) => needs ?? []);
  return toRows([...Object.entries(all), ['Access to', unreached]]);
}

/** Returns what an empty cluster must provide for these systems together. Those on a server add nothing. */
export function listClusterRequirements(
  deployments: readonly Deployment[],
  providers: Providers,
): SnapshotView['requirements'] {
  const namespaces = deployments.filter((one) => modelOf(one).site === 'cluster');
  return toRows(namespaces.flatMap((one) => Object.entries(modelOf(one).requirementsOf(one.runtime, providers))));
}

/** Returns the requirements of each production cluster, from the latest snapshots of its systems. */
export function findClusterRequirements(dataDir: string, systems: readonly string[], runbooks: readonly Runbook[]) {
  const catalog = new SnapshotCatalog(dataDir);
  const ofVelero = runbooks.flatMap(({ front, system }) => (usesVelero(system?.definition ?? {}) ? front.system : []));
  const snapshots = systems
    .flatMap((system) => catalog.latest(system) ?? [])
    .map((one) => withVeleroNeed(one, ofVelero.includes(one.system)));
  const byCluster = Map.groupBy(snapshots, (one) => runtimeFacts(one).cluster?.context ?? '');
  return [...byCluster].map(([cluster, own]) => ({
    cluster,
    requirements: listClusterRequirements(own, providersAmong(own)),
  }));
}

function toRows(
  entries: readonly (readonly [label: string, values: readonly string[]])[],
): SnapshotView['requirements'] {
  return [...Map.groupBy(entries, ([label]) => label)]
    .map(([label, same]) => ({
      label,
      value: [...new Set(same.flatMap(([, values]) => values))].filter(Boolean).join(', '),
    }))
    .filter(({ value }) => value !== '');
}
