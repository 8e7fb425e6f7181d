/**
 * Tests a key against unauthenticated ciphers (`openssl enc` and plain AES-CBC) using the padding and the plaintext
 * format.
 */
import { createDecipheriv, createHash, createHmac, getCipherInfo, pbkdf2Sync, timingSafeEqual } from 'node:crypto';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { decodeStrictly, layoutProblem, splitLayout } from './decode.ts';
import { deriveKey } from './derive-key.ts';
import { type SampleVerdict, judgePlaintext, sampleOpened, sampleRefused, sampleUndecided } from './judge-plain.ts';
import type { EncryptedSample } from './sample.ts';

export type OpensslEncAnswer = Extract<KnownAnswer, { kind: 'openssl-enc' }>;
type AesCbc = Extract<KnownAnswer, { kind: 'aes-cbc' }>;
type CbcHmac = Extract<KnownAnswer, { kind: 'cbc-hmac' }>;

const SALTED = Buffer.from('Salted__');
export const SALT_HEADER_BYTES = 16; // "Salted__" plus 8 bytes of salt.
const PADDING_BITS = 8;
const BLOCK = 16;
/** Shorter MACs are too weak. NIST SP 800-107 requires at least 64 bits. */
const SHORTEST_MAC = 12;

interface Block {
  cipher: string;
  key: Buffer;
  iv: Buffer;
}

/**
 * The format is unauthenticated, so this relies on the padding and the plaintext format. For large files, only the head
 * and tail are checked.
 */
export function testOpensslEnc(answer: OpensslEncAnswer, secret: Buffer, sample: EncryptedSample): SampleVerdict {
  const info = getCipherInfo(answer.cipher);
  if (info === undefined || (info.mode !== 'cbc' && info.mode !== 'ctr'))
    return sampleUndecided(`cipher ${answer.cipher} is not supported`);
  const stored = sample.tail.length === 0 ? decodeStrictly(sample.head, answer.encoding ?? 'raw') : sample.head;
  if (stored === null) return sampleRefused(`the sample is not valid ${answer.encoding ?? 'raw'}`);
  if (!stored.subarray(0, 8).equals(SALTED))
    return sampleRefused('the sample is not a password-based `openssl enc` file: it does not start with "Salted__"');
  if (stored.length < SALT_HEADER_BYTES + 1) return sampleRefused('the sample is truncated after its salt');
  const block = { cipher: answer.cipher, ...deriveOpensslKey(answer, secret, stored.subarray(8, SALT_HEADER_BYTES)) };
  const size = sample.tail.length === 0 ? stored.length : sample.size;
  const text = stored.subarray(SALT_HEADER_BYTES);
  const opening =
    info.mode === 'ctr'
      ? judgePlaintext(decipherHead(block, text), answer, sample.tail.length === 0, 0)
      : judgeCbc(block, text, sample.tail, size - SALT_HEADER_BYTES, answer);
  block.key.fill(0);
  return opening;
}

/**
 * Derives the key and IV from a password like `openssl enc -pbkdf2`, or like the legacy single-round EVP_BytesToKey.
 */
export function deriveOpensslKey(answer: OpensslEncAnswer, secret: Buffer, salt: Buffer): { key: Buffer; iv: Buffer } {
  const info = getCipherInfo(answer.cipher);
  const keyBytes = info?.keyLength ?? 32;
  const ivBytes = info?.ivLength ?? 16;
  const bytes =
    answer.kdf === 'pbkdf2'
      ? pbkdf2Sync(secret, salt, answer.iterations ?? 10_000, keyBytes + ivBytes, answer.digest)
      : bytesToKey(secret, salt, answer.digest, keyBytes + ivBytes, answer.iterations ?? 1);
  return { key: bytes.subarray(0, keyBytes), iv: bytes.subarray(keyBytes, keyBytes + ivBytes) };
}

/** Implements OpenSSL's EVP_BytesToKey(3), which chains digests until it has enough bytes. */
function bytesToKey(secret: Buffer, salt: Buffer, digest: string, length: number, rounds: number): Buffer {
  let bytes = Buffer.alloc(0);
  let last = Buffer.alloc(0);
  while (bytes.length < length) {
    last = createHash(digest).update(last).update(secret).update(salt).digest();
    for (let round = 1; round < rounds; round++) last = createHash(digest).update(last).digest();
    bytes = Buffer.concat([bytes, last]);
  }
  return bytes;
}

/** If the layout has no `iv`, the first bytes of the key are used as the IV. */
export function testAesCbc(answer: AesCbc, secret: Buffer, sample: EncryptedSample): SampleVerdict {
  const layout = answer.layout ?? 'iv:16,ct';
  const problem = layoutProblem(layout, ['ct']);
  if (problem !== null) return sampleUndecided(problem);
  const stored = decodeStrictly(sample.head, answer.encoding ?? 'raw');
  const parts = stored === null ? null : splitLayout(stored, layout);
  const text = parts?.get('ct');
  if (text === undefined) return sampleRefused('the sample does not match the specified encoding and layout');
  const key = deriveKey(secret, answer.key, answer.key.length ?? 32, parts?.get('salt'));
  if (typeof key === 'string') return sampleRefused(key);
  const iv = parts?.get('iv') ?? key.subarray(0, BLOCK); // AesEngine in sqlalchemy-utils uses the start of the key as the IV.
  const opening = judgeCbc(
    { cipher: `aes-${key.length * 8}-cbc`, key, iv },
    text,
    Buffer.alloc(0),
    text.length,
    answer,
  );
  key.fill(0);
  return opening;
}

