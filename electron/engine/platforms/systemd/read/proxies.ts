/**
 * Selects the files of the host's proxy that belong in a service's own snapshot. No side effects. `platforms/links/` cannot
 * do this: it reads neither Apache, HAProxy nor Unix sockets.
 */
import { posix } from 'node:path';
import type { Endpoint } from './sockets.ts';

export interface ProxySites {
  /** The files that forward to the service. */
  own: string[];
  /** The files that only define sites with other host names. */
  foreign: string[];
}

const LOCAL = ['', 'localhost', '127.0.0.1', '0.0.0.0', '[::1]'];
const SITE_FILE = /\/(?:sites-enabled|conf\.d|vhosts\.d)\/[^/]+$/u;

/** Caddy renews the certificates of its own CA twice a day, and issues them again after a restore. */
export const CADDY_STORAGE = ['certificates', 'pki', 'acme'].map((name) => `/var/lib/caddy/.local/share/caddy/${name}`);
/** What is not enabled may name the files of other systems, or a placeholder certificate. */
export const NOT_STORED = [
  '/etc/nginx/snippets/snakeoil.conf',
  `${CADDY_STORAGE[0] ?? ''}/local`,
  '/etc/nginx/sites-available',
  '/etc/apache2/sites-available',
];

/** @param addresses The host's own IP addresses and names. */
function forwardsTo(text: string, endpoint: Endpoint, addresses: readonly string[]): boolean {
  if (typeof endpoint === 'string') return text.includes(endpoint.replace(/^(?:\/var)?\/run\//u, '/run/'));
  return [...text.matchAll(/(?<=[\s/])([\w.-]*|\[[\da-f:]+\]):(\d+)/gu)].some(
    ([, host = '', port]) => Number(port) === endpoint.port && [...LOCAL, ...addresses].includes(host),
  );
}

const captured = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].flatMap(([, words = '']) => words.trim().split(/\s+/u));
const hostNamesIn = (text: string): string[] => captured(text, /(?:server_name|ServerName|ServerAlias)\s([^;\n]+)/gu);

/** @param directives The answer to `forwarding`, with lines of the form `FILE:TEXT`. */
export function findSites(
  directives: string,
  endpoints: readonly Endpoint[],
  addresses: readonly string[],
): ProxySites {
  const texts = new Map<string, string>();
  for (const [, path = '', line = ''] of directives.matchAll(/^(\/[^:\n]+):([^#\n]*)/gmu))
    texts.set(path, `${texts.get(path) ?? ''}\n${line}`);
  const where = (test: (text: string, path: string) => boolean): string[] =>
    [...texts].flatMap(([path, text]) => (test(text, path) ? [path] : []));
  const direct = where((text) => endpoints.some((endpoint) => forwardsTo(text, endpoint, addresses)));
  // A site may forward through a named upstream or an included snippet.
  const labels = direct.flatMap((path) => [
    posix.basename(path),
    ...captured(texts.get(path) ?? '', /upstream\s+([\w.-]+)/gu),
  ]);
  const own = where(
    (text, path) =>
      direct.includes(path) ||
      captured(text, /(?:_pass|include)\s+([^;\s]+)/gu).some((word) =>
        word.split('/').some((part) => labels.includes(part)),
      ),
  );
  const names = ['_', 'localhost', ...own.flatMap((path) => hostNamesIn(texts.get(path) ?? ''))];
  const foreign = where((text, path) => {
    const served = hostNamesIn(text);
    return (
      SITE_FILE.test(path) && !own.includes(path) && served.length > 0 && !served.some((name) => names.includes(name))
    );
  });
  return { own, foreign };
}
