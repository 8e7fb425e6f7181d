/**
 * Extracts credentials from proxy URLs. Tools print these URLs in errors, so the credentials are masked like any other
 * secret.
 */
import { proxyAddresses } from '../platform/network-environment.ts';
import { decodePercent } from '../platform/attempt.ts';
import { type MaskedSecret, MIN_SECRET_BYTES, secretsToMask } from './mask-forms.ts';

export function proxyPasswordSecrets(env: Readonly<Record<string, string | undefined>>): MaskedSecret[] {
  return secretsToMask('proxy', [...new Set(proxyAddresses(env).flatMap(secretsOf))]);
}

/**
 * For `http://kim:pa%40ss@proxy:3128`, returns the user:password pair (which is sent as base64) and the password alone,
 * both percent-encoded and decoded.
 */
function secretsOf(address: string): string[] {
  const written = /^(?:[a-z][a-z0-9+.-]*:\/\/)?([^/]+)@/iu.exec(address)?.[1];
  if (written === undefined) return [];
  const both = [written, decodePercent(written)];
  const passwords = both.flatMap((text) => (text.includes(':') ? [text.slice(text.indexOf(':') + 1)] : []));
  const long = [...both, ...passwords].filter((text) => Buffer.byteLength(text) >= MIN_SECRET_BYTES);
  // A short pair could occur inside ordinary words, so it is masked together with its delimiters.
  return long.length > 0 ? long : [`//${written}@`];
}
