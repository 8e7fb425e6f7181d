/** Recognises the databases that operators run. Created again from its object, such a database is empty. */
import { entriesAt, listAt } from '../../../base/files/foreign-yaml.ts';
import { operatorOf } from '../../../snapshots/store/database-operators.ts';
import { groupOf } from '../../../snapshots/store/kubernetes-files.ts';
import type { LiveObject } from './kubectl.ts';
import { idOf, isCustom, isKind, type LiveObjects, textsAt } from './live-objects.ts';
import { type LiveWorkload, readWorkload } from './workloads.ts';

export interface OperatorDatabase {
  id: string;
  object: LiveObject;
  operator: string;
  family: string;
  /** The databases that its object declares. */
  databases: string[];
  /** The names of the claims with its files. The operator must create them itself. */
  claims: string[];
}

function declaredDatabases({ spec }: LiveObject): string[] {
  const keysOf = (field: string): string[] => entriesAt(spec, field).map(([key]) => key);
  return [
    ...entriesAt(spec, 'bootstrap').flatMap(([, method]) => textsAt(method, 'database')),
    ...keysOf('databases'),
    ...keysOf('preparedDatabases'),
    ...listAt(spec, 'users').flatMap((user) => textsAt(user, 'databases')),
    ...textsAt(spec, 'database'),
  ];
}

/** An operator that is not known here is recognised by the image of its pods. */
function guessFamily(parts: readonly LiveObject[], live: LiveObjects): string | undefined {
  const workloads = parts.filter((one) => isKind(one, 'StatefulSet', 'Deployment', 'Pod'));
  return workloads
    .flatMap((one) => readWorkload(one, live)?.family ?? [])
    .find((family) => ['PostgreSQL', 'MySQL', 'MongoDB'].includes(family));
}

function claimsMountedBy(workloads: readonly LiveWorkload[]): string[] {
  return workloads
    .flatMap(({ containers }) => containers)
    .flatMap(({ mounts }) => mounts.flatMap(({ kind, source }) => (kind === 'volume' ? source : [])));
}

const workloadsOf = (object: LiveObject, live: LiveObjects): LiveWorkload[] =>
  live.partsOf(object).flatMap((part) => (isKind(part, 'StatefulSet', 'Pod') && readWorkload(part, live)) || []);

/** Returns the claims of data stores such as Redis. Unlike a database, such a store starts from its restored claim. */
export function findOperatorClaims(
  managing: readonly LiveObject[],
  live: LiveObjects,
): { id: string; claim: string }[] {
  return managing.flatMap((object) => {
    const stores = workloadsOf(object, live).filter(({ role }) => role === 'database');
    return [...new Set(claimsMountedBy(stores))].sort().map((claim) => ({ id: idOf(object), claim }));
  });
}

export function findOperatorDatabases(objects: readonly LiveObject[], live: LiveObjects): OperatorDatabase[] {
  return objects.filter(isCustom).flatMap((object) => {
    const parts = live.partsOf(object);
    const known = operatorOf(object.apiVersion, object.kind);
    const family = known?.family ?? guessFamily(parts, live);
    if (family === undefined) return [];
    const mounted = claimsMountedBy(workloadsOf(object, live).filter(({ role }) => role !== 'job'));
    const owned = parts.filter((part) => isKind(part, 'PersistentVolumeClaim')).map(({ metadata }) => metadata.name);
    return {
      id: idOf(object),
      object,
      family,
      operator: known?.operator ?? groupOf(object.apiVersion),
      databases: declaredDatabases(object),
      claims: [...new Set([...owned, ...mounted])],
    };
  });
}
