/** Reads a backup's content to its end, and says what its compression proves of its bytes. */
import { createWriteStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough, Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { BackupContext } from '../core/context.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { ContentFault } from './content-fault.ts';
import { type UnpackedContent, openContent } from './open-content.ts';
import { levelProven, levelUnprovable, type LevelResult } from '../core/ladder.ts';
import { withFreeSpace } from '../core/with-free-space.ts';
import { faultCutOff, faultDamaged, faultEmpty, type FoundFault } from '../core/fault.ts';

export type CompressionFacts = Pick<UnpackedContent, 'wrapping' | 'checksummed'>;

export interface UnpackTarget {
  take?(chunk: Buffer): void;
  /** Where the unwrapped bytes go (mode 0600), if anywhere. */
  unpackTo?: string | null;
  /** What they go through before they are written. */
  change?: Transform | undefined;
  keepsArchive?: boolean;
}

/** @throws ContentFault when the file is damaged, cut off or followed by other bytes; `readOrDescribeFault` puts it in words */
export async function readCompressed(
  path: string,
  { take, unpackTo = null, change, keepsArchive = false }: UnpackTarget,
  context: BackupContext,
): Promise<CompressionFacts> {
  const opened = await openContent(path, context, { keepsArchive });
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
 * For readers that need a file they can seek in: the backup itself where nothing lies around it, else unpacked for as long as `work` lasts.
 * @throws ContentFault as `openContent`
 */
export async function withUnpackedFile<T>(
  path: string,
  context: BackupContext,
  work: (plain: CompressionFacts & { path: string }) => Promise<T>,
  { keepsArchive = false } = {},
): Promise<T> {
  const { content, wrapping } = await openContent(path, context, { keepsArchive });
  content.destroy();
  if (wrapping === 'none') return work({ path, wrapping, checksummed: false });
  return removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
    const plain = join(folder, 'backup');
    const wrapped = await withFreeSpace(context, (await stat(path)).size, (guarded) =>
      readCompressed(path, { unpackTo: plain, keepsArchive }, guarded),
    );
    return await work({ ...wrapped, path: plain });
  });
}

/** What the compression's own checksum proves. @param bare what to say of the format when nothing is wrapped around it */
export function intactByCompression({ wrapping, checksummed }: CompressionFacts, bare: string): LevelResult {
  if (checksummed) return levelProven(`${wrapping} checksum`, `the checksum inside the ${wrapping} file is correct`);
  const why = wrapping === 'none' ? bare : `this ${wrapping} file was written without a checksum`;
  return levelUnprovable('the format', `${why}, so a changed byte would not be noticed; give \`sums\` or \`sha256\``);
}

/** What is wrong with the compression, as a person reads it; every other error is not the backup's fault and is thrown on. */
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
      return faultCutOff(`the compressed ${what} is cut off: it ends in the middle`);
    case 'followed':
      return faultDamaged(`the compressed ${what} is damaged: there are extra bytes after its end`);
    case 'damaged':
      return faultDamaged(`the compressed ${what} is damaged: ${message}`);
    case 'empty':
      return faultEmpty(message);
  }
}
