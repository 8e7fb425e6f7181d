/** Encrypted files look like random bytes. So do pictures and archives, but those begin with a signature. */

/** file-type does not know git's objects and packs, and it recognizes a PNG or RIFF file only if its first chunk is valid too. */
const MORE_SIGNATURES = /^(?:x[\x01\x5e\x9c\xda]|PACK|\x89PNG|RIFF)/u;
/** Programs that encrypt write a head of their own. */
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
