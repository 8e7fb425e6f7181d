/** Decrypts an age file (https://age-encryption.org/v1). The library opens the header. */
import { type Chunks, decodeChunks, InvalidEncoding, prepend, splitHead } from './chunks.ts';
import type { DecryptionFault } from './known-answer-protocol.ts';
import { type AgeAnswer, ARMOR, ARMOR_END, createAgeDecrypter, describeUnsupportedIdentity } from './test-age.ts';
import {
  BLOCK_BYTES,
  blockNonce,
  NONCE_BYTES,
  openBlock,
  payloadKey,
  TAG_BYTES,
} from '../../base/secrets/age-payload.ts';

/** Enough for hundreds of post-quantum recipients. */
const MAX_HEADER_BYTES = 1024 * 1024;
const SEALED_BYTES = BLOCK_BYTES + TAG_BYTES;
const ARMOR_COLUMNS = 64;

export async function decryptAge(answer: AgeAnswer, secret: Buffer, chunks: Chunks): Promise<Chunks | DecryptionFault> {
  const foreign = answer.identity === 'passphrase' ? null : describeUnsupportedIdentity(secret.toString('utf8'));
  if (foreign !== null) return { undecided: `${foreign}, so only age itself can decrypt this file` };
  const decrypter = createAgeDecrypter(answer, secret);
  if (typeof decrypter === 'string') return decrypter;
  const { head, rest } = splitHead(chunks, ARMOR.length);
  const file = prepend(head, rest);
  const header = splitHeader(head.toString('latin1') === ARMOR ? decodeChunks(withoutArmor(file), 'base64') : file);
  const fileKey = await decrypter.decryptHeader(header.head);
  const nonce = splitHead(header.rest, NONCE_BYTES);
  const key = payloadKey(fileKey, nonce.head);
  fileKey.fill(0);
  return decryptPayload(key, nonce.rest);
}

function splitHeader(chunks: Chunks): { head: Buffer; rest: Chunks } {
  let bytes = Buffer.alloc(0);
  while (bytes.length < MAX_HEADER_BYTES) {
    const { done, value } = chunks.next();
    if (done === true) break;
    bytes = Buffer.concat([bytes, value]);
    const mac = bytes.indexOf('\n--- ');
    const end = mac < 0 ? -1 : bytes.indexOf('\n', mac + 1);
    if (end >= 0) return splitHead(prepend(bytes, chunks), end + 1);
  }
  throw new InvalidEncoding();
}

/** Each block is authenticated before it is yielded. */
function* decryptPayload(key: Buffer, chunks: Chunks): Chunks {
  let count = 0;
  const open = (block: Buffer, isLast: boolean): Buffer => {
    const nonce = blockNonce(count, isLast);
    count += 1;
    return openBlock(key, nonce, block);
  };
  try {
    let left = Buffer.alloc(0);
    for (const chunk of chunks) {
      left = Buffer.concat([left, chunk]);
      for (; left.length > SEALED_BYTES; left = left.subarray(SEALED_BYTES))
        yield open(left.subarray(0, SEALED_BYTES), false);
    }
    // Only an empty file may end with an empty block.
    if (left.length < TAG_BYTES + Math.min(count, 1)) throw new InvalidEncoding();
    yield open(left, true);
  } finally {
    key.fill(0);
  }
}

/** Yields the base64 text. Like age, it requires full lines and the END line. */
function* withoutArmor(chunks: Chunks): Chunks {
  let left = '';
  let isFirst = true;
  for (const chunk of chunks) {
    const lines = (left + chunk.toString('latin1')).split(/\r?\n/u);
    if (isFirst && lines.length > 1) {
      if (lines.shift() !== ARMOR) throw new InvalidEncoding();
      isFirst = false;
    }
    const end = lines.findIndex((line, index) => line.length !== ARMOR_COLUMNS || index === lines.length - 1);
    left = lines.splice(end).join('\n');
    yield Buffer.from(lines.join(''), 'latin1');
    if (left.length > MAX_HEADER_BYTES) throw new InvalidEncoding();
  }
  const last = new RegExp(`^(?:((?:\\S{4}){1,15})\\n)?${ARMOR_END}\\s*$`, 'u').exec(left);
  if (last === null) throw new InvalidEncoding();
  yield Buffer.from(last[1] ?? '', 'latin1');
}
