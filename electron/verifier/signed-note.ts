/** Opens a signed note that names its own key, as pack manifests and report signatures do. Runs in a browser. */
import { ed25519 } from '@noble/curves/ed25519.js';

/** A note with one signature: the text, an empty line, then `— NAME BASE64(KEYID‖SIGNATURE)`. */
const NOTE = /^([^]*\n)\n\u2014 (\S+) (\S+)\n$/u;
const KEY_LINE = /^key (([^+\s]+)\+([0-9a-f]{8})\+(\S+))$/mu;
const ED25519 = 0x01;

export interface SelfSignedNote {
  text: string;
  /** Anyone can sign with a new key, so the caller must compare this key with a fingerprint. */
  vkey: string;
}

/** Returns one character per byte. `TextDecoder` cannot do this, because its Latin-1 is Windows-1252. */
export function toLatin1(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
}

/** Accepts only canonical base64, so no character of a signature can change unnoticed. */
export function decodeBase64(text: string): Uint8Array | null {
  try {
    const binary = atob(text);
    return btoa(binary) === text ? Uint8Array.from(binary, (character) => character.charCodeAt(0)) : null;
  } catch {
    return null;
  }
}

/** Returns null unless the note is signed by the key in its `key` line. */
export function openSelfSignedNote(bytes: Uint8Array): SelfSignedNote | null {
  const note = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
  const [, text = '', signer, encoded = ''] = NOTE.exec(note) ?? [];
  const [, vkey = '', name, keyId, encodedKey = ''] = KEY_LINE.exec(text) ?? [];
  const key = decodeBase64(encodedKey);
  const signature = decodeBase64(encoded);
  if (key?.length !== 33 || key[0] !== ED25519 || signature?.length !== 68 || signer !== name) return null;
  if (new DataView(signature.buffer).getUint32(0).toString(16).padStart(8, '0') !== keyId) return null;
  const message = bytes.subarray(0, new TextEncoder().encode(text).length);
  return ed25519.verify(signature.subarray(4), message, key.subarray(1), { zip215: false }) ? { text, vkey } : null;
}
