/** Asks the system's DNS server for the names that led to the site's servers in production. */
import { isIP } from 'node:net';
import type { ZoneCheck } from '../../contract/health-checks.ts';
import { pluralize } from '../../contract/wording.ts';
import { listSome } from '../backups/contents/list-some.ts';
import { type CheckedSite, failed, isOldAddress, type Outcome, passed, unknown, unreachable } from './checked-site.ts';

/** Other names come and go with their clients, so a restore point need not have them. */
function listServerNames({ dns }: ZoneCheck, { zones, serverAddresses }: CheckedSite): string[] {
  const { names = [] } = zones.find(({ zone }) => zone === dns.toLowerCase().replace(/\.$/u, '')) ?? {};
  const isOfServer = (address: string): boolean => isIP(address) === 4 && serverAddresses.includes(address);
  return names.flatMap(({ name, addresses }) => (/^\w[\w.-]*$/u.test(name) && addresses.some(isOfServer) ? name : []));
}

export async function checkZone(check: ZoneCheck, site: CheckedSite): Promise<Outcome> {
  const names = listServerNames(check, site);
  if (names.length === 0) return unknown(`Production's baseline has no name in ${check.dns} that leads to a server.`);
  const answers = await site.client.ask(names, [site.address]);
  if (answers.size === 0) return unreachable(`The DNS server at ${site.address} has no answer for ${listSome(names)}.`);
  const missing = names.filter((name) => !answers.has(name));
  const stale = names.filter((name) => answers.get(name)?.some((address) => isOldAddress(address, site)));
  const faults = [
    stale.length > 0 && `${pluralize(stale.length, 'name has', 'names have')} an old address: ${listSome(stale)}.`,
    missing.length > 0 && `${pluralize(missing.length, 'name does', 'names do')} not resolve: ${listSome(missing)}.`,
  ].filter((fault) => fault !== false);
  return faults.length > 0 ? failed(faults.join(' ')) : passed(`${pluralize(names.length, 'name', 'names')}.`);
}
