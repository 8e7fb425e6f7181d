/** Writes the OCI image layout of an example's sample data. */
import { buffer } from 'node:stream/consumers';
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { blobName, type BlobRef, MEDIA_TYPES } from '../../snapshots/store/oci.ts';

/** `files` is keyed by the path inside the image. */
export interface ImageContent {
  tag: string;
  files: Readonly<Record<string, string>>;
  entrypoint: readonly string[];
}

function digestOf(bytes: Uint8Array): string {
  return `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
}

async function tarOf(files: ImageContent['files']): Promise<Buffer> {
  const archive = pack();
  for (const [name, content] of Object.entries(files))
    archive.entry({ name, mode: 0o644, mtime: new Date(0) }, content);
  archive.finalize();
  return buffer(archive);
}

function storeBlob(layout: string, mediaType: string, bytes: Uint8Array): BlobRef {
  const digest = digestOf(bytes);
  writeFileSync(join(layout, blobName(digest)), bytes);
  return { mediaType, digest, size: bytes.length };
}

/** Writes the layout to an empty folder and returns the manifest digest. */
export async function writeOciLayout(layout: string, content: ImageContent): Promise<string> {
  mkdirSync(join(layout, 'blobs', 'sha256'), { recursive: true });
  const tar = await tarOf(content.files);
  const layer = storeBlob(layout, `${MEDIA_TYPES.layer}+gzip`, gzipSync(tar));
  const platform = { architecture: 'amd64', os: 'linux' };
  const image = {
    ...platform,
    created: '1970-01-01T00:00:00Z',
    config: { Entrypoint: content.entrypoint },
    rootfs: { type: 'layers', diff_ids: [digestOf(tar)] },
  };
  const config = storeBlob(layout, MEDIA_TYPES.config, Buffer.from(JSON.stringify(image)));
  const manifest = storeBlob(
    layout,
    MEDIA_TYPES.manifest,
    Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType: MEDIA_TYPES.manifest, config, layers: [layer] })),
  );
  const entry = { ...manifest, platform, annotations: { 'org.opencontainers.image.ref.name': content.tag } };
  writeFileSync(join(layout, 'index.json'), JSON.stringify({ schemaVersion: 2, manifests: [entry] }));
  writeFileSync(join(layout, 'oci-layout'), JSON.stringify({ imageLayoutVersion: '1.0.0' }));
  return manifest.digest;
}
