/** Asks the restored server about one database. */
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { countOf, formatBytes } from '../../../../contract/wording.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { literal, UNLOGGED_TABLES } from '../sql.ts';
import { BOOKKEEPING, faultNoData } from '../../../backups/contents/content.ts';
import { toDisplayName } from '../../../backups/contents/count-tables.ts';
import { FaultError } from '../../../backups/core/fault.ts';
import { inputOf, TargetUnable } from '../../../backups/target-restore/target-commands.ts';
import type { HostCommands } from './host-commands.ts';
import { TEST_THE_BACKUP } from './restore-data-directory.ts';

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

/** `Unable` says nothing against the backup. `Lacking` means that its content does not meet the system file. */
const report = (key: 'Unable' | 'Lacking', text: string, name: string, from: string): string =>
  print(key, `format(${literal(text)}, ${name})`, `${from} LIMIT 1`);

const HALF_DROPPED = report(
  'Unable',
  'recovery has replayed a part of DROP DATABASE %s. Select an earlier time',
  'datname',
  'pg_database WHERE datconnlimit = -2',
);

/** A table keeps its size after a DELETE, so the largest ones are asked for a row. */
const FIND_ROWS = `SELECT format('SELECT ''Filled: yes'' FROM %s LIMIT 1', oid::regclass) FROM ${TABLES} AND pg_relation_size(oid) > 0
  AND relname !~* ${literal(BOOKKEEPING.source)} ORDER BY pg_relation_size(oid) DESC LIMIT 200 \\gexec`;

const OF_ANY_BACKUP = [
  report(
    'Unable',
    'it lacks the extension %s. Install it',
    'extname',
    'pg_extension WHERE extname NOT IN (SELECT name FROM pg_available_extensions)',
  ),
  report(
    'Unable',
    `the data file of %s is missing or empty. ${TEST_THE_BACKUP}`,
    'oid::regclass',
    `pg_class, pg_stat_file(pg_relation_filepath(oid), true) file WHERE relpersistence = 'p' AND relkind IN ('r', 'm', 't', 'i')
      AND (file.size IS NULL OR file.size = 0 AND relkind = 'r' AND relpages > 0 AND reltuples > 0)`,
  ),
  print('Tables', 'count(*)', TABLES),
  print('Size', 'pg_database_size(current_database())'),
  print('Unlogged', "left(string_agg(oid::regclass::text, ', ' ORDER BY relname), 500)", UNLOGGED_TABLES),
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
  const names = [
    "nspname || '.' || relname",
    "format('%I.%I', nspname, relname)",
    "CASE nspname WHEN 'public' THEN relname END",
    "CASE nspname WHEN 'public' THEN quote_ident(relname) END",
  ].flatMap((name) => [name, `current_database() || '.' || ${name}`]);
  const found = `pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'p') AND ${literal(table)} IN (${names.join(', ')})`;
  const tooFew = 'SELECT %L FROM (SELECT FROM %s LIMIT %s) t HAVING count(*) < %3$s';
  const message = literal(
    `Lacking: the table ${toDisplayName(table)} has fewer than the ${min} rows that the system file requires`,
  );
  return [
    report(
      'Lacking',
      'the table %s, which the system file requires, was not found',
      literal(table),
      `${found} HAVING count(*) = 0`,
    ),
    `SELECT format(${literal(tooFew)}, ${message}, c.oid::regclass, ${Number(min)}) FROM ${found} \\gexec`,
  ];
}

/**
 * @param hasTargetTime True if this step has stopped the replay at a time.
 * @throws TargetUnable, or FaultError if the database lacks required rows
 */
export async function examineDatabase(
  commands: Pick<HostCommands, 'ask'>,
  { target, backup: { rows = [] } }: { target: string; backup: Pick<StageRequest['backup'], 'rows'> },
  hasTargetTime: boolean,
): Promise<ExaminedDatabase> {
  const statements = [
    ...(hasTargetTime ? [HALF_DROPPED] : []),
    ...OF_ANY_BACKUP,
    ...(rows.length === 0 ? [FIND_ROWS] : rows.flatMap(requireRows)),
    ...PAUSE_SUBSCRIPTIONS,
  ];
  const input = inputOf(Buffer.from(`${statements.join('\n')}\n`));
  const printed = await commands.ask({ title: 'Verify the restored database', script: EXAMINE, args: [target], input });
  const identifier = printed('Identifier');
  if (identifier === undefined) throw new TargetUnable('the restored server did not answer. Check its log');
  const lacking = printed('Lacking');
  if (lacking !== undefined) throw new FaultError(lacking, 'wrong-content');
  const tables = countOf(Number(printed('Tables')), 'table', 'tables');
  if (rows.length === 0 && printed('Filled') === undefined) {
    const { detail, fault } = faultNoData(`the database ${toDisplayName(target)} has ${tables} with no rows`);
    throw new FaultError(detail, fault);
  }
  const unlogged = printed('Unlogged');
  const subscriptions = printed('Subscriptions');
  return {
    amount: `${tables} with ${formatBytes(Number(printed('Size')))}`,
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
