/** Pumps a stream through the secret mask to a consumer, one chunk at a time. */
import { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import type { MaskedStream } from '../secrets/redactor.ts';

export interface StreamPump {
  /** Resolves at the end of the stream. Never rejects. */
  closed: Promise<void>;
  /**
   * Flushes the bytes that the mask has buffered and discards any later input. The pipe stays open, so a service that
   * the tool left running does not get SIGPIPE on its next write.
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
  const carry = async (): Promise<void> => {
    try {
      for await (const chunk of stream) {
        const bytes: unknown = chunk;
        if (!finished && bytes instanceof Uint8Array) await take(masked.push(bytes));
      }
    } catch {
      // A read error is treated as the end of the stream.
    }
  };
  return {
    closed: carry(),
    async finish() {
      finished = true;
      if (stream instanceof Socket) stream.unref();
      await take(masked.end());
    },
  };
}
