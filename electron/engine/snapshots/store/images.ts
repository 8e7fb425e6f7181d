/** Reads and verifies the images of snapshots. They share one OCI layout, in which each layer is stored once. */
import { hash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { type Snapshot, type SnapshotImage, type StoredImage, hasLayers } from '../../../contract/snapshot.ts';
import { createPrivateFolder, writeFileDurably } from '../../base/files/durable-file.ts';
import { readChunks } from '../../base/files/file-access.ts';
import { hashFile } from '../../base/files/hash-file.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { attempt, parseJson } from '../../base/platform/attempt.ts';
import { isKitDecrypted } from '../../runbooks/kit/encrypted-files.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import type { Blob } from './incoming-blobs.ts';
import { type BlobRef, blobName, indexFiles, MEDIA_TYPES, type NamedImage, OciManifest } from './oci.ts';
import { hexOf, imagesFolder, snapshotsFolder, storedImageName } from './paths.ts';
import { VerifiedBlobs } from './verified-blobs.ts';

export type HasImages = Pick<Snapshot, 'system' | 'images' | 'stored_images'>;

export interface ImageProblem {
  image: SnapshotImage;
  /** A full sentence. */
  text: string;
  /** The imported kit has it, but could not be decrypted yet. That says nothing about the image. */
  isEncrypted?: true;
}

export interface TaggedImage {
  id: string;
  tags: readonly string[];
}

/** An image's manifest, and where its blobs are stored. */
export interface ImageBlobs {
  content: OciManifest;
  pathOf: (digest: string) => string;
}

interface VerifyOptions {
  /**
   * `digests`, the default, hashes every blob. `changed` skips the blobs that were hashed in the last 24 hours and have
   * not been touched since. `sizes` reads no blob.
   */
  depth?: 'sizes' | 'changed' | 'digests' | undefined;
  signal?: AbortSignal;
  onProgress?: (image: SnapshotImage) => void;
}

export const imageLabel = ({ names, id }: Pick<SnapshotImage, 'names' | 'id'>): string =>
  names[0] ?? hexOf(id).slice(0, 12);

const titleOf = (image: SnapshotImage): string =>
  hasLayers(image) ? `The copy of the server's ${image.kind}` : `Image ${imageLabel(image)}`;

/** A server's layers are hashed on their way to the target. A container engine hashes what it loads, but tar does not. */
function depthFor(image: SnapshotImage, asked: VerifyOptions['depth']): VerifyOptions['depth'] {
  if (asked !== 'changed' || image.kind === 'image') return asked;
  return hasLayers(image) ? 'sizes' : 'digests';
}

export class ImageStore {
  readonly folder: string;
  readonly #dataDir: string;

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
    this.folder = imagesFolder(dataDir);
  }

  blobPath(digest: string): string {
    return join(this.folder, blobName(digest));
  }

  /** This file exists while a blob is known to be corrupt, so that the next refresh copies it again. */
  corruptionMarker(digest: string): string {
    return join(snapshotsFolder(this.#dataDir), 'corrupt', hexOf(digest));
  }

  /** Returns null if the manifest is missing or corrupt. */
  read({ manifest: digest }: StoredImage): Omit<NamedImage, 'names'> | null {
    const bytes = attempt(() => readFileSync(this.blobPath(digest)));
    if (bytes === null || hash('sha256', bytes) !== hexOf(digest)) return null;
    const content = OciManifest.safeParse(parseJson(bytes.toString('utf8'))).data;
    return content === undefined
      ? null
      : { manifest: { mediaType: MEDIA_TYPES.manifest, digest, size: bytes.length }, content };
  }

  /** Compares sizes only, so it is fast. */
  isComplete(stored: StoredImage): boolean {
    const image = this.read(stored);
    return image !== null && allBlobsOf(stored, image.content).every((blob) => this.#isPresent(blob));
  }

  #isPresent({ digest, size }: Blob): boolean {
    return (
      statSync(this.blobPath(digest), { throwIfNoEntry: false })?.size === size &&
      !existsSync(this.corruptionMarker(digest))
    );
  }

  /** Finds the blobs that are missing, truncated or already known to be corrupt. It reads no layer. */
  findKnownProblems({ images, stored_images: all }: HasImages): ImageProblem[] {
    return images.flatMap((image) => {
      const stored = all.find(({ id }) => id === image.id);
      const content = stored && this.read(stored)?.content;
      if (stored === undefined || content === undefined) return absentImage(image);
      const blob = allBlobsOf(stored, content).find((one) => !this.#isPresent(one));
      return blob === undefined ? [] : this.#badBlob(image, content, blob);
    });
  }

  #badBlob(image: SnapshotImage, { config }: OciManifest, blob: Blob): ImageProblem {
    const inKit = join(kitRoot(this.#dataDir), KIT_PATHS.images, `${blobName(blob.digest)}.age`);
    if (existsSync(inKit) && !isKitDecrypted(this.#dataDir))
      return { image, text: `${titleOf(image)} is still encrypted in the imported kit.`, isEncrypted: true };
    const state = existsSync(this.blobPath(blob.digest)) ? 'corrupt' : 'missing';
    const part = blob === config ? 'config' : 'layer';
    return { image, text: `${titleOf(image)} has a ${state} ${part} (${hexOf(blob.digest).slice(0, 12)}).` };
  }

  async verify(snapshot: HasImages, options: VerifyOptions = {}): Promise<ImageProblem[]> {
    if (options.depth === 'sizes') return this.findKnownProblems(snapshot);
    const verified = new VerifiedBlobs(this.#dataDir);
    const intact = new Set<string>();
    const problems: ImageProblem[] = [];
    for (const image of snapshot.images) {
      options.onProgress?.(image);
      const stored = snapshot.stored_images.find(({ id }) => id === image.id);
      const content = stored && this.read(stored)?.content;
      if (content === undefined) problems.push(absentImage(image));
      if (stored === undefined || content === undefined) continue;
      const how = { ...options, depth: depthFor(image, options.depth) };
      for (const blob of allBlobsOf(stored, content)) {
        if (intact.has(blob.digest) || (await this.#isIntact(blob, verified, how))) intact.add(blob.digest);
        else {
          problems.push(this.#badBlob(image, content, blob));
          break;
        }
      }
    }
    verified.save();
    return problems;
  }

  async #isIntact(blob: Blob, verified: VerifiedBlobs, { depth, signal }: VerifyOptions): Promise<boolean> {
    if (!this.#isPresent(blob)) return false;
    if (depth === 'sizes') return true;
    const path = this.blobPath(blob.digest);
    if (depth === 'changed' && verified.has(path)) return true;
    const isIntact = await verified.record(
      path,
      async () => (await hashFile(path, signal === undefined ? {} : { signal })).sha256 === hexOf(blob.digest),
    );
    if (isIntact) return true;
    const marker = this.corruptionMarker(blob.digest);
    attempt(() => {
      createPrivateFolder(dirname(marker));
      writeFileDurably(marker, '');
    });
    return false;
  }

  /** Returns the parsed image config, which is untrusted. */
  config(snapshot: HasImages, id: string): unknown {
    return parseJson(readFileSync(this.blobPath(this.#require(snapshot, id).content.config.digest), 'utf8'));
  }

  /** @throws EngineError `bad` if the image is missing or incomplete */
  blobsOf(snapshot: HasImages, id: string): ImageBlobs {
    return { content: this.#require(snapshot, id).content, pathOf: (digest) => this.blobPath(digest) };
  }

  /** Lowest layer first. A layer is a tar archive, and may be compressed. */
  layerPaths(snapshot: HasImages, id: string): string[] {
    return this.#require(snapshot, id).content.layers.map(({ digest }) => this.blobPath(digest));
  }

  /**
   * Streams an archive for `docker load` or `podman load`. Each image also gets the name from `storedImageName`. A chunk
   * is only valid until the next one is read.
   */
  async *archive(snapshot: HasImages, wanted: readonly TaggedImage[]): AsyncGenerator<Buffer> {
    const { index, blobs } = this.archiveParts(snapshot, wanted);
    const texts = Object.entries(index).map(([name, text]) => ({
      name,
      size: Buffer.byteLength(text),
      content: [Buffer.from(text)],
    }));
    const files = blobs.map(({ digest, size }) => ({
      name: blobName(digest),
      size,
      content: readChunks(this.blobPath(digest)),
    }));
    // `status` loads this file, but does not need the tar libraries.
    const { tarOfFiles } = await import('../../backups/transfer/write-tar.ts');
    yield* tarOfFiles([...texts, ...files]);
  }

  /** Returns the index files of `archive`, keyed by name, and its blobs. */
  archiveParts(
    snapshot: HasImages,
    wanted: readonly TaggedImage[],
  ): { index: Record<string, string>; blobs: BlobRef[] } {
    const images = wanted.map(({ id, tags }) => ({
      ...this.#require(snapshot, id),
      names: [...new Set([...tags, storedImageName(snapshot.system, id)])],
    }));
    const blobs = new Map(
      images.flatMap(({ manifest, content }) => [manifest, ...blobsOf(content)]).map((blob) => [blob.digest, blob]),
    );
    return { index: indexFiles(images), blobs: [...blobs.values()] };
  }

  /** Returns the size of `archive`, without its headers and index files. */
  archiveSize(snapshot: HasImages, wanted: readonly { id: string }[]): number {
    const blobs = wanted.flatMap(({ id }) => blobsOf(this.#require(snapshot, id).content));
    return [...new Map(blobs.map(({ digest, size }) => [digest, size])).values()].reduce((sum, size) => sum + size, 0);
  }

  /** @throws EngineError `bad` unless the image came from a registry and is complete */
  originalOf(snapshot: HasImages, id: string): NonNullable<StoredImage['original']> {
    const stored = snapshot.stored_images.find((one) => one.id === id);
    if (stored?.original !== undefined && this.isComplete(stored)) return stored.original;
    throw missingImage(snapshot, id);
  }

  #find({ stored_images: all }: HasImages, id: string): Omit<NamedImage, 'names'> | null {
    const stored = all.find((one) => one.id === id);
    return stored === undefined ? null : this.read(stored);
  }

  #require(snapshot: HasImages, id: string): Omit<NamedImage, 'names'> {
    const found = this.#find(snapshot, id);
    if (found !== null && blobsOf(found.content).every((blob) => this.#isPresent(blob))) return found;
    throw missingImage(snapshot, id);
  }
}

const absentImage = (image: SnapshotImage): ImageProblem => ({
  image,
  text: `${titleOf(image)} is not on this laptop.`,
});

export const howToRepair = (system: string): string =>
  `Import a recovery kit that has an intact copy or, if production is still running, run: blackstart system refresh ${system}`;

function missingImage({ images, system }: HasImages, id: string): EngineError {
  const image = images.find((one) => one.id === id);
  const title = image === undefined ? `Image ${imageLabel({ id, names: [] })}` : titleOf(image);
  return new EngineError('bad', `${title} is missing or incomplete on this laptop.`, {
    hint: howToRepair(system),
  });
}

/**
 * Returns a blob's path in a kit. An image's manifest has only digests. A whole server's layers are either unchanged
 * packages or encrypted already.
 */
export function kitPathOfBlob({ images, stored_images: all }: HasImages, digest: string): string {
  const isPlain = images.some(hasLayers) || all.some(({ manifest }) => manifest === digest);
  return `${KIT_PATHS.images}/${blobName(digest)}${isPlain ? '' : '.age'}`;
}

const blobsOf = ({ config, layers }: OciManifest): BlobRef[] => [config, ...layers];

/** Also lists what only the original form refers to, such as the layers for other processors. */
export const allBlobsOf = ({ original }: StoredImage, content: OciManifest): Blob[] => [
  ...blobsOf(content),
  ...(original === undefined ? [] : [...original.manifests, ...original.blobs]),
];
