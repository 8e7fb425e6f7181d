/** Saves a stream on this laptop while it is sent. */
import { appendFile, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { RESERVE } from '../../../../contract/disk-space.ts';
import { freeBytes } from '../../../base/files/file-access.ts';

/** @param fail Receives the errors of the file, which must not be mistaken for those of the stream. It must throw. */
export async function* saveStream(
  stream: AsyncIterable<Uint8Array>,
  path: string,
  fail: (thrown: unknown) => Promise<void>,
): AsyncGenerator<Uint8Array> {
  await writeFile(path, '', { mode: 0o600 }).catch(fail);
  for await (const chunk of stream) {
    await append(path, chunk).catch(fail);
    yield chunk;
  }
}

async function append(path: string, chunk: Uint8Array): Promise<void> {
  if (freeBytes(dirname(path)) < RESERVE + chunk.length) throw new Error('not enough disk space');
  await appendFile(path, chunk);
}
