/** A server starts on damaged data files without a word. These checks read what it has not read yet. */
import { countOf } from '../../../../contract/wording.ts';
import { postgresLaptopFault } from '../../core/laptop-faults.ts';
import type { BackupContext } from '../../core/context.ts';
import { lastErrorLine } from '../../core/run-program.ts';
import { forPeople } from '../count-tables.ts';
import type { ScratchPostgres } from '../postgres/scratch-postgres.ts';
import type { PostgresCluster } from '../postgres/server.ts';
import { isDatabaseError } from '../postgres/sql-session.ts';
import { runServerProgram, serverProgram } from './cluster-programs.ts';
import { RestoreFailed, QueryFailed } from '../../core/restored.ts';

/** The server must be stopped. @returns whether there were checksums to check @throws RestoreFailed */
export async function checkPageChecksums(
  context: BackupContext,
  cluster: PostgresCluster,
  areKept: boolean,
): Promise<boolean> {
  if (!areKept || cluster.programs.major < 12) return false;
  context.progress('checking the checksum of every page');
  const argv = [serverProgram(cluster, 'pg_checksums'), '--check', '-D', cluster.folder.dataDir];
  const outcome = await runServerProgram(context, cluster, argv);
  if (outcome.ok) return true;
  throw new RestoreFailed(lastErrorLine(outcome).replaceAll(`${cluster.folder.dataDir}/`, ''));
}

/**
 * Rows of kind, number, name, the state of its file, and whether an index is checked against its table.
 * An index of text is in order only under the collation that built it, so it is checked only where this laptop has the same.
 */
const listRelations = (major: number): string => `
  SELECT c.relkind, c.oid, to_json(c.oid::regclass::text),
    CASE WHEN f.size IS NULL THEN 'missing' WHEN f.size = 0 AND c.relpages > 0 AND c.reltuples > 0 THEN 'empty' ELSE 'there' END,
    i.indisunique AND i.indexprs IS NULL AND i.indpred IS NULL AND c.oid >= 16384
  FROM pg_class c LEFT JOIN pg_am a ON a.oid = c.relam LEFT JOIN pg_index i ON i.indexrelid = c.oid
    JOIN pg_database d ON d.datname = current_database(), pg_stat_file(pg_relation_filepath(c.oid), true) f
  WHERE c.relpersistence = 'p' AND (NOT c.relisshared OR d.datname = 'postgres')
    AND (c.relkind IN ('r', 'm', 't') AND coalesce(a.amname, 'heap') = 'heap'
      OR c.relkind = 'i' AND a.amname = 'btree' AND i.indisvalid AND i.indisready AND (f.size IS NULL
        OR i.indcollation::oid[] <@ '{0,950,951}' OR i.indcollation::oid[] <@ '{0,100,950,951}' AND ${
          major < 15
            ? "d.datcollate IN ('C', 'POSIX')"
            : 'd.datcollversion IS NOT DISTINCT FROM pg_database_collation_actual_version(d.oid)'
        }))
  ORDER BY c.oid`;

/** Damaged data, a damaged index, a file that is not there. */
const DAMAGE = new Set(['XX001', 'XX002', '58P01']);

interface Findings {
  checked: number;
  doubtful: string[];
}

/**
 * Every table and B-tree index of every database, with amcheck where this laptop has it.
 * @throws RestoreFailed for a corrupt table or index; one that cannot be checked is a warning
 */
export async function checkRelations(
  context: BackupContext,
  server: ScratchPostgres,
): Promise<{ checked: string; warning: string | null }> {
  context.progress('checking tables and indexes');
  const findings: Findings = { checked: 0, doubtful: [] };
  const names = await server.query(
    'SELECT to_json(datname) FROM pg_database WHERE NOT datistemplate AND datconnlimit <> -2 ORDER BY datname',
  );
  for (const name of lines(names)) await checkDatabase(server, String(JSON.parse(name)), findings);
  const { checked, doubtful } = findings;
  const more = doubtful.length > 3 ? ` and ${doubtful.length - 3} more` : '';
  return {
    checked: checked === 0 ? 'amcheck is not installed' : `amcheck read ${countOf(checked, 'relation', 'relations')}`,
    warning:
      doubtful.length === 0
        ? null
        : `these tables or indexes are empty files or could not be checked, and may be damaged: ${doubtful.slice(0, 3).join(', ')}${more}. Run pg_amcheck on the server, and take a new backup`,
  };
}

