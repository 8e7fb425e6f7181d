import type { HealthRow } from '../../../../contract/health-results.ts';
import type { CompanySystem } from '../../../rebuild/run-clients.ts';

/** The other systems of an incident whose services must run before a step of a rebuild. */
export interface AwaitedSystems {
  starting: string[];
  /** These will not start without the operator. */
  stopped: string[];
}

export type FindAwaitedSystems = (verb: 'start' | 'compare' | 'health-check') => AwaitedSystems;

export const NONE_AWAITED: AwaitedSystems = { starting: [], stopped: [] };

/** The other systems of an incident that have the same DNS script. */
export interface DnsCompany {
  /** The runs whose cutover is confirmed, and whose records have yet to be switched. */
  due: string[];
  /** The runs whose records are switched. */
  switched: string[];
  /** The systems that have not reached their cutover. */
  awaited: string[];
  /** One of those is confirmed, and its target is being verified. */
  isConfirming: boolean;
  /** Some run of the incident can get further without a person. */
  isAtWork: boolean;
}

export interface ScriptOutcome {
  /** The run that has executed the script. */
  run: string;
  /** Why it has failed, or null. */
  problem: string | null;
}

/** The other systems of an incident, as its client checks and scripts see them. */
export interface Company {
  list(): CompanySystem[];
  share(key: string, work: () => Promise<HealthRow[]>): Promise<HealthRow[]>;
  shareScript(key: string, work: () => Promise<ScriptOutcome>): Promise<ScriptOutcome>;
  listDnsSharers(sha256: string): DnsCompany;
}
