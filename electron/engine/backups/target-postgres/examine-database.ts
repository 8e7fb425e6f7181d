/** Asks the restored server about one database. Any doubt leaves the verdict to this laptop's own restore. */
import type { StageRequest } from '../../../contract/stage-request.ts';
import { countOf, formatBytes } from '../../../contract/wording.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { literal } from '../../databases/postgres/sql.ts';
import { toDisplayName } from '../contents/count-tables.ts';
import { inputOf, TargetUnable } from '../target-restore/target-commands.ts';
import type { DatabaseHost, HostCommands } from './host-commands.ts';

const EXAMINE = scriptFile(new URL('./examine.sh', import.meta.url));

export interface ExaminedDatabase {
  amount: string;
  identifier: string;
  /** In full sentences. */
  caveats: string[];
}

const TABLES = "pg_class WHERE relkind IN ('r', 'p') AND oid >= 16384";

/** A name cannot add a line to the output. */
const print = (key: string, value: string, from = ''): string =>
  `SELECT '${key}: ' || regexp_replace((${value})::text, '[[:cntrl:]]', '?', 'g')${from === '' ? '' : ` FROM ${from}`};`;

const doubt = (text: string, name: string, from: string): string =>
  print('Unable', `format(${literal(text)}, ${name})`, `${from} LIMIT 1`);

/** An index on text is only valid under the collation that it was built with. Version 15 began to record that. */
const findOtherCollation = (major: number): string =>
  doubt(
    'its libraries may sort the text of %s differently than production',
    'datname',
    major < 15
      ? "pg_database WHERE datallowconn AND datcollate NOT IN ('C', 'POSIX')"
      : 'pg_database WHERE datallowconn AND datcollversion <> pg_database_collation_actual_version(oid)',
  );

const OF_ANY_BACKUP = [
  doubt('the backup has the tablespace %s', 'spcname', 'pg_tablespace WHERE oid >= 16384'),
  doubt('recovery has replayed a part of DROP DATABASE %s', 'datname', 'pg_database WHERE datconnlimit = -2'),
  doubt(
    'it lacks the extension %s',
    'extname',
    'pg_extension WHERE extname NOT IN (SELECT name FROM pg_available_extensions)',
  ),
  doubt(
    'the data file of %s is missing or empty',
    'oid::regclass',
    `pg_class, pg_stat_file(pg_relation_filepath(oid), true) file WHERE relpersistence = 'p' AND relkind IN ('r', 'm', 't', 'i')
      AND (file.size IS NULL OR file.size = 0 AND relkind = 'r' AND relpages > 0 AND reltuples > 0)`,
  ),
  doubt('%s has no rows', 'current_database()', `${TABLES} HAVING coalesce(sum(pg_relation_size(oid)), 0) = 0`),
  print('Tables', 'count(*)', TABLES),
  print('Size', 'pg_database_size(current_database())'),
  print(
    'Unlogged',
    "left(string_agg(oid::regclass::text, ', ' ORDER BY relname), 500)",
    `${TABLES} AND relpersistence = 'u'`,
  ),
  print('Identifier', 'system_identifier', 'pg_control_system()'),
];

/** A subscriber that is behind its slot would skip changes without an error. */
const PAUSE_SUBSCRIPTIONS = [
  'SET default_transaction_read_only = off; SET synchronous_commit = local;',
  'UPDATE pg_subscription SET subenabled = false WHERE subenabled;',
  print('Subscriptions', "string_agg(subname, ', ' ORDER BY subname)", 'pg_subscription'),
];

/** Stops counting at the minimum, because a table can be large. */
function requireRows({ table, min }: NonNullable<StageRequest['backup']['rows']>[number]): string[] {
  const names =
    "nspname || '.' || relname, current_database() || '.' || relname, CASE nspname WHEN 'public' THEN relname END";
  const found = `pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'p') AND ${literal(table)} IN (${names})`;
  const tooFew = "SELECT 'Unable: a table has too few rows' FROM (SELECT FROM %s LIMIT %s) t HAVING count(*) < %2$s";
  return [
    doubt('the table %s was not found', literal(table), `${found} HAVING count(*) = 0`),
    `SELECT format(${literal(tooFew)}, c.oid::regclass, ${Number(min)}) FROM ${found} \\gexec`,
  ];
}

/** @throws TargetUnable */
export async function examineDatabase(
  commands: HostCommands,
  { isWholeServer, major }: Pick<DatabaseHost, 'isWholeServer'> & { major: number },
  { target, backup }: StageRequest,
): Promise<ExaminedDatabase> {
  const statements = [
    ...(isWholeServer ? [] : [findOtherCollation(major)]),
    ...OF_ANY_BACKUP,
    ...(backup.rows ?? []).flatMap(requireRows),
    ...PAUSE_SUBSCRIPTIONS,
  ];
  const input = inputOf(Buffer.from(`${statements.join('\n')}\n`));
  const printed = await commands.ask({ title: 'Verify the restored database', script: EXAMINE, args: [target], input });
  const identifier = printed('Identifier');
  if (identifier === undefined) throw new TargetUnable('the restored server did not answer');
  const unlogged = printed('Unlogged');
  const subscriptions = printed('Subscriptions');
  return {
    amount: `${countOf(Number(printed('Tables')), 'table', 'tables')} with ${formatBytes(Number(printed('Size')))}`,
    identifier,
    caveats: [
      ...(unlogged === undefined ? [] : [`These tables are unlogged, so they are empty: ${toDisplayName(unlogged)}.`]),
      ...(subscriptions === undefined
        ? []
        : [
            `These subscriptions are disabled: ${toDisplayName(subscriptions)}. Resynchronise them before you enable them.`,
          ]),
    ],
  };
}
