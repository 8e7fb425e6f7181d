/** Searches a dump that SQL cannot query. Such formats store most texts as they are. */
import { createReadStream } from 'node:fs';
import { Readable } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { listFiles } from '../../../base/files/file-access.ts';
import { type BackupInput, folderOfInput } from '../../../backups/core/backup-input.ts';
import { headOfInput } from '../../../backups/layers/open-content.ts';
import { detectCompression } from '../../../backups/layers/compression.ts';

async function contentOf(file: BackupInput, signal: AbortSignal): Promise<AsyncIterable<Buffer>> {
  const compression = detectCompression((await headOfInput(file)) ?? Buffer.alloc(0));
  const stream = typeof file === 'string' ? createReadStream(file, { signal }) : Readable.from(file.open(), { signal });
  if (compression === 'gzip') return stream.compose(createGunzip());
  return compression === 'zstd' ? stream.compose(createZstdDecompress()) : stream;
}

/** @param input A decrypted file or folder. */
export async function isInDump(text: string, input: BackupInput, signal: AbortSignal): Promise<boolean> {
  const wanted = Buffer.from(text);
  const folder = folderOfInput(input);
  for (const file of folder === null ? [input] : listFiles(folder).map(({ path }) => path)) {
    let seen = Buffer.alloc(0);
    for await (const chunk of await contentOf(file, signal)) {
      seen = Buffer.concat([seen.subarray(-wanted.length), chunk]);
      if (seen.includes(wanted)) return true;
    }
  }
  return false;
}
