/** A fingerprint stands for a file without its name: 28 bits of a hash of the path, then 4 bits of a hash of the size. */
import type { FileGroup } from './measured.ts';

/** FNV-1a with a final mix. Stored baselines depend on it. */
export function hashPath(path: string): number {
  let state = 0x811c9dc5 | 0;
  for (let at = 0; at < path.length; at += 1) state = Math.imul(state ^ path.charCodeAt(at), 0x01000193);
  state = Math.imul(state ^ (state >>> 15), 0x85ebca6b);
  return (state ^ (state >>> 13)) >>> 4;
}

/** Only an empty file has the size bits 0, so that emptying a file always shows. */
export const fingerprintOf = (pathHash: number, size: number): number =>
  pathHash * 16 + (size === 0 ? 0 : 1 + ((size % 65_521) % 15));

export const pathHashOf = (fingerprint: number): number => fingerprint >>> 4;

export function fingerprintsOf({ fingerprints }: FileGroup): Uint32Array {
  const bytes = Buffer.from(fingerprints, 'base64');
  return new Uint32Array(bytes.length >>> 2).map((_, index) => bytes.readUInt32LE(index * 4));
}
