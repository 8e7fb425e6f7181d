/**
 * Keeps an image from a registry byte for byte, with all its platforms. A registry refuses an index whose manifests it
 * lacks, and any conversion changes the digest.
 */
import { copyFileSync, linkSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { SnapshotImage, StoredImage } from '../../../contract/snapshot.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { formatPlatform, ImageConfig, matchesPlatform } from '../../checks/readiness/image/image.ts';
import { type HasImages, imageLabel, type ImageStore } from './images.ts';
import type { IncomingBlobs } from './incoming-blobs.ts';
import { type BlobRef, MEDIA_TYPES, type OciManifest, walkManifests } from './oci.ts';
import { hexOf } from './paths.ts';

/** Windows base layers are not in the registry. */
const IS_FOREIGN = /foreign|nondistributable/u;

/**
 * Finds the image among the blobs by its digest, which also verifies it.
 * @throws EngineError `bad` if a part is missing
 */
export function storeRegistryImage(image: SnapshotImage, blobs: IncomingBlobs): StoredImage {
  const refuse = (what: string): EngineError =>
    new EngineError('bad', `Image ${imageLabel(image)} could not be copied: ${what}.`, {
      hint: 'Check that the image can be pulled from its registry, then try again.',
    });
  const { digests, images, unreadable } = walkManifests(image.id, blobs);
  const [broken] = unreadable;
  if (broken !== undefined)
    throw refuse(`manifest ${hexOf(broken).slice(0, 12)} is missing, corrupt or of an unsupported type`);
  const contents = images.map(({ content }) => content);
  const parts = contents.flatMap(({ config, layers }) => [config, ...layers]);
  const needed = parts.filter(({ mediaType }) => !IS_FOREIGN.test(mediaType));
  const absent = needed.find(({ digest, size }) => !blobs.has(digest) || blobs.sizeOf(digest) !== size);
  if (absent !== undefined) throw refuse(`blob ${hexOf(absent.digest).slice(0, 12)} is missing or corrupt`);
  const platformOf = ({ config }: OciManifest): string => {
    const parsed = ImageConfig.safeParse(blobs.readJson(config.digest)).data;
    return parsed === undefined ? '' : formatPlatform(parsed);
  };
  // If no platform fits, the Images check reports it.
  const own = contents.find((content) => matchesPlatform(platformOf(content), image.platform)) ?? contents[0];
  if (own === undefined) throw refuse('its index is empty');
  const sized = (digest: string) => ({ digest, size: blobs.sizeOf(digest) });
  return {
    id: image.id,
    manifest: blobs.addJson(asOciManifest(own)).digest,
    config: own.config.digest,
    original: {
      manifests: [...digests].map(sized),
      blobs: [...new Set(needed.map(({ digest }) => digest))].map(sized),
    },
  };
}

/** Other tools only read OCI media types from a layout. The blobs are the same. */
function asOciManifest({ config, layers }: OciManifest): object {
  const layerOf = (layer: BlobRef): BlobRef => {
    const [compression] = /gzip$|zstd$/u.exec(layer.mediaType) ?? [];
    return { ...layer, mediaType: `${MEDIA_TYPES.layer}${compression === undefined ? '' : `+${compression}`}` };
  };
  return {
    schemaVersion: 2,
    mediaType: MEDIA_TYPES.manifest,
    config: { ...config, mediaType: MEDIA_TYPES.config },
    layers: layers.map(layerOf),
  };
}

/**
 * Replaces `folder` with the source for: skopeo copy --all --preserve-digests dir:FOLDER docker://NAME
 * @throws EngineError `bad` if the image is incomplete or did not come from a registry
 */
export function writeSkopeoFolder(images: ImageStore, snapshot: HasImages, id: string, folder: string): void {
  const files = skopeoFiles(images, snapshot, id);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  writeFileSync(join(folder, 'version'), `${SKOPEO_FOLDER_VERSION}\n`);
  for (const { digest, name } of files) {
    const from = images.blobPath(digest);
    const to = join(folder, name);
    // exFAT has no links.
    if (attempt(() => linkSync(from, to)) === null) copyFileSync(from, to);
  }
}

const SKOPEO_FOLDER_VERSION = 'Directory Transport Version: 1.1';

/** Returns the name that each blob has in such a folder. */
function skopeoFiles(images: ImageStore, snapshot: HasImages, id: string): { digest: string; name: string }[] {
  const { manifests, blobs } = images.originalOf(snapshot, id);
  return [
    ...manifests.map(({ digest }) => ({
      digest,
      name: digest === id ? 'manifest.json' : `${hexOf(digest)}.manifest.json`,
    })),
    ...blobs.map(({ digest }) => ({ digest, name: hexOf(digest) })),
  ];
}
