/**
 * Handles dumps that are legitimately empty. A script that dumps every database or table also dumps roles, system
 * databases and empty tables.
 */
import type { CountedTable, RecognisedBackup } from '../../../contract/restore-test.ts';
import { backupName } from '../names/series.ts';
import { warn, pass, type CheckVerdict } from '../core/outcome.ts';

const ROLES = /globals|roles/iu;
/** Must match the whole name, because "shop-postgres" is an application dump. */
const MAINTENANCE =
  /^(?:postgres|template[01]|mysql|sys)(?:\.(?:custom|fc|dir|bin|out|dat|pg|psql|pgsql|pg_dump|mysqldump))?$/iu;
const OF_MYSQL = ['tables_priv', 'proxies_priv', 'time_zone_name'];
/** The mysql system database has fewer tables than this in every version. */
const MAX_OF_MYSQL = 40;

export const ONLY_SYSTEM_DATA = 'The dump contains only roles or system data, and no application data.';

export const hasSystemDumpName = (name: string): boolean =>
  ROLES.test(backupName(name)) || MAINTENANCE.test(backupName(name));

/** A dump of an empty table is smaller than this. */
const MAX_EMPTY_BYTES = 8192;

/** A system dump or tiny SQL file may be empty if another dump next to it has data, so it is tested last. */
export const mayBeEmpty = ({ name, copies }: Pick<RecognisedBackup, 'name' | 'copies'>): boolean =>
  hasSystemDumpName(name) || (/\.sql\b/iu.test(copies[0]?.name ?? '') && (copies[0]?.size ?? 0) < MAX_EMPTY_BYTES);

export function hasOnlySystemData(tables: readonly CountedTable[], name: string): boolean {
  if (tables.length === 0) return ROLES.test(name);
  const isOfMysql = OF_MYSQL.every((one) => tables.some((table) => table.name === one));
  return isOfMysql && tables.length < MAX_OF_MYSQL && tables.every(({ part }) => part === undefined);
}

/**
 * Downgrades the failure of an empty dump if another dump of the same server type has data. On its own, an empty dump
 * means that the wrong database was dumped.
 */
export function excuseEmptyDump(result: CheckVerdict, name: string, tables: readonly CountedTable[]): CheckVerdict {
  const { fault, ...evidence } = result.evidence;
  const hasNoData = result.outcome === 'warn' || (result.outcome === 'fail' && fault === 'empty');
  if (hasNoData && hasSystemDumpName(name)) return pass(ONLY_SYSTEM_DATA, evidence);
  const table = tables.length === 1 ? (tables[0]?.name.split('.').at(-1) ?? '') : '';
  if (fault !== 'empty' || table === '' || !backupName(name).endsWith(table)) return result;
  return warn(
    `The dump contains a single table, ${table}, which is empty. Check that the table is also empty on the server.`,
    evidence,
  );
}
