/**
 * Frames the input of a remote command, which `feed-input.sh` unpacks. Each segment has the header `KIND BLOCK COUNT`,
 * and is compressed only if that saves time. The last line is `end`, so the host can tell complete input from a cut.
 */
import { promisify } from 'node:util';
import { deflateRawSync, gzip } from 'node:zlib';
import { waitAtMost } from '../../platform/answer-timeout.ts';

/** The host starts a process for each segment. */
const SEGMENT_BYTES = 1024 * 1024;
/** The size of a pipe's buffer. With larger blocks, the host would stop reading while it writes. */
const BLOCK_BYTES = 64 * 1024;
/** What a source has produced is sent when it pauses for this long. */
const PAUSE_MS = 100;
/** Higher levels take much longer, and save only a few percent more. */
const LEVEL = 4;
const SAMPLES = 8;
const SAMPLE_BYTES = 2048;
const WORTHWHILE_RATIO = 0.9;
/**
 * A distant line may still be faster than gzip. So the time for compressing is a budget, which is earned by waiting for
 * the line.
 */
const MAX_BUDGET_MS = 1_000;
const BUDGET_PER_WAIT = 3;
/** A usual time to compress a segment. The measured one would stop compression whenever the laptop is busy. */
const COMPRESS_MS = 20;

const compress = promisify(gzip);

type Chunks = AsyncIterable<Uint8Array> | readonly Uint8Array[];

/** A chunk is only valid until the next one is read. */
export async function* toSegments(chunks: Chunks, shouldCompress: () => boolean): AsyncGenerator<Uint8Array> {
  let budgetMs = MAX_BUDGET_MS;
  for await (const segment of gather(chunks)) {
    const isPacked = shouldCompress() && budgetMs > 0 && isCompressible(segment);
    const body = isPacked ? await compress(segment, { level: LEVEL, chunkSize: SEGMENT_BYTES }) : segment;
    if (isPacked) budgetMs -= (COMPRESS_MS * segment.length) / SEGMENT_BYTES;
    const begun = performance.now();
    const block = body.length % BLOCK_BYTES === 0 ? BLOCK_BYTES : body.length;
    yield Buffer.from(`${isPacked ? 'gzip' : 'raw'} ${block} ${body.length / block}\n`);
    yield body;
    budgetMs = Math.min(budgetMs + (performance.now() - begun) * BUDGET_PER_WAIT, MAX_BUDGET_MS);
  }
  yield Buffer.from('end\n');
}

/** Tests samples, so that data that is already compressed or encrypted costs almost nothing. */
function isCompressible(segment: Buffer): boolean {
  const stride = Math.ceil(segment.length / SAMPLES);
  const size = Math.min(stride, SAMPLE_BYTES);
  const parts = Array.from({ length: SAMPLES }, (_, index) => segment.subarray(index * stride, index * stride + size));
  const sample = Buffer.concat(parts);
  return deflateRawSync(sample, { level: 1 }).length < sample.length * WORTHWHILE_RATIO;
}

async function* gather(chunks: Chunks): AsyncGenerator<Buffer> {
  const segment = Buffer.allocUnsafe(SEGMENT_BYTES);
  let length = 0;
  for await (const chunk of withPauses(chunks)) {
    let rest = chunk ?? Buffer.of();
    while (length + rest.length >= SEGMENT_BYTES) {
      const room = SEGMENT_BYTES - length;
      segment.set(rest.subarray(0, room), length);
      yield segment;
      rest = rest.subarray(room);
      length = 0;
    }
    segment.set(rest, length);
    length += rest.length;
    if (chunk !== null || length === 0) continue;
    yield segment.subarray(0, length);
    length = 0;
  }
}

/** Yields null at each pause of the source, and at its end. */
async function* withPauses(chunks: Chunks): AsyncGenerator<Uint8Array | null> {
  const source = Symbol.asyncIterator in chunks ? chunks[Symbol.asyncIterator]() : chunks.values();
  try {
    for (;;) {
      const pending = Promise.resolve(source.next());
      if ((await waitAtMost(pending, PAUSE_MS)) === null) yield null;
      const next = await pending;
      if (next.done === true) break;
      yield next.value;
    }
  } finally {
    await source.return?.();
  }
  yield null;
}
