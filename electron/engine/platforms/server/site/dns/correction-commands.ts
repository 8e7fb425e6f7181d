/** Writes the commands with which Samba's and PowerDNS's own programs correct records. No side effects. */
import type { DnsProgram } from '../../../../../contract/dns-correction.ts';
import { type DnsServer, isAddressRecord, type ZoneRecord } from './read-zones.ts';
import type { StaleRecord } from './stale-records.ts';

interface Edit {
  record: ZoneRecord;
  replacement: ZoneRecord;
}

/** Any other name could be taken for an option, or needs the escapes of a zone file. */
const PLAIN_NAME = /^[\w*][\w.*-]*$/u;

const setOf = ({ zone, name, type }: ZoneRecord): string => `${zone} ${name} ${type}`;
const keyOf = (record: ZoneRecord): string => `${setOf(record)} ${record.value}`;
const relativeName = ({ name, zone }: ZoneRecord): string => (name === zone ? '@' : name.slice(0, -zone.length - 1));

/** -P logs in with the machine account, whose password is in the server's own database. */
function sambaCommands(edits: readonly Edit[], { records }: DnsServer): string[][] {
  const present = new Set(records.map(keyOf));
  const command = (verb: string, record: ZoneRecord, ...more: string[]): string[] => {
    const subject = [record.zone, relativeName(record), record.type, record.value.replace(/\.$/u, '')];
    return ['samba-tool', 'dns', verb, '127.0.0.1', ...subject, ...more, '-P'];
  };
  return edits.flatMap(({ record, replacement }) => {
    // A controller adds its new address by itself, but keeps the old one.
    const isPresent = present.has(keyOf(replacement));
    present.delete(keyOf(record));
    present.add(keyOf(replacement));
    if (isPresent) return [command('delete', record)];
    if (setOf(record) === setOf(replacement)) return [command('update', record, replacement.value)];
    return [command('add', replacement), command('delete', record)];
  });
}

/** A command replaces all values of a name and type, so it repeats those that stay. */
function powerDnsCommands(edits: readonly Edit[], { records, version }: DnsServer): string[][] {
  const removed = new Set(edits.map(({ record }) => record));
  const wanted = [...records.filter((one) => !removed.has(one)), ...edits.map(({ replacement }) => replacement)];
  const sets = Map.groupBy(wanted, setOf);
  const touched = new Map(edits.flatMap((edit) => [edit.replacement, edit.record]).map((one) => [setOf(one), one]));
  const changes = Array.from(touched, ([set, record]) => {
    const subject = [record.zone, version >= 5 ? record.name : relativeName(record), record.type];
    const values = [...new Set(sets.get(set)?.map(({ value }) => value))];
    if (values.length === 0) return ['pdnsutil', 'delete-rrset', ...subject];
    return ['pdnsutil', 'replace-rrset', ...subject, record.ttl, ...values];
  });
  const zones = [...new Set([...touched.values()].map(({ zone }) => zone))];
  // A signed zone must be rectified, and a secondary server only fetches a zone whose serial has grown.
  const ends = zones.flatMap((zone) => ['rectify-zone', 'increase-serial'].map((verb) => ['pdnsutil', verb, zone]));
  return [...changes, ...ends, ['pdns_control', 'purge']];
}

const WRITERS: Partial<Record<DnsProgram, typeof sambaCommands>> = { samba: sambaCommands, powerdns: powerDnsCommands };

function isEditable(record: ZoneRecord, { program, primaryZones }: DnsServer): boolean {
  const hasCommand = program !== 'samba' || record.type === 'PTR' || isAddressRecord(record);
  return hasCommand && primaryZones.has(record.zone) && PLAIN_NAME.test(record.zone) && PLAIN_NAME.test(record.name);
}

export function writeCorrection(server: DnsServer, stale: readonly StaleRecord[]): string[][] {
  const edits = stale.flatMap(({ record, replacement }) =>
    replacement !== null && isEditable(record, server) ? { record, replacement } : [],
  );
  return edits.length === 0 ? [] : (WRITERS[server.program]?.(edits, server) ?? []);
}
