/**
 * Schemas for recovery keys: sharing schemes, key formats, fingerprints and verification results. None of them can
 * contain a key or a share. The byte encoding of the fingerprints is specified in docs/dev/spec/keys.md.
 */
import { z } from 'zod';
import { KeyTestResult } from './known-answer.ts';

/** The secret sharing scheme that was used to split a key. */
export const ShareScheme = z.enum(['vault', 'ssss', 'slip39', 'horcrux', 'gfsplit']);
export type ShareScheme = z.infer<typeof ShareScheme>;

/**
 * Formats of a key that is not split. `age` is an identity file, which may be passphrase-encrypted. `pkcs8` is any
 * private key in PEM or DER.
 */
export const KeyFormat = z.enum([
  'age',
  'openpgp',
  'borg',
  'pkcs12',
  'pkcs8',
  'jwk',
  'raw',
  'hex',
  'base64',
  'passphrase',
  'kms-wrapped',
]);
export type KeyFormat = z.infer<typeof KeyFormat>;

export const ShareFormat = z.enum([...ShareScheme.options, ...KeyFormat.options]);
export type ShareFormat = z.infer<typeof ShareFormat>;

const Hex32 = z.string().regex(/^[0-9a-f]{64}$/u, 'expected 64 hex digits');

/** `sha256` is only safe for keys and shares with at least 128 bits of entropy. */
export const CommitmentMethod = z.enum(['sha256', 'scrypt']);
export type CommitmentMethod = z.infer<typeof CommitmentMethod>;

/** Fingerprint that verifies a share against the enrolled one (L1) without revealing anything else. */
export const ShareCommitment = z.object({
  v: z.literal(1),
  scheme: ShareScheme,
  /** Share number, as encoded in the share. For `slip39` it is 16 × group + member, both 0-based. */
  x: z.int().min(0).max(65_535),
  method: CommitmentMethod,
  salt: Hex32,
  digest: Hex32,
  /** Generation of the share, assigned by the register and not part of the digest. Older generations are superseded. */
  generation: z.int().min(1).optional(),
});
export type ShareCommitment = z.infer<typeof ShareCommitment>;

/**
 * Fingerprint that verifies a key against the enrolled one (L3). Uses scrypt (N = 2^17, r = 8, p = 1), then
 * HKDF-SHA-256.
 */
export const KeyCommitment = z.object({ v: z.literal(1), salt: Hex32, digest: Hex32 });
export type KeyCommitment = z.infer<typeof KeyCommitment>;

export const ShareFaultCode = z.enum([
  'too-large', // larger than any valid share of the scheme
  'empty',
  'encoding', // not text, has control characters, or has several shares in one file
  'sealed', // still encrypted for its custodian
  'alphabet', // contains a character or word that is invalid for the scheme
  'too-short',
  'index', // x = 0, or outside the scheme's range
  'duplicate', // a share with the same number was already given
  'length', // the length differs from the other shares
  'checksum',
  'structure', // invalid header, padding or layout
  'mixed-set', // the share belongs to a different split
]);
export type ShareFaultCode = z.infer<typeof ShareFaultCode>;

/** Why a share is invalid. `detail` never contains any part of the share. */
export const ShareFault = z.object({ code: ShareFaultCode, detail: z.string() });
export type ShareFault = z.infer<typeof ShareFault>;

export const ShareVerdict = z.object({
  /** Index in the input list. */
  index: z.int(),
  x: z.int().nullable(), // null if unreadable, or a share sheet that matches no fingerprint
  /** Display name, such as "share 3" or "group 2, share 1". Null if the share is unreadable. */
  slot: z.string().nullable(),
  fault: ShareFault.nullable(),
  /**
   * The L1 result. `not-enrolled`: there is no fingerprint for this share number, so only the reconstructed key can
   * verify the share. `unchecked`: no fingerprints were given, or the share is invalid.
   */
  commitment: z.enum(['match', 'mismatch', 'not-enrolled', 'unchecked']),
  /** Index of the matching fingerprint, which identifies the generation. Null if none matched. */
  matched: z.int().nullable(),
});
export type ShareVerdict = z.infer<typeof ShareVerdict>;

