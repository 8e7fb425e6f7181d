/** Tries common ciphers on values of an unknown application. Success proves the key, but failure proves nothing. */
import { KnownAnswer } from '../../../../contract/known-answer.ts';
import { testAead } from '../../../keys/verify/test-aead.ts';
import { testOpensslEnc } from '../../../keys/verify/test-cbc.ts';
import { toSample } from '../../../keys/verify/sample.ts';
import { likelyCiphers } from './likely-ciphers.ts';
import type { Scheme } from './scheme.ts';
import { GITEA_MD5, GITEA_SHA256 } from './gitea.ts';

/** Fewer than 28 bytes cannot confirm a key with any of these ciphers. */
const TOO_SHORT_IN_HEX = /^[\da-f]{0,55}$/u;

function opens(written: unknown, key: Buffer, value: Buffer): boolean {
  const answer = KnownAnswer.parse(written);
  if (answer.kind === 'aead') return testAead(answer, key, toSample(value)).opens === true;
  return answer.kind === 'openssl-enc' && testOpensslEnc(answer, key, toSample(value)).opens === true;
}

/** The nonce, the ciphertext and the tag are in base64. */
export function opensGcm(key: Buffer, nonce: string, ciphertext: string, tag: string): boolean {
  const value = Buffer.concat([nonce, ciphertext, tag].map((part) => Buffer.from(part, 'base64')));
  return opens({ kind: 'aead', alg: key.length === 16 ? 'aes-128-gcm' : 'aes-256-gcm' }, key, value);
}

export const GUESSED: Scheme = {
  name: 'a common cipher',
  // A nonce and a tag take at least 38 characters.
  shape: /^(?:\\x|(?:[a-z]{1,8}\d?:){0,2})[\w+/-]{38,}={0,2}$/u,
  isCertain: () => false,
  prepare(secret) {
    const key = Buffer.from(secret.value.replace(/^base64:/u, ''));
    const opensAsCfb = (value: string): boolean =>
      [GITEA_SHA256, GITEA_MD5].some((scheme) => scheme.shape.test(value) && scheme.prepare(secret)(value) === true);
    return (value) => {
      if (TOO_SHORT_IN_HEX.test(value)) return null;
      return opensAsCfb(value) || likelyCiphers(value, key).some((answer) => opens(answer, key, Buffer.from(value)));
    };
  },
};
