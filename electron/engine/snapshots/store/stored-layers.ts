/** Finds a layer by its content, because two images can have it with different compression. */
import { existsSync, readFileSync } from 'node:fs';
import type { StoredImage } from '../../../contract/snapshot.ts';
import { attempt, parseJson } from '../../base/platform/attempt.ts';
import { ImageConfig } from '../../checks/readiness/image/image.ts';
import type { ImageStore } from './images.ts';
import type { SnapshotStore } from './store.ts';

/** Returns the files that should have this uncompressed content. The caller must verify them. */
export type FindLayer = (diffId: string) => string[];

function listLayers(images: ImageStore, stored: StoredImage) {
  const config = attempt(() => parseJson(readFileSync(images.blobPath(stored.config), 'utf8')));
  const diffIds = ImageConfig.safeParse(config).data?.rootfs.diff_ids ?? [];
  const layers = images.read(stored)?.content.layers ?? [];
  return layers.map(({ digest }, index) => ({ diffId: diffIds[index], path: images.blobPath(digest) }));
}

export function layersIn(store: SnapshotStore): FindLayer {
  return (diffId) => {
    const all = store.listAll().flatMap(({ stored_images }) => stored_images);
    const distinct = new Map(all.map((stored) => [stored.manifest, stored]));
    const layers = [...distinct.values()].flatMap((stored) => listLayers(store.images, stored));
    const paths = layers.filter((layer) => layer.diffId === diffId).map(({ path }) => path);
    return [...new Set(paths)].filter(existsSync);
  };
}
