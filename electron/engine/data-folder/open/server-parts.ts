/** Scans used to add a host's jobs and services as systems. Their names now select the server system. */
import { EngineError } from '../../../contract/errors.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { HOST_JOBS } from '../../runbooks/system-file/platforms/jobs-model.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { findSystem, listSystems, validRunbooksOf } from './find-system.ts';
import type { RunbookLibrary } from './runbook-library.ts';

const normalise = (name: string): string => name.toLowerCase().replace(/[^a-z\d]+/gu, '-');

/** A name that was in use got the host's name as a suffix. */
export function namesPartOf({ workloads, host }: Deployment, name: string): boolean {
  const services = workloads.flatMap((unit) => /^([^@]+)(?:@.*)?\.(?:service|socket)$/u.exec(unit.name)?.[1] ?? []);
  const labels = host === null ? [] : [host.name, host.address].map((text) => text.replace(/^.*@|[.:].*/gu, ''));
  const names = [HOST_JOBS, ...services].flatMap((part) => [part, ...labels.map((label) => `${part}-${label}`)]);
  return names.map(normalise).includes(normalise(name));
}

/**
 * Returns the name itself, unless it only names a part of a server system.
 * @param among Limits the search to these systems.
 * @throws EngineError `usage` if several servers have such a part.
 */
export function resolveServerPart(library: RunbookLibrary, name: string, among?: readonly string[]): string {
  if (among?.includes(name) === true) return name;
  const entries = library.list();
  const systems = listSystems(entries);
  if (findSystem(systems, name) !== undefined || entries.some(({ id }) => id === name)) return name;
  const catalog = new SnapshotCatalog(library.dataDir);
  const servers = systems
    .filter(({ id }) => among?.includes(id) !== false)
    .filter((one) => validRunbooksOf(one).some(({ system }) => modelOf(system?.definition.snapshot)?.isWholeServer))
    .flatMap(({ id }) => catalog.latest(id) ?? [])
    .flatMap((snapshot) => (namesPartOf(snapshot, name) ? snapshot.system : []));
  if (servers.length < 2) return servers[0] ?? name;
  throw new EngineError('usage', `${name} is part of several server systems.`, {
    hint: `Use one of: ${servers.join(', ')}.`,
  });
}
