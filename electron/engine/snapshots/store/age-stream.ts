/**
 * Encrypts and decrypts large age files (https://age-encryption.org/v1). The library handles the header. Its payload
 * cipher is written in JavaScript and is several times slower than Node's, so it only serves Electron, which has none.
 */
import { createCipheriv, createDecipheriv, getCiphers, hkdfSync } from 'node:crypto';
import { chacha20poly1305 } from '@noble/ciphers/chacha.js';
import { Decrypter, Encrypter } from 'age-encryption';

type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

const CIPHER = 'chacha20-poly1305';
const IS_NATIVE = getCiphers().includes(CIPHER);
const BLOCK_BYTES = 64 * 1024;
const TAG_BYTES = 16;
const NONCE_BYTES = 16;

function seal(key: Uint8Array, nonce: Uint8Array, block: Buffer): Uint8Array {
  if (!IS_NATIVE) return chacha20poly1305(key, nonce).encrypt(block);
  const cipher = createCipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
  return Buffer.concat([cipher.update(block), cipher.final(), cipher.getAuthTag()]);
}

function unseal(key: Uint8Array, nonce: Uint8Array, block: Buffer): Uint8Array {
  if (!IS_NATIVE) return chacha20poly1305(key, nonce).decrypt(block);
  const decipher = createDecipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
  decipher.setAuthTag(block.subarray(-TAG_BYTES));
  const plain = decipher.update(block.subarray(0, -TAG_BYTES));
  decipher.final();
  return plain;
}

const payloadKey = (fileKey: Uint8Array, nonce: Uint8Array): Buffer =>
  Buffer.from(hkdfSync('sha256', fileKey, nonce, 'payload', 32));

/** A block's nonce has its number, and says whether it is the last. The source may reuse its buffer. */
async function* mapBlocks(
  chunks: Chunks,
  size: number,
  convert: (nonce: Buffer, block: Buffer) => Uint8Array,
): AsyncGenerator<Uint8Array> {
  let count = 0;
  const next = (block: Buffer, isLast: boolean): Uint8Array => {
    const nonce = Buffer.alloc(12);
    nonce.writeUIntBE(count, 5, 6);
    nonce.writeUInt8(Number(isLast), 11);
    count += 1;
    return convert(nonce, block);
  };
  let left = Buffer.alloc(0);
  for await (const chunk of chunks) {
    left = Buffer.concat([left, chunk]);
    const converted = [];
    for (; left.length > size; left = left.subarray(size)) converted.push(next(left.subarray(0, size), false));
    if (converted.length > 0) yield Buffer.concat(converted);
  }
  yield next(left, true);
}

export async function* encryptStream(recipient: string, plaintext: Chunks): AsyncGenerator<Uint8Array> {
  let fileKey = new Uint8Array();
  const encrypter = new Encrypter();
  encrypter.addRecipient(recipient);
  // This adds nothing to the header. It only learns the key that the library has generated.
  encrypter.addRecipient({
    wrapFileKey(key) {
      fileKey = Uint8Array.from(key);
      return [];
    },
  });
  const head = (await encrypter.encrypt('')).slice(0, -TAG_BYTES);
  const key = payloadKey(fileKey, head.subarray(-NONCE_BYTES));
  yield head;
  yield* mapBlocks(plaintext, BLOCK_BYTES, (nonce, block) => seal(key, nonce, block));
}

/**
 * Each block is authenticated before it is yielded. The first chunk must have the whole header.
 * @throws Error if the file is corrupt, truncated or for another key
 */
export async function* decryptStream(identity: string, ciphertext: Iterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const rest = (function* (): Generator<Uint8Array, undefined> {
    yield* ciphertext;
  })();
  try {
    const first = Buffer.from(rest.next().value ?? []);
    const end = first.indexOf('\n', first.indexOf('\n--- ') + 1) + 1;
    const decrypter = new Decrypter();
    decrypter.addIdentity(identity);
    const key = payloadKey(
      await decrypter.decryptHeader(first.subarray(0, end)),
      first.subarray(end, end + NONCE_BYTES),
    );
    const payload = function* (): Generator<Uint8Array> {
      yield first.subarray(end + NONCE_BYTES);
      yield* rest;
    };
    yield* mapBlocks(payload(), BLOCK_BYTES + TAG_BYTES, (nonce, block) => unseal(key, nonce, block));
  } finally {
    rest.return(undefined);
  }
}
