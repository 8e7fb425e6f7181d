/**
 * Fernet tokens (github.com/fernet/spec) are version ‖ time ‖ iv ‖ AES-128-CBC ‖ HMAC-SHA256 in base64url. The secret
 * may be a list of keys, as in Airflow.
 */
import { createDecipheriv, createHmac, timingSafeEqual } from 'node:crypto';
import { addPeriod } from '../../../contract/scalars.ts';
import type { KnownAnswer } from '../../../contract/known-answer.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { type SampleVerdict, judgePlaintext, sampleOpened, sampleRefused } from './judge-plain.ts';
import type { EncryptedSample } from './sample.ts';

type Fernet = Extract<KnownAnswer, { kind: 'fernet' }>;

const VERSION = 0x80;
const OVERHEAD = 1 + 8 + 16 + 32; // Version, timestamp, IV and MAC.
const SKEW_S = 60; // The maximum clock skew that the specification allows.

/** @param now Unix time in milliseconds; only used if the canary has a `ttl` */
export function testFernet(answer: Fernet, secret: Buffer, sample: EncryptedSample, now: number): SampleVerdict {
  const token = canonicalBase64url(sample.head.toString('latin1').trim());
  if (token === null) return sampleRefused('the sample is not a Fernet token: invalid base64url');
  if (token.length < OVERHEAD + 16 || (token.length - OVERHEAD) % 16 !== 0)
    return sampleRefused('the Fernet token is too short or truncated');
  if (token[0] !== VERSION) return sampleRefused('the sample is not a Fernet token: its first byte is not 0x80');
  const keys = secret
    .toString('latin1')
    .split(/[\s,]+/u)
    .filter((key) => key !== '')
    .map(canonicalBase64url);
  if (keys.length === 0 || keys.some((key) => key?.length !== 32))
    return sampleRefused(
      'the secret is not a Fernet key: expected 32 bytes in base64url, or a comma-separated list of such keys',
    );
  const plain = keys.map((key) => (key === null ? null : open(token, key))).find((text) => text !== null);
  for (const key of keys) key?.fill(0);
  if (plain === undefined || plain === null) return sampleRefused('the key does not decrypt the sample: MAC mismatch');
  const late = answer.ttl === undefined ? null : checkTtl(token, answer.ttl, now);
  if (late !== null) return sampleRefused(late);
  if (answer.plain_sha256 !== undefined) return judgePlaintext(plain, { plain_sha256: answer.plain_sha256 }, true, 0);
  return sampleOpened('authenticated', 'the key decrypts the token and the MAC matches');
}

function open(token: Buffer, key: Buffer): Buffer | null {
  const signed = token.subarray(0, -32);
  const mac = createHmac('sha256', key.subarray(0, 16)).update(signed).digest();
  if (!timingSafeEqual(mac, token.subarray(-32))) return null;
  const decipher = createDecipheriv('aes-128-cbc', key.subarray(16), token.subarray(9, 25));
  // Returns null for invalid padding under a valid MAC, which no Fernet implementation produces.
  return attempt(() => Buffer.concat([decipher.update(signed.subarray(25)), decipher.final()]));
}

function checkTtl(token: Buffer, ttl: string, now: number): string | null {
  const made = Number(token.readBigUInt64BE(1)) * 1000;
  if (made > now + SKEW_S * 1000) return 'the token timestamp is in the future';
  return addPeriod(new Date(made), ttl).getTime() < now ? 'the token has expired' : null;
}

/** Accepts only padded base64url, as the specification requires. */
function canonicalBase64url(text: string): Buffer | null {
  if (!/^(?:[A-Za-z0-9_-]{4})*(?:[A-Za-z0-9_-]{2}==|[A-Za-z0-9_-]{3}=)?$/u.test(text)) return null;
  return Buffer.from(text, 'base64url');
}
