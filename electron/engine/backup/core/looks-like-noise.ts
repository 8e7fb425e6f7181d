/** Encrypted files look like random bytes. So do pictures and archives, but those begin with a mark. */

const PACKED =
  /^(?:\xff\xd8\xff|\x89PNG|GIF8|RIFF|PK\x03\x04|%PDF|\x1f\x8b|\x28\xb5\x2f\xfd|\xfd7zXZ|BZh|7z\xbc\xaf|Rar!|OggS|ID3|fLaC|wOF|\x1a\x45\xdf\xa3|x[\x01\x5e\x9c\xda]|PACK|.{4}ftyp)/su;
/** Programs that encrypt write a head of their own. */
const HEAD_SHARE = 0.25;

export const isBlank = (head: Buffer): boolean => head.every((byte) => byte === 0);

export function looksLikeNoise(head: Buffer): boolean {
  if (PACKED.test(head.toString('latin1', 0, 8))) return false;
  const bytes = head.subarray(Math.floor(head.length * HEAD_SHARE));
  const expectedOfRandom = 256 * (1 - (255 / 256) ** bytes.length);
  return new Set(bytes).size >= 0.88 * expectedOfRandom;
}
