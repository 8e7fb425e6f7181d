/** Prepares the database servers of a rebuild for their restores. */
import type { StepPlacer } from '../step-placer.ts';
import type { StepAction } from '../../../../contract/step.ts';
import { databaseOf, replacedDatabaseOf } from '../../../databases/registry.ts';
import { kindOf } from '../targets/behaviour-of.ts';
import type { ResolvedTarget } from '../targets/target-behaviour.ts';
import { parentNameOf } from '../targets/parent-name.ts';
import type { ResolvedTargets } from '../resolved-targets.ts';
import { posix } from 'node:path';
import { projectName, serviceContainers } from '../targets/compose.ts';
import { decryptCommand, forEachInput, type RebuildSite } from './rebuild-target.ts';
import { task } from './declared-tasks.ts';
import { listOutsideDatabases } from '../cluster/outside-databases.ts';
import { ownerOfTarget } from '../cluster/database-owners.ts';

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

/** In the order in which they run. */
interface DatabaseActions {
  wait: StepAction;
  accounts: StepAction;
  settings: StepAction[];
  /** A grant on a table only takes effect after the restore. By then, the operator may have corrected a password. */
  grants: StepAction;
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
  const accounts = {
    title: `Apply the accounts and grants on the server of ${name}`,
    run: site.placer.at(place, server.prepareCommand(database.target), { readsInput: true }),
    by_hand: `The input is the text under database_accounts in: ${decryptCommand(site, 'values.json.age')}`,
    ...task('database-accounts', args),
  };
  const grants = { ...accounts, ...task('database-accounts', { ...args, keeps: 'passwords' }) };
  return { wait, accounts, settings: settingsActions(site, place, wait), grants };
}

/** The command's input is the server's workload. Returns null in or beside a cluster, whose servers are never read. */
function restartCommand({ host }: RebuildSite, { parent }: ResolvedTarget): string[] | null {
  if (parent?.name === host.name) return forEachInput(1, ['systemctl restart -- "$1"']);
  const project = parent?.parent?.definition;
  if (typeof project !== 'object' || !('compose' in project)) return null;
  const { engine = 'docker', project: name = projectName(posix.basename(project.compose)) } = project;
  // Compose would also start the services that depend on this one.
  return [...forEachInput(1, [`${engine} restart -t 120 $(${serviceContainers(engine, 'running')})`]), name];
}

/** Applies production's settings to a new database server, and restarts it if one of them needs that. */
function settingsActions(site: RebuildSite, place: ResolvedTarget, wait: StepAction): StepAction[] {
  const { name } = place;
  const database = databaseOf(place.definition);
  const configuration = database?.engine.server?.configuration;
  if (database === undefined || configuration === undefined) return [];
  const apply: StepAction = {
    title: `Apply the settings and locales on the server of ${name}`,
    run: site.placer.at(place, configuration.command(database.target), { readsInput: true }),
    by_hand: `The settings are under database_accounts in: ${decryptCommand(site, 'values.json.age')}`,
    ...task('database-settings', { place: name }),
  };
  const restart = restartCommand(site, place);
  if (restart === null) return [apply];
  const pending = `${name.replaceAll('-', '_').slice(0, 50)}_restart`;
  const only_if = { name: pending, is: 't' };
  return [
    apply,
    {
      title: `Check whether the server of ${name} needs a restart`,
      run: site.placer.at(place, configuration.needsRestartCommand(database.target)),
      capture: { [pending]: { regex: '^[tf]$', type: 'string' } },
    },
    {
      title: `Restart the server of ${name} (if a setting needs it)`,
      only_if,
      run: site.there(restart, true),
      by_hand: "The input is the server's id in snapshot.json.",
      ...task('database-restart', { place: name }),
    },
    { ...wait, title: `Wait for the restarted server of ${name}`, only_if },
    { ...apply, title: `Apply the remaining settings on the server of ${name}`, only_if },
  ];
}

export function unsealActions(placer: StepPlacer, place: ResolvedTarget): StepAction[] {
  const database = databaseOf(place.definition);
  const unlock = database?.engine.server?.unlock?.(database.target);
  if (unlock == null) return [];
  const run = placer.at(place, unlock.command, { readsInput: true });
  const by_hand = 'Instead, let each custodian run: vault operator unseal';
  return [{ title: `Unseal the server of ${place.name}`, run, stdin: { secret: unlock.secret }, by_hand }];
}
