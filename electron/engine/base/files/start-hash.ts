/**
 * Electron's BoringSSL lacks SHA-3 and BLAKE2. A slower library is the fallback, so the window and the CLI give the
 * same results.
 */
import { createHash, getHashes } from 'node:crypto';

export interface RunningHash {
  update(bytes: Uint8Array): RunningHash;
  digest(): Uint8Array;
}

const BUILT_IN: ReadonlySet<string> = new Set(getHashes());
const FROM_LIBRARY: Record<string, () => Promise<RunningHash>> = {
  'sha3-256': async () => (await import('@noble/hashes/sha3.js')).sha3_256.create(),
  'sha3-512': async () => (await import('@noble/hashes/sha3.js')).sha3_512.create(),
  blake2b512: async () => (await import('@noble/hashes/blake2.js')).blake2b.create(),
  blake2s256: async () => (await import('@noble/hashes/blake2.js')).blake2s.create(),
};

export const isBuiltInHash = (algorithm: string): boolean => BUILT_IN.has(algorithm);

/** @param algorithm Node's name for the algorithm */
export async function startHash(algorithm: string): Promise<RunningHash> {
  const fromLibrary = isBuiltInHash(algorithm) ? undefined : FROM_LIBRARY[algorithm];
  return fromLibrary === undefined ? createHash(algorithm) : fromLibrary();
}
