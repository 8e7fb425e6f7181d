/** 7-Zip verifies the files of an archive and concatenates them on stdout. Its listing provides the file boundaries. */
import { Readable } from 'node:stream';
import { pipeThroughProgram } from '../../../base/tool/pipe-through.ts';
import type { BackupContext } from '../../core/context.ts';
import { ByteSource } from '../../layers/byte-source.ts';
import { NotStreamable } from '../../streamed/entry-tree.ts';
import type { EntryVisitor, PassedEntry } from '../../core/file-pass.ts';
import { type Archive, sevenZipCall } from './seven-zip.ts';

export async function streamSevenZipOutput(
  archive: Archive,
  entries: readonly PassedEntry[],
  visit: EntryVisitor,
  context: BackupContext,
): Promise<void> {
  const { program, words, line, ...place } = sevenZipCall(archive, ['x', '-so'], context);
  async function* printed(): AsyncGenerator<Buffer> {
    const input = new ByteSource(Readable.from([line]));
    const { exitCode } = yield* pipeThroughProgram(input, program, words, { ...place, host: context });
    if (exitCode !== 0) throw new NotStreamable('7-Zip did not output all files.');
  }
  context.progress('reading all files');
  const source = new ByteSource(printed());
  try {
    for (const entry of entries) {
      const sink = visit(entry);
      await visit.ready?.();
      for (let at = 0; at < entry.size;) {
        const chunk = await source.next();
        if (chunk === null) throw new NotStreamable('7-Zip output less data than it listed.');
        sink?.(chunk.subarray(0, entry.size - at), at);
        await visit.ready?.();
        source.giveBack(chunk.subarray(entry.size - at));
        at += chunk.length;
      }
    }
    if ((await source.next()) !== null) throw new NotStreamable('7-Zip output more data than it listed.');
  } finally {
    await source.close();
    line.fill(0);
  }
}
