/**
 * Parses the OpenSSH private key format (PROTOCOL.key in the OpenSSH source), which OpenSSL does not support.
 * Passphrase-protected keys use the OpenSSH-specific bcrypt_pbkdf, so they are only detected and must be unlocked with
 * ssh-keygen.
 */
import { type KeyObject, type webcrypto, createPrivateKey, createPublicKey } from 'node:crypto';
import { attempt } from '../../base/platform/attempt.ts';

const ARMOR = /-----BEGIN OPENSSH PRIVATE KEY-----([A-Za-z0-9+/=\s]+)-----END OPENSSH PRIVATE KEY-----/u;
const MAGIC = 'openssh-key-v1\0';
const CURVES: Readonly<Record<string, readonly [name: string, bytes: number]>> = {
  nistp256: ['P-256', 32],
  nistp384: ['P-384', 48],
  nistp521: ['P-521', 66],
};

export const isOpensshKey = (text: string): boolean => text.includes('-----BEGIN OPENSSH PRIVATE KEY-----');

/** Returns the key, or an error message that contains no key material. */
export function readOpensshKey(text: string): KeyObject | string {
  const body = Buffer.from(ARMOR.exec(text)?.[1] ?? '', 'base64');
  if (body.toString('latin1', 0, MAGIC.length) !== MAGIC) return 'the OpenSSH key is truncated or corrupt';
  try {
    return readKey(fieldsOf(body.subarray(MAGIC.length)));
  } catch (thrown) {
    if (thrown instanceof RangeError) return 'the OpenSSH key is truncated or corrupt';
    throw thrown;
  }
}

/** Returns the first key in a `.pub` or authorized_keys file, or null if there is no key of a supported type. */
export function readOpensshPublicKey(text: string): KeyObject | null {
  const [, line] = /^(?:.* )?(?:ssh-\S+|ecdsa-\S+) (AAAA[A-Za-z0-9+/=]+)/mu.exec(text) ?? [];
  if (line === undefined) return null;
  try {
    const fields = fieldsOf(Buffer.from(line, 'base64'));
    const jwk = publicJwkOf(fields.text(), fields);
    return jwk === null ? null : createPublicKey({ key: jwk, format: 'jwk' });
  } catch {
    return null; // The key is truncated or has invalid parameters.
  }
}

function publicJwkOf(kind: string, key: Fields): webcrypto.JsonWebKey | null {
  if (kind === 'ssh-ed25519') return { kty: 'OKP', crv: 'Ed25519', x: key.bytes().toString('base64url') };
  if (kind === 'ssh-rsa') {
    const e = key.integer();
    return { kty: 'RSA', e, n: key.integer() };
  }
  const curve = CURVES[kind.replace(/^ecdsa-sha2-/u, '')];
  if (curve === undefined) return null;
  key.bytes(); // Skip the repeated curve name.
  return { kty: 'EC', crv: curve[0], ...pointOf(key.bytes(), curve[1]) };
}

/** Splits an uncompressed EC point (04, x, y). */
function pointOf(point: Buffer, size: number): { x: string; y: string } {
  return { x: point.subarray(1, 1 + size).toString('base64url'), y: point.subarray(1 + size).toString('base64url') };
}

interface Fields {
  number(): number;
  bytes(): Buffer;
  text(): string;
  /** Reads an mpint as base64url, without the leading zero byte that keeps it positive. */
  integer(): string;
}

/** The readers throw RangeError when they run past the end of the data. */
function fieldsOf(data: Buffer): Fields {
  let at = 0;
  const number = (): number => {
    at += 4;
    return data.readUInt32BE(at - 4);
  };
  const bytes = (): Buffer => {
    const length = number();
    if (at + length > data.length) throw new RangeError('read past end of data');
    at += length;
    return data.subarray(at - length, at);
  };
  const integer = (): string => {
    const value = bytes();
    return value.subarray(value[0] === 0 ? 1 : 0).toString('base64url');
  };
  return { number, bytes, text: () => bytes().toString('latin1'), integer };
}

function readKey(file: Fields): KeyObject | string {
  const cipher = file.text();
  file.text(); // Skip the KDF name.
  file.bytes();
  if (file.number() !== 1) return 'the file contains multiple OpenSSH keys: save each in a separate file';
  file.bytes(); // Skip the public key, which is repeated in the private section.
  if (cipher !== 'none')
    return 'passphrase-protected OpenSSH keys are not supported: copy the file to an in-memory folder (/dev/shm), remove the passphrase with "ssh-keygen -p -N \'\' -f COPY", use the copy, then delete it';
  const inner = fieldsOf(file.bytes());
  if (inner.number() !== inner.number()) return 'the OpenSSH key is corrupt: its check integers do not match';
  const kind = inner.text();
  const jwk = jwkOf(kind, inner);
  if (jwk === null)
    return `key type ${/^[\w@.-]{1,60}$/u.test(kind) ? kind : 'unknown'} is not supported${kind.startsWith('sk-') ? ': the private key is stored on a hardware security key' : ''}`;
  return (
    attempt(() => createPrivateKey({ key: jwk, format: 'jwk' })) ??
    'the OpenSSH key is corrupt: its parameters are invalid'
  );
}

function jwkOf(kind: string, key: Fields): webcrypto.JsonWebKey | null {
  if (kind === 'ssh-ed25519') {
    const x = key.bytes().toString('base64url');
    return { kty: 'OKP', crv: 'Ed25519', x, d: key.bytes().subarray(0, 32).toString('base64url') };
  }
  if (kind === 'ssh-rsa') {
    const n = key.integer();
    const e = key.integer();
    const d = key.integer();
    const qi = key.integer();
    const p = key.integer();
    const q = key.integer();
    return { kty: 'RSA', n, e, d, p, q, dp: crtExponent(d, p), dq: crtExponent(d, q), qi };
  }
  const curve = CURVES[kind.replace(/^ecdsa-sha2-/u, '')];
  if (curve === undefined) return null;
  const [crv, size] = curve;
  key.bytes(); // Skip the repeated curve name.
  const point = pointOf(key.bytes(), size);
  const d = Buffer.from(key.integer(), 'base64url');
  return {
    kty: 'EC',
    crv,
    ...point,
    d: Buffer.concat([Buffer.alloc(Math.max(0, size - d.length)), d]).toString('base64url'),
  };
}

/** Computes the RSA CRT exponent d mod (prime − 1), which OpenSSH does not store. */
function crtExponent(d: string, prime: string): string {
  const value = numberOf(d) % (numberOf(prime) - 1n);
  const hex = value.toString(16);
  return Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, 'hex').toString('base64url');
}

function numberOf(value: string): bigint {
  return BigInt(`0x${Buffer.from(value, 'base64url').toString('hex') || '0'}`);
}
