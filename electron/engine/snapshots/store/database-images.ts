/** Offers the images of a system's database servers to its restore tests. */
import { SERVER_PRODUCTS } from '../../../contract/databases.ts';
import type { Deployment, Snapshot, SnapshotImage } from '../../../contract/snapshot.ts';
import type { PackagedServer, ProductionImage, ProductionImages } from '../../backups/servers/production-image.ts';
import type { ImageBlobs } from './images.ts';
import { SnapshotStore } from './store.ts';

type OpenImage = (image: SnapshotImage, signal: AbortSignal) => ImageBlobs | Promise<ImageBlobs>;

/** `server` is the id of the database server. */
type Offered = (ProductionImage | PackagedServer) & { server: string };

export function databaseImagesOf(deployment: Deployment, open: OpenImage): Offered[] {
  return deployment.database_servers.flatMap(({ id: server, engine: product, version }): Offered[] => {
    const { engine } = SERVER_PRODUCTS[product];
    if (deployment.images.some(({ kind }) => kind === 'packages')) return [{ server, engine, version }];
    const used = deployment.workloads.find(({ name }) => name === server)?.image;
    const image = deployment.images.find(({ id, kind }) => id === used?.id && kind === 'image');
    if (used == null || image === undefined) return [];
    const archive: ProductionImage['archive'] = async (tag, signal) => {
      // `status` loads this file, but does not need the tar libraries.
      const { plainImageArchive } = await import('./plain-image.ts');
      return plainImageArchive(await open(image, signal), tag);
    };
    return [{ server, engine, version, name: used.name, platform: image.platform, archive }];
  });
}

/** Lists the latest image of each server and release series, because an older backup may need an earlier one. */
export function imagesOfSystem(dataDir: string, system: string | undefined): ProductionImages {
  return () => {
    if (system === undefined) return [];
    const store = new SnapshotStore(dataDir);
    const latestFirst = store.listTrusted(system).toReversed();
    const all = latestFirst.flatMap((snapshot) => storedImagesOf(store, snapshot));
    const bySeries = Map.groupBy(all, ({ server, version }) => `${server} ${seriesOf(version ?? '')}`);
    return [...bySeries.values()].flatMap((images) => images.slice(0, 1));
  };
}

/** A rebuild may export its data from the temporary server, so it must not use the image of a snapshot that it rejected. */
export function imagesOfSnapshot(dataDir: string, { system, id }: Pick<Snapshot, 'system' | 'id'>): ProductionImages {
  return () => {
    const store = new SnapshotStore(dataDir);
    const snapshot = store.find(system, id);
    return snapshot === null ? [] : storedImagesOf(store, snapshot);
  };
}

const storedImagesOf = (store: SnapshotStore, snapshot: Snapshot): Offered[] =>
  databaseImagesOf(snapshot, ({ id }) => store.images.blobsOf(snapshot, id));

/** Drops the last number, so "16.4" gives "16" and "10.11.6-MariaDB" gives "10.11". */
const seriesOf = (version: string): string => /^[\d.]+(?=\.\d)/u.exec(version)?.[0] ?? version;
