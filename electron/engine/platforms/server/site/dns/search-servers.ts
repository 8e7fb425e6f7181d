/** Asks the DNS servers of a rebuilt host which of their records have an old address. */
import { DNS_PROGRAMS } from '../../../../../contract/dns-correction.ts';
import { shellCommand } from '../../../../../contract/quoting.ts';
import type { DnsRecord, SiteHandover } from '../../../../../contract/rebuild.ts';
import type { Snapshot } from '../../../../../contract/snapshot.ts';
import { joinWithAnd } from '../../../../../contract/wording.ts';
import { isLoopback } from '../../../../base/platform/socket-address.ts';
import { mapLostAddresses } from '../../../../rebuild/lost-addresses.ts';
import { isJobsOnly } from '../../rebuild/jobs-only.ts';
import { writeCorrection } from './correction-commands.ts';
import { type DnsAnswer, type DnsServer, isAddressRecord, parseZones, ZONE_VERBS } from './read-zones.ts';
import { findStaleRecords, listReusedAddresses, type Moves, type StaleRecord } from './stale-records.ts';
import { servesDns } from '../../../../health/site-names.ts';
import { addressesOf } from '../../../../rebuild/addresses.ts';
import type { RebuildContext } from '../../../../rebuild/context.ts';

export const SHELL_SETTINGS = 'export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"';
const ANSWER_MS = 120_000;

export interface SearchedServer {
  server: DnsServer;
  stale: StaleRecord[];
  commands: string[];
  /** Its zones are in a database that this recovery does not rebuild, so a correction would change a survivor. */
  isShared: boolean;
}

interface Search {
  answer: DnsAnswer;
  moves: Moves;
  servers: SearchedServer[];
}

/** A rehearsal only has the addresses of its table. */
const mapAddresses = (context: RebuildContext, hostAddresses: string[]): Moves['addresses'] => ({
  ...(context.isLive && mapLostAddresses(context, hostAddresses)),
  ...addressesOf(context),
});

export const hasMoved = (context: RebuildContext): boolean =>
  !isJobsOnly(context) && Object.keys(mapAddresses(context, [])).length > 0;

export function judgeServers(answer: DnsAnswer, moves: Moves): SearchedServer[] {
  const rebuilt = [...answer.addresses, ...Object.values(moves.addresses).filter((now) => now !== '')];
  return answer.servers.map((server) => {
    const stale = findStaleRecords(server, moves);
    // With a part of a zone, a command could drop the values that were not listed.
    const commands = answer.isComplete ? writeCorrection(server, stale).map((argv) => shellCommand(argv)) : [];
    const isShared = server.databases.some((address) => !isLoopback(address) && !rebuilt.includes(address));
    return { server, stale, commands, isShared };
  });
}

export async function searchServers(context: RebuildContext): Promise<Search> {
  const script = [SHELL_SETTINGS, ZONE_VERBS, 'do_state_zones'].join('\n');
  const { stdout } = await context.host.shell(script, { timeoutMs: ANSWER_MS, isUnmasked: true });
  const answer = parseZones(stdout);
  const production = context.comparing?.baseline()?.baseline.measurement.server?.zones ?? [];
  const moves = { addresses: mapAddresses(context, answer.addresses), production };
  return { answer, moves, servers: judgeServers(answer, moves) };
}

export const isCorrectable = ({ commands, isShared }: SearchedServer): boolean => commands.length > 0 && !isShared;

function listUnsearched({ answer, moves }: Search, snapshot: Snapshot): string[] {
  if (Object.keys(moves.addresses).length === 0) return [];
  const answered = answer.servers.filter(({ isComplete }) => isComplete).map(({ program }) => program);
  const expected = [...answer.servers, ...moves.production].flatMap(({ program }) => program ?? []);
  const silent = [...new Set(expected)].filter((program) => !answer.isComplete || !answered.includes(program));
  const lines = silent.map((program) => `The zones of ${DNS_PROGRAMS[program]} could not all be listed.`);
  if (expected.length === 0 && servesDns(snapshot)) lines.push('The records of the DNS server could not be listed.');
  const reused = listReusedAddresses(moves.addresses);
  if (expected.length > 0 && reused.length > 0)
    lines.push(
      `Another server now has ${joinWithAnd(reused)}. Check the PTR and TXT records for that, and the names that are newer than the snapshot.`,
    );
  return lines;
}

/** A PTR record is listed under the name that it points to. */
function describeRecord({ record, old, now }: StaleRecord, { program }: DnsServer): DnsRecord {
  const name = record.type === 'PTR' ? record.value.replace(/\.$/u, '') : record.name;
  return { name, type: record.type, old, new: now, server: DNS_PROGRAMS[program] };
}

function listServed({ server, stale }: SearchedServer, { addresses }: Moves): DnsRecord[] {
  const open = new Set(stale.map(({ record }) => record.name));
  return server.records.flatMap((record) => {
    const old = Object.keys(addresses).find((one) => addresses[one] === record.value);
    if (old === undefined || !isAddressRecord(record) || open.has(record.name) || !record.name.includes('.')) return [];
    return describeRecord({ record, old, now: record.value, replacement: null }, server);
  });
}

type ServerRecords = Pick<SiteHandover, 'dns' | 'served_dns' | 'dns_commands' | 'can_correct_dns' | 'unsearched'>;

export async function listServerRecords(context: RebuildContext): Promise<ServerRecords> {
  if (!hasMoved(context)) return { dns: [] };
  const search = await searchServers(context);
  const { servers, moves } = search;
  const commands = servers.flatMap((one) => one.commands);
  const host = context.hosts?.now.destination ?? 'this laptop';
  return {
    dns: servers.flatMap(({ server, stale }) => stale.map((one) => describeRecord(one, server))),
    served_dns: servers.flatMap((one) => listServed(one, moves)),
    dns_commands: commands.length === 0 ? [] : [{ host, commands }],
    ...(servers.some(isCorrectable) && { can_correct_dns: true }),
    unsearched: listUnsearched(search, context.snapshot()),
  };
}
