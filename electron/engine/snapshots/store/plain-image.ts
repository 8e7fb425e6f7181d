/**
 * Packs an untrusted image for the laptop's own container engine. Only its layers and search paths are kept. Its tags
 * could replace the user's images, and its volumes, labels and other variables are instructions to the engine.
 */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { tarOfFiles } from '../../backups/transfer/write-tar.ts';
import { readChunks } from '../../base/files/file-access.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { ImageConfig } from '../../checks/readiness/image/image.ts';
import type { ImageBlobs } from './images.ts';
import { blobName, type BlobRef, indexFiles, MEDIA_TYPES } from './oci.ts';

const KEPT_VARIABLE =
  /^(?:PATH|LD_LIBRARY_PATH|LANG|(?:MUSL_)?LOCPATH|LOCALE_ARCHIVE|(?:ICU|GDAL|PROJ)_DATA|PROJ_LIB)=/u;
const Config = ImageConfig.extend({ config: z.object({ Env: z.array(z.string()).nullish() }).nullish() });

/**
 * The engine verifies the layers while it loads them. A chunk is only valid until the next one is read.
 * @throws EngineError `bad` if the image's config is corrupt
 */
export function plainImageArchive(image: ImageBlobs, tag: string): AsyncIterable<Buffer> {
  const config = JSON.stringify(plainConfig(image, tag));
  const content = { config: referenceTo(config, MEDIA_TYPES.config), layers: image.content.layers };
  const manifestText = JSON.stringify({ schemaVersion: 2, mediaType: MEDIA_TYPES.manifest, ...content });
  const manifest = referenceTo(manifestText, MEDIA_TYPES.manifest);
  const texts = {
    ...indexFiles([{ names: [tag], manifest, content }]),
    [blobName(manifest.digest)]: manifestText,
    [blobName(content.config.digest)]: config,
  };
  return pack(texts, image);
}

function plainConfig({ content, pathOf }: ImageBlobs, tag: string): object {
  const bytes = readFileSync(pathOf(content.config.digest));
  const original = Config.safeParse(parseJson(bytes.toString('utf8'))).data;
  if (original === undefined || digestOf(bytes) !== content.config.digest)
    throw new EngineError('bad', 'The configuration of the image is corrupt.', {
      hint: "Run the system's checks, then refresh its snapshot.",
    });
  const { os, architecture, variant, rootfs } = original;
  const Env = (original.config?.Env ?? []).filter((variable) => KEPT_VARIABLE.test(variable));
  return {
    os,
    architecture,
    variant,
    rootfs: { type: 'layers', diff_ids: rootfs.diff_ids },
    history: rootfs.diff_ids.map(() => ({ created: '1970-01-01T00:00:00Z', comment: tag })),
    // The label makes the id unique, so removing this image never affects the user or another restore.
    config: { Env, Labels: { 'blackstart.restore-test': tag } },
  };
}

async function* pack(texts: Record<string, string>, { content, pathOf }: ImageBlobs): AsyncGenerator<Buffer> {
  const small = Object.entries(texts).map(([name, text]) => ({
    name,
    size: Buffer.byteLength(text),
    content: [Buffer.from(text)],
  }));
  const sizes = new Map(content.layers.map(({ digest, size }) => [digest, size]));
  const layers = [...sizes].map(([digest, size]) => ({
    name: blobName(digest),
    size,
    content: readChunks(pathOf(digest)),
  }));
  yield* tarOfFiles([...small, ...layers]);
}

const digestOf = (content: string | Buffer): string => `sha256:${hash('sha256', content)}`;

function referenceTo(text: string, mediaType: string): BlobRef {
  return { mediaType, digest: digestOf(text), size: Buffer.byteLength(text) };
}
