/** Decides which encrypted columns need no key, because a person has said that the system has no master key. */
import { APPLICATIONS } from '../../../applications/catalogue.ts';
import type { CheckNotes } from '../check-notes.ts';
import type { ColumnValues, EncryptedValues } from './find-values.ts';

/** Returns the columns that an application is known to encrypt with a key of its own. No reason covers them. */
export function listDescribedColumns(databases: readonly EncryptedValues[]): ColumnValues[] {
  const names = APPLICATIONS.flatMap(({ master_key: key }) => Object.keys(key?.encrypted?.columns ?? {}));
  return databases
    .filter(({ described }) => described === 'filled')
    .flatMap(({ columns }) => columns.filter(({ column }) => names.includes(column)));
}

/**
 * A reason covers what its first check finds. It says nothing about a column that is encrypted later.
 * @param hasAllData False if a database of the system was not examined, so that `found` may be incomplete.
 */
export function listExcusedColumns(
  notes: CheckNotes,
  reason: string,
  found: readonly ColumnValues[],
  hasAllData: boolean,
): ColumnValues[] {
  const excused = notes.read('excused-columns');
  if (excused?.reason === reason) return found.filter(({ column }) => excused.columns.includes(column));
  if (hasAllData) notes.write('excused-columns', { reason, columns: found.map(({ column }) => column) });
  return [...found];
}
