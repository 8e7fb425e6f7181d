/** Queries about a PostgreSQL server. */
import type { DatabaseTarget } from '../../../contract/databases.ts';
import { quoteTemplate } from '../../../contract/quoting.ts';
import type { SqlCatalog } from '../engine.ts';
import { PSQL } from './clients.ts';

/**
 * Compares postmaster.pid to confirm that the folder belongs to this server, which may be behind a tunnel or in a
 * container.
 */
const READ_SERVER_DISK = '[ "$(head -n 3 "$1/postmaster.pid" | tr -cd 0-9)" = "$2" ] && df -Pk -- "$1/base/."';
const LOCK_DIGITS = `SELECT regexp_replace(array_to_string((string_to_array(pg_read_file('postmaster.pid'), chr(10)))[1:3], ''), '[^0-9]', '', 'g')`;

export const POSTGRES_CATALOG: SqlCatalog<DatabaseTarget<'postgres'>> = {
  maintenance: { database: 'postgres', option: '--dbname=postgres' },
  rowsCommand: () => [...PSQL, '-At', '--field-separator=\t', '--file=-'],
  maintenanceCommand: (_, statement) => [
    'psql',
    '--no-psqlrc',
    '--set=ON_ERROR_STOP=1',
    '--dbname=postgres',
    `--command=${statement}`,
  ],
  version: 'SHOW server_version',
  currentDatabase: 'SELECT current_database()',
  listenAddresses: 'SHOW listen_addresses',
  countDatabases: (name) => `SELECT count(*) FROM pg_database WHERE datname = '${quoteTemplate(name, '|sql')}'`,
  countTables: () => `SELECT count(*) FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm', 'f')`,
  countOnServer:
    "SELECT count(*) + (SELECT count(*) FROM pg_stat_user_tables) FROM pg_database WHERE NOT datistemplate AND datname <> 'postgres'",
  // An extension such as PostGIS fills its own tables in an empty database.
  countFilled: `SELECT count(*) FROM pg_class WHERE oid >= 16384 AND relkind = 'r' AND pg_relation_size(oid) > 0 AND oid NOT IN (SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e')`,
  passwordHashes: `SELECT encode(convert_to(rolname, 'UTF8'), 'hex'), encode(convert_to(rolpassword, 'UTF8'), 'hex') FROM pg_authid WHERE rolpassword IS NOT NULL`,
  extensions: 'SELECT extname FROM pg_extension',
  disk: { queries: ['SHOW data_directory', LOCK_DIGITS], script: READ_SERVER_DISK },
};
