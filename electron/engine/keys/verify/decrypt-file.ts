/** Decrypts a backup file to another path. Streamable formats use constant memory. Runs only in the key child. */
import { createDecipheriv, getCipherInfo } from 'node:crypto';
import { createReadStream, createWriteStream, openSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { ReadableStream } from 'node:stream/web';
import { armor } from 'age-encryption';
import { z } from 'zod';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { withFile, readAt } from '../../base/files/file-access.ts';
import { errorCode } from '../../base/platform/attempt.ts';
import { decodeStrictly } from './decode.ts';
import type { DecryptionFault } from './known-answer-protocol.ts';
import { openAeadSample } from './prove-aead.ts';
import { createAgeDecrypter, describeUnsupportedIdentity } from './prove-age.ts';
import { deriveOpensslKey, SALT_HEADER_BYTES, type OpensslEncAnswer } from './prove-cbc.ts';

/** One-shot ciphers need the whole input in memory, so stay well below Node's maximum buffer size. */
const AEAD_BYTES = 1024 * 1024 * 1024;
/** Text-encoded files are decoded in memory. */
const TEXT_BYTES = 256 * 1024 * 1024;

/** Returns the reason for failure, or null once the complete plaintext is in `to` (mode 0600). */
export async function decryptFile(
  answer: KnownAnswer,
  secret: Buffer,
  from: string,
  to: string,
  /** True if `from` was deliberately truncated to inspect its contents. The partial output is kept. */
  isBeginning = false,
): Promise<DecryptionFault | null> {
  try {
    const fault = await decryptInto(answer, secret, from, to);
    if (fault !== null) rmSync(to, { force: true });
    return fault;
  } catch (thrown) {
    if (!isBeginning) rmSync(to, { force: true });
    if (isSystemError(thrown)) throw thrown;
    return 'the key does not decrypt the backup, or the backup is corrupt or truncated';
  }
}

/** Throws the cipher's error for a wrong key or corrupt file. `decryptFile` converts it to a message. */
async function decryptInto(
  answer: KnownAnswer,
  secret: Buffer,
  from: string,
  to: string,
): Promise<DecryptionFault | null> {
  switch (answer.kind) {
    case 'openssl-enc':
      return decryptOpenssl(answer, secret, from, to);
    case 'age':
      return decryptAge(answer, secret, from, to);
    case 'aead': {
      if (statSync(from).size > AEAD_BYTES) return { undecided: 'AEAD messages larger than 1 GiB are not supported' };
      const plain = openAeadSample(answer, secret, readFileSync(from));
      if (typeof plain === 'string') return plain;
      writeFileSync(to, plain, { mode: 0o600 });
      plain.fill(0);
      return null;
    }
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
async function decryptOpenssl(
  answer: OpensslEncAnswer,
  secret: Buffer,
  from: string,
  to: string,
): Promise<DecryptionFault | null> {
  if (getCipherInfo(answer.cipher) === undefined) return { undecided: `cipher ${answer.cipher} is not supported` };
  if (answer.encoding !== undefined && answer.encoding !== 'raw') return decryptOpensslText(answer, secret, from, to);
  const header = firstBytes(from, SALT_HEADER_BYTES);
  if (header.toString('latin1', 0, 8) !== 'Salted__' || header.length < SALT_HEADER_BYTES)
    return 'the backup is not a password-based `openssl enc` file: it does not start with "Salted__"';
  const { key, iv } = deriveOpensslKey(answer, secret, header.subarray(8));
  const decipher = createDecipheriv(answer.cipher, key, iv);
  key.fill(0);
  await pipeline(
    createReadStream(from, { start: SALT_HEADER_BYTES }),
    decipher,
    createWriteStream(to, { mode: 0o600 }),
  );
  return null;
}

/** Handles the base64 output of `openssl enc -a`. */
function decryptOpensslText(
  answer: OpensslEncAnswer,
  secret: Buffer,
  from: string,
  to: string,
): DecryptionFault | null {
  if (statSync(from).size > TEXT_BYTES)
    return { undecided: 'text-encoded backups larger than 256 MiB are not supported' };
  const bytes = decodeStrictly(readFileSync(from), answer.encoding ?? 'raw');
  if (bytes?.toString('latin1', 0, 8) !== 'Salted__' || bytes.length < SALT_HEADER_BYTES)
    return 'the backup is not a password-based `openssl enc` file, or it does not use the specified encoding';
  const { key, iv } = deriveOpensslKey(answer, secret, bytes.subarray(8, SALT_HEADER_BYTES));
  const decipher = createDecipheriv(answer.cipher, key, iv);
  key.fill(0);
  writeFileSync(to, Buffer.concat([decipher.update(bytes.subarray(SALT_HEADER_BYTES)), decipher.final()]), {
    mode: 0o600,
  });
  return null;
}

async function decryptAge(
  answer: Extract<KnownAnswer, { kind: 'age' }>,
  secret: Buffer,
  from: string,
  to: string,
): Promise<DecryptionFault | null> {
  const foreign = answer.identity === 'passphrase' ? null : describeUnsupportedIdentity(secret.toString('utf8'));
  if (foreign !== null) return { undecided: `${foreign}, so only age itself can decrypt this file` };
  const decrypter = createAgeDecrypter(answer, secret);
  if (typeof decrypter === 'string') return decrypter;
  if (firstBytes(from, 10).toString('latin1') === '-----BEGIN') {
    if (statSync(from).size > TEXT_BYTES) return { undecided: 'armored backups larger than 256 MiB are not supported' };
    writeFileSync(to, await decrypter.decrypt(armor.decode(readFileSync(from, 'latin1'))), { mode: 0o600 });
    return null;
  }
  const plain = await decrypter.decrypt(webStreamOf(from));
  await pipeline(Readable.fromWeb(plain), createWriteStream(to, { mode: 0o600 }));
  return null;
}

/** Builds the web stream manually, because Node's adapter does not type its chunks. */
function webStreamOf(path: string): ReadableStream<Uint8Array> {
  const chunks = createReadStream(path)[Symbol.asyncIterator]();
  return new ReadableStream({
    async pull(controller) {
      const next = await chunks.next();
      if (next.done === true) controller.close();
      else controller.enqueue(z.instanceof(Uint8Array).parse(next.value));
    },
  });
}

function firstBytes(path: string, length: number): Buffer {
  return withFile(openSync(path, 'r'), (file) => readAt(file, 0, length));
}

/** Disk and memory errors must not be reported as a wrong key. */
function isSystemError(thrown: unknown): boolean {
  return (thrown instanceof Error && 'syscall' in thrown) || errorCode(thrown) === 'ERR_MEMORY_ALLOCATION_FAILED';
}
