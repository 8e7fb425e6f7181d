/** Sorts the units of a snapshot by what a rebuild does with them. No side effects. */
import { EngineError } from '../../../../contract/errors.ts';
import { isUnitName, type Snapshot, type SystemdServices, type Workload } from '../../../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../../../contract/system.ts';

export type Unit = Workload & SystemdServices['units'][number];

export function servicesOf({ runtime }: Pick<Snapshot, 'runtime'>): SystemdServices {
  if (runtime.kind === 'systemd') return runtime;
  throw new EngineError('refused', 'The snapshot is not of a systemd service.', { hint: 'Choose another snapshot.' });
}

export const systemdOf = ({ runtime }: Pick<Snapshot, 'runtime'>): Pick<SystemdServices, 'version' | 'units'> =>
  runtime.kind === 'server' ? runtime : servicesOf({ runtime });

/** Only a valid name can become part of a path. */
export function unitsOf(snapshot: Pick<Snapshot, 'runtime' | 'workloads'>): Unit[] {
  return systemdOf(snapshot).units.flatMap((unit) => {
    const workload = snapshot.workloads.find(({ name }) => name === unit.name);
    return workload === undefined || !isUnitName(unit.name) ? [] : [{ ...workload, ...unit }];
  });
}

/**
 * A timer or a job is paused even if the system file does not list it, because it may have been added since.
 * @returns Each paused unit with the jobs that it starts, which stay paused with it.
 */
export function pausedUnits(
  units: readonly Unit[],
  { paused = [], not_paused = [] }: SnapshotSettings,
): { unit: Unit; jobs: string[] }[] {
  const isListed = ({ name }: Unit, list: readonly string[]): boolean =>
    list.includes(name) || list.includes(name.replace(/\.service$/u, ''));
  const isJob = (unit: Unit): boolean =>
    /\.(?:timer|path)$/u.test(unit.name) || (unit.role === 'job' && !isListed(unit, not_paused));
  const jobsOf = ({ triggers }: Unit): string[] =>
    units.flatMap(({ name, role }) => (role === 'job' && triggers.includes(name) ? [name] : []));
  const all = units.filter((unit) => unit.role !== 'database' && (isListed(unit, paused) || isJob(unit)));
  return all
    .filter(({ name }) => !all.some((other) => jobsOf(other).includes(name)))
    .map((unit) => ({ unit, jobs: jobsOf(unit) }));
}

export function releasedUnits(units: readonly Unit[], settings: SnapshotSettings): Unit[] {
  const paused = pausedUnits(units, settings).flatMap(({ unit, jobs }) => [unit.name, ...jobs]);
  return units.filter(({ name, role }) => role !== 'database' && !paused.includes(name));
}
