/** Sets apart the DNS records that need no change, because the site's own DNS server was rebuilt with them. */
import { type DnsRecord, isNameRecord, type SiteHandover } from '../../contract/rebuild.ts';
import { readValue } from '../runbooks/system-file/rebuild/task-values.ts';
import { isPrivate } from '../base/platform/socket-address.ts';
import { parseAddressMap } from './addresses.ts';
import { resolveRecord } from './resolve-record.ts';
import type { TaskContext } from './task.ts';

/**
 * A public address may also be in a zone elsewhere, so its record stays listed.
 * @param own What the DNS servers on this host answer with a new address.
 */
export async function sortServedRecords(
  { snapshot, values }: TaskContext,
  records: readonly DnsRecord[],
  own: readonly DnsRecord[],
): Promise<Pick<SiteHandover, 'dns' | 'served_dns'>> {
  const moved = parseAddressMap(readValue(values, 'address_map')) ?? {};
  const servers = snapshot().links?.resolver?.servers.flatMap((server) => moved[server] ?? []) ?? [];
  const isServed = async (record: DnsRecord): Promise<boolean> => {
    if (!isNameRecord(record) || record.type === 'CNAME' || !isPrivate(record.new)) return false;
    if (own.some(({ name, new: now }) => name === record.name && now === record.new)) return true;
    const found = servers.length === 0 ? null : await resolveRecord(record.name, record.type, servers);
    return found?.includes(record.new) === true && !found.includes(record.old);
  };
  const served = await Promise.all(records.map(isServed));
  return {
    dns: records.filter((_, index) => served[index] !== true),
    served_dns: [...own, ...records.filter((_, index) => served[index] === true)],
  };
}
