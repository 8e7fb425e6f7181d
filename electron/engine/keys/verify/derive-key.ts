/** Derives the cipher key from the user's secret. */
import { createHash, hkdfSync, pbkdf2Sync, scryptSync } from 'node:crypto';
import type { z } from 'zod';
import type { KeyDerivation } from '../../../contract/known-answer.ts';
import { decodeStrictly } from './decode.ts';

type Derivation = z.output<typeof KeyDerivation>;

/**
 * @param length cipher key length in bytes
 * @param salt the sample's salt, if its layout has one; overrides the salt in `derivation`
 * @returns the key, or an error message that contains no part of the secret
 */
export function deriveKey(secret: Buffer, derivation: Derivation, length: number, salt?: Buffer): Buffer | string {
  const material = decodeStrictly(secret, derivation.encoding);
  if (material === null) return `the secret is not valid ${derivation.encoding}`;
  if (material.length === 0) return 'the secret is empty';
  const ownSalt = salt ?? Buffer.from(derivation.salt ?? '', 'utf8');
  const digest = derivation.digest ?? 'sha256';
  const bytes = derivation.length ?? length;
  const key = stretch(material, derivation, bytes, ownSalt, digest);
  if (key.length === length) return key;
  key.fill(0);
  return `the key is ${key.length} bytes long, but the cipher requires ${length}`;
}

function stretch(material: Buffer, derivation: Derivation, bytes: number, salt: Buffer, digest: string): Buffer {
  switch (derivation.kdf) {
    case 'none':
      return Buffer.from(material);
    case 'sha256':
      return createHash('sha256').update(material).digest().subarray(0, bytes);
    case 'hkdf':
      return Buffer.from(hkdfSync(digest, material, salt, Buffer.from(derivation.info ?? '', 'utf8'), bytes));
    case 'pbkdf2':
      return pbkdf2Sync(material, salt, derivation.iterations ?? 600_000, bytes, digest);
    case 'scrypt': {
      const cost = { N: derivation.n ?? 2 ** 17, r: derivation.r ?? 8, p: derivation.p ?? 1 };
      return scryptSync(material, salt, bytes, { ...cost, maxmem: 256 * cost.N * cost.r });
    }
  }
}
