/**
 * The `answer:` field of a `known-answer` check. It describes how the canary is encrypted, so that a candidate key can
 * be tested on it.
 */
import { z } from 'zod';

export const KeyDerivation = z.strictObject({
  encoding: z.enum(['utf8', 'hex', 'base64', 'base64url', 'raw']).default('utf8'),
  kdf: z.enum(['none', 'sha256', 'hkdf', 'pbkdf2', 'scrypt']).default('none'),
  salt: z.string().optional(),
  info: z.string().optional(),
  digest: z.enum(['sha1', 'sha256', 'sha384', 'sha512', 'md5']).optional(),
  iterations: z.int().min(1).max(10_000_000).optional(),
  length: z.int().min(16).max(64).optional(),
  n: z.int().optional(),
  r: z.int().optional(),
  p: z.int().optional(),
});

const sample = {
  /** File that contains the sample. In a `backup` check, `key.query` supplies the sample instead. */
  file: z.string().optional(),
  encoding: z.enum(['raw', 'hex', 'base64', 'base64url', 'utf8']).optional(),
  /** Digest of the expected plaintext, if known. */
  plain_sha256: z.string().optional(),
};

export const KnownAnswer = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('aead'),
    ...sample,
    alg: z.enum(['aes-128-gcm', 'aes-192-gcm', 'aes-256-gcm', 'chacha20-poly1305']),
    key: KeyDerivation.prefault({}),
    prefix: z.string().optional(),
    /** Byte layout, for example `nonce:12,ct,tag:16`. */
    layout: z.string().default('nonce:12,ct,tag:16'),
    aad: z.string().optional(),
  }),
  z.strictObject({ kind: z.literal('fernet'), ...sample, ttl: z.string().optional() }),
  z.strictObject({
    kind: z.literal('openssl-enc'),
    ...sample,
    cipher: z.string().default('aes-256-cbc'),
    kdf: z.enum(['pbkdf2', 'bytes-to-key']).default('pbkdf2'),
    digest: z.string().default('sha256'),
    iterations: z.int().min(1).max(10_000_000).optional(),
    /** Magic bytes of the plaintext, as a name or in hex. A padding check alone accepts 1 in 200 wrong passphrases. */
    magic: z
      .enum(['gzip', 'zstd', 'PGDMP', 'ustar', 'sqlite', 'bzip2', 'xz'])
      .or(z.string().regex(/^hex:(?:[0-9a-f]{2})+$/u))
      .optional(),
  }),
  z.strictObject({
    kind: z.literal('age'),
    ...sample,
    identity: z.enum(['identity', 'passphrase']).default('identity'),
  }),
  z.strictObject({
    kind: z.literal('command'),
    run: z.array(z.string()).min(1),
    stdin: z.literal('secret').optional(),
    ok_exit_codes: z.array(z.int()).default([0]),
  }),
  /**
   * The default layout is `iv:16,ct,mac:32`, and the MAC covers everything before it. A key of 48 bytes or more is
   * split in two, with the MAC key first.
   */
  z.strictObject({
    kind: z.literal('cbc-hmac'),
    ...sample,
    key: KeyDerivation.prefault({}),
    layout: z.string().optional(),
    digest: z.string().optional(),
  }),
  z.strictObject({
    kind: z.literal('aes-cbc'),
    ...sample,
    key: KeyDerivation.prefault({}),
    layout: z.string().optional(),
    magic: z.string().optional(),
  }),
  z.strictObject({ kind: z.literal('openpgp'), ...sample }),
  z.strictObject({ kind: z.literal('public-key-match'), ...sample, public: z.string().optional() }),
]);
export type KnownAnswer = z.infer<typeof KnownAnswer>;

/**
 * Strength of a key verification.
 * - `authenticated`: only the correct key produces this result.
 * - `structural`: a wrong key would have to match at least 24 bits by chance.
 * - `none`: the result verifies nothing.
 */
export const KeyTestStrength = z.enum(['authenticated', 'structural', 'none']);
export type KeyTestStrength = z.infer<typeof KeyTestStrength>;

/** Result of testing one key on the samples. `opens` requires at least one sample, and all samples must decrypt. */
export const KeyTestResult = z.object({
  verdict: z.enum(['opens', 'refused', 'cannot-tell']),
  strength: KeyTestStrength,
  detail: z.string(),
  samples: z.int(),
  opened: z.int(),
  sample_sha256: z.string().nullable(), // digest of the first sample, as stored
});
export type KeyTestResult = z.infer<typeof KeyTestResult>;
