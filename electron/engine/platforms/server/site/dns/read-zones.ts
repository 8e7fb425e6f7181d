/** Reads the records of the DNS servers that run on a host: production, a rehearsal or a rebuilt server. */
import { isIP, SocketAddress } from 'node:net';
import { DnsProgram } from '../../../../../contract/dns-correction.ts';
import { isLoopback, isWildcard } from '../../../../base/platform/socket-address.ts';
import { scriptFile } from '../../../../base/shell/script-file.ts';
import type { ServedZone } from '../../../../comparison/host/measured.ts';
import { absoluteName } from '../zones.ts';

export const ZONE_VERBS = scriptFile(new URL('./zones.sh', import.meta.url));

/** A baseline only serves health checks, so it can do without further names. */
const MAX_NAMES = 20_000;
const RECORD = /^(?<owner>[^\s;$]*)\s+(?:(?<ttl>\d+)\s+)?(?:IN\s+)?(?<type>[A-Z][A-Z\d]*)\s+(?<value>\S.*)$/iu;

export interface ZoneRecord {
  zone: string;
  name: string;
  /** Empty if the program gives none. */
  ttl: string;
  type: string;
  value: string;
}

export interface DnsServer {
  program: DnsProgram;
  /** The major version, if the commands depend on it. */
  version: number;
  /** The addresses of the servers that store its zones. One is empty if its name does not resolve. */
  databases: string[];
  primaryZones: Set<string>;
  records: ZoneRecord[];
  isComplete: boolean;
}

export interface DnsAnswer {
  /** Those on the host's interfaces. */
  addresses: string[];
  servers: DnsServer[];
  isComplete: boolean;
}

export const isAddressRecord = ({ type }: Pick<ZoneRecord, 'type'>): boolean => type === 'A' || type === 'AAAA';

/** Samba writes an IPv6 address in full. */
const normaliseAddress = (text: string): string =>
  isIP(text) === 6 ? new SocketAddress({ address: text, family: 'ipv6' }).address : text;

/** A single name counts as part of its parent domain. */
const domainOf = (name: string): string => name.replace(/^[^.]+\.(?=.+\.)/u, '');

class AnswerParser {
  readonly answer: DnsAnswer = { addresses: [], servers: [], isComplete: false };
  #zone: string | null = null;
  #origin = '';
  #owner = '';

  read(line: string): void {
    const [first, word = '', ...rest] = line.trim().split(/\s+/u);
    if (first === '@@') this.#readNote(word, rest);
    else if (first === '$ORIGIN') this.#origin = absoluteName(word, this.#origin);
    else this.#readRecord(line.trimEnd());
  }

  #readNote(kind: string, [value = '', role]: readonly string[]): void {
    const { answer } = this;
    const server = answer.servers.at(-1);
    if (kind === 'address') answer.addresses.push(value);
    if (kind === 'end') answer.isComplete = true;
    if (kind === 'program') this.#startServer(value);
    if (server === undefined) return;
    if (kind === 'version') server.version = Number(value);
    if (kind === 'database') server.databases.push(value);
    if (kind === 'failed') this.#noteFailure(server);
    if (kind !== 'zone') return;
    this.#zone = absoluteName(value, '');
    this.#origin = this.#zone;
    if (role === 'primary') server.primaryZones.add(this.#zone);
  }

  /** A command for a zone that was read in part could drop the values that were not listed. */
  #noteFailure(server: DnsServer): void {
    server.isComplete = false;
    server.primaryZones.delete(this.#zone ?? '');
  }

  #startServer(name: string): void {
    const program = DnsProgram.safeParse(name).data;
    if (program === undefined) return;
    const empty = { version: 0, databases: [], primaryZones: new Set<string>(), records: [], isComplete: true };
    this.answer.servers.push({ program, ...empty });
    this.#zone = null;
    this.#origin = '';
  }

  /** A record without an owner has that of the one before it. */
  #readRecord(line: string): void {
    const { owner = '', ttl = '', type, value = '' } = RECORD.exec(line)?.groups ?? {};
    if (type === undefined) return;
    if (owner !== '') this.#owner = absoluteName(owner, this.#origin);
    const name = this.#owner;
    const record = { zone: this.#zone ?? domainOf(name), name, ttl, type: type.toUpperCase(), value };
    this.answer.servers.at(-1)?.records.push({ ...record, value: normaliseAddress(value) });
  }
}

export function parseZones(output: string): DnsAnswer {
  const parser = new AnswerParser();
  for (const line of output.split('\n')) parser.read(line);
  return parser.answer;
}

/** A blocked name and localhost lead nowhere. */
function leadsToHost(record: ZoneRecord): boolean {
  const { name, value } = record;
  return isAddressRecord(record) && name.includes('.') && isIP(value) !== 0 && !isLoopback(value) && !isWildcard(value);
}

export function toServedZones({ servers }: DnsAnswer): ServedZone[] {
  return servers.flatMap(({ program, records }) => {
    const byZone = Map.groupBy(records.filter(leadsToHost).slice(0, MAX_NAMES), ({ zone }) => zone);
    return Array.from(byZone, ([zone, ofZone]) => ({
      zone,
      program,
      names: Array.from(
        Map.groupBy(ofZone, ({ name }) => name),
        ([name, own]) => ({ name, addresses: [...new Set(own.map(({ value }) => value))].toSorted() }),
      ),
    }));
  });
}
