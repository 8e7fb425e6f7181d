/** Names and passwords in the addresses of proxies: tools print such an address when they fail, so they are masked like any secret. */
import { proxyAddresses } from '../../../contract/network-environment.ts';
import { attempt } from '../platform/attempt.ts';
import { MIN_SECRET_BYTES } from './mask-forms.ts';
import { createSecretStore } from './secret-store.ts';
import type { SecretHandle } from './secret.ts';

export function proxyPasswordSecrets(env: Readonly<Record<string, string | undefined>>): SecretHandle[] {
  const texts = new Set(proxyAddresses(env).flatMap(secretsOf));
  const store = createSecretStore();
  [...texts].forEach((text, index) => store.put(`proxy_${index + 1}`, Buffer.from(text), 'environment'));
  return store.all();
}

/** `http://kim:pa%40ss@proxy:3128`: name and password together, as they are sent in base64, and the password by itself; as written and as meant. */
function secretsOf(address: string): string[] {
  const written = /^(?:[a-z][a-z0-9+.-]*:\/\/)?([^/]+)@/iu.exec(address)?.[1];
  if (written === undefined) return [];
  const both = [written, decoded(written)];
  const passwords = both.flatMap((text) => (text.includes(':') ? [text.slice(text.indexOf(':') + 1)] : []));
  const long = [...both, ...passwords].filter((text) => Buffer.byteLength(text) >= MIN_SECRET_BYTES);
  // A short pair is masked with the signs around it; by itself it would be part of ordinary words.
  return long.length > 0 ? long : [`//${written}@`].filter((text) => Buffer.byteLength(text) >= MIN_SECRET_BYTES);
}

function decoded(text: string): string {
  return attempt(() => decodeURIComponent(text)) ?? text;
}
