/** Decides which of a server's small folders come from a backup. The snapshot keeps the others. No side effects. */
import { listSmallFolders, withBackedUp } from '../../platforms/server/small-state.ts';
import { proposeCovers } from '../system-plan/offer-backups.ts';
import { chosenOffers, type Offers } from './propose-system.ts';
import type { Scan } from './scan-production.ts';

/** @param offers They include the small folders. */
export function settleSmallFolders(scan: Scan, offers: Offers): Scan {
  const { settings } = scan.source;
  if (!('server' in settings)) return scan;
  // The snapshot is better than a backup that lacks a part of the folder.
  const complete = chosenOffers(offers, proposeCovers(offers)).filter(({ offer }) => !offer.differences?.length);
  const isBackedUp = (path: string): boolean => complete.some(({ item }) => item === `folder:${path}`);
  const reading = withBackedUp(scan.reading, listSmallFolders(scan.reading.deployment).filter(isBackedUp));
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
  const folders = data.flatMap(({ kind, name }) => (kind === 'folder' ? name : []));
  const declared = folders.length === 0 ? settings : { ...settings, data: folders };
  return { ...scan, reading, measured, source: { ...scan.source, settings: declared } };
}