/** The L2 result: whether the shares are consistent with each other. No reference value is used. */
export const ShareAgreement = z.object({
  state: z.enum(['agree', 'disagree', 'cannot-tell']),
  /** Indexes of the inconsistent shares. Empty if they cannot be identified. */
  bad: z.array(z.int()),
  /** True if at most half of the spare shares, ⌊(n − t) / 2⌋, are bad. False if more had to be assumed bad. */
  certain: z.boolean(),
  detail: z.string(),
});
export type ShareAgreement = z.infer<typeof ShareAgreement>;

/**
 * The L3 result.
 * - `match`, `mismatch`: the key was compared with its fingerprint.
 * - `self-proven`: no fingerprint was given, but the key decrypted an authenticated sample, or it is an unsplit key in
 * a self-authenticating format.
 * - `unproven`: the key was reconstructed but not verified. No sharing scheme authenticates its secret (the slip39
 * digest does not cover the passphrase).
 * - `none`: no key was reconstructed.
 */
const KeyState = z.enum(['match', 'mismatch', 'self-proven', 'unproven', 'none']);

/** Public properties of a key. A field is null if it does not apply. */
export const KeyFacts = z.object({
  bytes: z.int(), // length of the secret
  algorithm: z.string().nullable(), // "RSA 3072", "X25519", "Ed25519", "OpenPGP"
  /** `sha256:HEX` of the public key (SPKI), an age recipient or an OpenPGP fingerprint. Never a digest of a secret. */
  fingerprint: z.string().nullable(),
});
export type KeyFacts = z.infer<typeof KeyFacts>;

export const KeyVerdict = z.object({ state: KeyState, detail: z.string(), facts: KeyFacts.nullable() });
export type KeyVerdict = z.infer<typeof KeyVerdict>;

/** The L4 result for one sample or a set of samples. The caller assigns `id`. */
export const NamedRestoreTest = z.object({ id: z.string(), proof: KeyTestResult });
export type NamedRestoreTest = z.infer<typeof NamedRestoreTest>;

export const KeyTestLevel = z.enum(['L0', 'L1', 'L2', 'L3', 'L4', 'L5']);
export type KeyTestLevel = z.infer<typeof KeyTestLevel>;

/** Result of verifying a set of shares or an unsplit key. */
export const KeyTestVerdict = z.object({
  /**
   * True if all requested checks passed: no invalid share, no mismatch, no sign of a wrong key, and every sample
   * decrypted.
   */
  ok: z.boolean(),
  /** Highest level that was verified, or null if none. */
  level: KeyTestLevel.nullable(),
  /** One-sentence summary for display. */
  detail: z.string(),
  shares: z.array(ShareVerdict),
  threshold: z.int().nullable(), // null for an unsplit key
  agreement: ShareAgreement.nullable(),
  /** Indexes of the shares that were used to reconstruct the key. */
  used: z.array(z.int()),
  key: KeyVerdict,
  proofs: z.array(NamedRestoreTest),
});
export type KeyTestVerdict = z.infer<typeof KeyTestVerdict>;

/** Lengths of the token and of the digits after the share number in an ssss share. */
export const ShareTextLengths = z.object({ token: z.int(), digits: z.int() });
export type ShareTextLengths = z.infer<typeof ShareTextLengths>;

/** Result of enrolling an existing set of shares. All fields are public. */
export const EnrolledShares = z.object({
  scheme: ShareScheme,
  threshold: z.int(),
  shares: z.array(z.object({ index: z.int(), x: z.int(), slot: z.string(), commitment: ShareCommitment })),
  key: KeyCommitment,
  facts: KeyFacts,
  share_text: ShareTextLengths.optional(),
});
export type EnrolledShares = z.infer<typeof EnrolledShares>;

