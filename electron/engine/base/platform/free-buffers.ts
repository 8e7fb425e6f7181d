/**
 * A fast stream allocates large buffers but few objects, so V8 frees them with a full collection for every 30 MB. That
 * costs more than hashing and decompressing the data. A collection of the young objects frees them in a millisecond.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const COLLECT_EVERY_BYTES = 16 * 1024 * 1024;

/** Below this, a heap that doubles between two collections does no harm. */
const LARGE_HEAP_BYTES = 200 * 1024 * 1024;

let bytesLeft = 4 * COLLECT_EVERY_BYTES;
let collect: unknown;

/** Call this for each chunk of a stream that does not reuse its buffer. */
export function freeBuffersAfter(chunk: Uint8Array): void {
  bytesLeft -= chunk.length;
  if (bytesLeft > 0) return;
  bytesLeft = COLLECT_EVERY_BYTES;
  runCollector({ type: 'minor' });
}

/** V8 itself would keep the garbage until the heap has doubled. */
export function collectGarbage(): void {
  runCollector({ type: 'major', execution: 'sync' });
}

/**
 * Returns the free part of a large heap to the system, which takes about a second. Call this before work that needs much
 * memory of its own.
 */
export function shrinkLargeHeap(): void {
  if (getHeapStatistics().total_heap_size < LARGE_HEAP_BYTES) return;
  runCollector({ type: 'major', execution: 'sync', flavor: 'last-resort' });
}

function runCollector(options: object): void {
  collect ??= globalThis.gc ?? exposeCollector();
  if (typeof collect === 'function') Reflect.apply(collect, undefined, [options]);
}

function exposeCollector(): unknown {
  setFlagsFromString('--expose-gc');
  const collector: unknown = runInNewContext('globalThis.gc');
  // The compile cache is only valid for the original flags.
  setFlagsFromString('--no-expose-gc');
  return collector ?? false;
}
