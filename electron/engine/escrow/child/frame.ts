/** Questions and answers of an escrow child: a length-prefixed JSON header, then payloads that the header gives the lengths of. */
import { readFileSync, writeSync } from 'node:fs';

export function encodeFrame(header: unknown, payloads: readonly Uint8Array[]): Uint8Array[] {
  const text = Buffer.from(JSON.stringify(header), 'utf8');
  const length = Buffer.alloc(4);
  length.writeUInt32BE(text.length);
  return [length, text, ...payloads];
}

export interface DecodedFrame {
  header: unknown;
  /** The next payload, as a view of the frame. @throws RangeError when the frame is shorter than its header says */
  take(length: number): Buffer;
}

export function decodeFrame(bytes: Buffer): DecodedFrame {
  let at = 4 + bytes.readUInt32BE(0);
  return {
    header: JSON.parse(bytes.toString('utf8', 4, at)),
    take(length) {
      if (at + length > bytes.length) throw new RangeError('the frame is cut off');
      at += length;
      return bytes.subarray(at - length, at);
    },
  };
}

export interface ChildResponse {
  header: unknown;
  /** Key bytes that the engine asked for; overwritten once they are sent. */
  payload?: Buffer;
}

/** The life of an escrow child: one question on standard input, one answer on standard output, zeroes over what it was given. */
export async function serveOneRequest(work: (question: DecodedFrame) => Promise<ChildResponse>): Promise<void> {
  const input = readFileSync(0);
  try {
    const { header, payload } = await work(decodeFrame(input));
    for (const bytes of encodeFrame(header, payload === undefined ? [] : [payload])) writeAll(bytes);
    payload?.fill(0);
  } catch (thrown) {
    // only the name of a fault leaves the child: a message could quote the input
    writeSync(2, thrown instanceof Error && 'code' in thrown ? String(thrown.code) : 'fault');
    process.exitCode = 1;
  } finally {
    input.fill(0);
  }
}

/** A pipe takes what fits. */
function writeAll(bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length;) at += writeSync(1, bytes, at);
}
