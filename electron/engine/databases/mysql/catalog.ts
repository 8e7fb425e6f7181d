/** Queries about a MariaDB or MySQL server. */
import type { DatabaseTarget } from '../../../contract/databases.ts';
import { quoteTemplate } from '../../../contract/quoting.ts';
import type { SqlCatalog } from '../engine.ts';

export const mysqlProgram = ({ client = 'mariadb' }: DatabaseTarget<'mysql'>): string => client;

/** It has no `disk`, because there is no reliable way to confirm that a folder belongs to this server. */
export const MYSQL_CATALOG: SqlCatalog<DatabaseTarget<'mysql'>> = {
  maintenance: { database: 'information_schema', option: '--database=information_schema' },
  rowsCommand: (target) => [mysqlProgram(target), '--batch', '--raw', '--skip-column-names'],
  maintenanceCommand: (target, statement) => [
    mysqlProgram(target),
    '--database=information_schema',
    `--execute=${statement}`,
  ],
  version: 'SELECT version()',
  currentDatabase: 'SELECT database()',
  listenAddresses: "SELECT coalesce(@@bind_address, '*')",
  countDatabases: (name) => `SELECT count(*) FROM schemata WHERE schema_name = '${quoteTemplate(name, '|mysql')}'`,
  countTables: (name) =>
    `SELECT count(*) FROM information_schema.tables WHERE table_schema = '${quoteTemplate(name, '|mysql')}'`,
  countOnServer:
    "SELECT count(*) FROM information_schema.tables WHERE table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')",
  // The column table_rows is a cached estimate, so the tables themselves are read.
  countFilled: [
    'SET SESSION group_concat_max_len = 16777216',
    "SELECT concat('SELECT ', coalesce(group_concat('EXISTS (SELECT 1 FROM `', replace(table_name, '`', '``'), '`)' SEPARATOR ' OR '), '0')) INTO @query FROM information_schema.tables WHERE table_schema = database() AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')",
    'PREPARE find_data FROM @query',
    'EXECUTE find_data',
  ].join('; '),
  passwordHashes: `SELECT hex(user), hex(authentication_string) FROM mysql.user WHERE authentication_string <> ''`,
};
