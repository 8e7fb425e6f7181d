/**
 * Parses the output of `mariabackup --stream=xbstream`: interleaved chunks of several files, each with a CRC-32.
 * A chunk has a magic number, flags, a type and a path. A data chunk adds length, offset, checksum and payload.
 */
import { crc32 } from 'node:zlib';
import type { BackupContext } from '../../../backups/core/context.ts';
import { FaultError } from '../../../backups/core/fault.ts';
import { ByteSource } from '../../../backups/layers/byte-source.ts';
import { openContent } from '../../../backups/layers/open-content.ts';
import { readOrDescribeFault } from '../../../backups/layers/read-compressed.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';

export const XBSTREAM_MARK = 'XBSTCK01';
const MAX_PATH_LENGTH = 4096;
/** mariabackup writes at most 10 MiB per chunk. */
const MAX_CHUNK_LENGTH = 256 * 1024 * 1024;

type ChunkReader = (name: string, offset: number, bytes: Buffer) => void;

/**
 * Throws FaultError if the stream is corrupt or truncated.
 * @param read Also called with an empty chunk at the end of each file, so empty files are reported too.
 */
export async function readXbstream(path: string, context: BackupContext, read: ChunkReader): Promise<void> {
  const fault = await readOrDescribeFault(
    async () => {
      const source = new ByteSource((await openContent(path, context)).content);
      await readChunks(source, read).finally(() => source.close());
      return null;
    },
    context.signal,
    'stream',
  );
  if (fault !== null) throw new FaultError(fault.detail, fault.fault);
}

async function readChunks(source: ByteSource, read: ChunkReader): Promise<void> {
  const cutOff = (): FaultError =>
    new FaultError('the stream is truncated: it ends in the middle of a file', 'cut-off');
  const damaged = (why: string): FaultError => new FaultError(`the stream is corrupt: ${why}`);
  const take = async (count: number, most = count): Promise<Buffer> => {
    if (count > most) throw damaged('invalid chunk length');
    const bytes = await source.peek(count);
    if (!(await source.skip(count))) throw cutOff();
    return bytes;
  };
  /** Bytes read so far for each open file. */
  const unfinished = new Map<string, number>();
  while ((await source.peek(1)).length > 0) {
    const head = await take(14);
    if (head.toString('latin1', 0, 8) !== XBSTREAM_MARK) throw damaged('invalid chunk magic number');
    const type = head.toString('latin1', 9, 10);
    const name = (await take(head.readUInt32LE(10), MAX_PATH_LENGTH)).toString().replace(/^(?:\.?\/)+/u, '');
    if (name === '' || name.includes('\0') || name.split(/[/\\]/u).includes('..'))
      throw damaged('a file would be written outside the target folder');
    if (type === 'E') {
      unfinished.delete(name);
      read(name, 0, Buffer.alloc(0));
      continue;
    }
    if (type !== 'P')
      throw new InconclusiveError(
        'unsupported',
        'The stream contains an unsupported chunk type. Extract it with mbstream -x, then test the resulting folder.',
      );
    const place = await take(20);
    const bytes = await take(Number(place.readBigUInt64LE(0)), MAX_CHUNK_LENGTH);
    if (crc32(bytes) !== place.readUInt32LE(16)) throw damaged('chunk checksum mismatch');
    // The checksum does not cover the offset. mbstream also rejects non-contiguous chunks.
    const offset = Number(place.readBigUInt64LE(8));
    if (offset !== (unfinished.get(name) ?? 0)) throw damaged('a chunk is missing or out of order');
    unfinished.set(name, offset + bytes.length);
    read(name, offset, bytes);
  }
  if (unfinished.size > 0) throw cutOff();
}
