/** Reads a backup's content to the end and reports whether a compression checksum covers it. */
import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { BackupContext } from '../core/context.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { ContentFault } from './content-fault.ts';
import { type UnpackedContent, openContent } from './open-content.ts';
import { levelVerified, levelUnverified, type LevelResult } from '../core/levels.ts';
import { withFreeSpace } from '../core/with-free-space.ts';
import { faultTruncated, faultCorrupt, faultEmpty, type FoundFault } from '../core/fault.ts';
import { type BackupInput, pathOfInput, sizeOfInput } from '../core/backup-input.ts';

export type CompressionFacts = Pick<UnpackedContent, 'wrapping' | 'checksummed'>;

export interface UnpackTarget {
  take?(chunk: Buffer): void;
  /** Optional path for the decompressed content, created with mode 0600. */
  unpackTo?: string | null;
  /** Transform to apply before writing. */
  change?: Transform | undefined;
  keepsArchive?: boolean;
}

/**
 * Throws ContentFault if the file is corrupt, truncated or has trailing garbage. `readOrDescribeFault` converts it to a
 * message.
 */
export async function readCompressed(
  input: BackupInput,
  { take, unpackTo = null, change, keepsArchive = false }: UnpackTarget,
  context: BackupContext,
): Promise<CompressionFacts> {
  const opened = await openContent(input, context, { keepsArchive });
  const noting = new Transform({
    transform(chunk: Buffer, _encoding, next) {
      try {
        take?.(chunk);
        next(null, unpackTo === null ? null : chunk);
      } catch (thrown) {
        next(thrown instanceof Error ? thrown : new Error(String(thrown)));
      }
    },
  });
  const sink = unpackTo === null ? new PassThrough().resume() : createWriteStream(unpackTo, { mode: 0o600 });
  await pipeline(opened.content, noting, change ?? new PassThrough(), sink, { signal: context.signal });
  return { wrapping: opened.wrapping, checksummed: opened.checksummed };
}

/**
 * Provides a seekable file: the backup itself if it is uncompressed, or a decompressed copy that exists while `work`
 * runs.
 * Throws the same errors as `openContent`.
 */
export async function withUnpackedFile<T>(
  input: BackupInput,
  context: BackupContext,
  work: (plain: CompressionFacts & { path: string }) => Promise<T>,
  { keepsArchive = false } = {},
): Promise<T> {
  const { content, wrapping } = await openContent(input, context, { keepsArchive });
  content.destroy();
  if (wrapping === 'none') return work({ path: await pathOfInput(input, context), wrapping, checksummed: false });
  return removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
    const plain = join(folder, 'backup');
    const wrapped = await withFreeSpace(context, sizeOfInput(input), (guarded) =>
      readCompressed(input, { unpackTo: plain, keepsArchive }, guarded),
    );
    return await work({ ...wrapped, path: plain });
  });
}

/**
 * Derives the `intact` level from the compression checksum.
 * @param bare Explanation to use if the file is not compressed.
 */
export function intactByCompression({ wrapping, checksummed }: CompressionFacts, bare: string): LevelResult {
  if (checksummed) return levelVerified(`${wrapping} checksum`, `the ${wrapping} checksum matches`);
  const why = wrapping === 'none' ? bare : `this ${wrapping} file was written without a checksum`;
  return levelUnverified('the format', `${why}, so corruption could go undetected; set \`sums\` or \`sha256\``);
}

/**
 * Converts a decompression error into a user-facing fault. Other errors are not the backup's fault and are rethrown.
 */
export async function readOrDescribeFault<T>(
  read: () => Promise<T>,
  signal: AbortSignal,
  what = 'dump',
): Promise<T | FoundFault> {
  try {
    return await read();
  } catch (thrown) {
    signal.throwIfAborted();
    if (thrown instanceof ContentFault) return describeContentFault(thrown, what);
    throw thrown;
  }
}

export function describeContentFault({ kind, message }: ContentFault, what: string): FoundFault {
  switch (kind) {
    case 'cut-off':
      return faultTruncated(`the compressed ${what} is truncated: unexpected end of file`);
    case 'followed':
      return faultCorrupt(`the compressed ${what} is corrupt: unexpected trailing data`);
    case 'damaged':
      return faultCorrupt(`the compressed ${what} is corrupt: ${message}`);
    case 'rejected':
      return faultCorrupt(message);
    case 'empty':
      return faultEmpty(message);
  }
}
