/** The parts of the OCI image format that the store reads and writes. */
import { z } from 'zod';
import { Digest, SNAPSHOT_LIMITS } from '../../../contract/snapshot.ts';
import { qualifyImageName } from './image-name.ts';
import { hexOf } from './paths.ts';

export const MEDIA_TYPES = {
  index: 'application/vnd.oci.image.index.v1+json',
  manifest: 'application/vnd.oci.image.manifest.v1+json',
  config: 'application/vnd.oci.image.config.v1+json',
  layer: 'application/vnd.oci.image.layer.v1.tar',
} as const;

export const BlobRef = z.object({ mediaType: z.string(), digest: Digest, size: z.int().min(0) });
export type BlobRef = z.infer<typeof BlobRef>;

export const OciManifest = z.object({ config: BlobRef, layers: z.array(BlobRef).max(SNAPSHOT_LIMITS.layers) });
export type OciManifest = z.infer<typeof OciManifest>;

export const blobName = (digest: string): string => `blobs/sha256/${hexOf(digest)}`;

export interface NamedImage {
  names: readonly string[];
  manifest: BlobRef;
  content: OciManifest;
}

/** Docker's classic image store reads `manifest.json`. Other tools read the two files of the OCI layout. */
export function indexFiles(images: readonly NamedImage[]): Record<string, string> {
  const manifests = images.flatMap(({ names, manifest }) =>
    names.map((name) => ({
      ...manifest,
      annotations: {
        'io.containerd.image.name': qualifyImageName(name),
        'org.opencontainers.image.ref.name': qualifyImageName(name),
      },
    })),
  );
  const saved = images.map(({ names, content }) => ({
    Config: blobName(content.config.digest),
    RepoTags: names.map(qualifyImageName),
    Layers: content.layers.map(({ digest }) => blobName(digest)),
  }));
  return {
    'oci-layout': JSON.stringify({ imageLayoutVersion: '1.0.0' }),
    'index.json': JSON.stringify({ schemaVersion: 2, mediaType: MEDIA_TYPES.index, manifests }),
    'manifest.json': JSON.stringify(saved),
  };
}
