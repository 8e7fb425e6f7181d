/** Verifies the item "Switch DNS": the names of the new sites must resolve to their new addresses. */
import { mergeRecords } from '../../../contract/handover-lists.ts';
import { type DnsRecord, isNameRecord, type NameRecord } from '../../../contract/rebuild.ts';
import { iso, pluralize } from '../../../contract/wording.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { resolveRecord } from '../../rebuild/resolve-record.ts';
import { type ItemResult, recordSiteEvent } from '../../recovery/incident/new-sites.ts';
import { DNS_ITEM, done, formatMinute, open } from '../../recovery/incident/normal-list.ts';
import { listNames } from '../../snapshots/links/describe-need.ts';
import { findItem } from './find-item.ts';

const AT_ONCE = 50;
const MAX_NAMED = 3;
const MAX_TEXT_LENGTH = 1_000;

const canonical = (value: string): string => value.toLowerCase().replace(/\.$/u, '');

/** Returns how the answer falls short, or null. A name may have further addresses, if none is known to be the old one. */
function findFault(record: NameRecord, answer: readonly string[] | null): string | null {
  if (answer === null) return 'No answer';
  const values = answer.map(canonical);
  const now = canonical(record.new);
  if (values.includes(canonical(record.old))) return 'Still the old address';
  if (now !== '' && values.length === 0) return 'Not found';
  const hasNew = now === '' || values.includes(now);
  return hasNew && (record.old !== '' || values.every((value) => value === now)) ? null : 'Another address';
}

/** @param server Defaults to this laptop's DNS server. */
export async function judgeNames(records: readonly DnsRecord[], at: number, server?: string): Promise<ItemResult> {
  const names = mergeRecords(records).filter(isNameRecord);
  const asked = `${server ?? "this laptop's DNS server"} on ${formatMinute(iso(at))}`;
  if (names.length === 0) return open('These records cannot be tested. Change them, and mark the item as done.');
  // A silent DNS server makes each round wait for its timeout, so the first round with a fault is the last.
  for (let start = 0; start < names.length; start += AT_ONCE) {
    const round = names.slice(start, start + AT_ONCE).map(async (record) => {
      const fault = findFault(
        record,
        await resolveRecord(record.name, record.type, server === undefined ? undefined : [server]),
      );
      return fault === null ? [] : [{ fault, name: record.name }];
    });
    const faults = Map.groupBy((await Promise.all(round)).flat(), ({ fault }) => fault);
    const sentences = Array.from(
      faults,
      ([fault, own]) => `${fault}: ${listNames([...new Set(own.map(({ name }) => name))], MAX_NAMED)}.`,
    );
    if (sentences.length > 0) return open(`${sentences.join(' ')} Asked ${asked}.`);
  }
  return done(`${pluralize(names.length, 'record', 'records')} verified with ${asked}.`);
}

/**
 * The list shows the result.
 * @throws EngineError `not-found` if the recovery has no DNS records
 */
export async function verifyDns(folder: DataFolder, incident: string, server?: string): Promise<void> {
  const { sites } = findItem(folder, incident, DNS_ITEM);
  const records = sites.flatMap(({ dns, served_dns: served = [] }) => [...dns, ...served]);
  if (records.length === 0) return;
  const { text, ...result } = await judgeNames(records, folder.options.clock.now(), server);
  const data = { ...result, item: DNS_ITEM, text: text.slice(0, MAX_TEXT_LENGTH).toWellFormed() };
  for (const { rebuild } of sites)
    recordSiteEvent(folder.journal, { type: 'normal.result', data: { ...data, rebuild } });
}
