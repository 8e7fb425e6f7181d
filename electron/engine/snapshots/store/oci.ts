/** The parts of the OCI image format that the store reads and writes. */
import { z } from 'zod';
import { Digest, SNAPSHOT_LIMITS } from '../../../contract/snapshot.ts';
import { qualifyImageName } from './image-name.ts';
import { hexOf } from './paths.ts';
import { SERVER_LIMITS } from '../../../contract/server-storage.ts';

export const MEDIA_TYPES = {
  index: 'application/vnd.oci.image.index.v1+json',
  manifest: 'application/vnd.oci.image.manifest.v1+json',
  config: 'application/vnd.oci.image.config.v1+json',
  layer: 'application/vnd.oci.image.layer.v1.tar',
} as const;

export const BlobRef = z.object({ mediaType: z.string(), digest: Digest, size: z.int().min(0) });
export type BlobRef = z.infer<typeof BlobRef>;

export const OciManifest = z.object({ config: BlobRef, layers: z.array(BlobRef).max(SERVER_LIMITS.packages) });
export type OciManifest = z.infer<typeof OciManifest>;

const Index = z.object({ manifests: z.array(z.object({ digest: Digest })).max(SNAPSHOT_LIMITS.items) });

interface ManifestTree {
  /** The digests of all indexes and manifests, parents first. */
  digests: Set<string>;
  images: { digest: string; content: OciManifest }[];
  /** Those that are missing, corrupt or nested too deeply. */
  unreadable: string[];
}

/** @param root The digest of a manifest or an index. */
export function walkManifests(root: string, blobs: { readJson(digest: string): unknown }): ManifestTree {
  const tree: ManifestTree = { digests: new Set(), images: [], unreadable: [] };
  const visit = (digest: string, depth: number): void => {
    if (tree.digests.has(digest)) return;
    tree.digests.add(digest);
    const json = blobs.readJson(digest);
    const content = OciManifest.safeParse(json).data;
    const index = Index.safeParse(json).data;
    if (content !== undefined) tree.images.push({ digest, content });
    else if (index === undefined || depth > 1) tree.unreadable.push(digest);
    else for (const child of index.manifests) visit(child.digest, depth + 1);
  };
  visit(root, 0);
  return tree;
}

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
