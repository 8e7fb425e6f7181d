/** Reads what a lost DNS server answered from its settings, because a sandbox cannot ask it. No side effects. */
import { isIPv4 } from 'node:net';
import { posix } from 'node:path';
import { listZoneDeclarations, absoluteName } from '../../platforms/server/site/zones.ts';

/** Those of BIND, NSD, Knot, Unbound and dnsmasq, and files in the format of /etc/hosts. */
export const DNS_FILE =
  /^\/(?:(?:etc|var\/lib|var\/cache)\/(?:bind|nsd|knot|unbound|dnsmasq\.d)\/.+|etc\/(?:dnsmasq\.conf|[^/]*hosts[^/]*))$/u;

export interface DnsFile {
  path: string;
  text: string;
}

/** A name, and its address or the name that it stands for. */
type NameRecord = [name: string, value: string];

const RECORD = /^\S*\s+(?:(?:\d\w*|IN)\s+){0,2}(A|CNAME)\s+(\S+)/iu;
const ZONE_NAME = /^(?:zone|name:|domain:)\s*"?([\w.-]+)/u;
const SETTING =
  /^\s*(?:address=\/([\w.-]+)\/|(?:host-record|cname)=([\w.-]+),|local-data:\s*"([\w.-]+)\s.*\b(?:A|CNAME)\s+)([\w.-]+)/u;
const MAX_ALIASES = 8;

const withoutRoot = (name: string): string => name.replace(/\.$/u, '').toLowerCase();

function findZoneName(path: string, files: readonly DnsFile[]): string {
  const texts = files.map(({ text }) => text);
  const [name = ''] = listZoneDeclarations(path, texts).flatMap((one) => ZONE_NAME.exec(one)?.[1] ?? []);
  return withoutRoot(name);
}

function readZone(text: string, zone: string): NameRecord[] {
  const records: NameRecord[] = [];
  let origin = zone;
  let owner = zone;
  for (const line of text.split('\n')) {
    const newOrigin = /^\$ORIGIN\s+(\S+)/iu.exec(line)?.[1];
    if (newOrigin !== undefined) origin = absoluteName(newOrigin, origin);
    // A line without a name continues the one above.
    const name = /^[\w@*][^\s;]*/u.exec(line)?.[0];
    if (name !== undefined) owner = absoluteName(name, origin);
    const [, type = '', value = ''] = RECORD.exec(line.replace(/;.*/u, '')) ?? [];
    if (type.toUpperCase() === 'A') records.push([owner, value]);
    if (type.toUpperCase() === 'CNAME') records.push([owner, absoluteName(value, origin)]);
  }
  return records;
}

function readSettings({ path, text }: DnsFile): NameRecord[] {
  return text.split('\n').flatMap((line): NameRecord[] => {
    const [, ofAddress, ofRecord, ofData, value] = SETTING.exec(line) ?? [];
    if (value !== undefined) return [[withoutRoot(ofAddress ?? ofRecord ?? ofData ?? ''), withoutRoot(value)]];
    const [address = '', ...names] = line.replace(/#.*/u, '').trim().split(/\s+/u);
    const isHostsLine = /hosts(?!\.(?:allow|deny))/u.test(posix.basename(path)) && isIPv4(address);
    return isHostsLine ? names.map((name) => [withoutRoot(name), address]) : [];
  });
}

/** Returns the IPv4 address of each name that has exactly one. A loopback address is left out. */
export function readSiteNames(files: readonly DnsFile[]): Map<string, string> {
  const records = files
    .flatMap((file) =>
      /\sSOA\s/u.test(file.text) ? readZone(file.text, findZoneName(file.path, files)) : readSettings(file),
    )
    .filter(([, value]) => !/^(?:0|127)\./u.test(value));
  const byName = Map.groupBy(records, ([name]) => name);
  const resolve = (name: string, depth: number): string | undefined => {
    const [value, other] = new Set(byName.get(name)?.map(([, one]) => one));
    if (value === undefined || other !== undefined || depth > MAX_ALIASES) return undefined;
    return isIPv4(value) ? value : resolve(value, depth + 1);
  };
  const names = new Map<string, string>();
  for (const name of byName.keys()) {
    const address = resolve(name, 0);
    if (address !== undefined) names.set(name, address);
  }
  return names;
}

export function lookUp(names: ReadonlyMap<string, string>, name: string, search: readonly string[]): string[] {
  const candidates = [name, ...search.map((domain) => `${name}.${domain}`)];
  return candidates.flatMap((one) => names.get(withoutRoot(one)) ?? []).slice(0, 1);
}
