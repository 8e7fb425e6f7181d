/** Decides which of a server's small folders come from a backup. The snapshot keeps the others. No side effects. */
import { listSmallFolders, withBackedUp } from '../../platforms/server/small-state.ts';
import { proposeCovers } from '../system-plan/offer-backups.ts';
import { chosenOffers, type Offers } from './propose-system.ts';
import type { Scan } from './scan-production.ts';

/**
 * @param offers They include the small folders.
 * @param decided The ids of the folders that a person has excluded, or has named a backup for.
 */
export function settleSmallFolders(scan: Scan, offers: Offers, decided: readonly string[]): Scan {
  const { settings } = scan.source;
  if (!('server' in settings)) return scan;
  // The snapshot is better than a backup that lacks a part of the folder.
  const complete = chosenOffers(offers, proposeCovers(offers)).filter(({ offer }) => !offer.differences?.length);
  const ids = [...decided, ...complete.map(({ item }) => item)];
  const small = listSmallFolders(scan.reading.deployment);
  const reading = withBackedUp(
    scan.reading,
    small.filter((path) => ids.includes(`folder:${path}`)),
  );
  const { data } = reading.deployment;
  const dropped = scan.reading.deployment.data.filter((item) => !data.includes(item)).map(({ id }) => id);
  const isKept = ({ item }: { item: string }): boolean => !dropped.includes(item);
  const measured = scan.measured && {
    ...scan.measured,
    measurement: {
      ...scan.measured.measurement,
      files: scan.measured.measurement.files.filter(isKept),
      databases: scan.measured.measurement.databases.filter(isKept),
    },
  };
  // A folder of the system file keeps its restore, even while production lacks it.
  const earlier = settings.data?.filter((path) => !small.includes(path)) ?? [];
  const folders = new Set([...earlier, ...data.flatMap(({ kind, name }) => (kind === 'folder' ? name : []))]);
  const declared = { ...settings, data: folders.size === 0 ? undefined : [...folders] };
  return { ...scan, reading, measured, source: { ...scan.source, settings: declared } };
}
