/** The offer to correct the old addresses in the rebuilt DNS servers. One answer counts for all servers of a recovery. */
import { z } from 'zod';
import type { IncidentCheck } from './incident-check.ts';
import type { RunView } from './run.ts';
import { joinWithAnd } from './wording.ts';

export const DnsProgram = z.enum(['samba', 'powerdns', 'bind', 'nsd', 'knot', 'unbound', 'dnsmasq']);
export type DnsProgram = z.infer<typeof DnsProgram>;

export const DNS_PROGRAMS: Readonly<Record<DnsProgram, string>> = {
  samba: 'Samba',
  powerdns: 'PowerDNS',
  bind: 'BIND',
  nsd: 'NSD',
  knot: 'Knot',
  unbound: 'Unbound',
  dnsmasq: 'dnsmasq',
};

/** These keep their records in a database. The files of the others get the new addresses when they are installed. */
export const CORRECTED_PROGRAMS: readonly DnsProgram[] = ['samba', 'powerdns'];

/** This parameter of a server's rebuild holds the operator's consent. */
export const CORRECT_DNS = 'correct_dns';
export const CONSENT = 'yes';

export const isCorrectionWanted = (value = ''): boolean => value === CONSENT || value === 'true';

/** Returns the offer's title, or null if no rebuilt DNS server will have an old address. */
export function findCorrectionOffer({ systems }: IncidentCheck): string | null {
  const programs = [...new Set(systems.flatMap(({ rebuild }) => rebuild?.correctable_dns ?? []))];
  return programs.length === 0 ? null : `Correct the old addresses in the zones of ${joinWithAnd(programs)}`;
}

/** After its cutover, a run can no longer repeat a step. */
export const listRunsToAsk = (runs: readonly RunView[]): RunView[] =>
  runs.filter(
    ({ mode, restored_at, values }) =>
      mode === 'live' &&
      restored_at === null &&
      values.some(({ name, value }) => name === CORRECT_DNS && !isCorrectionWanted(value)),
  );

/** Returns the runs whose DNS servers still have old addresses, and only wait for the consent. */
export const listRunsToCorrect = (runs: readonly RunView[]): RunView[] =>
  listRunsToAsk(runs).filter(({ rebuild }) => rebuild?.handover?.can_correct_dns === true);

export const CORRECTION_TEXTS = {
  scope: 'Only the rebuilt DNS servers are changed, as soon as they have started.',
  offer: 'Correct the old addresses in the rebuilt DNS servers',
  effect: 'It also empties the DNS caches of the rebuilt servers, and repeats the comparison and the steps after it.',
};
