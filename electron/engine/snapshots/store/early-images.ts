/**
 * Images that a restore test needs before the system has a snapshot. Each is copied from production once, and the first
 * snapshot takes it from here.
 */
import { rmSync } from 'node:fs';
import type { Deployment, SnapshotImage, StoredImage } from '../../../contract/snapshot.ts';
import type { ProductionImages } from '../../backups/servers/production-image.ts';
import { createTemporaryFolder, removeLeftoverFolders } from '../../base/tool/temporary-folder.ts';
import { databaseImagesOf } from './database-images.ts';
import type { ImageBlobs } from './images.ts';
import { importImages } from './import-images.ts';
import { IncomingBlobs, requireFreeSpace } from './incoming-blobs.ts';
import { OciManifest } from './oci.ts';
import { incomingFolder } from './paths.ts';
import type { SnapshotSource } from './source.ts';
import { SnapshotStore } from './store.ts';
import { EngineError } from '../../../contract/errors.ts';
import { describeOmission, MISSING_LAYER_HINT } from './omitted-images.ts';
import { layersIn } from './stored-layers.ts';

type OpenSource = () => Pick<SnapshotSource, 'fetchImages'>;

interface FetchedImage {
  stored: StoredImage;
  blobs: IncomingBlobs;
  folder: string;
}

export class EarlyImages {
  readonly #store: SnapshotStore;
  readonly #fetched = new Map<string, FetchedImage>();

  constructor(dataDir: string) {
    this.#store = new SnapshotStore(dataDir);
  }

  offer(deployment: Deployment, openSource: OpenSource): ProductionImages {
    return () => databaseImagesOf(deployment, (image, signal) => this.#open(image, openSource, signal));
  }

  has(id: string): boolean {
    return this.#fetched.has(id);
  }

  /** Links an image into an unfinished snapshot, and keeps it for another attempt. Returns null if it was not fetched. */
  linkInto(target: IncomingBlobs, id: string): StoredImage | null {
    const fetched = this.#fetched.get(id);
    if (fetched === undefined) return null;
    target.adopt(fetched.blobs);
    return fetched.stored;
  }

  remove(): void {
    for (const { folder } of this.#fetched.values()) rmSync(folder, { recursive: true, force: true });
    this.#fetched.clear();
  }

  async #open(image: SnapshotImage, openSource: OpenSource, signal: AbortSignal): Promise<ImageBlobs> {
    const { images } = this.#store;
    const isUsable = (stored: StoredImage): boolean => stored.id === image.id && images.isComplete(stored);
    const snapshot = this.#store.listAll().find(({ stored_images }) => stored_images.some(isUsable));
    if (snapshot !== undefined) return images.blobsOf(snapshot, image.id);
    const fetched = this.#fetched.get(image.id) ?? (await this.#fetch(image, openSource, signal));
    this.#fetched.set(image.id, fetched);
    const { stored, blobs } = fetched;
    return { content: OciManifest.parse(blobs.readJson(stored.manifest)), pathOf: (digest) => blobs.pathOf(digest) };
  }

  async #fetch(image: SnapshotImage, openSource: OpenSource, signal: AbortSignal): Promise<FetchedImage> {
    const incoming = incomingFolder(this.#store.dataDir);
    removeLeftoverFolders(incoming);
    const folder = createTemporaryFolder(incoming);
    const blobs = new IncomingBlobs(folder, () => {});
    try {
      requireFreeSpace(folder, image.size);
      const archive = openSource().fetchImages([image], signal);
      const [stored] = await importImages(archive, [image], blobs, signal, layersIn(this.#store));
      if (stored === undefined) throw new EngineError('bad', describeOmission(image), { hint: MISSING_LAYER_HINT });
      return { stored, blobs, folder };
    } catch (thrown) {
      blobs.close();
      rmSync(folder, { recursive: true, force: true });
      throw thrown;
    }
  }
}
