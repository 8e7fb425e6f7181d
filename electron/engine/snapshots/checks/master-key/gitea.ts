/**
 * Gitea encrypts the base64 form of a value with AES-CFB, and puts the IV first. The cipher is not authenticated, but
 * a wrong key gives valid base64 with a chance of 1 in 4 for each character. Forgejo did the same until it changed
 * these columns to a binary format, which is not supported.
 */
import crypto from 'node:crypto';
import { cfb } from '@noble/ciphers/aes.js';
import { argon2id } from '@noble/hashes/argon2.js';
import { attempt } from '../../../base/platform/attempt.ts';
import type { MasterKeyValue, Scheme } from './scheme.ts';

const IV_BYTES = 16;
const SHORTEST_TEXT = 12;

/** A value with this prefix is in hex in every column, and its key is stretched with Argon2id. */
const V2 = 'v2:';
const SALT = 'gitea-secret';
const COST = { passes: 3, memory: 64 * 1024, parallelism: 4, tagLength: 32 };
const SHAPES = {
  hex: /^(?:v2:)?(?:[\da-f]{2})+$/u,
  base64: /^(?:[A-Za-z\d+/]+={0,2}|v2:(?:[\da-f]{2})+)$/u,
};

/** The derived keys are dropped together with the secrets that they come from. */
const STRETCHED = new WeakMap<MasterKeyValue['secrets'], Map<string, Uint8Array>>();

/** Electron and Node before 24.7 have no Argon2, and the library takes seconds for each key. */
function stretch({ value, secrets }: MasterKeyValue): Uint8Array {
  const known = STRETCHED.get(secrets) ?? new Map<string, Uint8Array>();
  const key =
    known.get(value) ??
    attempt(() => crypto.argon2Sync('argon2id', { ...COST, message: value, nonce: SALT })) ??
    argon2id(value, SALT, { t: COST.passes, m: COST.memory, p: COST.parallelism, dkLen: COST.tagLength });
  STRETCHED.set(secrets, known.set(value, key));
  return key;
}

function decrypts(key: Uint8Array, bytes: Buffer): boolean | null {
  if (bytes.length < IV_BYTES + SHORTEST_TEXT || bytes.length % 4 !== 0) return null;
  const cipher = cfb(key, Uint8Array.from(bytes.subarray(0, IV_BYTES)));
  const plain = Buffer.from(cipher.decrypt(Uint8Array.from(bytes.subarray(IV_BYTES))));
  return /^[A-Za-z\d+/]+={0,2}$/u.test(plain.toString('latin1'));
}

function giteaScheme(digest: 'md5' | 'sha256', encoding: 'base64' | 'hex'): Scheme {
  return {
    name: 'Gitea',
    needsColumn: true,
    shape: SHAPES[encoding],
    isCertain: () => true,
    prepare: (key) => (value) => {
      if (!value.startsWith(V2))
        return decrypts(crypto.hash(digest, key.value, 'buffer'), Buffer.from(value, encoding));
      // Stretching every secret of a system would take minutes.
      return /secret.?key/iu.test(key.name) ? decrypts(stretch(key), Buffer.from(value.slice(V2.length), 'hex')) : null;
    },
  };
}

export const GITEA_MD5 = giteaScheme('md5', 'base64');
export const GITEA_SHA256 = giteaScheme('sha256', 'hex');