/**
 * Encrypt-then-MAC: the MAC covers every layout field before it. A derived key of 48 bytes or more is split into a MAC
 * key followed by a cipher key, as in JOSE and Fernet. A shorter key is used for both.
 */
export function testCbcHmac(answer: CbcHmac, secret: Buffer, sample: EncryptedSample): SampleVerdict {
  const layout = answer.layout ?? 'iv:16,ct,mac:32';
  const problem = layoutProblem(layout, ['iv', 'ct', 'mac']);
  if (problem !== null) return sampleUndecided(problem);
  const stored = decodeStrictly(sample.head, answer.encoding ?? 'raw');
  const parts = stored === null ? null : splitLayout(stored, layout);
  const iv = parts?.get('iv');
  const text = parts?.get('ct');
  const mac = parts?.get('mac');
  if (stored === null || iv?.length !== BLOCK || text === undefined || mac === undefined)
    return sampleRefused('the sample does not match the specified encoding and layout');
  if (mac.length < SHORTEST_MAC) return sampleUndecided(`a ${mac.length}-byte MAC is too short to verify the key`);
  const wanted =
    answer.key.length ?? (answer.key.kdf === 'none' ? (decodeStrictly(secret, answer.key.encoding)?.length ?? 0) : 64);
  const key = deriveKey(secret, answer.key, wanted, parts?.get('salt'));
  if (typeof key === 'string') return sampleRefused(key);
  const opening = openCbcHmac(answer, key, {
    iv,
    text,
    mac,
    covered: stored.subarray(0, mac.byteOffset - stored.byteOffset),
  });
  key.fill(0);
  return opening;
}

function openCbcHmac(
  answer: CbcHmac,
  key: Buffer,
  { iv, text, mac, covered }: { iv: Buffer; text: Buffer; mac: Buffer; covered: Buffer },
): SampleVerdict {
  const half = key.length >= 48 ? key.length / 2 : 0;
  const macKey = half === 0 ? key : key.subarray(0, half);
  const cipherKey = key.subarray(half);
  const cipher = `aes-${cipherKey.length * 8}-cbc`;
  if (getCipherInfo(cipher) === undefined) return sampleRefused(`a ${key.length}-byte key is not a valid AES key`);
  const code = createHmac(answer.digest ?? 'sha256', macKey)
    .update(covered)
    .digest()
    .subarray(0, mac.length);
  if (code.length !== mac.length || !timingSafeEqual(code, mac))
    return sampleRefused('the key does not decrypt the sample: MAC mismatch');
  if (text.length === 0 || text.length % BLOCK !== 0)
    return sampleRefused('the sample is truncated: its last block is incomplete');
  return judgeAuthenticated({ cipher, key: cipherKey, iv }, text, answer.plain_sha256);
}

/** Called after the MAC has matched. The padding and digest must be valid too. */
function judgeAuthenticated(block: Block, text: Buffer, digest: string | undefined): SampleVerdict {
  const padded = decipherTail(block, text.subarray(-2 * BLOCK));
  if (padded === null) return sampleRefused('the MAC matches, but the sample was encrypted with a different key');
  if (digest === undefined) return sampleOpened('authenticated', 'the key decrypts the sample and the MAC matches');
  const plain = decipherHead(block, text);
  return judgePlaintext(plain.subarray(0, plain.length - padded), { plain_sha256: digest }, true, 0);
}

/**
 * @param text the complete ciphertext, or its start
 * @param tail the last blocks, if `text` is only the start
 */
function judgeCbc(
  block: Block,
  text: Buffer,
  tail: Buffer,
  size: number,
  wanted: { magic?: string | undefined; plain_sha256?: string | undefined },
): SampleVerdict {
  if (size === 0 || size % BLOCK !== 0) return sampleRefused('the sample is truncated: its last block is incomplete');
  const whole = tail.length === 0;
  const padded = decipherTail(block, whole ? text.subarray(-2 * BLOCK) : tail.subarray(-2 * BLOCK));
  if (padded === null)
    return sampleRefused('the key does not decrypt the sample: invalid padding (or the sample is truncated)');
  const head = decipherHead(block, text.subarray(0, text.length - (text.length % BLOCK)));
  const plain = whole ? head.subarray(0, head.length - padded) : head;
  return judgePlaintext(plain, wanted, whole, PADDING_BITS);
}

/** Ignores padding so that a partial ciphertext can be decrypted. */
function decipherHead(block: Block, text: Buffer): Buffer {
  const decipher = createDecipheriv(block.cipher, block.key, block.iv);
  decipher.setAutoPadding(false);
  return Buffer.concat([decipher.update(text), decipher.final()]);
}

/**
 * Returns the length of the PKCS#7 padding in the last block, or null if it is invalid. A single block is decrypted
 * with the original IV.
 */
function decipherTail(block: Block, last: Buffer): number | null {
  const chained = last.length > BLOCK ? { ...block, iv: last.subarray(0, BLOCK) } : block;
  const plain = decipherHead(chained, last.subarray(-BLOCK));
  const count = plain.at(-1) ?? 0;
  return count >= 1 && count <= BLOCK && plain.subarray(-count).every((byte) => byte === count) ? count : null;
}
