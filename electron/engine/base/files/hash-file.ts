/** Hashes files. Small files are hashed on the calling thread, and large ones in a worker thread. */
import { hash } from 'node:crypto';
import { openSync, readSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { withFile } from './file-access.ts';
import { isBuiltInHash, startHash } from './start-hash.ts';

/** Below this size, starting a worker takes longer than hashing. */
const IN_PLACE_BYTES = 16 * 1024 * 1024;
/** Below this size, dispatching a system call to Node's thread pool costs many times more than the call itself. */
export const SMALL_FILE_BYTES = 256 * 1024;
/** Maximum time that a series of small files may block the event loop. */
const TURN_MS = 10;
const Message = z.object({ done: z.number(), digest: z.string().optional() });

export interface HashOptions {
  /** `done` is the number of bytes read so far. */
  onProgress?: (done: number, total: number) => void;
  signal?: AbortSignal;
  /** File size, if the caller already knows it. A wrong value affects only performance, not the digest. */
  size?: number;
}

export interface FileDigest {
  digest: string; // Hex-encoded.
  size: number; // Number of bytes read.
}

/** @throws the abort reason if aborted, or the system error if the file cannot be read */
export async function hashFile(path: string, options: HashOptions = {}): Promise<{ sha256: string; size: number }> {
  const { digest, size } = await digestFile(path, 'sha256', options);
  return { sha256: digest, size };
}

/**
 * @param algorithm Node's name for the algorithm
 * @throws the same errors as `hashFile`
 */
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
 * Returns the content, or null unless the file is small and has the expected size. The next call overwrites the buffer.
 * Pipes and devices report size 0 and can block a reader, so they are never opened here.
 */
function readSmallFile(path: string, size: number): Buffer | null {
  if (size === 0 || size >= SMALL_FILE_BYTES) return null;
  const buffer = (smallFile ??= Buffer.allocUnsafeSlow(SMALL_FILE_BYTES));
  // Request one extra byte, so a single read also confirms the end of the file.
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

/** @param read called for each worker message; returns null until a message contains the result */
function awaitDigest<T>(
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
      reject(new EngineError('internal', 'The hash worker exited without returning a digest.')); // No-op if already resolved.
    });
  });
}
