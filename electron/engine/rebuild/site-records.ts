/** Leaves out the DNS records that need no change, because the site's own DNS server was rebuilt with them. */
import { Resolver } from 'node:dns/promises';
import type { SiteHandover } from '../../contract/rebuild.ts';
import { readValue } from '../runbooks/system-file/rebuild/task-values.ts';
import { isPrivate } from '../base/platform/socket-address.ts';
import { parseAddressMap } from './addresses.ts';
import type { TaskContext } from './task.ts';

type Records = SiteHandover['dns'];

const ANSWER_MS = 2_000;

/** A public address may also be in a zone elsewhere, so its record stays listed. */
export async function withoutServedRecords({ snapshot, values }: TaskContext, records: Records): Promise<Records> {
  const moved = parseAddressMap(readValue(values, 'address_map')) ?? {};
  const servers = snapshot().links?.resolver?.servers.flatMap((server) => moved[server] ?? []) ?? [];
  if (servers.length === 0) return records;
  const resolver = new Resolver({ timeout: ANSWER_MS, tries: 1 });
  resolver.setServers(servers);
  const isServed = async ({ name, type, new: now }: Records[number]): Promise<boolean> => {
    if (type === 'CNAME' || !isPrivate(now)) return false;
    const found = await resolver.resolve(name, type).catch((): string[] => []);
    return found.includes(now);
  };
  const served = await Promise.all(records.map(isServed));
  return records.filter((_, index) => served[index] !== true);
}
