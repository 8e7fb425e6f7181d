/** Gives the zone files among a server's settings the site's new addresses. No side effects. */
import { isIP } from 'node:net';
import { posix } from 'node:path';
import { type AddressMap, replaceAddresses, textOf, withNewAddresses } from '../../../rebuild/addresses.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';

const SERIAL = /^((?![;#]).*\bSOA\s+\S+\s+\S+(?:\s|\(|;.*\n)+)(\d+)/imu;
const SERIAL_LIMIT = 2 ** 32;
const REVERSE_ZONE = /(?:[\da-f]+\.)+(?:in-addr|ip6)\.arpa/iu;
/** A zone's settings start with one of these words in BIND, NSD and Knot. */
const ZONE_START = /\b(?=zone\s|name:|domain:)/u;
const POINTER = /^([^\s;]+)(?=(?:\s+\w+){0,2}\s+PTR\s)/iu;

export interface MovedZones {
  files: ConfigFile[];
  /** What is left for the operator. */
  actionItems: string[];
}

function reverseNameOf(address: string): string {
  if (isIP(address) === 4) return `${address.split('.').toReversed().join('.')}.in-addr.arpa`;
  const [head = [], tail = []] = address.split('::').map((half) => half.split(':').filter((group) => group !== ''));
  const zeros = Array.from({ length: 8 - head.length - tail.length }, () => '0');
  const digits = [...head, ...zeros, ...tail].flatMap((group) => group.padStart(4, '0').toLowerCase().split(''));
  return `${digits.toReversed().join('.')}.ip6.arpa`;
}

/** Returns the parts of a DNS server's settings that name a zone file. Each starts with its zone's name. */
export function listZoneDeclarations(path: string, texts: readonly string[]): string[] {
  const name = posix.basename(path);
  return texts
    .flatMap((text) => text.split(ZONE_START))
    .filter((settings) => settings.split(/[\s"/;]/u).includes(name));
}

/** Returns an empty string unless the file's name or the settings of the DNS server make it a reverse zone. */
function findReverseZone(path: string, texts: readonly string[]): string {
  const withReverseZone = texts.filter((text) => REVERSE_ZONE.test(text));
  const [declaration = posix.basename(path)] = listZoneDeclarations(path, withReverseZone);
  return REVERSE_ZONE.exec(declaration)?.[0].toLowerCase() ?? '';
}

function absoluteName(name: string, origin: string): string {
  if (name === '@') return origin;
  return name.endsWith('.') ? name.slice(0, -1).toLowerCase() : `${name}.${origin}`.toLowerCase();
}

/** `outside` has the new addresses that belong to another zone. Their old records stay. */
function movePointers(text: string, declared: string, map: AddressMap): { text: string; outside: string[] } {
  const moves = new Map(Object.entries(map).map(([old, now]) => [reverseNameOf(old), now]));
  const outside: string[] = [];
  let zone = declared;
  let origin = declared;
  const lines = text.split('\n').map((line) => {
    const newOrigin = /^\$ORIGIN\s+(\S+)/iu.exec(line)?.[1];
    if (newOrigin !== undefined) origin = absoluteName(newOrigin, origin);
    const top = /^([^\s;]+)\s.*\bSOA\s/iu.exec(line)?.[1];
    if (top !== undefined) zone = absoluteName(top, origin);
    const owner = POINTER.exec(line)?.[1];
    const now = owner === undefined ? undefined : moves.get(absoluteName(owner, origin));
    if (now === undefined) return line;
    const name = reverseNameOf(now);
    if (name.endsWith(`.${origin}`)) return line.replace(POINTER, name.slice(0, -origin.length - 1));
    if (name.endsWith(`.${zone}`)) return line.replace(POINTER, `${name}.`);
    outside.push(now);
    return line;
  });
  return { text: lines.join('\n'), outside };
}

/** A secondary server only fetches a zone whose serial has grown. */
const withNextSerial = (text: string): string =>
  text.replace(SERIAL, (_, start: string, serial: string) => `${start}${(Number(serial) + 1) % SERIAL_LIMIT}`);

/** The other files only get the new addresses. */
export function moveZones(files: readonly ConfigFile[], map: AddressMap): MovedZones {
  const texts = files.map((file) => textOf(file) ?? '');
  const actionItems: string[] = [];
  const moved = files.map((file, index) => {
    const before = texts[index] ?? '';
    if (!SERIAL.test(before)) return withNewAddresses(file, map);
    const { text, outside } = movePointers(replaceAddresses(before, map), findReverseZone(file.path, texts), map);
    if (outside.length > 0)
      actionItems.push(`Create PTR records for ${outside.join(', ')}. The old ones are in ${file.path}`);
    if (text === before) return file;
    if (/\sRRSIG\s/u.test(text))
      actionItems.push(`Sign the zone in ${file.path} again, because its addresses have changed`);
    return { ...file, content: Buffer.from(withNextSerial(text), 'latin1') };
  });
  return { files: moved, actionItems };
}
