/**
 * Turns the output of `docker save` into OCI images. The config and layers keep their bytes, because converting them
 * would change the image id.
 */
import { createReadStream, openSync } from 'node:fs';
import { posix } from 'node:path';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { isFromRegistry, SNAPSHOT_LIMITS, type SnapshotImage, type StoredImage } from '../../../contract/snapshot.ts';
import { TarFault } from '../../backups/formats/tar/tar-fault.ts';
import { readMembers } from '../../backups/formats/tar/tar-members.ts';
import { ByteSource } from '../../backups/layers/byte-source.ts';
import { COMPRESSION_HEAD_BYTES, detectCompression } from '../../backups/layers/compression.ts';
import { readAt, withFile } from '../../base/files/file-access.ts';
import { contentDigest, ImageConfig, ImageFault } from '../../checks/readiness/image/image.ts';
import { imageLabel } from './images.ts';
import type { Blob, IncomingBlobs } from './incoming-blobs.ts';
import { type BlobRef, MEDIA_TYPES, type OciManifest, walkManifests } from './oci.ts';
import { storeRegistryImage } from './registry-form.ts';
import type { FindLayer } from './stored-layers.ts';

const SavedImages = z
  .array(z.object({ Config: z.string(), Layers: z.array(z.string()).max(SNAPSHOT_LIMITS.layers).nullish() }))
  .max(SNAPSHOT_LIMITS.images * 8);
/** Before Docker 25, each layer has three files. */
const MAX_ENTRIES = 20_000;

function incomplete(what: string): EngineError {
  return new EngineError('bad', `The images could not be copied: ${what}.`, {
    hint: 'Check that "docker save" works on the host, then try again.',
  });
}

/**
 * Leaves out an image if one of its layers is neither in the archive nor found by `findStored`.
 * @throws EngineError `bad` if the archive is corrupt, or lacks a wanted image
 */
export async function importImages(
  archive: AsyncIterable<Uint8Array>,
  wanted: readonly SnapshotImage[],
  blobs: IncomingBlobs,
  signal: AbortSignal,
  findStored: FindLayer = () => [],
): Promise<StoredImage[]> {
  const entryNamed = await unpack(archive, blobs);
  if (wanted.every(isFromRegistry)) return wanted.map((image) => storeRegistryImage(image, blobs));
  const saved = SavedImages.safeParse(blobs.readJson(entryNamed('manifest.json')?.digest ?? '')).data;
  if (saved === undefined) throw incomplete('the archive has no valid manifest.json');
  const diffIdsOf = (config: Blob | undefined): string[] | undefined =>
    ImageConfig.safeParse(blobs.readJson(config?.digest ?? '')).data?.rootfs.diff_ids;
  const findInArchive: FindLayer = (diffId) =>
    saved.flatMap(({ Config, Layers }) => {
      const index = diffIdsOf(entryNamed(Config))?.indexOf(diffId) ?? -1;
      const layer = entryNamed(Layers?.[index] ?? '');
      return layer === undefined ? [] : blobs.pathOf(layer.digest);
    });
  const stored: StoredImage[] = [];
  for (const image of wanted) {
    const name = `image ${imageLabel(image)}`;
    // With the containerd store, the id is the digest of a manifest or index instead of the config.
    const manifests = walkManifests(image.id, blobs).images;
    const configs = [image.id, ...manifests.map(({ content }) => content.config.digest)];
    const entry = saved.find(({ Config }) => configs.includes(entryNamed(Config)?.digest ?? ''));
    const config = entryNamed(entry?.Config ?? '');
    const diffIds = diffIdsOf(config);
    if (config === undefined || diffIds === undefined) throw incomplete(`${name} is not in the archive`);
    const layers: BlobRef[] = [];
    for (const [index, diffId] of diffIds.entries()) {
      const layer = entryNamed(entry?.Layers?.[index] ?? '');
      if (layer === undefined) {
        const copy = await copyLayer([...findStored(diffId), ...findInArchive(diffId)], diffId, blobs, signal);
        if (copy === null) break;
        layers.push(copy);
        continue;
      }
      const mediaType = await verifyLayer(layer, diffId, blobs, signal);
      if (mediaType === null) throw incomplete(`layer ${index + 1} of ${name} is corrupt`);
      layers.push({ mediaType, ...layer });
    }
    if (layers.length < diffIds.length) continue;
    const content = { config: { mediaType: MEDIA_TYPES.config, ...config }, layers };
    // The original manifest has the registry's digest.
    const original = manifests.find((one) => JSON.stringify(one.content) === JSON.stringify(content));
    stored.push({ id: image.id, manifest: (original ?? addManifest(content, blobs)).digest, config: config.digest });
  }
  return stored;
}

