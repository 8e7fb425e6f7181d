/** Selects the database targets that a rebuild prepares and verifies. */
import type { StepPlacer } from '../step-placer.ts';
import type { StepAction } from '../../../../contract/step.ts';
import { databaseOf, replacedDatabaseOf, engineOfKind } from '../../../databases/registry.ts';
import { kindOf } from '../targets/behaviour-of.ts';
import { type ResolvedTarget, TargetError } from '../targets/target-behaviour.ts';
import { parentNameOf } from '../targets/parent-name.ts';
import type { ResolvedTargets } from '../resolved-targets.ts';
import { listOutsideDatabases, type OutsideDatabase, addressCapture } from '../cluster/outside-databases.ts';
import { ownerOfTarget } from '../cluster/database-owners.ts';
import type { BackupImport } from '../../../../contract/system.ts';
import { providerSnapshotsOf } from '../cluster/provider-snapshots.ts';
import { restoredTargetOf } from './data-of-target.ts';

/** Returns the names of the targets on database servers on the host or cluster, or beside the cluster. */
export function listDatabases(resolver: ResolvedTargets, host: string): string[] {
  const places = resolver.system?.places ?? {};
  const isOnHost = (name: string | undefined, depth = 0): boolean => {
    const place = places[name ?? ''];
    return name === host || (place !== undefined && depth < 8 && isOnHost(parentNameOf(place), depth + 1));
  };
  const inside = Object.entries(places)
    .filter(([name, place]) => replacedDatabaseOf(place) !== undefined && isOnHost(name))
    .map(([name]) => name);
  return [...inside, ...listOutsideDatabases(resolver.system ?? {}).map(({ place }) => place)];
}

/** Returns one target for each server. A live rebuild changes none that another system has restored. */
export function listDatabaseServers(resolver: ResolvedTargets, host: string): ResolvedTarget[] {
  const found = listDatabases(resolver, host)
    .filter((name) => resolver.isRehearsal || ownerOfTarget(resolver.system, name) === undefined)
    .map((name) => resolver.place(name))
    .filter(({ isTemporary }) => !isTemporary);
  const serverOf = ({ name, definition, parent }: ResolvedTarget): string => {
    const { by, address } = databaseOf(definition) ?? {};
    return [kindOf(definition), parent?.name ?? name, by === 'name' ? '' : address].join(' ');
  };
  return [...new Map(found.map((place) => [serverOf(place), place])).values()];
}

/** Captured as `true` if production archives WAL, which stays off on the new host. */
export const archivingCapture = (place: string): string => `${place.replaceAll('-', '_').slice(0, 50)}_archiving`;

export function requireServer({ name, definition }: ResolvedTarget) {
  const database = databaseOf(definition);
  const server = database?.engine.server;
  if (database === undefined || server === undefined) throw new Error(`${name} is not on a database server`);
  return { server, target: database.target };
}

/** A rehearsal never connects to the servers that the system file names. */
const listReachedOutside = ({ system, isRehearsal }: ResolvedTargets): OutsideDatabase[] =>
  isRehearsal ? [] : listOutsideDatabases(system ?? {});

/** Returns the databases beside a cluster that no other system restores. */
export const listRestoredOutside = (resolver: ResolvedTargets): OutsideDatabase[] =>
  listReachedOutside(resolver).filter(({ place }) => ownerOfTarget(resolver.system, place) === undefined);

/** Returns the targets beside a cluster whose host follows the parameter `addresses`. */
export const listFollowedHosts = (resolver: ResolvedTargets): string[] =>
  listReachedOutside(resolver).flatMap(({ holder, host }) => (host === `{{${addressCapture(holder)}}}` ? holder : []));

/** Returns the SQL databases of a cluster that an operator or a provider may have restored. */
export function listManagedDatabases(resolver: ResolvedTargets, host: string): ResolvedTarget[] {
  const system = resolver.system ?? { places: {}, snapshot: undefined };
  const hasSnapshots = Object.keys(providerSnapshotsOf(system.snapshot)).length > 0;
  return listDatabases(resolver, host).flatMap((name) => {
    const { kind, server } = restoredTargetOf(system, name) ?? {};
    if (server !== undefined || engineOfKind(kind)?.sql?.catalog === undefined) return [];
    const place = resolver.place(name);
    return hasSnapshots || place.parent?.behaviour.fields['pod'] !== undefined ? place : [];
  });
}

/**
 * Returns the backups that the application imports itself, each with the folder that it is unpacked into.
 * @throws TargetError
 */
export function listImports(resolver: ResolvedTargets): (BackupImport & { folder: string })[] {
  return Object.entries(resolver.system?.imports ?? {}).map(([target, entry]) => {
    const folder = resolver.place(target).behaviour.fields['path'];
    if (folder?.startsWith('/') === true) return { ...entry, folder };
    throw new TargetError(
      `Target ${target} is not a folder with an absolute path.`,
      'Correct imports in the system file.',
    );
  });
}

export function unsealActions(placer: StepPlacer, place: ResolvedTarget): StepAction[] {
  const database = databaseOf(place.definition);
  const unlock = database?.engine.server?.unlock?.(database.target);
  if (unlock == null) return [];
  const run = placer.at(place, unlock.command, { readsInput: true });
  const by_hand = 'Instead, let each custodian run: vault operator unseal';
  return [{ title: `Unseal the server of ${place.name}`, run, stdin: { secret: unlock.secret }, by_hand }];
}
