/** Decrypts a backup as it arrives, in constant memory. Runs only in the key child. */
import { createDecipheriv, getCipherInfo } from 'node:crypto';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { errorCode } from '../../base/platform/attempt.ts';
import { type Chunks, decodeChunks, InvalidEncoding, splitHead, prepend } from './chunks.ts';
import { decryptAge } from './decrypt-age.ts';
import { type DecryptionFault, NOT_DECRYPTED } from './known-answer-protocol.ts';
import { deriveOpensslKey, SALT_HEADER_BYTES, type OpensslEncAnswer } from './test-cbc.ts';
import { splitLayout } from './decode.ts';
import { deriveKey } from './derive-key.ts';
import { type Aead, aeadParts, createAeadDecipher, KEY_BYTES, openAeadSample } from './test-aead.ts';

const NOT_OPENSSL = 'the backup is not a password-based `openssl enc` file';
const OTHER_ENCODING = `${NOT_OPENSSL}, or it does not use the specified encoding`;

/** Returns the reason for failure, or null once all plaintext is written and its authentication or padding is valid. */
export async function decryptChunks(
  answer: KnownAnswer,
  secret: Buffer,
  chunks: Chunks,
  write: (plain: Buffer) => void,
): Promise<DecryptionFault | null> {
  try {
    const plain = await startDecryption(answer, secret, chunks);
    secret.fill(0);
    if (typeof plain === 'string' || 'undecided' in plain) return plain;
    for (const chunk of plain) write(chunk);
    return null;
  } catch (thrown) {
    if (isSystemError(thrown)) throw thrown;
    return thrown instanceof InvalidEncoding && answer.kind === 'openssl-enc' ? OTHER_ENCODING : NOT_DECRYPTED;
  }
}

/** Stays well below Node's maximum buffer size. */
const IN_MEMORY_BYTES = 1024 * 1024 * 1024;
/** Longer than a prefix and all fields of a fixed length. */
const HEAD_BYTES = 1024 * 1024;

/**
 * Decrypts a backup that is one AES-GCM or ChaCha20-Poly1305 message. Runs only in the key child.
 * A binary message is streamed if its nonce and salt precede the ciphertext. Any other is held in memory.
 */
function decryptAead(answer: Aead, secret: Buffer, chunks: Chunks): Chunks | DecryptionFault {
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

async function startDecryption(answer: KnownAnswer, secret: Buffer, chunks: Chunks): Promise<Chunks | DecryptionFault> {
  switch (answer.kind) {
    case 'openssl-enc':
      return decryptOpenssl(answer, secret, chunks);
    case 'age':
      return decryptAge(answer, secret, chunks);
    case 'aead':
      return decryptAead(answer, secret, chunks);
    case 'fernet':
    case 'cbc-hmac':
    case 'aes-cbc':
    case 'openpgp':
    case 'public-key-match':
    case 'command':
      return { undecided: `Blackstart cannot decrypt backups with encryption type ${answer.kind}` };
  }
}

/** Once decryption has started, only the decipher holds the key. */
function decryptOpenssl(answer: OpensslEncAnswer, secret: Buffer, chunks: Chunks): Chunks | DecryptionFault {
  if (getCipherInfo(answer.cipher) === undefined) return { undecided: `cipher ${answer.cipher} is not supported` };
  const encoding = answer.encoding ?? 'raw';
  const { head, rest } = splitHead(decodeChunks(chunks, encoding), SALT_HEADER_BYTES);
  if (head.toString('latin1', 0, 8) !== 'Salted__' || head.length < SALT_HEADER_BYTES)
    return encoding === 'raw' ? `${NOT_OPENSSL}: it does not start with "Salted__"` : OTHER_ENCODING;
  const { key, iv } = deriveOpensslKey(answer, secret, head.subarray(8));
  const decipher = createDecipheriv(answer.cipher, key, iv);
  key.fill(0);
  function* decrypt(): Chunks {
    for (const chunk of rest) yield decipher.update(chunk);
    yield decipher.final();
  }
  return decrypt();
}

/** Pipe and memory errors must not be reported as a wrong key. */
function isSystemError(thrown: unknown): boolean {
  return (thrown instanceof Error && 'syscall' in thrown) || errorCode(thrown) === 'ERR_MEMORY_ALLOCATION_FAILED';
}
