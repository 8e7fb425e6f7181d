/**
 * A fast stream allocates large buffers but few objects, so V8 frees them with a full collection for every 30 MB. That
 * costs more than hashing and decompressing the data. A collection of the young objects frees them in a millisecond.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const COLLECT_EVERY_BYTES = 16 * 1024 * 1024;

let bytesLeft = 4 * COLLECT_EVERY_BYTES;
let collect: unknown;

/** Call this for each chunk of a stream that does not reuse its buffer. */
export function freeBuffersAfter(chunk: Uint8Array): void {
  bytesLeft -= chunk.length;
  if (bytesLeft > 0) return;
  bytesLeft = COLLECT_EVERY_BYTES;
  collect ??= globalThis.gc ?? exposeCollector();
  if (typeof collect === 'function') Reflect.apply(collect, undefined, [{ type: 'minor' }]);
}

function exposeCollector(): unknown {
  setFlagsFromString('--expose-gc');
  const collector: unknown = runInNewContext('globalThis.gc');
  // The compile cache is only valid for the original flags.
  setFlagsFromString('--no-expose-gc');
  return collector ?? false;
}
