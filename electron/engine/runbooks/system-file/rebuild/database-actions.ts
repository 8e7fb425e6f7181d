/** Prepares the database servers of a rebuild for their restores. */
import type { StepAction } from '../../../../contract/step.ts';
import { databaseOf, replacedDatabaseOf } from '../../../databases/registry.ts';
import { kindOf } from '../targets/behaviour-of.ts';
import type { ResolvedTarget } from '../targets/target-behaviour.ts';
import { parentNameOf } from '../targets/parent-name.ts';
import type { ResolvedTargets } from '../resolved-targets.ts';
import { settingsActions } from './database-settings.ts';
import { listOutsideDatabases } from '../platforms/kubernetes/outside-databases.ts';
import { decryptCommand, type RebuildSite } from './rebuild-target.ts';
import { task } from './declared-tasks.ts';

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

/** Returns one target for each server. */
export function listDatabaseServers(resolver: ResolvedTargets, host: string): ResolvedTarget[] {
  const found = listDatabases(resolver, host)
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

/** In the order in which they run. */
interface DatabaseActions {
  wait: StepAction;
  accounts: StepAction;
  settings: StepAction[];
}

export function databaseActions(site: RebuildSite, place: ResolvedTarget): DatabaseActions {
  const { definition, name } = place;
  const database = databaseOf(definition);
  const server = database?.engine.server;
  if (database === undefined || server === undefined) throw new Error(`${name} is not on a database server`);
  const args = { place: name };
  const isInContainer = place.parent !== null && ['pod', 'container'].includes(kindOf(place.parent.definition));
  const wait = {
    title: `Wait for the server of ${name}`,
    run: site.placer.at(place, server.stateCommand(database.target, isInContainer)),
    by_hand: `Repeat until the first value is t.${server.archiving === undefined ? '' : ' The second must be off.'}`,
    ...task('database-up', args),
  };
  return {
    wait,
    accounts: {
      title: `Apply the accounts and grants on the server of ${name}`,
      run: site.placer.at(place, server.prepareCommand(database.target), { readsInput: true }),
      by_hand: `The input is the text under database_accounts in: ${decryptCommand(site, 'values.json.age')}`,
      ...task('database-accounts', args),
    },
    settings: settingsActions(site, place, wait),
  };
}
