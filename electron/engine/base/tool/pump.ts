/** Pumps a stream through the secret mask to a consumer, one chunk at a time. */
import { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { MaskedStream } from '../secrets/redactor.ts';

/** A read takes up to 64 KiB, and a pipe holds at most 1 MiB. Any more chunks were written after the tool exited. */
const MAX_PENDING_CHUNKS = 32;

export interface StreamPump {
  /** Resolves at the end of the stream. Never rejects. */
  closed: Promise<void>;
  /**
   * Delivers all that was already written, however long that takes, and discards any later input. The pipe stays open,
   * so a service that the tool left running does not get SIGPIPE on its next write.
   */
  finish(): Promise<void>;
}

/** @param take must not reject; the next chunk is read after it resolves */
export function pumpStream(
  stream: Readable,
  masked: MaskedStream,
  take: (bytes: Uint8Array) => Promise<void>,
): StreamPump {
  let finished = false;
  let isClosed = false;
  let delivery = Promise.resolve();
  const carry = async (): Promise<void> => {
    try {
      for await (const chunk of stream) {
        const bytes: unknown = chunk;
        if (finished || !(bytes instanceof Uint8Array)) continue;
        delivery = take(masked.push(bytes));
        await delivery;
      }
    } catch {
      // A read error is treated as the end of the stream.
    }
    isClosed = true;
  };
  const catchUp = async (): Promise<void> => {
    for (let chunks = 0; chunks < MAX_PENDING_CHUNKS; chunks += 1) {
      if (isClosed) return;
      const latest = delivery;
      await latest;
      // The event loop polls the pipe between two turns. If that yields nothing, the pipe is empty.
      await nextTurn();
      await nextTurn();
      if (delivery === latest) return;
    }
  };
  return {
    closed: carry(),
    async finish() {
      await catchUp();
      finished = true;
      if (stream instanceof Socket) stream.unref();
      await take(masked.end());
    },
  };
}
