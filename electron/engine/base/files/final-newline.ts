/** Strips one trailing LF or CRLF, which is not part of the secret stored in a text file. */
export function removeFinalNewline(bytes: Uint8Array): Uint8Array {
  if (bytes.at(-1) !== 0x0a) return bytes;
  return bytes.subarray(0, bytes.at(-2) === 0x0d ? -2 : -1);
}
