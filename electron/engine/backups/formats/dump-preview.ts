/** A restore test reads a large dump only once, while it loads it. */
import { levelUnverified } from '../core/levels.ts';
import type { ServerVersion } from '../core/restored.ts';
import type { BackupInspection } from './format.ts';
import type { BackupInput } from '../core/backup-input.ts';
import type { BackupContext } from '../core/context.ts';
import { openContent } from '../layers/open-content.ts';

/** A smaller dump is inspected first, which is cheaper than starting a server for a corrupt one. */
export const PREVIEW_FROM_BYTES = 1024 * 1024;

/** Stands in until the restore returns the real inspection. */
export function previewOf(dumpedFrom: ServerVersion): BackupInspection {
  const pending = levelUnverified('reading to the end', 'the dump was not read to its end');
  return { dumpedFrom, listed: pending, intact: pending };
}

const HEAD_BYTES = 64 * 1024;

/** Passes on the start of the content. Errors are ignored, because the full read reports them. */
export async function peekContent(
  input: BackupInput,
  context: BackupContext,
  take: (head: Buffer) => void,
  isEnough = (size: number): boolean => size >= HEAD_BYTES,
): Promise<void> {
  const peek = async (): Promise<void> => {
    const chunks: AsyncIterable<Buffer> = (await openContent(input, context)).content;
    let size = 0;
    for await (const chunk of chunks) {
      take(chunk);
      size += chunk.length;
      if (isEnough(size)) return;
    }
  };
  await peek().catch(() => {});
}
