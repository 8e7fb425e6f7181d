/**
 * SQLite reads a WAL up to the first invalid frame and silently discards the rest. See "Database File Format", section
 * 4.1.
 */
import { open } from 'node:fs/promises';

const HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;
/** The lowest bit is set if the checksums use big-endian words. */
const MAGIC = 0x377f0682;
const FRAMES_PER_READ = 64;

type Checksum = readonly [number, number];

/**
 * A healthy WAL can also end with invalid frames. However, frames from before a WAL reset have different salts, and
 * frames from a rolled-back transaction have no commit.
 */
export async function hasLostCommits(path: string, signal: AbortSignal): Promise<boolean> {
  const file = await open(path, 'r');
  try {
    const header = Buffer.alloc(HEADER_BYTES);
    const { size } = await file.stat();
    if (size <= HEADER_BYTES) return false;
    await file.read(header, 0, HEADER_BYTES, 0);
    const isLittleEndian = header.readUInt32BE(0) === MAGIC;
    let sum = addToChecksum([0, 0], header.subarray(0, 24), isLittleEndian);
    const pageSize = header.readUInt32BE(8);
    if (header.readUInt32BE(0) >>> 1 !== MAGIC >>> 1 || pageSize > 65_536 || !isStated(sum, header, 24)) return true;
    const frameBytes = FRAME_HEADER_BYTES + pageSize;
    const frames = Buffer.alloc(frameBytes * FRAMES_PER_READ);
    let isBroken = false;
    for (let position = HEADER_BYTES; position < size; position += frames.length) {
      signal.throwIfAborted();
      const { bytesRead } = await file.read(frames, 0, frames.length, position);
      for (let at = 0; at + frameBytes <= bytesRead; at += frameBytes) {
        const frame = frames.subarray(at, at + frameBytes);
        const hasOwnSalt = frame.subarray(8, 16).equals(header.subarray(16, 24));
        if (isBroken && hasOwnSalt && frame.readUInt32BE(4) > 0) return true;
        if (isBroken) continue;
        sum = addToChecksum(sum, frame.subarray(0, 8), isLittleEndian);
        sum = addToChecksum(sum, frame.subarray(FRAME_HEADER_BYTES), isLittleEndian);
        isBroken = !hasOwnSalt || !isStated(sum, frame, 16);
      }
    }
    return false;
  } finally {
    await file.close();
  }
}

function addToChecksum([first, second]: Checksum, bytes: Buffer, isLittleEndian: boolean): Checksum {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  for (let at = 0; at + 8 <= bytes.length; at += 8) {
    first = (first + words.getUint32(at, isLittleEndian) + second) >>> 0;
    second = (second + words.getUint32(at + 4, isLittleEndian) + first) >>> 0;
  }
  return [first, second];
}

const isStated = ([first, second]: Checksum, bytes: Buffer, at: number): boolean =>
  first === bytes.readUInt32BE(at) && second === bytes.readUInt32BE(at + 4);
