/** Worker thread that hashes one file, so files are hashed in parallel without blocking the engine. */
import { parentPort, workerData } from 'node:worker_threads';
import { z } from 'zod';
import { readChunks } from './file-access.ts';
import { startHash } from './start-hash.ts';

const TELL_BYTES = 64 * 1024 * 1024;

const { path, algorithm } = z.object({ path: z.string(), algorithm: z.string() }).parse(workerData);
const hash = await startHash(algorithm);
let done = 0;
let reportedAt = 0;
for (const chunk of readChunks(path)) {
  hash.update(chunk);
  done += chunk.length;
  if (done - reportedAt >= TELL_BYTES) {
    reportedAt = done;
    parentPort?.postMessage({ done });
  }
}
parentPort?.postMessage({ done, digest: Buffer.from(hash.digest()).toString('hex') });
