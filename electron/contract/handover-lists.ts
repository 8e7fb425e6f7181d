/** The lists of a hand-over that the terminal, the window and the reports show alike. */
import type { AddressInDatabase, DnsRecord, SiteHandover } from './rebuild.ts';
import { joinWithAnd } from './wording.ts';
import type { IncidentCheck } from './incident-check.ts';

export interface HandoverList {
  title: string;
  lines: string[];
}

const MAX_SERVED_NAMES = 12;

const keyOf = ({ name, type, new: now }: DnsRecord): string => `${name} ${type} ${now}`;

/** Several systems can name a record. The entry that says which DNS server has it is kept. */
export function mergeRecords(records: readonly DnsRecord[]): DnsRecord[] {
  return [...Map.groupBy(records, keyOf).values()].flatMap(
    (same) => same.find(({ server }) => server !== undefined) ?? same.slice(0, 1),
  );
}

export const nameRecord = ({ name, server }: DnsRecord): string =>
  server === undefined ? name : `${name} (${server})`;

export function listDnsCommands({ dns_commands: all = [] }: Pick<SiteHandover, 'dns_commands'>): HandoverList[] {
  return all.map(({ host, commands }) => ({
    title: `Commands that correct the records on ${host}`,
    lines: commands,
  }));
}

function describePlace({ holder, database, table, column }: AddressInDatabase): string {
  const parts = Object.entries({ database, table, column }).filter(([, name]) => name !== '');
  return parts.length === 0
    ? `${holder}: somewhere in the file, possibly in a deleted row`
    : `${holder}: ${parts.map((part) => part.join(' ')).join(', ')}`;
}

function describeServed(records: readonly DnsRecord[]): string[] {
  return Array.from(
    Map.groupBy(records, ({ new: now }) => now),
    ([address, own]) => {
      const names = [...new Set(own.map(({ name }) => name))];
      const rest = names.splice(MAX_SERVED_NAMES).length;
      return `${address}: ${joinWithAnd(rest === 0 ? names : [...names, `${rest} more`])}`;
    },
  );
}

type Lists = Pick<SiteHandover, 'served_dns' | 'databases' | 'old_addresses' | 'unsearched' | 'elsewhere'>;

/** Leaves out the empty ones. */
export function listOldAddressLists(handover: Lists): HandoverList[] {
  const { served_dns: served = [], databases = [], unsearched = [], elsewhere = [] } = handover;
  const moves = Object.entries(handover.old_addresses ?? {}).map(([old, now]) =>
    now === '' ? old : `${old} → ${now}`,
  );
  const advice = `Change them in the application, unless they are only history: ${moves.join(', ')}`;
  return [
    { title: 'Names that the rebuilt DNS servers already point to the new site', lines: describeServed(served) },
    {
      title: 'Old addresses in restored databases',
      lines: databases.length === 0 ? [] : [...databases.map(describePlace), advice],
    },
    { title: 'Not fully searched for old addresses', lines: unsearched },
    { title: 'Changes on machines that survived', lines: elsewhere },
  ].filter(({ lines }) => lines.length > 0);
}

/** Before the start, these explain why a store or a database refuses the new server. */
export const listChangesOfCheck = ({ systems }: IncidentCheck): HandoverList[] =>
  listOldAddressLists({ elsewhere: [...new Set(systems.flatMap(({ rebuild }) => rebuild?.elsewhere ?? []))] });
