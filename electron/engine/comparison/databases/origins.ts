/** Tells the comparison with production what each rebuilt database was restored from. No side effects. */
import type { MeasuredTable } from '../../backups/core/measured-content.ts';
import type { BackupPeriod } from '../occasion.ts';
import type { MeasuredDatabases } from './measured.ts';
import { fewest, indexed, most } from './timeline.ts';

/**
 * @param backups The measured backups, with which the caller compares the rebuilt databases separately.
 * @param periodOf Dates the backup of any other data item, such as a copy of a server's files.
 */
export function withOrigins(
  rebuilt: MeasuredDatabases,
  backups: MeasuredDatabases,
  periodOf: (item: string) => BackupPeriod | undefined,
): MeasuredDatabases {
  const measured = backups.filter((entry) => entry.kind === 'database');
  return rebuilt.map((entry) => {
    if (entry.kind !== 'database') return entry;
    const backup = measured.find(({ item }) => item === entry.item);
    return { ...entry, period: backup?.period ?? periodOf(entry.item), has_measured_backup: backup !== undefined };
  });
}

/** A dump that is loaded while it is read is only counted. A rebuilt table with as many rows shows where it ends. */
export function withLatestDates(backups: MeasuredDatabases, rebuilt: MeasuredDatabases): MeasuredDatabases {
  return backups.map((backup) => {
    const database = rebuilt.find(({ item }) => item === backup.item);
    if (backup.kind !== 'database' || database?.kind !== 'database') return backup;
    const { byName } = indexed(database);
    const tables = backup.tables.map((table): MeasuredTable => {
      const loaded = byName.get(table.name);
      if (loaded?.dates === undefined || most(loaded) !== fewest(table)) return table;
      return { latest_date: loaded.dates.spans.at(-1)?.last, latest_column: loaded.dates.column, ...table };
    });
    return { ...backup, tables };
  });
}
