/** Streams one version of an object with parallel range requests. */
import { Readable } from 'node:stream';
import type { BackupContext } from '../../core/context.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { readResuming } from '../read-resuming.ts';
import { changedWhileRead } from '../stored-file.ts';
import { isBrokenConnection, throwS3Fault, toS3Fault } from './s3-faults.ts';
import type { ByteRange, ObjectHead, S3Store } from './s3-store.ts';

const RANGE_BYTES = 4 * 1024 * 1024;
const MAX_RANGES = 6;
/** A response that is idle for this long is considered dead. */
const SILENT_MS = 60_000;

/**
 * Each range is buffered in full, so no connection waits for a slow reader. The read-ahead grows with each range, which
 * keeps a look at the start cheap.
 * @throws InconclusiveError (`unreachable`, `denied`, `changed`, …)
 */
export async function* readObject(
  store: S3Store,
  head: ObjectHead,
  given: BackupContext,
  { start, end }: ByteRange = { start: 0, end: head.size },
): AsyncGenerator<Buffer> {
  const stop = new AbortController();
  const context = { ...given, signal: AbortSignal.any([given.signal, stop.signal]) };
  const ranges: AsyncIterable<Buffer>[] = [];
  try {
    for (let offset = start, wanted = 1; ; wanted = Math.min(wanted + 1, MAX_RANGES)) {
      for (; ranges.length < wanted && offset < end; offset += RANGE_BYTES)
        ranges.push(startRange(store, head, { start: offset, end: Math.min(offset + RANGE_BYTES, end) }, context));
      const range = ranges.shift();
      if (range === undefined) return;
      yield* range;
    }
  } finally {
    stop.abort();
  }
}

function startRange(store: S3Store, head: ObjectHead, range: ByteRange, context: BackupContext): Readable {
  const readFrom = (start: number) => readRange(store, head, { ...range, start }, context.signal);
  const chunks = readResuming({ ...range, at: addressOf(store, head), readFrom }, context);
  const buffered = Readable.from(chunks, { objectMode: false, highWaterMark: RANGE_BYTES + 1 });
  buffered.on('error', () => {}); // It is thrown when the reader reaches this range.
  buffered.read(0);
  return buffered;
}

const addressOf = ({ bucket }: S3Store, { key }: ObjectHead): string => `s3://${bucket}/${key}`;

async function* readRange(
  store: S3Store,
  head: ObjectHead,
  range: ByteRange,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  if (range.start === range.end) return;
  const silent = new AbortController();
  const alarm = setTimeout(() => silent.abort(), SILENT_MS);
  try {
    for await (const chunk of await request(store, head, range, AbortSignal.any([signal, silent.signal]))) {
      alarm.refresh();
      yield chunk;
    }
  } catch (thrown) {
    signal.throwIfAborted();
    const { code, status } = toS3Fault(thrown);
    if (silent.signal.aborted || (status === null && code === '' && isBrokenConnection(thrown)))
      throw new InconclusiveError('unreachable', `${store.where} stopped responding.`);
    throwS3Fault(thrown, store.where, addressOf(store, head));
  } finally {
    clearTimeout(alarm);
  }
}

/** Asking for a version needs a further permission, so it is only tried once the object has been replaced. */
async function request(
  store: S3Store,
  head: ObjectHead,
  range: ByteRange,
  signal: AbortSignal,
): Promise<AsyncIterable<Buffer>> {
  for (const version of new Set([undefined, head.versionId ?? undefined])) {
    try {
      return await store.read(head, signal, range, version);
    } catch (thrown) {
      const { status } = toS3Fault(thrown);
      const isGone = [404, 412, 416].includes(status ?? 0) || (status === 403 && version !== undefined);
      if (!isGone) throw thrown;
    }
  }
  throw changedWhileRead(addressOf(store, head));
}
