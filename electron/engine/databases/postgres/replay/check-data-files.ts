/** PostgreSQL starts on corrupt data files without an error. These checks read the data that startup does not touch. */
import { UNLOGGED_TABLES } from '../sql.ts';
import { countOf } from '../../../../contract/wording.ts';
import { postgresLaptopFault } from '../../../backups/core/laptop-faults.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { lastErrorLine } from '../../../backups/core/run-program.ts';
import type { Caveats } from '../../../backups/core/caveats.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { toDisplayName } from '../../../backups/contents/count-tables.ts';
import type { TempPostgres } from '../server/temp-postgres.ts';
import type { PostgresCluster } from '../server/server.ts';
import { isDatabaseError } from '../server/sql-session.ts';
import { runServerProgram, serverProgram } from './cluster-programs.ts';
import { RestoreFailed, QueryFailed } from '../../../backups/core/restored.ts';

/**
 * The server must be stopped.
 * @returns false if checksums are disabled, or the version is older than 12
 * @throws RestoreFailed
 */
export async function checkPageChecksums(
  context: BackupContext,
  cluster: PostgresCluster,
  areKept: boolean,
): Promise<boolean> {
  if (!areKept || cluster.programs.major < 12) return false;
  context.progress('verifying page checksums');
  const argv = [serverProgram(cluster, 'pg_checksums'), '--check', '-D', cluster.folder.dataDir];
  const outcome = await runServerProgram(context, cluster, argv);
  if (outcome.ok) return true;
  throw new RestoreFailed(lastErrorLine(outcome).replaceAll(`${cluster.folder.dataDir}/`, ''));
}

/**
 * Returns one row per relation: kind, OID, name, file state, and whether to check an index against its table. A text
 * index is only valid under the collation it was built with, so it is checked only if this laptop has the same
 * collation.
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

/** SQLSTATEs for corrupt data, a corrupt index and a missing file. */
const DAMAGE = new Set(['XX001', 'XX002', '58P01']);

interface Findings {
  checked: number;
  doubtful: string[];
  /** Tables that have rows by the catalogue, but an empty file. */
  emptied: string[];
}

/**
 * Checks every table and B-tree index in every database, using amcheck if it is installed. Relations that cannot be
 * checked cause a warning.
 * @throws RestoreFailed if a table or index is corrupt
 */
export async function checkRelations(
  context: BackupContext,
  server: TempPostgres,
): Promise<Caveats & { checked: string }> {
  context.progress('checking tables and indexes');
  const findings: Findings = { checked: 0, doubtful: [], emptied: [] };
  for (const database of await listDatabases(server)) await checkDatabase(server, database, findings);
  const { checked, doubtful, emptied } = findings;
  const more = doubtful.length > 3 ? ` and ${doubtful.length - 3} more` : '';
  return {
    checked:
      checked === 0 ? 'amcheck is not installed' : `amcheck checked ${countOf(checked, 'relation', 'relations')}`,
    warning:
      doubtful.length === 0
        ? undefined
        : `these tables or indexes have empty files or could not be checked, and may be corrupt: ${doubtful.slice(0, 3).join(', ')}${more}. Run pg_amcheck on the source server, then take a new backup`,
    loss:
      emptied.length === 0
        ? undefined
        : `these tables had rows, but have empty files: ${listSome(emptied)}. Run pg_amcheck on the source server, then take a new backup`,
  };
}

/** Recovery empties unlogged tables, and backup tools do not copy their rows. Returns a warning if there are any. */
export async function warnOfUnloggedTables(server: TempPostgres): Promise<Caveats> {
  const unlogged = `SET search_path = pg_catalog; SELECT to_json(oid::regclass::text) FROM ${UNLOGGED_TABLES} ORDER BY oid`;
  const names: string[] = [];
  for (const database of await listDatabases(server))
    for (const json of lines(await server.query(unlogged, database)))
      names.push(`${String(JSON.parse(json))} in ${database}`);
  if (names.length === 0) return {};
  return {
    warning: `these tables are unlogged, so a physical backup restores them empty: ${listSome(names)}. If you need their rows, run ALTER TABLE … SET LOGGED or dump them`,
  };
}

