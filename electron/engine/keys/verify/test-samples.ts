/** Tests a key against samples, dispatching on the canary kind. Runs only in the key child. */
import { type KeyObject, type webcrypto, createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';
import { z } from 'zod';
import type { KeyTestResult, KnownAnswer } from '../../../contract/known-answer.ts';
import { type SampleVerdict, sampleUndecided, toKeyTestResult, sampleRefused, sampleOpened } from './judge-plain.ts';
import type { KeyTestContext, EncryptedSample } from './sample.ts';
import { testAead } from './test-aead.ts';
import { testAesCbc, testCbcHmac, testOpensslEnc } from './test-cbc.ts';
import { proveCommand } from './test-command.ts';
import { testFernet } from './test-fernet.ts';
import { testOpenpgp } from './test-openpgp.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { isOpensshKey, readOpensshKey, readOpensshPublicKey } from '../key/openssh-key.ts';

/** A private key matches a certificate or public key if both yield the same public key. */
const Jwk = z.looseObject({ kty: z.string() });

/** @param sample a certificate, a public key (PEM, DER or an OpenSSH line) or a JWK */
function testPublicKey(secret: Buffer, sample: EncryptedSample): SampleVerdict {
  const openssh = isOpensshKey(secret.toString('latin1')) ? readOpensshKey(secret.toString('latin1')) : null;
  if (typeof openssh === 'string') return sampleUndecided(openssh);
  const ours = attempt(() => createPublicKey(openssh ?? createPrivateKey(jwkOrPem(secret))));
  if (ours === null) return sampleRefused('the secret is not a PEM private key, or it is passphrase-protected');
  const text = sample.head.toString('latin1');
  const isCertificate = text.includes('BEGIN CERTIFICATE') || sample.head[0] === 0x30; // DER
  const theirs =
    readOpensshPublicKey(text) ??
    (isCertificate ? attempt(() => new X509Certificate(sample.head).publicKey) : null) ??
    attempt(() => createPublicKey(jwkOrPem(sample.head))) ??
    attempt(() => createPublicKey({ key: sample.head, format: 'der', type: 'spki' }));
  if (theirs === null) return sampleRefused('the sample is not a certificate or public key');
  return spki(ours).equals(spki(theirs))
    ? sampleOpened('authenticated', 'the private key matches the public key')
    : sampleRefused('the private key does not match the public key');
}

function jwkOrPem(bytes: Buffer): { key: webcrypto.JsonWebKey; format: 'jwk' } | Buffer {
  if (bytes.subarray(0, 1).toString() !== '{') return bytes;
  return { key: Jwk.parse(JSON.parse(bytes.toString('utf8'))), format: 'jwk' };
}

function spki(key: KeyObject): Buffer {
  return key.export({ type: 'spki', format: 'der' });
}

const BY_PROGRAMS = 'this canary type requires an external program that cannot be run here';

export async function testSamples(
  answer: KnownAnswer,
  secret: Buffer,
  samples: readonly EncryptedSample[],
  now: number,
  context: KeyTestContext | null = null,
): Promise<Omit<KeyTestResult, 'sample_sha256'>> {
  const verdicts: SampleVerdict[] = [];
  for (const sample of samples) verdicts.push(await testOne(answer, secret, sample, now, context));
  return toKeyTestResult(verdicts);
}

/** Rejects empty samples and secrets before they reach a cipher. */
async function testOne(
  answer: KnownAnswer,
  secret: Buffer,
  sample: EncryptedSample,
  now: number,
  context: KeyTestContext | null,
): Promise<SampleVerdict> {
  if (sample.size === 0) return sampleRefused('the sample is empty');
  if (secret.length === 0) return sampleRefused('the secret is empty');
  switch (answer.kind) {
    case 'aead':
      return testAead(answer, secret, sample);
    case 'fernet':
      return testFernet(answer, secret, sample, now);
    case 'openssl-enc':
      return testOpensslEnc(answer, secret, sample);
    case 'aes-cbc':
      return testAesCbc(answer, secret, sample);
    case 'age':
      return (await import('./test-age.ts')).testAge(answer, secret, sample); // Load lazily, because only this kind needs the large age library.
    case 'public-key-match':
      return testPublicKey(secret, sample);
    case 'cbc-hmac':
      return testCbcHmac(answer, secret, sample);
    case 'openpgp':
      return context === null ? sampleUndecided(BY_PROGRAMS) : testOpenpgp(secret, sample, context);
    case 'command':
      return context === null ? sampleUndecided(BY_PROGRAMS) : proveCommand(answer, secret, context);
  }
}
