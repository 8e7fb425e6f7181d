/** Prepares the database servers of a rebuild for their restores. */
import type { StepAction } from '../../../../contract/step.ts';
import { kindOf } from '../places/behaviour-of.ts';
import type { ResolvedPlace } from '../places/place-kind.ts';
import { parentNameOf } from '../places/parent-name.ts';
import type { ResolvedTargets } from '../resolved-targets.ts';
import { PSQL } from '../restore/clients.ts';
import { listOutsideDatabases } from './outside-databases.ts';
import { type RebuildSite, snapshotFolder, task } from './rebuild-target.ts';

/** Returns the names of the PostgreSQL, MariaDB and MySQL targets on the host or cluster, or beside the cluster. */
export function listDatabases(scene: ResolvedTargets, host: string): string[] {
  const places = scene.system?.places ?? {};
  const isOnHost = (name: string | undefined, depth = 0): boolean => {
    const place = places[name ?? ''];
    return name === host || (place !== undefined && depth < 8 && isOnHost(parentNameOf(place), depth + 1));
  };
  const inside = Object.entries(places)
    .filter(([name, place]) => ['postgres', 'mysql'].includes(kindOf(place)) && isOnHost(name))
    .map(([name]) => name);
  return [...inside, ...listOutsideDatabases(scene.system ?? {}).map(({ place }) => place)];
}

/** Returns one target for each server. */
export function listDatabaseServers(scene: ResolvedTargets, host: string): ResolvedPlace[] {
  const found = listDatabases(scene, host)
    .map((name) => scene.place(name))
    .filter(({ isTemporary }) => !isTemporary);
  const serverOf = ({ name, definition, parent }: ResolvedPlace): string =>
    `${kindOf(definition)} ${parent?.name ?? name}`;
  return [...new Map(found.map((place) => [serverOf(place), place])).values()];
}

/** On first start, the official images initialise the data folder with a temporary server that has no TCP listener. */
const STATE = {
  postgres: `SELECT current_setting('listen_addresses') <> '', current_setting('archive_mode'), (SELECT reset_val <> '' FROM pg_settings WHERE name = 'archive_command')`,
  mysql: "SELECT if(@@skip_networking, 'f', 't')",
};

/** Captured as `true` if production archives WAL, which stays off on the new host. */
export const archivingCapture = (place: string): string => `${place.replaceAll('-', '_').slice(0, 50)}_archiving`;

export function databaseActions(site: RebuildSite, place: ResolvedPlace): Record<'wait' | 'accounts', StepAction> {
  const { definition, name } = place;
  const isPostgres = kindOf(definition) === 'postgres';
  const program =
    (typeof definition === 'object' && 'mysql' in definition ? definition.client : undefined) ?? 'mariadb';
  const client = isPostgres
    ? [...PSQL, '-At', '--dbname=postgres']
    : [program, '--batch', '--skip-column-names', '--database=information_schema'];
  const args = { place: name };
  return {
    wait: {
      title: `Wait for the server of ${name}`,
      run: site.placer.at(place, [...client, isPostgres ? `--command=${STATE.postgres}` : `--execute=${STATE.mysql}`]),
      by_hand: `Repeat until the first value is t.${isPostgres ? ' The second must be off.' : ''}`,
      ...task('database-up', args),
    },
    accounts: {
      title: `Apply the accounts and grants on the server of ${name}`,
      run: site.placer.at(place, [...client, ...(isPostgres ? ['--file=-'] : [])], { readsInput: true }),
      by_hand: `The input is the SQL under database_accounts in: age --decrypt --identity KEY ${snapshotFolder(site)}/values.json.age`,
      ...task('database-accounts', args),
    },
  };
}
