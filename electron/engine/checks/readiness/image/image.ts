/** Code shared by all container image file formats. */
import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream/promises';
import { extract } from 'tar-stream';
import { z } from 'zod';
import { parseJson, errorCode } from '../../../base/platform/attempt.ts';
import { ByteSource } from '../../../backups/layers/byte-source.ts';
import { detectCompression, COMPRESSION_HEAD_BYTES } from '../../../backups/layers/compression.ts';
import { ContentFault } from '../../../backups/layers/content-fault.ts';
import { openContent } from '../../../backups/layers/open-content.ts';
import { skipSkippableFrames, unpackGzip, unpackZstd } from '../../../backups/layers/unpack-members.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import type { ProbeContext } from '../probe.ts';

/** A problem with the image itself. The message completes "NAME: …". */
export class ImageFault extends Error {
  override readonly name = 'ImageFault';
}

/** The file is not in this reader's format, but another reader may support it. */
export class OtherImageFormat extends ImageFault {}

export interface FoundImage {
  /** Hex digest, or null for a docker archive, which has no registry manifest. */
  manifest: string | null;
  /** Hex digests of the parent manifest lists. */
  indexes: readonly string[];
  config: string; // Hex digest.
  platform: string; // For example linux/amd64 or linux/arm64/v8.
  layers: number;
  /** The number of non-distributable layers, which are downloaded from the vendor's server. */
  absent: number;
}

export interface ImageReading {
  /** All matching images. Without a platform or tag filter, there is one per platform and tag. */
  images: readonly FoundImage[];
  blobs: number; // The number of blobs whose digest was verified.
  tags: string[];
}

export interface WantedImage {
  platform: string | undefined;
  tag: string | undefined;
}

/** A digest with its algorithm prefix. */
export const Digest = z.string().regex(/^(?:sha256:[0-9a-f]{64}|sha512:[0-9a-f]{128})$/u);
export const Descriptor = z.looseObject({
  mediaType: z.string().optional(),
  digest: Digest,
  size: z.int(),
  urls: z.array(z.string()).nullish(),
  platform: z.looseObject({ os: z.string(), architecture: z.string(), variant: z.string().optional() }).nullish(),
  annotations: z.record(z.string(), z.string()).nullish(),
});
export type Descriptor = z.infer<typeof Descriptor>;

/** The top-level manifests of the stored images, and every file that is named by its digest. */
export interface ImageFiles {
  manifests: readonly Descriptor[];
  files: readonly { digest: string; path: string }[];
}

/** Size limit in bytes. Manifests are small, and a malicious one must not exhaust memory. */
export const LARGEST_JSON = 16 * 1024 * 1024;

/** For an image without layers, the list is empty or missing. */
export const ImageConfig = z.looseObject({
  os: z.string(),
  architecture: z.string(),
  variant: z.string().optional(),
  rootfs: z.looseObject({
    diff_ids: z
      .array(Digest)
      .nullish()
      .transform((ids) => ids ?? []),
  }),
});

export function formatPlatform(of: { os: string; architecture: string; variant?: string | undefined }): string {
  return [of.os, of.architecture, ...(of.variant === undefined || of.variant === '' ? [] : [of.variant])].join('/');
}

/** `linux/arm64` matches all of its variants. */
export function matchesPlatform(platform: string, wanted: string | undefined): boolean {
  return wanted === undefined || platform === wanted || platform.startsWith(`${wanted}/`);
}

