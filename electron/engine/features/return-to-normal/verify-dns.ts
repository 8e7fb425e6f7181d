/** Verifies the item "Switch DNS": the names of the new sites must resolve to their new addresses, and serve users. */
import { isIP } from 'node:net';
import {
  describeHealth,
  describeOpenChecks,
  hasOpenChecks,
  type HealthRow,
  summariseHealth,
} from '../../../contract/health-results.ts';
import { mergeRecords } from '../../../contract/handover-lists.ts';
import { type DnsRecord, isNameRecord, type NameRecord } from '../../../contract/rebuild.ts';
import { iso, pluralize } from '../../../contract/wording.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { resolveRecord } from '../../rebuild/resolve-record.ts';
import { type ItemResult, type NewSite, recordSiteEvent } from '../../recovery/incident/new-sites.ts';
import { DNS_ITEM, done, formatMinute, open } from '../../recovery/incident/normal-list.ts';
import { listNames } from '../../snapshots/links/describe-need.ts';
import { listOwnSystemFiles } from '../../data-folder/open/own-system-files.ts';
import { tryOnProduction } from '../health-checks/try-on-production.ts';
import { findItem } from './find-item.ts';

const AT_ONCE = 50;
const MAX_NAMED = 3;
const MAX_TEXT_LENGTH = 1_000;

const recordsOf = (sites: readonly NewSite[]): DnsRecord[] =>
  sites.flatMap(({ dns, served_dns: served = [] }) => [...dns, ...served]);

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

interface DnsRequest {
  incident: string;
  /** Defaults to this laptop's DNS server. */
  server?: string | undefined;
  signal: AbortSignal;
}

/** Runs the health checks that are safe on production. The names now lead to the new site without any help. */
async function checkHealth(
  folder: DataFolder,
  sites: readonly NewSite[],
  { server, signal }: DnsRequest,
): Promise<HealthRow[]> {
  const moved = sites.flatMap(({ system, moved: move }) => (move === null ? [] : system));
  const files = listOwnSystemFiles(folder.library).filter(({ definition }) => moved.includes(definition.system));
  const changes = recordsOf(sites).filter((record) => isIP(record.old) !== 0 && isIP(record.new) !== 0);
  const moves = Object.fromEntries(changes.map((record) => [record.old, record.new]));
  const afterCutover = { moves, nameservers: server === undefined ? [] : [server] };
  return tryOnProduction(folder, files, { signal, afterCutover });
}

function withHealth(ofNames: ItemResult, rows: readonly HealthRow[]): ItemResult {
  if (rows.length === 0) return ofNames;
  const summary = summariseHealth(rows);
  const text = `${ofNames.text} ${describeOpenChecks(summary) ?? describeHealth(summary)}`;
  return { ...ofNames, text, state: hasOpenChecks(summary) ? 'failed' : 'done' };
}

/**
 * The list shows the result.
 * @throws EngineError `not-found` if the recovery has no DNS records
 */
export async function verifyDns(folder: DataFolder, request: DnsRequest): Promise<void> {
  const { sites } = findItem(folder, request.incident, DNS_ITEM);
  const records = recordsOf(sites);
  if (records.length === 0) return;
  const ofNames = await judgeNames(records, folder.options.clock.now(), request.server);
  const rows = ofNames.state === 'done' ? await checkHealth(folder, sites, request) : [];
  const { text, ...result } = withHealth(ofNames, rows);
  const data = { ...result, item: DNS_ITEM, text: text.slice(0, MAX_TEXT_LENGTH).toWellFormed() };
  for (const { rebuild } of sites)
    recordSiteEvent(folder.journal, { type: 'normal.result', data: { ...data, rebuild } });
}
