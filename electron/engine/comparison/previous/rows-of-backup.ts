/** Looks up the row count of a tested backup in the stored counts. Pure. */
import { totalRows } from './changes-of-tables.ts';
import type { CountedBackup, Counts, DatabaseCounts } from './counts.ts';
import { nameOfCopy } from './identify-backup.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

const databasesIn = ({ database, parts }: Counts): DatabaseCounts[] => [
  ...(database === undefined || database.isLoose ? [] : [database]),
  ...parts.flatMap(databasesIn),
];

/** Returns null if the backup has no database or cannot be identified in the stored counts. */
export function findRowsOfBackup(
  kept: readonly CountedBackup[],
  evidence: BackupFacts,
): { count: number; item: string } | null {
  const { made_at: madeAt, size = 0 } = evidence;
  const name = nameOfCopy(evidence);
  const same = kept.filter(
    (copy) =>
      copy.name === name &&
      copy.size === Number(size) &&
      (typeof madeAt !== 'string' || copy.madeMs === Date.parse(madeAt)),
  );
  const totals = same.map(({ counts }) => sumRows(databasesIn(counts)));
  const [first = null] = totals;
  return totals.every((one) => one?.count === first?.count) ? first : null;
}

/** The first database determines the unit, so that documents are never added to rows. */
function sumRows(databases: readonly DatabaseCounts[]): { count: number; item: string } | null {
  const item = databases[0]?.units.item;
  if (item === undefined) return null;
  const alike = databases.filter(({ units }) => units.item === item);
  return { count: alike.reduce((sum, database) => sum + totalRows(database), 0), item };
}