/** Different tools write `v1`, `web:v1`, `localhost/web:v1` or `docker.io/library/web:v1` for the same image. */
export function matchesTag(tag: string, wanted: string): boolean {
  const short = (name: string): string => name.replace(/^(?:docker\.io|localhost)\//u, '').replace(/^library\//u, '');
  return short(tag) === short(wanted) || (!/[/:]/u.test(wanted) && short(tag).split(':').at(-1) === wanted);
}

/** @throws ImageFault with `what` in its message. */
export function parseImageJson<T extends z.ZodType>(bytes: Buffer, schema: T, what: string): z.output<T> {
  const value = parseJson(bytes.toString('utf8'));
  if (value === undefined) throw new ImageFault(`${what} is not valid JSON`);
  const parsed = schema.safeParse(value);
  if (!parsed.success) throw new ImageFault(`${what} has an unexpected structure`);
  return parsed.data;
}

/** Detects compression by magic bytes, because media types and file names are unreliable. */
export async function unpackLayer(source: ByteSource): Promise<AsyncIterable<Buffer>> {
  // Builders that support lazy pulling store their metadata in skippable frames.
  await skipSkippableFrames(source);
  const compression = detectCompression(await source.peek(COMPRESSION_HEAD_BYTES));
  return compression === 'gzip'
    ? unpackGzip(source)
    : compression === 'zstd'
      ? unpackZstd(source, () => {})
      : source.rest();
}

/**
 * Returns the digest of a layer's decompressed content.
 * @throws ImageFault if the compressed data is corrupt.
 */
export async function contentDigest(
  chunks: AsyncIterable<Buffer>,
  algorithm: string,
  signal: AbortSignal,
): Promise<string> {
  const hash = createHash(algorithm);
  const source = new ByteSource(chunks);
  try {
    for await (const chunk of await unpackLayer(source)) {
      signal.throwIfAborted();
      hash.update(chunk);
    }
  } catch (thrown) {
    if (thrown instanceof ContentFault)
      throw new ImageFault(
        `a layer cannot be unpacked because it is ${thrown.kind === 'cut-off' ? 'truncated' : 'corrupt'}`,
      );
    throw thrown;
  } finally {
    await source.close();
  }
  return hash.digest('hex');
}

type TarEntry = ReturnType<typeof extract> extends AsyncIterable<infer Entry> ? Entry : never;

/**
 * @param take Must consume the entry or call `resume` on it.
 * @throws ImageFault if the archive is corrupt or truncated.
 */
export async function forEachTarEntry(
  path: string,
  context: ProbeContext,
  take: (entry: TarEntry) => Promise<void>,
): Promise<void> {
  const tar = extract();
  const takeAll = async (): Promise<void> => {
    for await (const entry of tar) await take(entry);
  };
  const fed = openContent(path, context).then(({ content }) => pipeline(content, tar, { signal: context.signal }));
  fed.catch(() => tar.destroy());
  const results = await Promise.allSettled([takeAll(), fed]);
  context.signal.throwIfAborted();
  throwFirstFault(results);
}

/** Rethrows errors caused by this laptop. Any other error is attributed to the archive. */
function throwFirstFault(results: readonly PromiseSettledResult<unknown>[]): void {
  const reasons = results.flatMap((result): unknown[] => (result.status === 'rejected' ? [result.reason] : []));
  const telling = reasons.find((reason) => reason instanceof ImageFault || reason instanceof InconclusiveError);
  if (telling !== undefined) throw telling;
  const onDisk = reasons
    .filter((reason) => reason instanceof Error)
    .find((reason) => /^(?:ENOSPC|EDQUOT|EACCES|EIO|EMFILE)$/u.test(errorCode(reason)));
  if (onDisk !== undefined) throw onDisk;
  const followedBy = reasons.some((reason) => reason instanceof ContentFault && reason.kind === 'followed');
  if (reasons.length > 0)
    throw new ImageFault(
      followedBy
        ? 'the archive is corrupt (trailing data after the end)'
        : 'the archive is corrupt, truncated or not a tar archive',
    );
}

/** @throws ImageFault if no image has the platform */
export function selectPlatform(images: readonly FoundImage[], wanted: string | undefined): FoundImage[] {
  const fitting = images.filter(({ platform }) => matchesPlatform(platform, wanted));
  if (fitting.length > 0) return fitting;
  throw new ImageFault(`expected platform ${wanted ?? ''} but found ${images[0]?.platform ?? ''}`);
}
