/** Which database of a restored server the check means. An observer learns of all of them. */
import type { BackupObserver } from '../../core/context.ts';
import type { ScratchPostgres } from './scratch-postgres.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import type { RestoredDatabase } from '../../core/restored.ts';

const MAINTENANCE = 'postgres';
/** Null without a table. The size of a database says little, as its catalogue alone takes megabytes. */
const TABLE_BYTES = `SELECT sum(pg_relation_size(oid)) FROM pg_class WHERE relkind IN ('r', 'p') AND relnamespace::regnamespace::text !~ '^(pg_|information_schema$)'`;

type Ask = (sql: string, database: string) => Promise<string>;

/** @param wanted the check's `database`; without it the one of the application, if there is only one */
export async function chooseRestoredDatabase(
  scratch: ScratchPostgres,
  wanted: string | undefined,
  observer?: BackupObserver,
  ask: Ask = (sql, database) => scratch.query(sql, database),
): Promise<string> {
  if (wanted !== undefined && observer?.chooseDatabase === undefined) return wanted;
  const rows = await scratch.query(
    'SELECT datname FROM pg_database WHERE NOT datistemplate AND datallowconn AND datconnlimit <> -2 ORDER BY 1',
    MAINTENANCE,
  );
  const all = rows.split('\n').filter((name) => name !== '');
  const isApplication = (name: string): boolean => name !== MAINTENANCE && name !== scratch.ownDatabase;
  const chosen = observer?.chooseDatabase?.(await largestFirst(all, isApplication, ask)) ?? wanted;
  if (chosen !== undefined) return chosen;
  const names = all.filter(isApplication);
  if (names.length > 1)
    throw new InconclusiveError(
      'refused',
      `The backup contains several databases (${names.join(', ')}). Name one of them in the check, with \`database\`.`,
    );
  return names[0] ?? MAINTENANCE;
}

/** A database that every server has counts only if it has a table. */
async function largestFirst(
  names: readonly string[],
  isApplication: (name: string) => boolean,
  ask: Ask,
): Promise<RestoredDatabase[]> {
  const sized: (RestoredDatabase & { bytes: number })[] = [];
  for (const name of names) {
    const bytes = Number(await ask(TABLE_BYTES, name));
    const isMaintenance = !isApplication(name);
    if (isMaintenance && Number.isNaN(bytes)) continue;
    sized.push({ name, isMaintenance, query: (sql) => ask(sql, name), bytes: Number.isNaN(bytes) ? -1 : bytes });
  }
  return sized.toSorted((a, b) => b.bytes - a.bytes || Number(a.isMaintenance) - Number(b.isMaintenance));
}
