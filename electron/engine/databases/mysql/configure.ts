/** Gives a new MariaDB or MySQL server production's databases with their defaults, and its persisted variables. */
import { z } from 'zod';
import { mysqlName } from '../../../contract/quoting.ts';
import type { DatabaseServer } from '../../../contract/snapshot.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { WARNING } from '../core/warning.ts';

/** `persisted` is from SET PERSIST. `custom` is from the option file that LinuxServer.io keeps in the data volume. */
export const StoredSetting = z.object({
  source: z.enum(['persisted', 'custom']),
  name: z.string().regex(/^[\w.]+$/u),
  value: z.string(),
});
type StoredSetting = z.infer<typeof StoredSetting>;

export const HELD_BACK = [
  // These reach or wait for production's other servers.
  /^(?:rpl_|group_replication_|replica_|slave_|gtid_|relay_log|clone_)/u,
  // The server does not check that these files, or this much memory, exist on the new host.
  /^(?:(?:admin_|mysqlx_)?ssl_|innodb_buffer_pool_size$)/u,
  // The load would fail, or would not be committed.
  /^(?:(?:super_|transaction_)?read_only|offline_mode|autocommit|sql_require_primary_key)$/u,
];

/** The server does not validate a read-only variable until it starts. These cannot prevent that. */
const AFTER_RESTART = [
  'back_log',
  'ft_max_word_len',
  'ft_min_word_len',
  'innodb_autoinc_lock_mode',
  'innodb_ft_max_token_size',
  'innodb_ft_min_token_size',
  'innodb_rollback_on_timeout',
  'ngram_token_size',
];

/** Hex means the same in every SQL mode. */
const text = (value: string): string => `_utf8mb4 X'${Buffer.from(value).toString('hex')}'`;

const warnUnless = (rows: string, message: string): string =>
  `SELECT ${text(WARNING + message)} FROM DUAL WHERE NOT EXISTS (SELECT 1 FROM ${rows});`;

/** MariaDB skips a comment that is meant for MySQL 8. */
export const NEEDS_RESTART = [
  "SET @pending = 'f'",
  `/*!80011 , @pending = if(EXISTS (SELECT 1 FROM performance_schema.persisted_variables p JOIN performance_schema.global_variables g USING (variable_name)`,
  `WHERE p.variable_value <> g.variable_value AND variable_name IN ('${AFTER_RESTART.join("', '")}')), 't', 'f') */;`,
  'SELECT @pending',
].join(' ');

function restoreSetting({ source, name, value }: StoredSetting): string[] {
  const isNumber = /^-?\d+(?:\.\d+)?$/u.test(value);
  const hasValue = isNumber ? `variable_value = ${value}` : `hex(variable_value) = hex(${text(value)})`;
  const isEqual = `variable_name = '${name}' AND ${hasValue}`;
  const advice = 'Set it if the new site needs it.';
  if (source === 'custom')
    return [
      warnUnless(
        `information_schema.global_variables WHERE ${isEqual}`,
        `The setting ${name} of production's custom.cnf was not restored. ${advice}`,
      ),
    ];
  const check = warnUnless(
    `performance_schema.persisted_variables WHERE ${isEqual}`,
    `Production's persisted variable ${name} was not restored. ${advice}`,
  );
  if (HELD_BACK.some((pattern) => pattern.test(name))) return [check];
  const scope = AFTER_RESTART.includes(name) ? 'PERSIST_ONLY' : 'PERSIST';
  return [`SET ${scope} ${name} = ${isNumber ? value : text(value)};`, check];
}

/** A load keeps the defaults of the database that it replaces, which the image may have created with its own. */
function createDatabase({
  name,
  encoding,
  collation,
  is_empty: isEmpty,
}: DatabaseServer['databases'][number]): string[] {
  const create = `CREATE DATABASE IF NOT EXISTS ${mysqlName(name)};`;
  if (!/^\w+ \w+$/u.test(`${encoding} ${collation}`)) return isEmpty === true ? [create] : [];
  return [
    create,
    `ALTER DATABASE ${mysqlName(name)} CHARACTER SET ${encoding} COLLATE ${collation};`,
    warnUnless(
      `information_schema.schemata WHERE hex(schema_name) = hex(${text(name)}) AND default_collation_name = '${collation}'`,
      `The database ${name} could not be given its collation ${collation}. Set a similar one after the restore.`,
    ),
  ];
}

export function configureMysql({ databases }: DatabaseServer, stored = ''): string {
  const settings = z.array(StoredSetting).safeParse(attempt((): unknown => JSON.parse(stored))).data ?? [];
  return [...databases.flatMap(createDatabase), ...settings.flatMap(restoreSetting)].join('\n');
}
