/** Prepares a new PostgreSQL server for its restores. */
import type { DatabaseServer } from '../../../contract/snapshot.ts';
import { restoreAccessRules } from './access-rules.ts';
import { createDatabases } from './create-databases.ts';
import { SESSION } from './sql.ts';
import { readStoredSettings } from './stored-settings.ts';

/** The temporary server of Bitnami's image listens on the loopback address. Only a superuser sees config_file. */
const NOT_BITNAMI = ` AND NOT (current_setting('listen_addresses') IN ('localhost', '127.0.0.1') AND NOT EXISTS (SELECT FROM pg_settings WHERE name = 'config_file' AND setting NOT LIKE '%/bitnami/%'))`;

/**
 * On first start, an image initialises the data folder with a temporary server, and then stops it. That of the official
 * images has no TCP listener. Outside a container, a server on the loopback address is the real one.
 */
export function postgresStateQuery(isInContainer: boolean): string {
  const more = isInContainer ? NOT_BITNAMI : '';
  return `SELECT current_setting('listen_addresses') <> ''${more}, current_setting('archive_mode'), (SELECT reset_val <> '' FROM pg_settings WHERE name = 'archive_command')`;
}

/** The access rules are applied in the same session as the passwords, because a login may only work with both. */
export function preparePostgres(server: DatabaseServer, accounts: string, stored?: string): string {
  const settings = readStoredSettings(stored);
  const optional = [...createDatabases(server), ...(settings === undefined ? [] : restoreAccessRules(settings))];
  if (accounts === '' && optional.length === 0) return '';
  return [SESSION, accounts, String.raw`\set ON_ERROR_STOP 0`, ...optional].join('\n');
}