/** Stores a tar archive as the only layer of an image. */
export async function importProgram(
  archive: AsyncIterable<Uint8Array>,
  { id, platform }: SnapshotImage,
  blobs: IncomingBlobs,
): Promise<StoredImage> {
  const copied = async function* (): AsyncGenerator<Uint8Array> {
    for await (const chunk of archive) {
      blobs.write(chunk);
      yield chunk;
    }
  };
  await readWholeArchive(copied(), () => null);
  const layer = blobs.finish();
  const [os, architecture] = platform.split('/');
  const config = blobs.addJson({ os, architecture, config: {}, rootfs: { type: 'layers', diff_ids: [layer.digest] } });
  const content = {
    config: { mediaType: MEDIA_TYPES.config, ...config },
    layers: [{ mediaType: MEDIA_TYPES.layer, ...layer }],
  };
  return { id, manifest: addManifest(content, blobs).digest, config: config.digest };
}

export const addManifest = (content: OciManifest, blobs: IncomingBlobs): Blob =>
  blobs.addJson({ schemaVersion: 2, mediaType: MEDIA_TYPES.manifest, ...content });

async function readWholeArchive(
  archive: AsyncIterable<Uint8Array>,
  visit: Parameters<typeof readMembers>[1],
): Promise<void> {
  const buffers = async function* (): AsyncGenerator<Buffer> {
    for await (const chunk of archive) yield Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
  };
  const source = new ByteSource(buffers());
  try {
    if (!(await readMembers(source, visit)).ended) throw incomplete('the archive is truncated');
  } catch (thrown) {
    throw thrown instanceof TarFault ? incomplete('the archive is truncated or corrupt') : thrown;
  } finally {
    await source.close();
  }
}

/** Names in the archive are only keys of a map, and never become paths. */
async function unpack(
  archive: AsyncIterable<Uint8Array>,
  blobs: IncomingBlobs,
): Promise<(name: string) => Blob | undefined> {
  const files = new Map<string, Blob>();
  const links = new Map<string, string>();
  let current: string | null = null;
  let count = 0;
  const finishCurrent = (): void => {
    if (current !== null) files.set(current, blobs.finish());
    current = null;
  };
  await readWholeArchive(archive, ({ name: written, type, target, isSparse }) => {
    finishCurrent();
    if ((count += 1) > MAX_ENTRIES || written.length + target.length > 4096)
      throw incomplete('the archive has too many files, or a name that is too long');
    const name = posix.normalize(written);
    if (type === 'symlink') links.set(name, posix.join(posix.dirname(name), target));
    if (type === 'link') links.set(name, posix.normalize(target));
    if (type !== 'file' || isSparse) return null;
    current = name;
    return (chunk) => blobs.write(chunk);
  });
  finishCurrent();
  return (name) => files.get(links.get(posix.normalize(name)) ?? posix.normalize(name));
}

/** Adds the first of the files that has the layer's content. */
async function copyLayer(
  paths: readonly string[],
  diffId: string,
  blobs: IncomingBlobs,
  signal: AbortSignal,
): Promise<BlobRef | null> {
  for (const path of new Set(paths)) {
    const chunks: AsyncIterable<Uint8Array> = createReadStream(path, { signal });
    for await (const chunk of chunks) blobs.write(chunk);
    const layer = blobs.finish();
    const mediaType = await verifyLayer(layer, diffId, blobs, signal);
    if (mediaType !== null) return { mediaType, ...layer };
  }
  return null;
}

/** Returns the layer's media type, or null if its content is not what the config lists. */
async function verifyLayer(
  { digest }: Blob,
  diffId: string,
  blobs: IncomingBlobs,
  signal: AbortSignal,
): Promise<string | null> {
  if (digest === diffId) return MEDIA_TYPES.layer;
  const path = blobs.pathOf(digest);
  const compression = detectCompression(
    withFile(openSync(path, 'r'), (file) => readAt(file, 0, COMPRESSION_HEAD_BYTES)),
  );
  try {
    const content = await contentDigest(createReadStream(path), 'sha256', signal);
    return `sha256:${content}` === diffId ? `${MEDIA_TYPES.layer}+${compression === 'gzip' ? 'gzip' : 'zstd'}` : null;
  } catch (thrown) {
    if (thrown instanceof ImageFault) return null;
    throw thrown;
  }
}
