/** Recognises a firewall that limits new SSH connections. `ufw limit` refuses the sixth within 30 seconds. */
import { isLoopback } from '../../runbooks/system-file/site-of.ts';

/** Each refused attempt counts too, so only silence ends the limit. */
export const LIMIT_PERIOD_MS = 31_000;

const lastLogins = new Map<string, number>();

export function recordLogin(address: string): void {
  lastLogins.set(address, performance.now());
}

/** A host that has just accepted a login is unlikely to be down. */
export function isRateLimited(address: string, stderr: string): boolean {
  const host = /connect to host (\S+) port \d+: Connection refused/u.exec(stderr)?.[1];
  const isRecent = performance.now() - (lastLogins.get(address) ?? -Infinity) < LIMIT_PERIOD_MS;
  return host !== undefined && !isLoopback(host) && isRecent;
}
