/** Prepares a new PostgreSQL server for its restores. */
import { sqlText } from '../../../contract/quoting.ts';
import type { DatabaseServer } from '../../../contract/snapshot.ts';

/** The temporary server of Bitnami's image listens on the loopback address. */
const NOT_BITNAMI = ` AND NOT (current_setting('listen_addresses') IN ('localhost', '127.0.0.1') AND EXISTS (SELECT FROM pg_settings WHERE name = 'config_file' AND setting LIKE '%/bitnami/%'))`;

/**
 * On first start, an image initialises the data folder with a temporary server, and then stops it. That of the official
 * images has no TCP listener. Outside a container, a server on the loopback address is the real one.
 */
export function postgresStateQuery(isInContainer: boolean): string {
  const more = isInContainer ? NOT_BITNAMI : '';
  return `SELECT current_setting('listen_addresses') <> ''${more}, current_setting('archive_mode'), (SELECT reset_val <> '' FROM pg_settings WHERE name = 'archive_command')`;
}

/** A restore keeps the encoding and collation of a database that exists, and a dump does not contain the collation. */
function createDatabases({ databases }: DatabaseServer): string[] {
  return databases.map(({ name, owner, encoding, collation }) => {
    const values = [name, owner, encoding, collation, collation].map(sqlText).join(', ');
    return `SELECT format('CREATE DATABASE %I TEMPLATE template0 OWNER %I ENCODING %L LC_COLLATE %L LC_CTYPE %L', ${values})
      WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = ${sqlText(name)}) AND ${sqlText(collation)} <> '' \\gexec`;
  });
}

export function preparePostgres(server: DatabaseServer, accounts: string): string {
  const databases = createDatabases(server);
  if (databases.length === 0) return accounts;
  // A missing locale must not stop the rebuild, because the restore can still create the database.
  return [accounts, String.raw`\set ON_ERROR_STOP 0`, ...databases].join('\n');
}
