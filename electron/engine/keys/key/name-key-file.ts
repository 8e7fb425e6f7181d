/**
 * Identifies a file that was passed as a key but is something else, so that a wrong file is never reported as a corrupt
 * key.
 */
import { X509Certificate } from 'node:crypto';
import type { KeyFormat } from '../../../contract/recovery-keys.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { detectKeyFormat } from './recognise-format.ts';
import { isPaperkey } from './paperkey.ts';

const PRIVATE = /PRIVATE KEY|SECRET-KEY|PuTTY-User-Key-File/u;

/** File types that contain only public material. */
const PUBLIC: readonly (readonly [begin: RegExp, what: string])[] = [
  [/^-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----/mu, 'a certificate'],
  [/^-----BEGIN (?:NEW )?CERTIFICATE REQUEST-----/mu, 'a certificate signing request'],
  [/^-----BEGIN PGP PUBLIC KEY BLOCK-----/mu, 'an OpenPGP public key'],
  [/^-----BEGIN (?:RSA )?PUBLIC KEY-----|^---- BEGIN SSH2 PUBLIC KEY ----/mu, 'a public key'],
  [/^(?:ssh-(?:rsa|dss|ed25519)|ecdsa-sha2-\S+|sk-\S+@openssh\.com) AAAA/mu, 'an SSH public key'],
  [/^age1[a-z0-9]{20,}\s*$/u, 'an age recipient (public key)'],
];

const FORMATS: Readonly<Partial<Record<KeyFormat, string>>> = {
  age: 'an age identity',
  openpgp: 'an OpenPGP key',
  borg: 'a Borg repository key',
  pkcs12: 'a PKCS#12 file',
  pkcs8: 'a PEM or DER private key',
  jwk: 'a JWK',
};

/** Describes the file if it contains only public material, otherwise returns null. */
export function describePublicFile(bytes: Buffer): string | null {
  const text = bytes.toString('latin1');
  if (PRIVATE.test(text)) return null;
  const what = PUBLIC.find(([begin]) => begin.test(text))?.[1] ?? (isDerCertificate(bytes) ? 'a certificate' : null);
  return what === null ? null : `expected a private key but found ${what}: use the private key file`;
}

/**
 * If the bytes are a key in a different format, returns a message that names the format and the fix. Otherwise returns
 * null.
 */
export function describeOtherKeyFormat(format: KeyFormat, bytes: Buffer): string | null {
  if (bytes.toString('latin1', 0, 64).trimStart().startsWith('PuTTY-User-Key-File-'))
    return 'PuTTY keys (.ppk) are not supported: convert the key with "puttygen KEY.ppk -O private-openssh -o KEY.pem" and use that file with the pkcs8 format';
  const shape = detectKeyFormat(bytes);
  const named = shape === 'openpgp' && isPaperkey(bytes) ? 'a paperkey printout' : FORMATS[shape];
  return shape === format || named === undefined
    ? null
    : `this is ${named}: use the ${shape} format instead of ${format}`;
}

function isDerCertificate(bytes: Buffer): boolean {
  if (bytes[0] !== 0x30) return false;
  // node:crypto throws if the input is not a certificate.
  return attempt(() => new X509Certificate(bytes).subject !== null) ?? false;
}
