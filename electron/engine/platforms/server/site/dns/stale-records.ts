/** Finds the records that have an address of a replaced server. No side effects. */
import type { ServedZone } from '../../../../comparison/host/measured.ts';
import { type AddressMap, hasAddress, replaceAddresses } from '../../../../rebuild/addresses.ts';
import { reverseNameOf } from '../zones.ts';
import { type DnsServer, isAddressRecord, type ZoneRecord } from './read-zones.ts';

export interface StaleRecord {
  record: ZoneRecord;
  old: string;
  /** Empty if the old address has no successor. */
  now: string;
  /** Null if the operator has to decide. */
  replacement: ZoneRecord | null;
}

export interface Moves {
  /** An old address that has no successor maps to an empty string. */
  addresses: AddressMap;
  production: readonly ServedZone[];
}

/** These were one server's, and are now another's. */
export const listReusedAddresses = (addresses: AddressMap): string[] =>
  Object.values(addresses).filter((now) => Object.hasOwn(addresses, now));

/**
 * With a reused address, a record may already have been corrected. Only production's value tells the difference, and
 * without it a second correction would point the name at the wrong server.
 */
function isUnchanged({ name, value }: ZoneRecord, { records }: DnsServer, { addresses, production }: Moves): boolean {
  const known = production.flatMap(({ names }) => names).find((one) => one.name === name)?.addresses ?? [];
  const current = records.filter((one) => one.name === name).map((one) => one.value);
  return known.includes(value) && !known.every((old) => current.includes(addresses[old] ?? old));
}

function movePointer(record: ZoneRecord, now: string, { primaryZones }: DnsServer): ZoneRecord | null {
  const name = reverseNameOf(now);
  const [zone] = [...primaryZones].filter((one) => name.endsWith(`.${one}`)).toSorted((a, b) => b.length - a.length);
  return zone === undefined ? null : { ...record, zone, name };
}

export function findStaleRecords(server: DnsServer, moves: Moves): StaleRecord[] {
  const reused = listReusedAddresses(moves.addresses);
  const pairs = Object.entries(moves.addresses);
  const successors = Object.fromEntries(pairs.filter(([old, now]) => now !== '' && !reused.includes(old)));
  return pairs.flatMap(([old, now]) => {
    const pointer = reverseNameOf(old);
    const has = ({ type, name, value }: ZoneRecord): boolean =>
      type === 'PTR' ? name === pointer : value.includes(old) && hasAddress(value, old);
    const replace = (record: ZoneRecord): ZoneRecord | null => {
      if (record.type === 'PTR') return movePointer(record, now, server);
      return { ...record, value: isAddressRecord(record) ? now : replaceAddresses(record.value, successors) };
    };
    return server.records
      .filter(has)
      .filter((record) => !reused.includes(old) || (isAddressRecord(record) && isUnchanged(record, server, moves)))
      .map((record) => ({ record, old, now, replacement: now === '' ? null : replace(record) }));
  });
}
