/**
 * Wire format of quorum child requests and responses: a length-prefixed JSON header, followed by payloads whose lengths
 * are in the header.
 */
import { readFileSync, writeSync } from 'node:fs';

export function encodeFrame(header: unknown, payloads: readonly Uint8Array[]): Uint8Array[] {
  const text = Buffer.from(JSON.stringify(header), 'utf8');
  const length = Buffer.alloc(4);
  length.writeUInt32BE(text.length);
  return [length, text, ...payloads];
}

export interface DecodedFrame {
  header: unknown;
  /**
   * Returns the next payload as a view into the frame.
   * @throws RangeError if the frame is shorter than its header declares
   */
  take(length: number): Buffer;
}

export function decodeFrame(bytes: Buffer): DecodedFrame {
  let at = 4 + bytes.readUInt32BE(0);
  return {
    header: JSON.parse(bytes.toString('utf8', 4, at)),
    take(length) {
      if (at + length > bytes.length) throw new RangeError('truncated frame');
      at += length;
      return bytes.subarray(at - length, at);
    },
  };
}

export interface ChildResponse {
  header: unknown;
  /** The key requested by the engine. It is zeroed after sending. */
  payload?: Buffer;
}

/**
 * Entry point of an quorum child: reads one request from stdin, writes one response to stdout, and zeroes the input.
 */
export async function serveOneRequest(work: (question: DecodedFrame) => Promise<ChildResponse>): Promise<void> {
  const input = readFileSync(0);
  try {
    const { header, payload } = await work(decodeFrame(input));
    for (const bytes of encodeFrame(header, payload === undefined ? [] : [payload])) writeAll(bytes);
    payload?.fill(0);
  } catch (thrown) {
    reportChildError(thrown);
  } finally {
    input.fill(0);
  }
}

/** Reports only the error code, because the message could contain secret input. */
export function reportChildError(thrown: unknown): void {
  writeSync(2, thrown instanceof Error && 'code' in thrown ? String(thrown.code) : 'fault');
  process.exitCode = 1;
}

/** Writes to a pipe can be partial. */
export function writeAll(bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length;) at += writeSync(1, bytes, at);
}