export const EnrolledKey = z.object({
  format: KeyFormat,
  key: KeyCommitment,
  facts: KeyFacts,
  note: z.string().optional(),
  /** The OpenPGP public key in base64. */
  public_key: z.string().optional(),
});
export type EnrolledKey = z.infer<typeof EnrolledKey>;

/** A key wrapped by a cloud KMS. It cannot be verified offline, and its entry states that. */
export const KmsKeyRecord = z.object({
  arn: z
    .string()
    .regex(
      /^arn:[a-z0-9-]+:kms:[a-z0-9-]+:\d{12}:(?:key|alias)\/[A-Za-z0-9/_-]{1,256}$/u,
      'expected an ARN in the form arn:aws:kms:REGION:ACCOUNT:key/ID',
    ),
  key_version: z.string().min(1).max(128),
  blob_sha256: z.string().regex(/^sha256:[0-9a-f]{64}$/u),
  blob_bytes: z.int(),
  last_unwrapped_at: z.string().nullable(), // date of the last online unwrap, or null if never
  offline: z.literal('not-verifiable'),
  detail: z.string(),
});
export type KmsKeyRecord = z.infer<typeof KmsKeyRecord>;

export const SHARE_FORMAT_LABELS: Readonly<Record<ShareFormat, string>> = {
  vault: 'Vault or OpenBao shares',
  ssss: 'ssss shares (ssss-split)',
  slip39: 'SLIP-39 words',
  horcrux: 'Horcrux files',
  gfsplit: 'gfsplit shares',
  age: 'age identity',
  openpgp: 'OpenPGP key or paperkey printout',
  borg: 'Borg key (paper or exported)',
  pkcs12: 'PKCS#12 file',
  pkcs8: 'private key (PEM or DER)',
  jwk: 'JSON Web Key',
  raw: 'raw bytes',
  hex: 'hex text',
  base64: 'base64 text',
  passphrase: 'passphrase',
  'kms-wrapped': 'KMS-wrapped key',
};

/** Each value is a clause that can follow "verified that". */
export const KEY_TEST_LEVEL_MEANINGS: Readonly<Record<KeyTestLevel, string>> = {
  L0: 'the sealed bags are present',
  L1: 'the shares are unchanged',
  L2: 'the shares are consistent',
  L3: 'the enrolled key can be recovered',
  L4: 'the key decrypts the backups',
  L5: 'a recovery succeeds with the key',
};

/** Returns true if the key is not split. Anyone who has it has the key, and checking it verifies L3 directly. */
export const isWholeKeyFormat = (scheme: ShareFormat): boolean => !ShareScheme.safeParse(scheme).success;

/** Formats that can be protected with a passphrase. For SLIP-39, the passphrase applies to the shares. */
export const FORMATS_WITH_PASSPHRASE: ReadonlySet<ShareFormat> = new Set([
  'slip39',
  'age',
  'pkcs12',
  'pkcs8',
  'openpgp',
  'borg',
]);

/** Formats that cannot be typed in and must be read from a file. */
export const FILE_ONLY_FORMATS: ReadonlySet<ShareFormat> = new Set(['horcrux', 'raw', 'pkcs12', 'kms-wrapped']);
/** Formats that are printed with numbered lines. */
export const FORMATS_IN_LINES: ReadonlySet<ShareFormat> = new Set(['openpgp', 'borg']);
/** These formats have no checksum to catch a typo, so the key is entered twice at enrollment. */
export const FORMATS_TYPED_TWICE: ReadonlySet<ShareFormat> = new Set(['passphrase', 'hex', 'base64']);

/**
 * Returns true if a typo in a share would go undetected, which is the case without at least one spare share. SLIP-39
 * words have checksums, and with a threshold of 1 each share is the whole key.
 */
export function cannotCheckEachOther(scheme: ShareFormat, threshold: number, shares: number): boolean {
  return !isWholeKeyFormat(scheme) && scheme !== 'slip39' && threshold > 1 && shares === threshold;
}
