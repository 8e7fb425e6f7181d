/** UI strings for the service status screen. */
import type { OutageView, ServiceDependency } from '../../../../electron/contract/outage.ts';
import { pluralize } from '../../../../electron/contract/wording.ts';

export const OUTAGE = {
  introduction:
    'Blackstart does not test these services. Mark those that are down. Steps and checks that need them then show their alternative.',
  toggle: 'Mark the service as down or up',
  saved: (by: string, time: string) =>
    `Marked by ${by}, ${time} UTC. Steps and checks that need a service that is down show their alternative.`,
  undoChanges: 'Undo changes',
  saveStatus: 'Save status…',
  empty: 'None of your runbooks names a service that it needs, so there is nothing to mark.',
  nothingHasChanged: 'Nothing has changed.',
};

export const SERVICES = {
  alternative: (otherwise: string) => `Instead: ${otherwise}`,
  dependencies: 'Dependencies',
  columns: ['Status', 'Service', 'Needed by', { hidden: 'Action' }],
  notSavedYet: 'not saved yet',
  markNamed: (isDown: boolean, id: string) => `${isDown ? 'Mark as up' : 'Mark as down'}: ${id}`,
  mark: (isDown: boolean) => (isDown ? 'Mark as up' : 'Mark as down'),
  neededBy: 'Needed by',
  whatNeeds: (id: string) => `What needs ${id}`,
  notNeeded: 'No runbook needs it any more.',
};

export const NO_ALTERNATIVE = {
  word: 'No alternative: it needs the service to be up',
  shape: 'failed',
  tone: 'red',
} as const;
export const HAS_ALTERNATIVE = { word: 'Has an alternative', shape: 'needs', tone: 'amber' } as const;
export const ONLY_WARNING = { word: 'Does not block a recovery', shape: 'unknown', tone: 'grey' } as const;
export const DEPENDENT_KINDS = { step: 'Step', check: 'Check', secret: 'Secret', audience: 'Message' } as const;

export const DOWN = { word: 'Down', shape: 'dead', tone: 'red' } as const;
export const UP = { word: 'Up', shape: 'alive', tone: 'green' } as const;

export function outageTitle(view: OutageView | null): string {
  if (view === null) return 'Services';
  const down = view.lifelines.filter((line) => line.dead).length;
  return down === 0 ? 'Nothing is marked as down' : `${pluralize(down, 'service is', 'services are')} down`;
}

export function dependentsText({ runbooks }: ServiceDependency): string {
  const all = runbooks.flatMap(({ dependents }) => dependents);
  const stuck = all.filter(({ vital, otherwise }) => vital && otherwise === null).length;
  return `${pluralize(runbooks.length, 'runbook', 'runbooks')}, in ${pluralize(all.length, 'place', 'places')}${stuck === 0 ? '' : `, ${stuck} without an alternative`}`;
}

export const SAVE_STATUS = {
  title: (count: number, services: string) => (count === 0 ? 'Mark every service as up' : `Down: ${services}`),
  consequence:
    'Checks and steps that need a service that is down show their alternative. A step that has no alternative waits until the service is up. This applies to live recoveries that start after now. Your name and the time are recorded.',
  submit: 'Save status',
};
