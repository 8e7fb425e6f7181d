/** Writes and unpacks OCI image layouts. Every digest is verified before anything is unpacked. */
import { buffer } from 'node:stream/consumers';
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { Readable } from 'node:stream';
import { gunzipSync, gzipSync } from 'node:zlib';
import { extract, pack } from 'tar-stream';
import { EngineError } from '../../../contract/errors.ts';
import { blobName, type BlobRef, MEDIA_TYPES } from '../../snapshots/store/oci.ts';
import { readOciLayout } from '../../checks/readiness/image/oci-layout.ts';
import { ImageFault } from '../../checks/readiness/image/image.ts';

const ANOTHER_COPY = { hint: 'Use the image from another copy of the recovery kit.' };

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

async function unpackLayer(bytes: Uint8Array, folder: string): Promise<number> {
  let files = 0;
  const entries = Readable.from([gunzipSync(bytes)]).pipe(extract());
  for await (const entry of entries) {
    const name = normalize(entry.header.name);
    if (name.startsWith('..') || name.startsWith('/'))
      throw new EngineError(
        'refused',
        `The image contains a path outside its root: ${entry.header.name}.`,
        ANOTHER_COPY,
      );
    const content = await buffer(entry);
    if (entry.header.type !== 'file') continue;
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
    files += 1;
  }
  return files;
}

/** Verifies every blob against its digest and unpacks the layers into `folder` in order. */
export async function unpackImage(
  layout: string,
  folder: string,
): Promise<{ digest: string; layers: number; files: number }> {
  const context = { progress: () => undefined, signal: new AbortController().signal };
  const { images } = await readOciLayout(layout, { platform: undefined, tag: undefined }, context).catch(
    rethrowAsCorrupt,
  );
  const [image] = images;
  if (image === undefined || image.absent > 0)
    throw new EngineError('refused', 'The OCI layout does not contain a complete image.', ANOTHER_COPY);
  let files = 0;
  for (const path of image.layerPaths) files += await unpackLayer(readFileSync(path), folder);
  return { digest: `sha256:${image.manifest}`, layers: image.layers, files };
}

function rethrowAsCorrupt(thrown: unknown): never {
  throw thrown instanceof ImageFault
    ? new EngineError('bad', `The image is corrupt: ${thrown.message}.`, ANOTHER_COPY)
    : thrown;
}
