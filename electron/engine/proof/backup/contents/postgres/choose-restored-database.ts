/** Which database of a restored server the check means. */
import { type BackupObserver, InconclusiveError } from '../../../examine/probe.ts';
import type { ScratchPostgres } from './scratch-postgres.ts';

/** @param wanted the check's `database`; without it the one of the application, if there is only one */
export async function chooseRestoredDatabase(
  scratch: ScratchPostgres,
  wanted: string | undefined,
  observer?: BackupObserver,
): Promise<string> {
  if (wanted !== undefined) return wanted;
  const rows = await scratch.query(
    "SELECT datname FROM pg_database WHERE NOT datistemplate AND datname <> 'postgres' ORDER BY pg_database_size(oid) DESC, 1",
    'postgres',
  );
  const names = rows.split('\n').filter((name) => name !== '' && name !== scratch.ownDatabase);
  const chosen = observer?.chooseDatabase?.(names);
  if (chosen !== undefined) return chosen;
  if (names.length > 1)
    throw new InconclusiveError(
      'refused',
      `The backup contains several databases (${names.toSorted().join(', ')}). Name one of them in the check, with \`database\`.`,
    );
  return names[0] ?? 'postgres';
}
