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

/** The other systems of an incident, as its client checks see them. */
export interface Company {
  list(): CompanySystem[];
  share(key: string, work: () => Promise<HealthRow[]>): Promise<HealthRow[]>;
}
