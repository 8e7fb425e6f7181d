/** Prepares a new PostgreSQL server for its restores. */
import type { DatabaseServer } from '../../../contract/snapshot.ts';
import { createDatabases } from './create-databases.ts';
import { SESSION, DEFINE_PIPE, literal, RELOAD, warnIf } from './sql.ts';
import { readStoredSettings, type StoredSettings } from './stored-settings.ts';
import { LOG_IN } from './connect.ts';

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

const TRY_LOGIN = `${LOG_IN}\nif log_in "$PGUSER"; then echo true; else echo false; fi`;

const write = (column: 'old' | 'new'): string =>
  `SELECT pg_temp.pipe(${column}, format('cat > %s', quote_literal(path))) FROM rules`;

/** The server only logs this error. With any other, it would not start again. */
const WITHOUT_TLS = "error LIKE 'hostssl %' AND current_setting('ssl') = 'off'";

/** Puts back pg_hba.conf and pg_ident.conf. The session stays open, so it can undo rules that lock the rebuild out. */
function restoreAccessRules(settings: StoredSettings): string[] {
  const files = (['hba_file', 'ident_file'] as const).flatMap((name) => {
    const content = settings[name];
    return content === null ? [] : { name, content };
  });
  if (files.length === 0) return [];
  const rows = files.map(({ name, content }) => `(current_setting('${name}'), decode(${literal(content)}, 'base64'))`);
  const hasIncludes = files.some(({ content }) => /^[ \t]*include/mu.test(Buffer.from(content, 'base64').toString()));
  return [
    DEFINE_PIPE,
    `CREATE TEMP TABLE rules AS SELECT * FROM (VALUES ${rows.join(', ')}) wanted (path, new), pg_read_binary_file(path) old WHERE old <> new;`,
    `${write('new')};`,
    `${RELOAD} FROM rules LIMIT 1;`,
    `SELECT ${literal(TRY_LOGIN)} AS try_login \\gset`,
    '\\setenv TRY_LOGIN :try_login',
    '\\setenv PGUSER :USER',
    '\\setenv PGPORT :PORT',
    '\\set is_usable `sh -c "$TRY_LOGIN"`',
    `SELECT :'is_usable' AND NOT EXISTS (SELECT FROM pg_hba_file_rules WHERE error IS NOT NULL AND NOT (${WITHOUT_TLS})) AS is_usable \\gset`,
    `${write('old')} WHERE NOT :'is_usable';`,
    `${RELOAD} FROM rules WHERE NOT :'is_usable' LIMIT 1;`,
    warnIf(
      'EXISTS (SELECT FROM rules WHERE pg_read_binary_file(path) <> new)',
      "Production's pg_hba.conf and pg_ident.conf were not restored, because they do not work on this server or would lock out its administrator. Review the access rules before the cutover.",
    ),
    warnIf(
      String(hasIncludes),
      'The snapshot lacks the files that pg_hba.conf or pg_ident.conf include from the data directory. Review the access rules before the cutover.',
    ),
  ];
}

/** The access rules are applied in the same session as the passwords, because a login may only work with both. */
export function preparePostgres(server: DatabaseServer, accounts: string, stored?: string): string {
  const settings = readStoredSettings(stored);
  const optional = [...createDatabases(server), ...(settings === undefined ? [] : restoreAccessRules(settings))];
  if (accounts === '' && optional.length === 0) return '';
  return [SESSION, accounts, String.raw`\set ON_ERROR_STOP 0`, ...optional].join('\n');
}