/** A server starts without the extensions of its data, but cannot check their indexes or export their values. */
export async function hasAllExtensions(server: TempPostgres): Promise<boolean> {
  const missing =
    'SELECT extname FROM pg_catalog.pg_extension EXCEPT SELECT name FROM pg_catalog.pg_available_extensions';
  for (const database of await listDatabases(server)) if ((await server.query(missing, database)) !== '') return false;
  return true;
}

async function listDatabases(server: TempPostgres): Promise<string[]> {
  const names = await server.query(
    'SELECT to_json(datname) FROM pg_database WHERE NOT datistemplate AND datconnlimit <> -2 ORDER BY datname',
  );
  return lines(names).map((name) => String(JSON.parse(name)));
}

async function checkDatabase(server: TempPostgres, database: string, findings: Findings): Promise<void> {
  const query = (sql: string): Promise<string> => server.query(`SET search_path = pg_catalog; ${sql}`, database);
  // Prepared transactions will never be committed here, and they still hold their locks.
  const prepared = await query(
    'SELECT to_json(quote_literal(gid)) FROM pg_prepared_xacts WHERE database = current_database()',
  );
  for (const gid of lines(prepared)) await server.query(`ROLLBACK PREPARED ${String(JSON.parse(gid))}`, database);
  await query("UPDATE pg_event_trigger SET evtenabled = 'D'");
  const hadAmcheck = (await query("SELECT 1 FROM pg_extension WHERE extname = 'amcheck'")) !== '';
  const amcheck = await installAmcheck(query);
  const relations = lines(await query(listRelations(server.programs.major))).map((line) => line.split('\t'));
  const checks = relations.flatMap(([kind, oid = '', json = '', file, isWhole]) => {
    const name = toDisplayName(`${String(JSON.parse(json))} in ${database}`);
    if (file === 'missing') throw new RestoreFailed(`the data file for ${name} is missing`);
    if (file === 'empty') findings[kind === 'r' ? 'emptied' : 'doubtful'].push(name);
    const isIndex = kind === 'i';
    if (!amcheck || file === 'empty' || (!isIndex && server.programs.major < 14)) return [];
    const sql = isIndex
      ? `SELECT 1 FROM bt_index_check(${oid}::regclass${isWhole === 't' && server.programs.major > 10 ? ', true' : ''}) answer WHERE answer::text <> ''`
      : `SELECT 1 FROM verify_heapam(${oid}::regclass, on_error_stop => true)`;
    return [{ name, isIndex, sql }];
  });
  findings.checked += checks.length;
  await findDamage(query, checks, findings);
  // Otherwise it would count as an extension that the backup needs, and be loaded into the target.
  if (amcheck && !hadAmcheck) await query('DROP EXTENSION amcheck');
}

/** Installs amcheck into pg_catalog, replacing the backup's version, which may not be available on this laptop. */
async function installAmcheck(query: (sql: string) => Promise<string>): Promise<boolean> {
  if ((await query("SELECT 1 FROM pg_available_extensions WHERE name = 'amcheck'")) === '') return false;
  await query('DROP EXTENSION IF EXISTS amcheck CASCADE; CREATE EXTENSION amcheck SCHEMA pg_catalog');
  return true;
}

/** Each query needs a new connection, so all checks run as one batch, which is bisected on failure. */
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
    // An index that depends on an extension missing from this laptop cannot be checked.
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
      ? `the index ${first.name} is corrupt, so queries on the restored server would return wrong results. Run pg_amcheck and REINDEX on the source, then take a new backup. To recover from this backup, start a server on its data folder and run REINDEX`
      : `the table ${first.name} is corrupt. Run pg_amcheck on the source, then take a new backup`,
  );
}

const lines = (text: string): string[] => (text === '' ? [] : text.split('\n'));
