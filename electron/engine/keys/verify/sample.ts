/**
 * A sample is an encrypted value as stored. Small values are read in full, and large files only at the head and tail.
 */
import { createHash } from 'node:crypto';
import { fstatSync, openSync } from 'node:fs';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { EngineError } from '../../../contract/errors.ts';
import { readAt, withFile } from '../../base/files/file-access.ts';

export interface EncryptedSample {
  /** The complete value, or the first `HEAD_BYTES` of a large file. */
  head: Buffer;
  /** The last 64 bytes if `head` is incomplete, otherwise empty. */
  tail: Buffer;
  /** Total size in bytes. */
  size: number;
}

/** How much is read for kinds that can check a large file from its head and tail. */
const HEAD_BYTES = 1024 * 1024;
export const WHOLE_BYTES = 64 * 1024 * 1024;
const TAIL_BYTES = 64;
const ARMOR = Buffer.from('-----BEGIN AGE ENCRYPTED FILE-----');

export function toSample(value: Uint8Array): EncryptedSample {
  return { head: Buffer.from(value), tail: Buffer.alloc(0), size: value.length };
}

/** @throws EngineError `not-found` if the file is missing, or `refused` if it is too large for this kind of sample */
export function readSample(path: string, answer: KnownAnswer): EncryptedSample {
  return withFile(open(path), (file) => {
    const size = fstatSync(file).size;
    const byHead = judgedByEnds(answer, readAt(file, 0, ARMOR.length), size);
    if (!byHead && size > WHOLE_BYTES) {
      throw new EngineError('refused', `${path} is too large to use as a sample (${size} bytes).`, {
        hint: 'Encrypt a small test file with the same key, and use that as the sample.',
      });
    }
    const wantsAll = !byHead || ('plain_sha256' in answer && answer.plain_sha256 !== undefined && size <= WHOLE_BYTES);
    const head = readAt(file, 0, Math.min(size, wantsAll ? WHOLE_BYTES : HEAD_BYTES));
    return { head, tail: head.length === size ? Buffer.alloc(0) : readAt(file, size - TAIL_BYTES, TAIL_BYTES), size };
  });
}

/**
 * Base64 and hex cannot be checked from the head and tail alone, so they are read in full. The same applies to armored
 * age files up to `WHOLE_BYTES`.
 */
function judgedByEnds(answer: KnownAnswer, beginning: Buffer, size: number): boolean {
  if (answer.kind === 'age')
    return (
      (!beginning.equals(ARMOR) || size > WHOLE_BYTES) && (answer.encoding === undefined || answer.encoding === 'raw')
    );
  return answer.kind === 'openssl-enc' && (answer.encoding === undefined || answer.encoding === 'raw');
}

export function sampleDigest(sample: EncryptedSample): string {
  return createHash('sha256').update(sample.head).update(sample.tail).digest('hex');
}

function open(path: string): number {
  try {
    return openSync(path, 'r');
  } catch (cause) {
    throw new EngineError('not-found', `Cannot read sample ${path}.`, {
      cause,
      hint: 'Specify the path of the encrypted sample file.',
    });
  }
}

/** Context for canary kinds that run an external program. */
export interface KeyTestContext {
  /** Passphrase for an OpenPGP key, or null if there is none. */
  passphrase: Buffer | null;
  /** PATH used to find programs, because the child has no environment. */
  programs: string;
}
