/** Parses just enough of the OpenPGP packet headers to identify a file (RFC 9580, section 4.2). */

export const PACKET_TAG = {
  sessionKeyByPublicKey: 1,
  sessionKeyByPassphrase: 3,
  secretKey: 5,
  publicKey: 6,
  sealedData: 18,
};

/**
 * Returns true if the message uses the encryption format introduced by RFC 9580 (2024), which GnuPG does not support.
 */
export function isSealedByRfc9580(message: Buffer): boolean {
  const bytes = removeArmor(message);
  for (
    let at = 0, packet = readPacketHeader(bytes, at);
    packet !== null && at < bytes.length;
    packet = readPacketHeader(bytes, at)
  ) {
    const version = bytes[packet.start] ?? 0;
    if (packet.tag === PACKET_TAG.sealedData) return version === 2;
    if (packet.tag !== PACKET_TAG.sessionKeyByPublicKey && packet.tag !== PACKET_TAG.sessionKeyByPassphrase)
      return false;
    if (version === 6) return true;
    at = packet.end;
  }
  return false;
}

export interface Packet {
  tag: number;
  /** Offset of the packet body. */
  start: number;
  end: number;
}

/** Returns null if no packet starts at `at`. For a packet with partial body lengths, `end` equals `start`. */
export function readPacketHeader(bytes: Buffer, at: number): Packet | null {
  const [header = 0, length = 0, more = 0] = bytes.subarray(at, at + 3);
  if ((header & 0x80) === 0) return null;
  const made = (tag: number, lengthBytes: number, size: number): Packet => ({
    tag,
    start: at + 1 + lengthBytes,
    end: at + 1 + lengthBytes + size,
  });
  if ((header & 0x40) !== 0) {
    const tag = header & 0x3f;
    if (length < 192) return made(tag, 1, length);
    if (length < 224) return made(tag, 2, ((length - 192) << 8) + more + 192);
    return length === 255 && at + 6 <= bytes.length ? made(tag, 5, bytes.readUInt32BE(at + 2)) : made(tag, 1, 0);
  }
  const tag = (header >> 2) & 0x0f;
  if ((header & 3) === 0) return made(tag, 1, length);
  if ((header & 3) === 1) return made(tag, 2, (length << 8) | more);
  return (header & 3) === 2 && at + 5 <= bytes.length ? made(tag, 4, bytes.readUInt32BE(at + 1)) : made(tag, 0, 0);
}

/** Decodes ASCII armor. Input that is not armored is returned unchanged. */
export function removeArmor(bytes: Buffer): Buffer {
  const [, body] =
    /-----BEGIN PGP [A-Z ]+-----\r?\n(?:[^\r\n]+\r?\n)*\r?\n([A-Za-z0-9+/=\s]+?)(?:\r?\n=[A-Za-z0-9+/]{4})?\s*-----END/u.exec(
      bytes.toString('latin1'),
    ) ?? [];
  return body === undefined ? bytes : Buffer.from(body, 'base64');
}
