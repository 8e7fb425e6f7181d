/** Prepares the database servers of a rebuild for their restores. */
import type { StepAction } from '../../../../contract/step.ts';
import { kindOf } from '../targets/behaviour-of.ts';
import type { ResolvedTarget } from '../targets/target-behaviour.ts';
import { parentNameOf } from '../targets/parent-name.ts';
import type { ResolvedTargets } from '../resolved-targets.ts';
import { PSQL } from '../../../databases/core/clients.ts';
import { listOutsideDatabases } from './outside-databases.ts';
import { decryptCommand, type RebuildSite, task } from './rebuild-target.ts';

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
export function listDatabaseServers(scene: ResolvedTargets, host: string): ResolvedTarget[] {
  const found = listDatabases(scene, host)
    .map((name) => scene.place(name))
    .filter(({ isTemporary }) => !isTemporary);
  const serverOf = ({ name, definition, parent }: ResolvedTarget): string =>
    `${kindOf(definition)} ${parent?.name ?? name}`;
  return [...new Map(found.map((place) => [serverOf(place), place])).values()];
}

const BITNAMI_MYSQL = "OR (@@basedir LIKE '%/bitnami/%' AND @@bind_address = '127.0.0.1')";

/** These clauses detect the temporary server of Bitnami's images, which listens on the loopback address. */
const OF_BITNAMI = {
  postgres: ` AND NOT (current_setting('listen_addresses') IN ('localhost', '127.0.0.1') AND EXISTS (SELECT FROM pg_settings WHERE name = 'config_file' AND setting LIKE '%/bitnami/%'))`,
  // Older servers have no variable bind_address, so MySQL and MariaDB each get a versioned comment.
  mysql: ` /*!50700 ${BITNAMI_MYSQL} */ /*M!100303 ${BITNAMI_MYSQL} */`,
};

/**
 * On first start, an image initialises the data folder with a temporary server, and then stops it. That of the official
 * images has no TCP listener. Outside a container, a server on the loopback address is the real one.
 */
export function stateQuery(engine: 'postgres' | 'mysql', isInContainer: boolean): string {
  const more = isInContainer ? OF_BITNAMI[engine] : '';
  return engine === 'postgres'
    ? `SELECT current_setting('listen_addresses') <> ''${more}, current_setting('archive_mode'), (SELECT reset_val <> '' FROM pg_settings WHERE name = 'archive_command')`
    : `SELECT if(@@skip_networking${more}, 'f', 't')`;
}

/** Captured as `true` if production archives WAL, which stays off on the new host. */
export const archivingCapture = (place: string): string => `${place.replaceAll('-', '_').slice(0, 50)}_archiving`;

export function databaseActions(site: RebuildSite, place: ResolvedTarget): Record<'wait' | 'accounts', StepAction> {
  const { definition, name } = place;
  const isPostgres = kindOf(definition) === 'postgres';
  const program =
    (typeof definition === 'object' && 'mysql' in definition ? definition.client : undefined) ?? 'mariadb';
  const client = isPostgres
    ? [...PSQL, '-At', '--dbname=postgres']
    : [program, '--batch', '--skip-column-names', '--database=information_schema'];
  const args = { place: name };
  const isInContainer = place.parent !== null && ['pod', 'container'].includes(kindOf(place.parent.definition));
  const state = stateQuery(isPostgres ? 'postgres' : 'mysql', isInContainer);
  return {
    wait: {
      title: `Wait for the server of ${name}`,
      run: site.placer.at(place, [...client, `${isPostgres ? '--command' : '--execute'}=${state}`]),
      by_hand: `Repeat until the first value is t.${isPostgres ? ' The second must be off.' : ''}`,
      ...task('database-up', args),
    },
    accounts: {
      title: `Apply the accounts and grants on the server of ${name}`,
      run: site.placer.at(place, [...client, ...(isPostgres ? ['--file=-'] : [])], { readsInput: true }),
      by_hand: `The input is the SQL under database_accounts in: ${decryptCommand(site, 'values.json.age')}`,
      ...task('database-accounts', args),
    },
  };
}
