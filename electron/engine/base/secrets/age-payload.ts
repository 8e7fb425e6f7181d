/**
 * The cipher of an age file's payload. The library's is written in JavaScript and is several times slower than Node's, so
 * it only serves Electron, which has none.
 */
import { createCipheriv, createDecipheriv, getCiphers, hkdfSync } from 'node:crypto';
import { chacha20poly1305 } from '@noble/ciphers/chacha.js';

const CIPHER = 'chacha20-poly1305';
const IS_NATIVE = getCiphers().includes(CIPHER);
export const BLOCK_BYTES = 64 * 1024;
export const TAG_BYTES = 16;
export const NONCE_BYTES = 16;

export function sealBlock(key: Uint8Array, nonce: Uint8Array, block: Buffer): Uint8Array {
  if (!IS_NATIVE) return chacha20poly1305(key, nonce).encrypt(block);
  const cipher = createCipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
  return Buffer.concat([cipher.update(block), cipher.final(), cipher.getAuthTag()]);
}

export function openBlock(key: Uint8Array, nonce: Uint8Array, block: Buffer): Buffer {
  if (!IS_NATIVE) return Buffer.from(chacha20poly1305(key, nonce).decrypt(block));
  const decipher = createDecipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
  decipher.setAuthTag(block.subarray(-TAG_BYTES));
  const plain = decipher.update(block.subarray(0, -TAG_BYTES));
  decipher.final();
  return plain;
}

export const payloadKey = (fileKey: Uint8Array, nonce: Uint8Array): Buffer =>
  Buffer.from(hkdfSync('sha256', fileKey, nonce, 'payload', 32));

export function blockNonce(index: number, isLast: boolean): Buffer {
  const nonce = Buffer.alloc(12);
  nonce.writeUIntBE(index, 5, 6);
  nonce.writeUInt8(Number(isLast), 11);
  return nonce;
}