async function checkDatabase(server: ScratchPostgres, database: string, findings: Findings): Promise<void> {
  const query = (sql: string): Promise<string> => server.query(`SET search_path = pg_catalog; ${sql}`, database);
  // Nobody will ever finish them, and they keep their locks.
  const prepared = await query(
    'SELECT to_json(quote_literal(gid)) FROM pg_prepared_xacts WHERE database = current_database()',
  );
  for (const gid of lines(prepared)) await server.query(`ROLLBACK PREPARED ${String(JSON.parse(gid))}`, database);
  await query("UPDATE pg_event_trigger SET evtenabled = 'D'");
  const amcheck = await installAmcheck(query);
  const relations = lines(await query(listRelations(server.programs.major))).map((line) => line.split('\t'));
  const checks = relations.flatMap(([kind, oid = '', json = '', file, isWhole]) => {
    const name = forPeople(`${String(JSON.parse(json))} in ${database}`);
    if (file === 'missing') throw new RestoreFailed(`the file of ${name} is missing`);
    if (file === 'empty') findings.doubtful.push(name);
    const isIndex = kind === 'i';
    if (!amcheck || file === 'empty' || (!isIndex && server.programs.major < 14)) return [];
    const sql = isIndex
      ? `SELECT 1 FROM bt_index_check(${oid}::regclass${isWhole === 't' && server.programs.major > 10 ? ', true' : ''}) answer WHERE answer::text <> ''`
      : `SELECT 1 FROM verify_heapam(${oid}::regclass, on_error_stop => true)`;
    return [{ name, isIndex, sql }];
  });
  findings.checked += checks.length;
  await findDamage(query, checks, findings);
}

/** Into pg_catalog, in place of the backup's own, whose version this laptop may not have. */
async function installAmcheck(query: (sql: string) => Promise<string>): Promise<boolean> {
  if ((await query("SELECT 1 FROM pg_available_extensions WHERE name = 'amcheck'")) === '') return false;
  await query('DROP EXTENSION IF EXISTS amcheck CASCADE; CREATE EXTENSION amcheck SCHEMA pg_catalog');
  return true;
}

/** Every query costs a connection, so all are asked at once, and halved while something is found. */
async function findDamage(
  query: (sql: string) => Promise<string>,
  checks: readonly { name: string; isIndex: boolean; sql: string }[],
  findings: Findings,
): Promise<void> {
  const [first, second] = checks;
  if (first === undefined) return;
  const answer = await query(checks.map(({ sql }) => `${sql}; COMMIT`).join('; ')).catch((thrown: unknown) => {
    if (thrown instanceof QueryFailed) return thrown;
    throw thrown;
  });
  if (answer === '') return;
  if (second !== undefined) {
    const half = checks.length >> 1;
    await findDamage(query, checks.slice(0, half), findings);
    return findDamage(query, checks.slice(half), findings);
  }
  if (answer instanceof QueryFailed) {
    // An index of an extension that this laptop lacks cannot be checked.
    const lacking = postgresLaptopFault(answer.message);
    if (lacking?.reason === 'extension-missing') return;
    if (lacking !== null) throw lacking;
    if (!isDatabaseError(answer.cause) || !DAMAGE.has(answer.cause.code ?? '')) {
      findings.doubtful.push(first.name);
      return;
    }
  }
  throw new RestoreFailed(
    first.isIndex
      ? `the index ${first.name} is corrupt, so queries on the restored server would return wrong results. Run pg_amcheck and REINDEX on the source, and take a new backup. To recover from this one, start its data folder and run REINDEX`
      : `the table ${first.name} is damaged. Run pg_amcheck on the source, and take a new backup`,
  );
}

const lines = (text: string): string[] => (text === '' ? [] : text.split('\n'));
