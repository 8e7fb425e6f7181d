/** Selects the database on a restored server that queries run against. */
import { InconclusiveError } from '../../backups/core/outcome.ts';
import type { RestoredDatabase } from '../../backups/core/restored.ts';

export interface DatabaseChoice {
  /** The database requested by the user. */
  wanted: string | undefined;
  /** Queries that specify no database run against the application database. */
  hasQueries: boolean;
  /** A runbook check must not guess, or it would switch to another database once that one grows larger. */
  mustBeClear: boolean;
}

/**
 * @param all largest first
 * @returns undefined if the backup is a single database
 */
export function chooseDatabase(all: readonly RestoredDatabase[], choice: DatabaseChoice): string | undefined {
  const { wanted, hasQueries, mustBeClear } = choice;
  if (all.length === 0) return undefined;
  if (wanted !== undefined) return wanted;
  const ofApplications = all.filter(({ role }) => role !== 'maintenance');
  if (mustBeClear && ofApplications.length > 1 && all[0]?.role !== 'default')
    throw new InconclusiveError(
      'refused',
      `The backup contains several databases (${ofApplications
        .map(({ name }) => name)
        .toSorted()
        .join(', ')}). Set \`database\` in the check to select one.`,
    );
  return ((hasQueries || mustBeClear ? ofApplications[0] : undefined) ?? all[0])?.name;
}
