/** Detects the encryption tool from the first bytes of a file. */
import { openSync } from 'node:fs';
import { KnownAnswer } from '../../../contract/known-answer.ts';
import { readAt, withFile } from '../../base/files/file-access.ts';

interface Encryption {
  program: 'age' | 'gpg' | 'openssl';
  needs: 'passphrase' | 'key';
  answers: KnownAnswer[];
}

/** `openssl enc` does not record its options, so these are tried in order of likelihood. */
const OPENSSL_OPTIONS = [
  {},
  { kdf: 'bytes-to-key' },
  { iterations: 100_000 },
  { kdf: 'bytes-to-key', digest: 'md5' },
  { iterations: 100_000, digest: 'sha512' },
  { cipher: 'aes-128-cbc' },
  { iterations: 200_000 },
  { iterations: 600_000 },
  { iterations: 1_000_000 },
];

export const SIGNATURE_BYTES = 1024;

export function firstBytes(path: string): Buffer {
  return withFile(openSync(path, 'r'), (file) => readAt(file, 0, SIGNATURE_BYTES));
}

export function detectEncryption(path: string): Encryption | null {
  return detectEncryptionIn(firstBytes(path));
}

export function detectEncryptionIn(head: Buffer): Encryption | null {
  const armored =
    /^(?:-----BEGIN AGE ENCRYPTED FILE-----|-----BEGIN PGP MESSAGE-----.*?\n\r?\n|(?=U2FsdGVkX1))(.*)/su.exec(
      head.toString('latin1'),
    )?.[1];
  const bytes = armored === undefined ? head : Buffer.from(armored, 'base64');
  const text = bytes.toString('latin1');
  if (text.startsWith('age-encryption.org/')) {
    const needs = text.includes('\n-> scrypt ') ? 'passphrase' : 'key';
    return {
      program: 'age',
      needs,
      answers: [KnownAnswer.parse({ kind: 'age', identity: needs === 'key' ? 'identity' : needs })],
    };
  }
  if (text.startsWith('Salted__')) {
    const common = { kind: 'openssl-enc', ...(armored === undefined ? {} : { encoding: 'base64' }) };
    return {
      program: 'openssl',
      needs: 'passphrase',
      answers: OPENSSL_OPTIONS.map((one) => KnownAnswer.parse({ ...common, ...one })),
    };
  }
  // Matches the tag, length and version of a session key packet (RFC 9580, 5.1 and 5.3).
  const packet = /^(?:(?<symmetric>(?:8c|c3)..0[456])|(?:84..|85....|c1(?:..){1,2})0[36])/u.exec(
    bytes.toString('hex', 0, 4),
  );
  if (packet === null) return null;
  return {
    program: 'gpg',
    needs: packet.groups?.['symmetric'] === undefined ? 'key' : 'passphrase',
    answers: [KnownAnswer.parse({ kind: 'openpgp' })],
  };
}
