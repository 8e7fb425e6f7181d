/**
 * Parses private keys in PKCS#8, PKCS#1 or SEC1 (PEM or DER, optionally encrypted) and JWK. The commitment covers the
 * public key (SPKI). A test operation confirms that the private key is present and matches it.
 */
import {
  type KeyObject,
  createHash,
  createPrivateKey,
  createPublicKey,
  decapsulate,
  diffieHellman,
  encapsulate,
  generateKeyPairSync,
  privateDecrypt,
  publicEncrypt,
  randomBytes,
  sign,
  verify,
} from 'node:crypto';
import { z } from 'zod';
import { removeFinalNewline } from '../../base/files/final-newline.ts';
import { attempt, parseJson } from '../../base/platform/attempt.ts';
import { fromBase64 } from '../share/share-text.ts';
import type { KeyInput, OpenedKey } from './key.ts';
import { isOpensshKey, readOpensshKey } from './openssh-key.ts';

const Oct = z.object({ kty: z.literal('oct'), k: z.string().regex(/^[A-Za-z0-9_-]+$/u) });
const Asymmetric = z.union([
  z.looseObject({ kty: z.enum(['RSA', 'EC', 'OKP']), d: z.string() }),
  z.looseObject({ kty: z.literal('AKP'), priv: z.string() }),
]);
const Secret = z.union([Oct, Asymmetric]);
const PublicHalf = z.looseObject({ kty: z.enum(['RSA', 'EC', 'OKP', 'AKP']) });
const KeySet = z.looseObject({ keys: z.array(z.unknown()) });

export function openPkcs8({ bytes, passphrase }: KeyInput): OpenedKey | string {
  const text = bytes.toString('latin1', 0, 4096);
  const locked = text.includes('BEGIN ENCRYPTED PRIVATE KEY') || text.includes('Proc-Type: 4,ENCRYPTED');
  if (locked && passphrase === null) return 'the key is encrypted and requires a passphrase';
  const unlock = passphrase === null ? {} : { passphrase: Buffer.from(removeFinalNewline(passphrase)) };
  if (isOpensshKey(text)) {
    const key = readOpensshKey(bytes.toString('latin1'));
    return typeof key === 'string' ? key : openKeyObject(key);
  }
  if (text.includes('-----BEGIN')) {
    const key = attempt(() => createPrivateKey({ key: bytes, format: 'pem', ...unlock }));
    if (key === null)
      return locked
        ? 'the passphrase is incorrect, or the key is corrupt'
        : 'the file is not a PEM private key, or it is corrupt';
    return openKeyObject(key);
  }
  for (const type of ['pkcs8', 'pkcs1', 'sec1'] as const) {
    const key = attempt(() => createPrivateKey({ key: bytes, format: 'der', type, ...unlock }));
    if (key !== null) return openKeyObject(key);
  }
  return passphrase === null
    ? 'the file is not a PEM or DER private key, or it is encrypted'
    : 'the file is not a PEM or DER private key, or the passphrase is incorrect';
}

export function openJwk({ bytes }: KeyInput): OpenedKey | string {
  const whole = parseJson(bytes.toString('utf8'));
  const set = KeySet.safeParse(whole).data?.keys.filter((one) => Secret.safeParse(one).success);
  if (set !== undefined && set.length !== 1)
    return set.length === 0
      ? 'the JWK set contains only public keys'
      : `the JWK set contains ${set.length} secret keys: save each in a separate file`;
  const json = set?.[0] ?? whole;
  const oct = Oct.safeParse(json).data;
  if (oct !== undefined) {
    const material = fromBase64(Buffer.from(oct.k.replace(/-/gu, '+').replace(/_/gu, '/')));
    return material === null
      ? 'the JWK "k" parameter is not valid base64url'
      : {
          material,
          secret: Buffer.from(material),
          facts: { bytes: material.length, algorithm: 'symmetric', fingerprint: null },
          authentic: false,
        };
  }
  const jwk = Asymmetric.safeParse(json).data;
  if (jwk === undefined)
    return PublicHalf.safeParse(json).success
      ? 'expected a private JWK but found a public one (no "d" parameter)'
      : 'the file is not a private JWK';
  const key = attempt(() => createPrivateKey({ key: jwk, format: 'jwk' }));
  return key === null ? 'the JWK is corrupt: its parameters are invalid' : openKeyObject(key);
}

/**
 * Returns the key with its secret as unencrypted PKCS#8 PEM, or an error message if the private key cannot be
 * validated.
 */
export function openKeyObject(key: KeyObject): OpenedKey | string {
  const open = createPublicKey(key);
  const fitting = isMatchingKeyPair(key, open);
  if (fitting === null) return `the key was not checked because key type ${algorithmOf(key)} is not supported`;
  if (!fitting) return 'the private key is corrupt: it does not match its public key';
  const spki = open.export({ type: 'spki', format: 'der' });
  const secret = Buffer.from(key.export({ type: 'pkcs8', format: 'pem' }));
  return {
    material: spki,
    secret,
    facts: {
      bytes: secret.length,
      algorithm: algorithmOf(key),
      fingerprint: `sha256:${createHash('sha256').update(spki).digest('hex')}`,
    },
    authentic: true,
  };
}

function algorithmOf(key: KeyObject): string {
  const type = key.asymmetricKeyType ?? 'unknown';
  const { modulusLength, namedCurve } = key.asymmetricKeyDetails ?? {};
  if (type === 'ec') return `EC ${namedCurve ?? ''}`.trim();
  return modulusLength === undefined ? type : `${type.toUpperCase()} ${modulusLength}`;
}

/**
 * A private key file can embed the wrong public key, which only a test operation reveals. Returns null if the key type
 * is not supported.
 */
function isMatchingKeyPair(key: KeyObject, open: KeyObject): boolean | null {
  const nonce = randomBytes(32);
  switch (key.asymmetricKeyType) {
    case 'x25519':
    case 'x448': {
      const type = key.asymmetricKeyType;
      const other = type === 'x25519' ? generateKeyPairSync('x25519') : generateKeyPairSync('x448');
      return (
        attempt(() =>
          diffieHellman({ privateKey: key, publicKey: other.publicKey }).equals(
            diffieHellman({ privateKey: other.privateKey, publicKey: open }),
          ),
        ) ?? false
      );
    }
    case 'rsa':
      return attempt(() => privateDecrypt(key, publicEncrypt(open, nonce)).equals(nonce)) ?? false;
    case 'ml-kem-512':
    case 'ml-kem-768':
    case 'ml-kem-1024':
      return attempt(() => {
        const { sharedKey, ciphertext } = encapsulate(open);
        return decapsulate(key, ciphertext).equals(sharedKey);
      });
    default: {
      // An RSA-PSS key may be restricted to one digest.
      const digest =
        key.asymmetricKeyDetails?.hashAlgorithm ??
        (['ec', 'dsa', 'rsa-pss'].includes(key.asymmetricKeyType ?? '') ? 'sha256' : null);
      return attempt(() => verify(digest, nonce, open, sign(digest, nonce, key)));
    }
  }
}
