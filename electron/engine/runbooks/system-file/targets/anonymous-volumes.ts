/**
 * An anonymous volume is identified by its service and mount path, such as web/var/www/html. A rebuild gives it a name,
 * so that it can be restored before its container exists.
 */
import { hash } from 'node:crypto';

export interface AnonymousVolume {
  service: string;
  path: string;
  /** Its key in the Compose file that a rebuild generates. podman-compose names a declared one the same way. */
  key: string;
}

/** Returns null for the key of a named volume, which cannot contain a slash. */
export function parseAnonymousVolume(name: string): AnonymousVolume | null {
  const [, service, path] = /^([\w.][\w.-]*)(\/.+)$/su.exec(name) ?? [];
  if (service === undefined || path === undefined) return null;
  return { service, path, key: `${service}_${hash('sha256', path)}` };
}

/** Such a volume still counts as anonymous, so that its backup keeps covering it on a rebuilt site. */
export const hasGeneratedName = (keyOrName: string): boolean => /_[0-9a-f]{64}$/u.test(keyOrName);

export const isAnonymousName = (name: string): boolean => /^[0-9a-f]{64}$/u.test(name) || hasGeneratedName(name);
