/** Tells the comparison with production what each rebuilt database was restored from. No side effects. */
import type { BackupPeriod } from '../occasion.ts';
import type { MeasuredDatabases } from './measured.ts';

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
