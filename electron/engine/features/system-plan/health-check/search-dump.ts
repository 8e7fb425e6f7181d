/** Searches a dump that SQL cannot query. Such formats store most texts as they are. */
import { createReadStream } from 'node:fs';
import type { Duplex } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { isFolder, listFiles } from '../../../base/files/file-access.ts';
import { readHead } from '../../../backups/core/restored-files.ts';
import { detectCompression } from '../../../backups/layers/compression.ts';

function contentOf(file: string, signal: AbortSignal): AsyncIterable<Buffer> {
  const compression = detectCompression(readHead(file) ?? Buffer.alloc(0));
  const stream = createReadStream(file, { signal });
  if (compression === 'gzip') return stream.compose<Duplex>(createGunzip());
  return compression === 'zstd' ? stream.compose<Duplex>(createZstdDecompress()) : stream;
}

/** @param path A decrypted file or folder. */
export async function isInDump(text: string, path: string, signal: AbortSignal): Promise<boolean> {
  const wanted = Buffer.from(text);
  for (const file of isFolder(path) ? listFiles(path) : [{ path }]) {
    let seen = Buffer.alloc(0);
    for await (const chunk of contentOf(file.path, signal)) {
      seen = Buffer.concat([seen.subarray(-wanted.length), chunk]);
      if (seen.includes(wanted)) return true;
    }
  }
  return false;
}
