/** Finds a server in an OpenSSH `known_hosts` file. */
import { createHmac } from 'node:crypto';
import { posix } from 'node:path';

const LINE = /^\s*(@[\w-]+\s+)?([^\s#@]\S*)\s+(\S+)\s+([A-Za-z0-9+/]+=*)(?:\s|$)/u;

export const knownHostName = (host: string, port: string): string => (port === '22' ? host : `[${host}]:${port}`);

/** Returns one line for each key of the server. The lines name no other server, and are not hashed. */
export function findKnownHost(text: string, name: string): string[] {
  return text.split('\n').flatMap((line) => {
    const [, marker = '', names, type = '', key = ''] = LINE.exec(line) ?? [];
    return names !== undefined && isNamed(names, name.toLowerCase())
      ? [`${marker.trim()} ${name} ${type} ${key}`.trim()]
      : [];
  });
}

function isNamed(names: string, name: string): boolean {
  const [, salt, digest] = /^\|1\|([^|]+)\|([^|]+)$/u.exec(names) ?? [];
  if (salt !== undefined)
    return createHmac('sha1', Buffer.from(salt, 'base64')).update(name).digest('base64') === digest;
  // Brackets are literal in these patterns.
  const plain = (text: string): string => text.toLowerCase().replace(/[^\w.*?:-]/gu, '_');
  const matching = names
    .split(',')
    .filter((pattern) => posix.matchesGlob(plain(name), plain(pattern.replace(/^!/u, ''))));
  return matching.length > 0 && !matching.some((pattern) => pattern.startsWith('!'));
}
