/** The other systems of an incident whose services must run before a step of a rebuild. */
export interface AwaitedSystems {
  starting: string[];
  /** These will not start without the operator. */
  stopped: string[];
}

export type FindAwaitedSystems = (verb: 'start' | 'compare' | 'health-check') => AwaitedSystems;

export const NONE_AWAITED: AwaitedSystems = { starting: [], stopped: [] };
