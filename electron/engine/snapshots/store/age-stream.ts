/** Encrypts and decrypts large age files (https://age-encryption.org/v1). The library handles the header. */
import { Decrypter, Encrypter } from 'age-encryption';
import {
  BLOCK_BYTES,
  blockNonce,
  NONCE_BYTES,
  openBlock,
  payloadKey,
  sealBlock,
  TAG_BYTES,
} from '../../base/secrets/age-payload.ts';

type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** The source may reuse its buffer. */
async function* mapBlocks(
  chunks: Chunks,
  size: number,
  convert: (nonce: Buffer, block: Buffer) => Uint8Array,
): AsyncGenerator<Uint8Array> {
  let count = 0;
  const next = (block: Buffer, isLast: boolean): Uint8Array => {
    const nonce = blockNonce(count, isLast);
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
  yield* mapBlocks(plaintext, BLOCK_BYTES, (nonce, block) => sealBlock(key, nonce, block));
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
    yield* mapBlocks(payload(), BLOCK_BYTES + TAG_BYTES, (nonce, block) => openBlock(key, nonce, block));
  } finally {
    rest.return(undefined);
  }
}
