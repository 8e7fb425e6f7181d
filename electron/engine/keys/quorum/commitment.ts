/**
 * Computes the commitments (fingerprints) of shares and keys. See docs/dev/spec/keys.md for the format. Runs only in the
 * quorum child.
 */
import { createHash, hkdfSync, randomBytes, scryptSync, timingSafeEqual } from 'node:crypto';
import type { CommitmentMethod, KeyCommitment, ShareCommitment, ShareScheme } from '../../../contract/recovery-keys.ts';
import type { Share } from '../share/share.ts';

const SHARE_LABEL = 'blackstart/share/v1';
const KEY_LABEL = 'blackstart/key/v1';
const SCRYPT = { N: 2 ** 17, r: 8, p: 1, maxmem: 256 * 2 ** 17 * 8 };
const BYTES = 32;
/** Minimum length of a secret that can hold 128 random bits. */
export const MIN_GENERATED_KEY_BYTES = 16;

export function commitShare(share: Share, scheme: ShareScheme, method: CommitmentMethod): ShareCommitment {
  const salt = randomBytes(BYTES);
  return {
    v: 1,
    scheme,
    x: share.x,
    method,
    salt: salt.toString('hex'),
    digest: shareDigest(share, scheme, method, salt).toString('hex'),
  };
}

export function shareMatches(share: Share, commitment: ShareCommitment): boolean {
  const salt = Buffer.from(commitment.salt, 'hex');
  return timingSafeEqual(
    shareDigest(share, commitment.scheme, commitment.method, salt),
    Buffer.from(commitment.digest, 'hex'),
  );
}

function shareDigest(share: Share, scheme: ShareScheme, method: CommitmentMethod, salt: Buffer): Buffer {
  const message = prefixed(
    Buffer.from(SHARE_LABEL),
    salt,
    Buffer.from(scheme),
    Buffer.from(String(share.x)),
    share.canonical,
  );
  const digest =
    method === 'sha256' ? createHash('sha256').update(message).digest() : scryptSync(message, salt, BYTES, SCRYPT);
  message.fill(0);
  return digest;
}

/** Prefixes each field with its length as a big-endian uint32, which makes the encoding unambiguous. */
function prefixed(...fields: readonly Buffer[]): Buffer {
  return Buffer.concat(
    fields.flatMap((field) => {
      const length = Buffer.alloc(4);
      length.writeUInt32BE(field.length);
      return [length, field];
    }),
  );
}

/** @param material the secret, or the canonical form defined by its key format (`OpenedKey.material`) */
export function commitKey(material: Buffer): KeyCommitment {
  const salt = randomBytes(BYTES);
  return { v: 1, salt: salt.toString('hex'), digest: keyDigest(material, salt).toString('hex') };
}

export function keyMatches(material: Buffer, commitment: KeyCommitment): boolean {
  return timingSafeEqual(
    keyDigest(material, Buffer.from(commitment.salt, 'hex')),
    Buffer.from(commitment.digest, 'hex'),
  );
}

/** scrypt slows down brute-force attacks, and HKDF provides domain separation. */
function keyDigest(material: Buffer, salt: Buffer): Buffer {
  return Buffer.from(hkdfSync('sha256', scryptSync(material, salt, BYTES, SCRYPT), salt, KEY_LABEL, BYTES));
}

/**
 * SHA-256 is only safe for shares of a generated key. For a passphrase, t − 1 shares plus a fast hash of one more would
 * be a guessing oracle. A key counts as generated if it is binary or has 128 bits in hex.
 */
export function commitmentMethodFor(secret: Buffer): CommitmentMethod {
  const isText = secret.every(
    (byte) => (byte >= 0x20 && byte < 0x7f) || byte === 0x0a || byte === 0x0d || byte === 0x09,
  );
  if (!isText) return secret.length >= MIN_GENERATED_KEY_BYTES ? 'sha256' : 'scrypt';
  return /^(?:[0-9a-f]{32,}|[0-9A-F]{32,})\s*$/u.test(secret.toString('latin1')) && new Set(secret).size >= 8
    ? 'sha256'
    : 'scrypt';
}
