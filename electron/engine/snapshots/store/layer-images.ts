/**
 * A server's files are stored as two images. The first has one layer for each package. The second has encrypted layers
 * for everything else. Their configs name the layers, so that a refresh only copies those that have changed.
 */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { type SnapshotImage, hasLayers } from '../../../contract/snapshot.ts';
import type { HasImages, ImageStore } from './images.ts';
import type { BlobRef } from './oci.ts';
import { type PlannedLayer, LayerLabel } from './source.ts';

export type StoredLayer = LayerLabel & { blob: BlobRef; path: string };

const Config = z.object({ layers: z.array(LayerLabel) });

export const layersOfImage = <T extends LayerLabel>(image: Pick<SnapshotImage, 'kind'>, layers: readonly T[]): T[] =>
  layers.filter(({ kind }) => (kind === 'package') === (image.kind === 'packages'));

export const sizeOfLayers = (layers: readonly PlannedLayer[]): number =>
  layers.flatMap(({ files }) => files).reduce((sum, { size }) => sum + size, 0);

export function imagesOfLayers(all: readonly PlannedLayer[], platform: string): SnapshotImage[] {
  return (['packages', 'settings'] as const).map((kind) => {
    const layers = layersOfImage({ kind }, all);
    const id = `sha256:${hash('sha256', [kind, ...layers.map((layer) => layer.id)].join(' '))}`;
    return { id, kind, names: [kind], repo_digests: [], platform, size: sizeOfLayers(layers) };
  });
}

/** @throws EngineError `bad` if a layer is missing */
export function listStoredLayers(store: ImageStore, snapshot: HasImages): StoredLayer[] {
  return snapshot.images.filter(hasLayers).flatMap(({ id }) => {
    const { content, pathOf } = store.blobsOf(snapshot, id);
    return Config.parse(store.config(snapshot, id)).layers.flatMap((label, index) => {
      const blob = content.layers[index];
      return blob === undefined ? [] : { ...label, blob, path: pathOf(blob.digest) };
    });
  });
}
