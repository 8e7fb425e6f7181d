/** The digest of a file. Small ones are read in place, large ones in a worker thread. */
import { hash } from 'node:crypto';
import { openSync, readSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { withFile } from './file-access.ts';
import { isBuiltInHash, startHash } from './start-hash.ts';

/** Below this, starting a thread takes longer than hashing. */
const IN_PLACE_BYTES = 16 * 1024 * 1024;
/** Below this, handing each system call to Node's thread pool costs many times what the call does. */
export const SMALL_FILE_BYTES = 256 * 1024;
/** Small files one after the other hold the engine's thread for so long at most. */
const TURN_MS = 10;
const Message = z.object({ done: z.number(), digest: z.string().optional() });

export interface HashOptions {
  /** Bytes read so far. */
  onProgress?: (done: number, total: number) => void;
  signal?: AbortSignal;
  /** Where the caller has just looked it up. A wrong one costs time, and does not change the digest. */
  size?: number;
}

export interface FileDigest {
  digest: string; // hex
  size: number; // bytes read
}

/** @throws the signal's reason when aborted, the system's error when the file cannot be read */
export async function hashFile(path: string, options: HashOptions = {}): Promise<{ sha256: string; size: number }> {
  const { digest, size } = await digestFile(path, 'sha256', options);
  return { sha256: digest, size };
}

/** @param algorithm as Node calls it @throws as `hashFile` */
export async function digestFile(path: string, algorithm: string, options: HashOptions = {}): Promise<FileDigest> {
  options.signal?.throwIfAborted();
  const size = options.size ?? statSync(path).size;
  if (size > (isBuiltInHash(algorithm) ? IN_PLACE_BYTES : SMALL_FILE_BYTES))
    return digestInWorker(path, algorithm, size, options);
  if (performance.now() - turnBegan > TURN_MS) {
    await nextTurn();
    turnBegan = performance.now();
  }
  const slowHash = isBuiltInHash(algorithm) ? null : await startHash(algorithm);
  const bytes = readSmallFile(path, size) ?? (await readFile(path, { signal: options.signal }));
  const digest =
    slowHash === null ? hash(algorithm, bytes, 'hex') : Buffer.from(slowHash.update(bytes).digest()).toString('hex');
  options.onProgress?.(bytes.length, size);
  return { digest, size: bytes.length };
}

let turnBegan = 0;
let smallFile: Buffer | undefined;

/**
 * The next call overwrites the bytes. Null unless the file is small and has the size that was expected.
 * A pipe or a device says that it is empty, and may keep a reader waiting: they are not opened here.
 */
function readSmallFile(path: string, size: number): Buffer | null {
  if (size === 0 || size >= SMALL_FILE_BYTES) return null;
  const buffer = (smallFile ??= Buffer.allocUnsafeSlow(SMALL_FILE_BYTES));
  // One byte more is asked for, so that a single read also shows that the file ends here.
  const read = withFile(openSync(path, 'r'), (file) => readSync(file, buffer, 0, size + 1, 0));
  return read === size ? buffer.subarray(0, size) : null;
}

function digestInWorker(path: string, algorithm: string, total: number, options: HashOptions): Promise<FileDigest> {
  const worker = new Worker(new URL('./hash-worker.ts', import.meta.url), { workerData: { path, algorithm } });
  return awaitDigest(worker, options.signal, (message) => {
    const { done, digest } = Message.parse(message);
    options.onProgress?.(done, total);
    return digest === undefined ? null : { digest, size: done };
  });
}

/** @param read is given each message of the thread; null until one has the result */
export function awaitDigest<T>(
  worker: Worker,
  signal: AbortSignal | undefined,
  read: (message: unknown) => T | null,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancel = (): void => void worker.terminate().then(() => reject(new DOMException('cancelled', 'AbortError')));
    signal?.addEventListener('abort', cancel, { once: true });
    worker.on('message', (message: unknown) => {
      const result = read(message);
      if (result !== null) resolve(result);
    });
    worker.once('error', reject);
    worker.once('exit', () => {
      signal?.removeEventListener('abort', cancel);
      reject(new EngineError('internal', 'Hashing a file ended without a digest.')); // no effect once resolved
    });
  });
}
