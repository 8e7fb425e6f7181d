/** Lists the databases of a restored PostgreSQL server. */
import type { RestoredDatabase } from '../../../backups/core/restored.ts';
import type { TempPostgres } from './temp-postgres.ts';

const MAINTENANCE = 'postgres';
/**
 * Returns NULL if there are no tables. Total database size is a poor measure, because the catalogue alone takes
 * megabytes.
 */
const TABLE_BYTES = `SELECT sum(pg_relation_size(oid)) FROM pg_class WHERE relkind IN ('r', 'p') AND relnamespace::regnamespace::text !~ '^(pg_|information_schema$)'`;

type Ask = (sql: string, database: string) => Promise<string>;

/**
 * Default databases are listed only if they contain a table.
 * @returns `databases`, largest first, and `database`, which is the requested one or else the largest
 */
export async function listRestoredDatabases(
  scratch: TempPostgres,
  wanted: string | undefined,
  ask: Ask = (sql, database) => scratch.query(sql, database),
): Promise<{ database: string; databases: RestoredDatabase[] }> {
  const rows = await scratch.query(
    'SELECT datname FROM pg_database WHERE NOT datistemplate AND datallowconn AND datconnlimit <> -2 ORDER BY 1',
    MAINTENANCE,
  );
  const sized: (RestoredDatabase & { bytes: number })[] = [];
  for (const name of rows.split('\n').filter((one) => one !== '')) {
    const bytes = Number(await ask(TABLE_BYTES, name));
    const role = name === MAINTENANCE || name === scratch.ownDatabase ? 'maintenance' : 'application';
    if (role === 'maintenance' && Number.isNaN(bytes)) continue;
    sized.push({ name, role, query: (sql) => ask(sql, name), bytes: Number.isNaN(bytes) ? -1 : bytes });
  }
  const isLast = ({ role }: RestoredDatabase): number => Number(role === 'maintenance');
  const databases = sized.toSorted((a, b) => b.bytes - a.bytes || isLast(a) - isLast(b));
  return { database: wanted ?? databases[0]?.name ?? MAINTENANCE, databases };
}
