/** Finds the services on a host that are worth adding as a system. */
import { EngineError } from '../../../../contract/errors.ts';
import { type Candidate, type Discovery, HOST_TARGET } from '../../../snapshots/sources/candidate.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { isDatabase, isOsUnit, isProxy, isScheduled, roleOf, withRelatedUnits } from './related-units.ts';
import { kindOfUnit, listUnits, stemOf, type Unit } from './units.ts';

const MAX_PAUSED = 100;

export async function discoverServices(host: ProductionHost): Promise<Discovery> {
  try {
    const units = (await listUnits(host))?.units ?? [];
    const proposed = proposeServices(units);
    // Containers and other hosts may use a proxy or a database server that no service on this host includes.
    const shared = proposeServices(units.filter((unit) => isDatabase(unit) || isProxy(unit)))
      .filter(({ workloads }) => !proposed.some((other) => other.workloads.some((name) => workloads.includes(name))))
      .map((candidate) => ({ ...candidate, isSecondary: true }));
    return { candidates: [...proposed, ...shared], problems: [] };
  } catch (thrown) {
    if (thrown instanceof EngineError && thrown.code === 'refused') return { candidates: [], problems: [thrown] };
    throw thrown;
  }
}

/** A proxy or a database server is only proposed by itself if the host runs nothing else. */
export function proposeServices(all: readonly Unit[]): Candidate[] {
  const isListening = (unit: Unit): boolean =>
    all.some(
      ({ name, isActive, triggers }) => kindOfUnit(name) === 'socket' && isActive && triggers.includes(unit.name),
    );
  const isRunning = (unit: Unit): boolean => unit.isActive || isListening(unit);
  const services = all.filter(
    (unit) =>
      kindOfUnit(unit.name) === 'service' &&
      !isOsUnit(unit) &&
      !unit.isOneShot &&
      (isRunning(unit) || (unit.isEnabled && unit.package === null && !isScheduled(unit, all))) &&
      !unit.wants.includes('docker.service'),
  );
  const applications = services.filter((unit) => !isDatabase(unit) && !isProxy(unit));
  const groups = (applications.length > 0 ? applications : services)
    .map((unit) => ({ unit, members: withRelatedUnits([unit], all) }))
    .sort(
      (a, b) =>
        Number(a.unit.package !== null) - Number(b.unit.package !== null) ||
        Number(roleOf(a.unit, all, false) === 'job') - Number(roleOf(b.unit, all, false) === 'job') ||
        b.members.length - a.members.length ||
        a.unit.name.length - b.unit.name.length,
    );
  const taken = new Set<Unit>();
  return groups.flatMap(({ unit, members }): Candidate[] => {
    if (taken.has(unit)) return [];
    for (const member of members) taken.add(member);
    const paused = members
      .filter((member) => roleOf(member, members, member === unit) === 'job' && !isScheduled(member, members))
      .map(({ name }) => name)
      .slice(0, MAX_PAUSED);
    return [
      {
        kind: 'systemd',
        name: stemOf(unit.name),
        detail: unit.description,
        workloads: members.map(({ name }) => name),
        isRunning: isRunning(unit),
        settings: { systemd: [unit.name], on: HOST_TARGET, ...(paused.length === 0 ? {} : { paused }) },
      },
    ];
  });
}
