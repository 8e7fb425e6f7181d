/** Proposes the `stored_data` of a known application. No side effects. */
import type { StoredData } from '../../../contract/stored-data.ts';
import { applicationsOf } from '../../snapshots/store/applications-of.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import type { TestedBackup } from '../system-plan/backup-contents.ts';
import type { OfferedBackup } from '../system-plan/offer-backups.ts';

type Cover = { offer: Pick<OfferedBackup, 'database'> & { tested: Pick<TestedBackup, 'databases'> } };

/**
 * The rules apply to every database that the system tests, so each of those must be the application's. Their queries
 * name no schema, so its tables must be in the default one.
 */
export function proposeStoredData(reading: Reading, covers: readonly Cover[]): StoredData | undefined {
  const databases = covers.flatMap(({ offer: { tested, database } }) =>
    tested.databases.filter(({ name, part }) => part !== '' || (database ?? name) === name),
  );
  const fits = (wanted: readonly string[]): boolean =>
    databases.length > 0 &&
    databases.every(({ tables }) => wanted.every((name) => tables.includes(name) || tables.includes(`public.${name}`)));
  const known = applicationsOf(reading.deployment, reading).flatMap(({ stored_data: rules }) => rules ?? []);
  const found = known.find(({ tables }) => fits(tables));
  return found && { minimums: found.minimums, hash_chain: found.hash_chain };
}

export function describeStoredData({ minimums = [], hash_chain: chain }: StoredData = {}): string[] {
  const titles = [...minimums.map(({ title }) => title), ...(chain ? [`Hash chain of ${chain.table}`] : [])];
  return titles.length === 0 ? [] : [`Each restore test also checks the application's data: ${titles.join('; ')}.`];
}
