/** Container images as files: what all forms of them share. */
import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream/promises';
import { extract } from 'tar-stream';
import { z } from 'zod';
import { parseJson, errorCode } from '../../../base/platform/attempt.ts';
import { ByteSource } from '../../../backup/layers/byte-source.ts';
import { detectCompression, COMPRESSION_HEAD_BYTES } from '../../../backup/layers/compression.ts';
import { ContentFault } from '../../../backup/layers/content-fault.ts';
import { openContent } from '../../../backup/layers/open-content.ts';
import { skipSkippableFrames, unpackGzip, unpackZstd } from '../../../backup/layers/unpack-members.ts';
import { InconclusiveError } from '../../../backup/core/outcome.ts';
import type { ProbeContext } from '../probe.ts';

/** The image is to blame; its message completes "NAME: …". */
export class ImageFault extends Error {
  override readonly name = 'ImageFault';
}

/** The file is of another form than the reader's: another reader may know it. */
export class OtherImageFormat extends ImageFault {}

export interface FoundImage {
  /** Hex; null in a docker archive, which keeps no manifest of the registry's kind. */
  manifest: string | null;
  /** Lists of manifests above it, hex. */
  indexes: readonly string[];
  config: string; // hex
  platform: string; // linux/amd64, linux/arm64/v8
  layers: number;
  /** Layers that the image's maker does not let anybody copy: they are fetched from his server. */
  absent: number;
}

export interface ImageReading {
  /** All that were asked for: one for each platform and each tag, if neither was named. */
  images: readonly FoundImage[];
  blobs: number; // whose digest was checked
  tags: string[];
}

export interface WantedImage {
  platform: string | undefined;
  tag: string | undefined;
}

/** With its algorithm in front. */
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
/** An image without layers has an empty list, or none. */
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

/** `linux/arm64` takes any variant of it. */
export function matchesPlatform(platform: string, wanted: string | undefined): boolean {
  return wanted === undefined || platform === wanted || platform.startsWith(`${wanted}/`);
}

/** Tools write `v1`, `web:v1`, `localhost/web:v1` or `docker.io/library/web:v1` for the same image. */
export function matchesTag(tag: string, wanted: string): boolean {
  const short = (name: string): string => name.replace(/^(?:docker\.io|localhost)\//u, '').replace(/^library\//u, '');
  return short(tag) === short(wanted) || (!/[/:]/u.test(wanted) && short(tag).split(':').at(-1) === wanted);
}

/** @throws ImageFault that names `what` */
export function parseImageJson<T extends z.ZodType>(bytes: Buffer, schema: T, what: string): z.output<T> {
  const value = parseJson(bytes.toString('utf8'));
  if (value === undefined) throw new ImageFault(`${what} is not valid JSON`);
  const parsed = schema.safeParse(value);
  if (!parsed.success) throw new ImageFault(`${what} does not have the expected form`);
  return parsed.data;
}

/** Digest of a layer's content after decompression, recognised by its first bytes, since media types and file names lie. @throws ImageFault when the compression is damaged */
export async function contentDigest(
  chunks: AsyncIterable<Buffer>,
  algorithm: string,
  signal: AbortSignal,
): Promise<string> {
  const hash = createHash(algorithm);
  const source = new ByteSource(chunks);
  try {
    // builders that let single files be fetched put what they need for it into frames that readers pass over
    await skipSkippableFrames(source);
    const compression = detectCompression(await source.peek(COMPRESSION_HEAD_BYTES));
    const content =
      compression === 'gzip'
        ? unpackGzip(source)
        : compression === 'zstd'
          ? unpackZstd(source, () => {})
          : source.rest();
    for await (const chunk of content) {
      signal.throwIfAborted();
      hash.update(chunk);
    }
  } catch (thrown) {
    if (thrown instanceof ContentFault)
      throw new ImageFault(`a layer cannot be unpacked: it is ${thrown.kind === 'cut-off' ? 'cut off' : 'damaged'}`);
    throw thrown;
  } finally {
    await source.close();
  }
  return hash.digest('hex');
}

type TarEntry = ReturnType<typeof extract> extends AsyncIterable<infer Entry> ? Entry : never;

/** @param take reads the entry to its end, or resumes it @throws ImageFault when the archive is not whole */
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

/** What the laptop lacks is thrown on; everything else is the archive's fault. */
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
        ? 'the archive is damaged: there are extra bytes after its end'
        : 'the archive is damaged, cut off, or not a tar archive',
    );
}
