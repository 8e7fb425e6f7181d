/** Decrypts a backup that is one AES-GCM or ChaCha20-Poly1305 message. Runs only in the key child. */
import { type Chunks, prepend, splitHead } from './chunks.ts';
import { splitLayout } from './decode.ts';
import { deriveKey } from './derive-key.ts';
import type { DecryptionFault } from './known-answer-protocol.ts';
import { type Aead, aeadParts, createAeadDecipher, KEY_BYTES, openAeadSample } from './prove-aead.ts';

/** Stays well below Node's maximum buffer size. */
const IN_MEMORY_BYTES = 1024 * 1024 * 1024;
/** Longer than a prefix and all fields of a fixed length. */
const HEAD_BYTES = 1024 * 1024;

/** A binary message is streamed if its nonce and salt precede the ciphertext. Any other is held in memory. */
export function decryptAead(answer: Aead, secret: Buffer, chunks: Chunks): Chunks | DecryptionFault {
  const trailer = /(?:^|,)\s*(ct\s*(?:,.*)?)$/u.exec(answer.layout)?.[1] ?? '';
  const canStream = (answer.encoding ?? 'raw') === 'raw' && trailer !== '' && !/\b(?:nonce|salt):/u.test(trailer);
  const limit = canStream ? HEAD_BYTES : IN_MEMORY_BYTES + 1;
  const { head, rest } = splitHead(chunks, limit);
  if (head.length < limit) {
    const plain = openAeadSample(answer, secret, head);
    return typeof plain === 'string' ? plain : prepend(plain, rest);
  }
  if (!canStream) return { undecided: 'AEAD messages with this layout and encoding are only supported up to 1 GiB' };
  const parts = aeadParts(answer, head);
  if (typeof parts === 'string') return parts;
  const key = deriveKey(secret, answer.key, KEY_BYTES[answer.alg], parts.salt);
  if (typeof key === 'string') return key;
  const decipher = createAeadDecipher(answer, key, parts);
  key.fill(0);
  const { ct, tag } = parts;
  function* decrypt(): Chunks {
    let tail = head.subarray(ct.byteOffset - head.byteOffset + ct.length);
    yield decipher.update(ct);
    for (const chunk of rest) {
      const bytes = Buffer.concat([tail, chunk]);
      tail = bytes.subarray(chunk.length);
      yield decipher.update(bytes.subarray(0, chunk.length));
    }
    decipher.setAuthTag(splitLayout(tail, trailer)?.get('tag') ?? tag);
    yield decipher.final();
  }
  return decrypt();
}
