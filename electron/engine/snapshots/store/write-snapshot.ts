/**
 * Writes a snapshot in two phases. Staging is slow and changes nothing that readers see. The commit moves the blobs into
 * place and then the snapshot's folder, so a crash leaves either a complete snapshot or none.
 */
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import {
  isFromRegistry,
  type Snapshot,
  type SnapshotImage,
  SnapshotManifest,
  type StoredImage,
  hasLayers,
} from '../../../contract/snapshot.ts';
import { iso } from '../../../contract/wording.ts';
import { createPrivateFolder, renameWithRetry, syncFolder } from '../../base/files/durable-file.ts';
import { snapshotIdOf, timeOfSnapshotId } from './catalog.ts';
import type { ProductionState } from './describe-reading.ts';
import { sortedByPath } from './digest-reading.ts';
import { archiveOf } from './files-archive.ts';
import { storeBundles } from './git-bundles.ts';
import { allBlobsOf } from './images.ts';
import { importImages, importProgram } from './import-images.ts';
import { IncomingBlobs, requireFreeSpace, requireWithinImageLimit } from './incoming-blobs.ts';
import { encryptTo } from './key.ts';
import { OciManifest } from './oci.ts';
import { MANIFEST_FILE, SEALED_FILES } from './paths.ts';
import { writeImageIndex } from './retention.ts';
import type { Reading, SnapshotSource } from './source.ts';
import type { SnapshotStore } from './store.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import type { EarlyImages } from './early-images.ts';
import { withoutImages } from './omitted-images.ts';
import { layersIn } from './stored-layers.ts';
import { findKnownLayers, keyOfLayer, importLayers } from './import-layers.ts';
import { sizeOfLayers } from './layer-images.ts';
import type { SoftwareKind } from '../../../contract/software.ts';

export interface CopyProgress {
  software: SoftwareKind;
  done: number;
  /** As production reports it. Shared layers count once for each image. */
  total: number;
}

export interface SnapshotRequest {
  system: string;
  source: Pick<SnapshotSource, 'fetchImages' | 'fetchFiles' | 'fetchBundle'>;
  earlyImages?: EarlyImages | undefined;
  reading: Reading;
  state: ProductionState;
  recipient: string;
  /** When production was read. */
  now: number;
  /** An empty folder in `incomingFolder`, which the caller removes. */
  staging: string;
  signal: AbortSignal;
  onProgress?: ((progress: CopyProgress) => void) | undefined;
}

export interface StagedSnapshot {
  snapshot: Snapshot;
  manifestSha256: string;
  /** The size of the blobs that the store does not have yet. */
  newBytes: number;
  /** The caller must hold the folder lock, so that no blob is pruned meanwhile. */
  commit(): void;
}

export async function stageSnapshot(store: SnapshotStore, request: SnapshotRequest): Promise<StagedSnapshot> {
  const { system, staging } = request;
  const folder = join(staging, 'snapshot');
  mkdirSync(folder, { mode: 0o700 });
  const { stored, fetched } = await fetchMissingImages(store, request);
  const omitted = request.state.images.map(({ id }) => id).filter((id) => !stored.some((one) => one.id === id));
  const state = withoutImages(request.state, omitted);
  const latest = store.ids(system).at(-1);
  // Ids must sort in the order of the snapshots, also within one second or after the clock was set back. If that
  // takes the date into the future, `correctDates` replaces it.
  const takenAt = iso(Math.max(request.now, latest === undefined ? 0 : timeOfSnapshotId(latest) + 1000));
  const sealed = await writeSealedFiles(folder, request);
  const bundles = await storeBundles(store, folder, request);
  const manifest = SnapshotManifest.parse({
    format: 1,
    system,
    taken_at: takenAt,
    ...state,
    images: state.images.map((image) => withStoredSize(image, stored)),
    sealed,
    stored_images: stored,
    ...(bundles.length === 0 ? {} : { git_bundles: bundles }),
  });
  const text = `${JSON.stringify(manifest, null, 2)}\n`;
  writeFileSync(join(folder, MANIFEST_FILE), text, { mode: 0o600, flush: true });
  syncFolder(folder);
  const snapshot = { ...manifest, id: snapshotIdOf(takenAt, text) };
  const { images } = store;
  const isNew = ({ digest }: FetchedBlob): boolean => !existsSync(images.blobPath(digest));
  return {
    snapshot,
    manifestSha256: hash('sha256', text),
    newBytes: fetched.filter(isNew).reduce((sum, { size }) => sum + size, 0),
    commit() {
      moveBlobs(store, fetched);
      if (!stored.every((image) => images.isComplete(image)))
        throw new EngineError('refused', 'An image was removed from this laptop while the snapshot was being taken.', {
          hint: 'Try again.',
        });
      // The index comes first, because a refresh that finds no change would never add the missing images to it.
      writeImageIndex(store, [...store.listAll(), snapshot]);
      const target = store.folderOf(snapshot);
      createPrivateFolder(dirname(target));
      renameWithRetry(folder, target);
      syncFolder(dirname(target));
    },
  };
}

