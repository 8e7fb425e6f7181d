/** Whether a private key belongs to a certificate or public key: both give the same public key. */
import { type JsonWebKey, type KeyObject, createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';
import { z } from 'zod';
import { attempt } from '../../base/platform/attempt.ts';
import { isOpensshKey, readOpensshKey, readOpensshPublicKey } from '../key/openssh-key.ts';
import { type SampleVerdict, sampleOpened, sampleRefused, sampleUndecided } from './judge-plain.ts';
import type { EncryptedSample } from './sample.ts';

const Jwk = z.looseObject({ kty: z.string() });

/** @param sample a certificate or a public key (PEM, DER, or one line of OpenSSH), or a JWK */
export function provePublicKey(secret: Buffer, sample: EncryptedSample): SampleVerdict {
  const openssh = isOpensshKey(secret.toString('latin1')) ? readOpensshKey(secret.toString('latin1')) : null;
  if (typeof openssh === 'string') return sampleUndecided(openssh);
  const ours = attempt(() => createPublicKey(openssh ?? createPrivateKey(jwkOrPem(secret))));
  if (ours === null) return sampleRefused('the secret is not a private key in PEM, or it is locked with a passphrase');
  const text = sample.head.toString('latin1');
  const isCertificate = text.includes('BEGIN CERTIFICATE') || sample.head[0] === 0x30; // DER
  const theirs =
    readOpensshPublicKey(text) ??
    (isCertificate ? attempt(() => new X509Certificate(sample.head).publicKey) : null) ??
    attempt(() => createPublicKey(jwkOrPem(sample.head))) ??
    attempt(() => createPublicKey({ key: sample.head, format: 'der', type: 'spki' }));
  if (theirs === null) return sampleRefused('the sample is not a certificate and not a public key');
  return spki(ours).equals(spki(theirs))
    ? sampleOpened('authenticated', 'the private key belongs to the public key')
    : sampleRefused('the private key does not belong to the public key');
}

function jwkOrPem(bytes: Buffer): { key: JsonWebKey; format: 'jwk' } | Buffer {
  if (bytes.subarray(0, 1).toString() !== '{') return bytes;
  return { key: Jwk.parse(JSON.parse(bytes.toString('utf8'))), format: 'jwk' };
}

function spki(key: KeyObject): Buffer {
  return key.export({ type: 'spki', format: 'der' });
}
