/** Gives the zone files among a server's settings the site's new addresses. No side effects. */
import { isIP } from 'node:net';
import { posix } from 'node:path';
import { type AddressMap, replaceAddresses, textOf, withNewAddresses } from '../../../rebuild/addresses.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';

/** Two names stand between SOA and the serial. A parenthesis or a comment can precede each of the three. */
const SERIAL = /^((?![;#$]).*(?<!\S)SOA(?:(?:\s|\(|;.*\n)+[^\s(;]+){2}(?:\s|\(|;.*\n)+)(\d+)(?![\w.])/imu;
const INCLUDE = /^\$INCLUDE\s+"?([^\s";]+)"?(?:\s+([^\s;]+))?/iu;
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

export function reverseNameOf(address: string): string {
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

export function absoluteName(name: string, origin: string): string {
  if (name === '@') return origin;
  if (name.endsWith('.')) return name.slice(0, -1).toLowerCase();
  return (origin === '' ? name : `${name}.${origin}`).toLowerCase();
}

/** Where a line is in its zone. */
interface Position {
  zone: string;
  origin: string;
}

/** Returns null if the new address belongs to another zone. */
function movePointer(line: string, address: string, { zone, origin }: Position): string | null {
  const name = reverseNameOf(address);
  if (name.endsWith(`.${origin}`)) return line.replace(POINTER, name.slice(0, -origin.length - 1));
  return name.endsWith(`.${zone}`) ? line.replace(POINTER, `${name}.`) : null;
}

/** A secondary server only fetches a zone whose serial has grown. */
const withNextSerial = (text: string): string =>
  text.replace(SERIAL, (_, start: string, serial: string) => `${start}${(Number(serial) + 1) % SERIAL_LIMIT}`);

class ZoneMover {
  /** The text of each file that belongs to a zone, with its new records. */
  readonly moved = new Map<string, string>();
  readonly actionItems = new Set<string>();
  readonly #texts: ReadonlyMap<string, string>;
  readonly #map: AddressMap;
  /** The new addresses, by the reverse name of the old ones. */
  readonly #pointers: ReadonlyMap<string, string>;
  readonly #withNextSerial = new Set<string>();

  constructor(texts: ReadonlyMap<string, string>, map: AddressMap) {
    this.#texts = texts;
    this.#map = map;
    this.#pointers = new Map(Object.entries(map).map(([old, now]) => [reverseNameOf(old), now]));
  }

  moveAll(): void {
    const including = [...this.#texts].filter(([, text]) => /^\$INCLUDE\s/imu.test(text)).map(([path]) => path);
    const included = new Set(including.flatMap((path) => this.#listIncluded(path)));
    for (const [path, text] of this.#texts)
      if (!included.has(path) && (including.includes(path) || SERIAL.test(text))) this.#moveZone(path);
    for (const path of this.#withNextSerial) this.moved.set(path, withNextSerial(this.moved.get(path) ?? ''));
  }

  #moveZone(top: string): void {
    const zone = findReverseZone(top, [...this.#texts.values()]);
    const members = new Set<string>();
    this.#moveFile(top, { zone, origin: zone }, members);
    const textOfMember = (path: string): string => this.moved.get(path) ?? '';
    if ([...members].every((path) => textOfMember(path) === this.#texts.get(path))) return;
    const withSerial = [...members].find((path) => SERIAL.test(textOfMember(path)));
    if (withSerial === undefined)
      this.actionItems.add(`Increase the serial of the zone in ${top}, because its addresses have changed`);
    else this.#withNextSerial.add(withSerial);
    if ([...members].some((path) => /\sRRSIG\s/u.test(textOfMember(path))))
      this.actionItems.add(`Sign the zone in ${top} again, because its addresses have changed`);
  }

  /** An included file starts with the origin of its directive, and cannot change that of the lines after it. */
  #moveFile(path: string, start: Position, members: Set<string>): void {
    if (members.has(path)) return;
    members.add(path);
    const position = { ...start };
    const outside: string[] = [];
    const lines = replaceAddresses(this.#texts.get(path) ?? '', this.#map).split('\n');
    for (const [index, line] of lines.entries()) {
      this.#follow(line, position, members);
      const owner = POINTER.exec(line)?.[1];
      const address = owner === undefined ? undefined : this.#pointers.get(absoluteName(owner, position.origin));
      if (address === undefined) continue;
      const now = movePointer(line, address, position);
      if (now === null) outside.push(address);
      else lines[index] = now;
    }
    this.moved.set(path, lines.join('\n'));
    if (outside.length > 0)
      this.actionItems.add(`Create PTR records for ${outside.join(', ')}. The old ones are in ${path}`);
  }

  #follow(line: string, position: Position, members: Set<string>): void {
    const newOrigin = /^\$ORIGIN\s+(\S+)/iu.exec(line)?.[1];
    if (newOrigin !== undefined) position.origin = absoluteName(newOrigin, position.origin);
    const top = /^([^\s;$]+)\s.*(?<!\S)SOA\b/iu.exec(line)?.[1];
    if (top !== undefined) position.zone = absoluteName(top, position.origin);
    const [, name, origin = '@'] = INCLUDE.exec(line) ?? [];
    const inner = { zone: position.zone, origin: absoluteName(origin, position.origin) };
    for (const path of this.#findFiles(name)) this.#moveFile(path, inner, members);
  }

  #listIncluded(path: string): string[] {
    const lines = this.#texts.get(path)?.split('\n') ?? [];
    return lines.flatMap((line) => this.#findFiles(INCLUDE.exec(line)?.[1]));
  }

  /** A relative name starts in the DNS server's working folder, so it can mean any file that ends with it. */
  #findFiles(name: string | undefined): string[] {
    if (name === undefined) return [];
    const path = posix.normalize(name);
    if (posix.isAbsolute(path)) return this.#texts.has(path) ? [path] : [];
    return [...this.#texts.keys()].filter((one) => one.endsWith(`/${path}`));
  }
}

/** The other files only get the new addresses. */
export function moveZones(files: readonly ConfigFile[], map: AddressMap): MovedZones {
  const texts = new Map(files.map((file) => [file.path, textOf(file) ?? '']));
  const mover = new ZoneMover(texts, map);
  mover.moveAll();
  const moved = files.map((file) => {
    const text = mover.moved.get(file.path);
    if (text === undefined) return withNewAddresses(file, map);
    return text === texts.get(file.path) ? file : { ...file, content: Buffer.from(text, 'latin1') };
  });
  return { files: moved, actionItems: [...mover.actionItems] };
}
