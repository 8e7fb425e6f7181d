/** Decides which of a server's small folders come from a backup. The snapshot keeps the others. No side effects. */
import { listSmallFolders, withBackedUp } from '../../platforms/server/small-state.ts';
import { proposeCovers } from '../system-plan/offer-backups.ts';
import { chosenOffers, listData, type Offers } from './propose-system.ts';
import type { Scan } from './scan-production.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import type { DataItem } from '../../../contract/snapshot.ts';
import { offerWithImports } from '../system-plan/offer-imports.ts';
import { isPackagedDirectory } from '../../runbooks/system-file/rebuild/data-of-target.ts';

/** It keeps the scan with all its small folders, because a later backup may have one. */
export class SmallFolders {
  /** The ids of the data items that a person has named a backup for. */
  readonly covered: Set<string>;
  readonly #unsettled: Pick<Scan, 'reading' | 'measured'>;
  #offers: Offers = new Map();

  private constructor({ reading, measured }: Scan, earlier: SmallFolders | undefined) {
    this.#unsettled = { reading, measured };
    this.covered = new Set(earlier?.covered);
  }

  /** Returns undefined unless the scan is of a whole server. */
  static of(scan: Scan, earlier: SmallFolders | undefined): SmallFolders | undefined {
    return modelOf(scan.source.settings).isWholeServer ? new SmallFolders(scan, earlier) : undefined;
  }

  list(): { id: string; name: string }[] {
    return listSmallFolders(this.#unsettled.reading.deployment).map((name) => ({ id: `folder:${name}`, name }));
  }

  /** Matches all data of the server, because a small folder and a large one can compete for a backup. */
  match(backups: Parameters<typeof offerWithImports>[2]): void {
    const { reading, measured } = this.#unsettled;
    const { deployment } = reading;
    this.#offers = offerWithImports(listData(deployment), { deployment, measured }, backups);
  }

  /** Returns what the last `match` has found for these items. */
  offersFor(items: readonly DataItem[]): Offers {
    return new Map(items.map(({ id }) => [id, this.#offers.get(id) ?? []]));
  }

  settle(scan: Scan, excluded: readonly string[]): Scan {
    return settleSmallFolders({ ...scan, ...this.#unsettled }, this.#offers, [...this.covered, ...excluded]);
  }
}

/**
 * @param offers They include the small folders.
 * @param decided The ids of the folders that a person has excluded, or has named a backup for.
 */
function settleSmallFolders(scan: Scan, offers: Offers, decided: readonly string[]): Scan {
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
  const own = data.filter((item) => item.kind === 'folder' && !isPackagedDirectory(reading.deployment, item));
  const folders = new Set([...earlier, ...own.map(({ name }) => name)]);
  const declared = { ...settings, data: folders.size === 0 ? undefined : [...folders] };
  return { ...scan, reading, measured, source: { ...scan.source, settings: declared } };
}
