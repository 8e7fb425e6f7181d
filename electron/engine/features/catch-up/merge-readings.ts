/** The copy of a backup shows files, accounts and packages. What only production could show comes from earlier. No side effects. */
import { NO_LINKS } from '../../../contract/links.ts';
import type { Deployment, Snapshot, Workload } from '../../../contract/snapshot.ts';
import { type ListedPath, unpackListing } from '../../comparison/host/disk-listing.ts';
import { isInside } from '../../snapshots/sources/host-files.ts';
import type { MeasuredServer, UnitState } from '../../comparison/host/measured.ts';
import type { Measurement } from '../../comparison/measurement.ts';
import type { OpenedSnapshot, Reading } from '../../snapshots/store/source.ts';

const idsOf = (items: readonly { id: string }[]): string[] => items.map(({ id }) => id).toSorted();

/** The restore steps, the accounts and the settings of the databases belong to the earlier servers. */
export const hasSameDatabaseServers = (copy: Deployment, earlier: Snapshot): boolean =>
  idsOf(copy.database_servers).join() === idsOf(earlier.database_servers).join();

export const listNewData = (copy: Deployment, earlier: Snapshot): Deployment['data'] =>
  copy.data.filter(({ id, kind }) => kind === 'folder' && !idsOf(earlier.data).includes(id));

/** A service that lacks its database or its network in the sandbox has no ports there. */
function withKnownPorts(workload: Workload, earlier: Snapshot): Workload {
  const known = earlier.workloads.find(({ name }) => name === workload.name);
  return workload.ports.length > 0 || known === undefined ? workload : { ...workload, ports: known.ports };
}

export function mergeReadings(copy: Reading, earlier: Snapshot, { values }: OpenedSnapshot): Reading {
  // The times of the copy are those of the sandbox.
  const { deployment, started: _started, fileTimes: _fileTimes, ...rest } = copy;
  const { runtime, links = NO_LINKS } = deployment;
  const { server: setup } = copy.values;
  const mounts = earlier.runtime.kind === 'server' ? earlier.runtime.network_mounts : [];
  const known = {
    interface: values.server?.interface ?? '',
    sparse_files: values.server?.sparse_files,
    devices: values.server?.devices ?? [],
  };
  return {
    ...rest,
    deployment: {
      ...deployment,
      runtime: runtime.kind === 'server' ? { ...runtime, network_mounts: mounts } : runtime,
      host: earlier.host,
      workloads: deployment.workloads.map((workload) => withKnownPorts(workload, earlier)),
      data: [...earlier.data, ...listNewData(deployment, earlier)],
      database_servers: earlier.database_servers,
      gaps: earlier.gaps,
      links: { ...(earlier.links ?? links), job_needs: links.job_needs },
    },
    values: { ...copy.values, database_accounts: values.database_accounts, server: setup && { ...setup, ...known } },
  };
}

export interface Measurements {
  copy: Measurement;
  earlier: Measurement;
}

/** The times may differ by a second, because some archives round them. */
export function hasSameFiles(folder: string, before: readonly ListedPath[], after: readonly ListedPath[]): boolean {
  const isOfFolder = ({ path, type }: ListedPath): boolean => type !== 'd' && isInside(path, folder);
  const earlier = new Map(before.filter(isOfFolder).map((file) => [file.path, file]));
  const later = after.filter(isOfFolder);
  const isKnown = ({ path, size, mode, modified }: ListedPath): boolean => {
    const known = earlier.get(path);
    return known?.size === size && known.mode === mode && Math.abs(known.modified - modified) <= 1;
  };
  return later.length === earlier.size && later.every(isKnown);
}

/** A program's digest includes its inode's change time, which is new in every copy. The plain listings tell instead. */
export function withKnownPrograms(reading: Reading, earlier: Snapshot, sides: Measurements | null): Reading {
  const { runtime } = reading.deployment;
  const before = sides?.earlier.server?.disk;
  const after = sides?.copy.server?.disk;
  if (runtime.kind !== 'server' || earlier.runtime.kind !== 'server' || before === undefined || after === undefined)
    return reading;
  const ofEarlier = unpackListing(before.entries);
  const ofCopy = unpackListing(after.entries);
  const known = earlier.runtime.programs.filter(({ path }) => hasSameFiles(path, ofEarlier, ofCopy));
  const programs = runtime.programs.map((program) => known.find(({ path }) => path === program.path) ?? program);
  return { ...reading, deployment: { ...reading.deployment, runtime: { ...runtime, programs } } };
}

function mergeServers(copy: MeasuredServer, earlier: MeasuredServer): MeasuredServer {
  const withKnownState = (unit: UnitState): UnitState =>
    earlier.units?.find(({ name, is_enabled }) => name === unit.name && is_enabled === unit.is_enabled) ?? unit;
  const units = copy.units?.map(withKnownState) ?? earlier.units;
  const isKnown = (unit: string): boolean => earlier.units?.some(({ name }) => name === unit) === true;
  const isGone = (unit: string): boolean => isKnown(unit) && units?.some(({ name }) => name === unit) !== true;
  const added = copy.ports?.filter(({ unit }) => unit !== '' && !isKnown(unit)) ?? [];
  return {
    ...earlier,
    accounts: copy.accounts ?? earlier.accounts,
    packages: copy.packages ?? earlier.packages,
    units,
    firewall: copy.firewall?.length ? copy.firewall : earlier.firewall,
    ssh: copy.ssh?.length ? copy.ssh : earlier.ssh,
    ports: earlier.ports && [...earlier.ports.filter(({ unit }) => !isGone(unit)), ...added],
    disk: copy.disk,
  };
}

/** The pages and the data of the copy say nothing, because it has neither its databases nor the other servers. */
export function mergeMeasurements({ copy, earlier }: Measurements, { workloads }: Deployment): Measurement {
  const services = earlier.services.filter((service) => workloads.some(({ name }) => name === service.name));
  const server = copy.server && earlier.server && mergeServers(copy.server, earlier.server);
  return { ...earlier, services, server: server ?? earlier.server };
}
