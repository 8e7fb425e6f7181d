/** Detects encrypted files by their entropy. Images and archives also look random, but they start with a signature. */

/** file-type does not detect git objects and packs, and only detects PNG or RIFF if the first chunk is also valid. */
const MORE_SIGNATURES = /^(?:x[\x01\x5e\x9c\xda]|PACK|\x89PNG|RIFF)/u;
/** Fraction of the first bytes to skip, because encryption tools write their own header. */
const HEAD_SHARE = 0.25;

export const isBlank = (head: Buffer): boolean => head.every((byte) => byte === 0);

export async function hasKnownSignature(head: Buffer): Promise<boolean> {
  if (MORE_SIGNATURES.test(head.toString('latin1', 0, 4))) return true;
  // Most backups never get here, so the library is loaded on first use.
  const { fileTypeFromBuffer } = await import('file-type');
  return (await fileTypeFromBuffer(head).catch(() => undefined)) !== undefined;
}

export async function looksLikeNoise(head: Buffer): Promise<boolean> {
  const bytes = head.subarray(Math.floor(head.length * HEAD_SHARE));
  const expectedOfRandom = 256 * (1 - (255 / 256) ** bytes.length);
  return new Set(bytes).size >= 0.88 * expectedOfRandom && !(await hasKnownSignature(head));
}
