/** Tests a key against age files using the header MAC. Small files are also read in full to detect truncation. */
import { armor, Decrypter } from 'age-encryption';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { isOpensshKey } from '../key/openssh-key.ts';
import { decodeStrictly } from './decode.ts';
import { type SampleVerdict, judgePlaintext, sampleOpened, sampleRefused, sampleUndecided } from './judge-plain.ts';
import type { EncryptedSample } from './sample.ts';

export type AgeAnswer = Extract<KnownAnswer, { kind: 'age' }>;

/** Real headers are much smaller, so input with no header in this range is not an age file. */
const HEADER_BYTES = 64 * 1024;
export const ARMOR = '-----BEGIN AGE ENCRYPTED FILE-----';
export const ARMOR_END = '-----END AGE ENCRYPTED FILE-----';
const SMALLEST_BODY = 16 + 16; // The nonce plus the tag of an empty final chunk.

/**
 * The file key authenticates the header, so the header alone verifies the identity. Small files are also decrypted in
 * full.
 */
export async function testAge(given: AgeAnswer, secret: Buffer, sample: EncryptedSample): Promise<SampleVerdict> {
  const file = unarmored(given, sample);
  const hasPassphrase = typeof file !== 'string' && file.subarray(0, 64).includes('\n-> scrypt ');
  const answer: AgeAnswer = hasPassphrase ? { ...given, identity: 'passphrase' } : given;
  const foreign = answer.identity === 'passphrase' ? null : describeUnsupportedIdentity(secret.toString('utf8'));
  if (foreign !== null) return sampleUndecided(`${foreign}, so only age itself can decrypt this file`);
  const decrypter = createAgeDecrypter(answer, secret);
  if (typeof decrypter === 'string') return sampleRefused(decrypter);
  if (typeof file === 'string') return sampleRefused(file);
  const headerEnd = headerLength(file);
  if (headerEnd === null) return sampleRefused('the sample is not an age file, or its header is truncated');
  if (sample.tail.length === 0 && file.length - headerEnd < SMALLEST_BODY)
    return sampleRefused('the sample is truncated after its header');
  const fault = await openingFault(decrypter, file, headerEnd, sample.tail.length === 0);
  if (fault !== null) return sampleRefused(fault);
  if (answer.plain_sha256 === undefined)
    return sampleOpened(
      'authenticated',
      `the identity decrypts the file key and the header MAC matches${sample.tail.length === 0 ? '; the file was read in full' : ''}`,
    );
  if (sample.tail.length > 0) return sampleUndecided('the sample is too large for a digest comparison');
  return judgePlaintext(Buffer.from(await decrypter.decrypt(file)), { plain_sha256: answer.plain_sha256 }, true, 0);
}

/** Describes identities that are valid but not supported by the age library. */
export function describeUnsupportedIdentity(text: string): string | null {
  const plugin = /^AGE-PLUGIN-([A-Z0-9+._-]+?)-1/mu.exec(text)?.[1];
  if (plugin !== undefined) return `the key is held by the age plugin ${plugin.toLowerCase()}`;
  return isOpensshKey(text) ? 'the secret is an SSH key' : null;
}

/** Returns a decrypter for an identity file or passphrase, or an error message if the secret is neither. */
export function createAgeDecrypter(answer: AgeAnswer, secret: Buffer): Decrypter | string {
  const decrypter = new Decrypter();
  const text = secret.toString('utf8');
  if (answer.identity === 'passphrase') {
    decrypter.addPassphrase(text.replace(/\r?\n$/u, ''));
    return decrypter;
  }
  const identities = text
    .split(/\r?\n/u)
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
  if (identities.length === 0) return 'the secret contains no age identity';
  try {
    for (const identity of identities) decrypter.addIdentity(identity);
  } catch {
    return 'the secret is not an age identity (AGE-SECRET-KEY-1…)';
  }
  return decrypter;
}

/** Returns null on success. The library's errors do not distinguish a wrong identity from a modified header. */
async function openingFault(
  decrypter: Decrypter,
  file: Buffer,
  headerEnd: number,
  whole: boolean,
): Promise<string | null> {
  try {
    await decrypter.decryptHeader(file.subarray(0, headerEnd));
  } catch {
    return 'the key does not decrypt the file: it was encrypted for a different key, or its header is corrupt';
  }
  if (!whole) return null;
  try {
    await decrypter.decrypt(file);
    return null;
  } catch {
    return 'the identity decrypts the header, but the rest of the file is corrupt or truncated';
  }
}

/** Returns the offset just past the header's final `--- MAC` line, or null if that line is not in the first 64 KiB. */
function headerLength(file: Buffer): number | null {
  const start = file.subarray(0, HEADER_BYTES);
  if (!start.toString('latin1', 0, 22).startsWith('age-encryption.org/v1\n')) return null;
  const mac = start.indexOf('\n--- ');
  const end = mac < 0 ? -1 : start.indexOf('\n', mac + 1);
  return end < 0 ? null : end + 1;
}

/** Returns the file in binary form, or an error message. */
function unarmored(answer: AgeAnswer, sample: EncryptedSample): Buffer | string {
  const bytes = decodeStrictly(sample.head, answer.encoding ?? 'raw');
  if (bytes === null) return `the sample is not valid ${answer.encoding ?? 'raw'}`;
  if (
    !bytes
      .subarray(0, ARMOR.length + 8)
      .toString('latin1')
      .trimStart()
      .startsWith(ARMOR)
  )
    return bytes;
  if (sample.tail.length > 0) return startOfArmor(bytes, sample.tail);
  return (
    attempt(() => Buffer.from(armor.decode(bytes.toString('latin1')))) ?? 'the armored age file is corrupt or truncated'
  );
}

/** Decodes the complete lines at the start of a large armored file. The END line must be present. */
function startOfArmor(head: Buffer, tail: Buffer): Buffer | string {
  const lines = head.toString('latin1').trimStart().split(/\r?\n/u).slice(1, -1);
  if (!tail.toString('latin1').trimEnd().endsWith(ARMOR_END))
    return 'the armored age file is truncated: its last line is missing';
  if (lines.some((line) => !/^[A-Za-z0-9+/]{64}$/u.test(line))) return 'the armored age file is corrupt';
  return Buffer.from(lines.join(''), 'base64');
}