/** A cluster does not report the size of its images. */
function withStoredSize(image: SnapshotImage, stored: readonly StoredImage[]): SnapshotImage {
  const blobs = isFromRegistry(image) ? stored.find(({ id }) => id === image.id)?.original?.blobs : undefined;
  return blobs === undefined ? image : { ...image, size: blobs.reduce((sum, { size }) => sum + size, 0) };
}

interface FetchedBlob {
  digest: string;
  size: number;
  path: string;
}

async function fetchMissingImages(
  store: SnapshotStore,
  { system, state, source, reading, recipient, earlyImages, staging, signal, onProgress }: SnapshotRequest,
): Promise<{ stored: StoredImage[]; fetched: FetchedBlob[] }> {
  const { fetchFiles } = source;
  const { layers = [] } = reading;
  const known = layers.length === 0 ? new Map<string, never>() : findKnownLayers(store, system, recipient);
  const whole = state.images.filter((image) => !hasLayers(image));
  const present = findStoredImages(store, whole);
  const absent = whole.filter(({ id }) => !present.some((one) => one.id === id));
  const missing = absent.filter(({ id }) => earlyImages?.has(id) !== true);
  const ofLayers = sizeOfLayers(layers.filter((layer) => !known.has(keyOfLayer(layer))));
  const total = missing.reduce((sum, { size }) => sum + size, ofLayers);
  requireWithinImageLimit(total);
  requireFreeSpace(staging, total);
  const blobs = new IncomingBlobs(staging, (done) =>
    onProgress?.({ software: modelOf(state).software, done, total: Math.max(done, total) }),
  );
  const imported = absent.flatMap(({ id }) => earlyImages?.linkInto(blobs, id) ?? []);
  try {
    const { image: images = [], program: programs = [] } = Object.groupBy(missing, ({ kind }) => kind);
    if (images.length > 0)
      imported.push(
        ...(await importImages(source.fetchImages(images, signal), images, blobs, signal, layersIn(store))),
      );
    for (const program of programs)
      imported.push(await importProgram(source.fetchImages([program], signal), program, blobs));
    if (fetchFiles !== undefined)
      imported.push(...(await importLayers(state.images, { layers, known, fetchFiles, recipient, blobs, signal })));
  } finally {
    blobs.close();
  }
  const digests = imported.flatMap((stored) => [
    stored.manifest,
    ...allBlobsOf(stored, OciManifest.parse(blobs.readJson(stored.manifest))).map(({ digest }) => digest),
  ]);
  const fetched = [...new Set(digests)]
    .filter((digest) => blobs.has(digest))
    .map((digest) => ({
      digest,
      size: blobs.sizeOf(digest),
      path: blobs.pathOf(digest),
    }));
  for (const { digest } of fetched) await blobs.sync(digest);
  return { stored: [...present, ...imported], fetched };
}

/** Also finds the images of other systems and of earlier snapshots. */
function findStoredImages(store: SnapshotStore, wanted: readonly SnapshotImage[]): StoredImage[] {
  const known = store
    .systems()
    .flatMap((system) => store.listTrusted(system))
    .flatMap(({ stored_images }) => stored_images);
  return wanted.flatMap((image) => {
    // Docker's containerd store uses the same ids, but keeps only one platform.
    const fits = (one: StoredImage): boolean =>
      one.id === image.id && (one.original !== undefined || !isFromRegistry(image));
    return known.findLast((one) => fits(one) && store.images.isComplete(one)) ?? [];
  });
}

async function writeSealedFiles(folder: string, { reading, recipient }: SnapshotRequest): Promise<Snapshot['sealed']> {
  const seal = async (name: string, plaintext: Uint8Array): Promise<string> => {
    const ciphertext = await encryptTo(recipient, plaintext);
    writeFileSync(join(folder, name), ciphertext, { mode: 0o600, flush: true });
    return `sha256:${hash('sha256', ciphertext)}`;
  };
  return {
    recipient,
    files: await seal(SEALED_FILES.files, await archiveOf(sortedByPath(reading.files))),
    values: await seal(SEALED_FILES.values, Buffer.from(JSON.stringify(reading.values))),
  };
}

/** A blob that already exists is replaced, which repairs it if it is corrupt. */
function moveBlobs({ images }: SnapshotStore, fetched: readonly FetchedBlob[]): void {
  const [first] = fetched;
  if (first === undefined) return;
  const folder = dirname(images.blobPath(first.digest));
  createPrivateFolder(folder);
  for (const { digest, path } of fetched) renameWithRetry(path, images.blobPath(digest));
  syncFolder(folder);
  // A marker that came back after a power loss would make the repaired blob unusable.
  for (const marker of fetched.map(({ digest }) => images.corruptionMarker(digest)).filter(existsSync)) {
    rmSync(marker, { force: true });
    syncFolder(dirname(marker));
  }
}
