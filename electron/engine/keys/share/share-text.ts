/** Strict hex and base64 decoders for shares. Every digit and bit is significant. */

/** Returns null unless the text is an even number of hex digits. */
export function fromHex(text: Buffer): Buffer | null {
  if (text.length === 0 || text.length % 2 !== 0) return null;
  const bytes = Buffer.alloc(text.length / 2);
  for (let at = 0; at < bytes.length; at++) {
    const high = hexDigit(text[2 * at]);
    const low = hexDigit(text[2 * at + 1]);
    if (high < 0 || low < 0) return null;
    bytes[at] = high * 16 + low;
  }
  return bytes;
}

function hexDigit(byte = 0): number {
  if (byte >= 0x30 && byte <= 0x39) return byte - 0x30;
  const letter = byte | 0x20;
  return letter >= 0x61 && letter <= 0x66 ? letter - 0x57 : -1;
}

const BASE64 = Buffer.from('ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/');
const BASE64_VALUE = new Map([...BASE64].map((byte, value) => [byte, value]));

/** Returns null unless the text is canonical base64, with correct or no padding and no stray trailing bits. */
export function fromBase64(text: Buffer): Buffer | null {
  let end = text.length;
  while (end > 0 && text[end - 1] === 0x3d) end--;
  const padding = text.length - end;
  if (end === 0 || end % 4 === 1 || (padding > 0 && padding !== (4 - (end % 4)) % 4)) return null;
  const bytes = Buffer.alloc(Math.floor((end * 3) / 4));
  let bits = 0;
  let held = 0;
  let at = 0;
  for (const byte of text.subarray(0, end)) {
    const value = BASE64_VALUE.get(byte);
    if (value === undefined) return null;
    bits = ((bits << 6) | value) & 0xffff;
    held += 6;
    if (held >= 8) {
      held -= 8;
      bytes[at++] = (bits >> held) & 0xff;
    }
  }
  return (bits & ((1 << held) - 1)) === 0 ? bytes : null;
}

export const isBase64Text = (text: Buffer): boolean => text.every((byte) => byte === 0x3d || BASE64_VALUE.has(byte));
