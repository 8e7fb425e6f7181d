/** Reads the entries of a snapshot file as a stream. The file is a tar archive, which Vault compresses with gzip. */
import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { extract } from 'tar-stream';
import { errorCode } from '../../base/platform/attempt.ts';
import { EntrySplitter, type VaultEntry } from './entries.ts';
import { corruptSnapshot, truncatedSnapshot, unknownFormat, VaultFault } from './faults.ts';

const CHUNK_BYTES = 256 * 1024;

const isGzip = (head: Buffer): boolean => head[0] === 0x1f && head[1] === 0x8b;

async function readHead(file: string): Promise<Buffer> {
  const handle = await open(file);
  try {
    return (await handle.read(Buffer.alloc(2), 0, 2, 0)).buffer;
  } finally {
    await handle.close();
  }
}

/** The errors of tar-stream have no code. It only fails after the end of its input if that ends too early. */
function toFault(thrown: unknown, hasInputEnded: boolean): unknown {
  const code = errorCode(thrown);
  if (thrown instanceof VaultFault || code.startsWith('E')) return thrown;
  if (code === 'Z_BUF_ERROR' || (code === '' && hasInputEnded)) return truncatedSnapshot();
  return corruptSnapshot(code === '' ? 'its archive cannot be read' : 'it cannot be decompressed');
}

/** @throws VaultFault, or an error of the file system */
export async function* streamEntries(file: string): AsyncGenerator<VaultEntry> {
  const layers = isGzip(await readHead(file)) ? [createGunzip({ chunkSize: CHUNK_BYTES })] : [];
  const source = createReadStream(file, { highWaterMark: CHUNK_BYTES });
  const archive = extract();
  // The archive gets every error, and throws it below.
  pipeline([source, ...layers, archive], () => {});
  let splitter: EntrySplitter | undefined;
  try {
    for await (const member of archive) {
      const own = member.header.name === 'state.bin' ? new EntrySplitter() : undefined;
      for await (const chunk of member) if (own !== undefined && Buffer.isBuffer(chunk)) yield* own.take(chunk);
      splitter = own ?? splitter;
    }
  } catch (thrown) {
    throw toFault(thrown, (layers[0] ?? source).readableEnded);
  } finally {
    source.destroy();
  }
  if (splitter === undefined) throw unknownFormat('it has no state.bin');
  if (splitter.isMalformed) throw unknownFormat('its entries have another encoding');
  if (!splitter.isWhole) throw truncatedSnapshot();
}
