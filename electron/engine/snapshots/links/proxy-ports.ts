/** Finds the port for a URL. No side effects. */

import { needsOf, proxiedUrlsOf, type Links } from '../../../contract/links.ts';

export const portOfUrl = (url: URL): number => Number(url.port || (url.protocol === 'https:' ? 443 : 80));

/** Returns the port of another system's proxy that serves the URL. */
export function findProxyPort(
  deployment: { links?: Links | undefined },
  url: URL,
): { address: string; port: number } | undefined {
  const port = portOfUrl(url);
  const route = proxiedUrlsOf(deployment).find((proxied) => {
    const known = URL.parse(proxied.url);
    return known !== null && portOfUrl(known) === port;
  });
  const isProxied = route !== undefined || needsOf(deployment).some(({ ports }) => ports.includes(port));
  return isProxied ? { address: route?.address ?? '', port } : undefined;
}
