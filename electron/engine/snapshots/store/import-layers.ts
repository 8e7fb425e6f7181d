/** Copies the layers of a server that its latest snapshot does not have. */
import { EngineError } from '../../../contract/errors.ts';
import { type SnapshotImage, type StoredImage, hasLayers } from '../../../contract/snapshot.ts';
import type { ArchivePiece } from '../../backups/formats/tar/tar-members.ts';
import { tarHeaders } from '../../backups/transfer/write-tar.ts';
import { bytesOfName } from '../../backups/transfer/exact-names.ts';
import { addManifest } from './import-images.ts';
import type { IncomingBlobs } from './incoming-blobs.ts';
import { layersOfImage, listStoredLayers } from './layer-images.ts';
import { type BlobRef, MEDIA_TYPES } from './oci.ts';
import type { FetchFiles, PlannedLayer, LayerLabel } from './source.ts';
import type { SnapshotStore } from './store.ts';
import { attempt } from '../../base/platform/attempt.ts';

interface LayerRequest {
  layers: readonly PlannedLayer[];
  /** The layers that need no copy. */
  known: ReadonlyMap<string, BlobRef>;
  fetchFiles: FetchFiles;
  recipient: string;
  blobs: IncomingBlobs;
  signal: AbortSignal;
}

const END_OF_ARCHIVE = Buffer.alloc(1024);

export const keyOfLayer = ({ kind, name, id }: LayerLabel): string => `${kind} ${id} ${name}`;

/** A server reports the ids itself, so it must never select a layer for another system. */
export function findKnownLayers(store: SnapshotStore, system: string, recipient: string): Map<string, BlobRef> {
  const latest = store.latest(system);
  if (store.fetched(system)?.snapshots.includes(latest?.id ?? '') === true) return new Map();
  const stored = (latest && attempt(() => listStoredLayers(store.images, latest))) ?? [];
  const usable = stored.filter(({ kind }) => kind === 'package' || latest?.sealed.recipient === recipient);
  return new Map(usable.map((layer) => [keyOfLayer(layer), layer.blob]));
}

function changedMeanwhile(name: string): EngineError {
  return new EngineError('bad', `${name} changed while the snapshot was taken.`, {
    hint: 'Try again when no package is being installed.',
  });
}

const listFetched = ({ files }: PlannedLayer) => files.filter(({ linksTo }) => linksTo === undefined);

/** The owner, mode and time are those of the file that it refers to. */
function hardLinkHeaders(path: string, linksTo: string): Buffer {
  const names = { name: bytesOfName(`.${path}`), target: bytesOfName(`.${linksTo}`) };
  return tarHeaders({ ...names, flag: '1', uid: 0, gid: 0, mode: 0o600, size: 0, mtime: 0 });
}

/** All layers arrive in one archive, in their order. */
async function copyLayers(layers: readonly PlannedLayer[], isSealed: boolean, request: LayerRequest) {
  const { fetchFiles, recipient, blobs, signal } = request;
  const copied = new Map<string, BlobRef>();
  if (layers.length === 0) return copied;
  // The library is large, and a refresh that finds no change does not need it.
  const { encryptStream } = await import('./age-stream.ts');
  const files = layers.flatMap(listFetched);
  const archive = fetchFiles(files, isSealed ? 'gzip' : 'plain', signal);
  let next: IteratorResult<ArchivePiece> = await archive.next();

  async function* contentOf(layer: PlannedLayer): AsyncGenerator<Buffer> {
    const open = new Map(listFetched(layer).map((file) => [`.${file.path}`, file]));
    for (; next.done !== true; next = await archive.next()) {
      const { member, path, bytes, isHeader } = next.value;
      if (isHeader) {
        const file = open.get(path);
        if (file === undefined) break;
        open.delete(path);
        // It was verified before, and must not be stored in clear if it has been edited since.
        const isEdited = member.size !== file.size || member.mtimeMs !== file.modified * 1000;
        if (!isSealed && member.type === 'file' && isEdited) throw changedMeanwhile(file.path);
      }
      yield bytes;
    }
    if (!isSealed && open.size > 0) throw changedMeanwhile(`The package ${layer.name}`);
    for (const { path, linksTo } of layer.files) {
      if (linksTo === undefined) continue;
      if (open.has(`.${linksTo}`)) throw changedMeanwhile(linksTo);
      yield hardLinkHeaders(path, linksTo);
    }
    yield END_OF_ARCHIVE;
  }

  try {
    for (const layer of layers) {
      const content = contentOf(layer);
      for await (const chunk of isSealed ? encryptStream(recipient, content) : content) blobs.write(chunk);
      copied.set(keyOfLayer(layer), { mediaType: `${MEDIA_TYPES.layer}${isSealed ? '+age' : ''}`, ...blobs.finish() });
    }
    if (next.done !== true) throw changedMeanwhile(next.value.member.name);
    return copied;
  } finally {
    await archive.return(undefined);
  }
}

export async function importLayers(images: readonly SnapshotImage[], request: LayerRequest): Promise<StoredImage[]> {
  const { known, blobs } = request;
  const stored: StoredImage[] = [];
  for (const image of images.filter(hasLayers)) {
    const planned = layersOfImage(image, request.layers);
    const missing = planned.filter((layer) => !known.has(keyOfLayer(layer)));
    const copied = await copyLayers(missing, image.kind !== 'packages', request);
    const layers = planned.map(keyOfLayer).flatMap((key) => copied.get(key) ?? known.get(key) ?? []);
    const config = blobs.addJson({ layers: planned.map(({ kind, name, id }) => ({ kind, name, id })) });
    const manifest = addManifest({ config: { mediaType: MEDIA_TYPES.config, ...config }, layers }, blobs);
    stored.push({ id: image.id, manifest: manifest.digest, config: config.digest });
  }
  return stored;
}
