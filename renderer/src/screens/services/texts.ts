/** UI strings for the service status screen. */
import type { ServiceStatusView, ServiceDependency } from '../../../../electron/contract/service-status.ts';
import { pluralize } from '../../../../electron/contract/wording.ts';

export const OUTAGE = {
  introduction:
    'Blackstart does not monitor these services. Mark any that are down, and dependent steps and checks will show their fallback.',
  toggle: 'Toggle service status',
  saved: (by: string, time: string) =>
    `Updated by ${by}, ${time} UTC. Steps and checks that depend on an unavailable service show their fallback.`,
  undoChanges: 'Discard changes',
  saveStatus: 'Save status…',
  empty: 'None of your runbooks declare a service dependency.',
  nothingHasChanged: 'No changes to save.',
};

export const SERVICES = {
  alternative: (otherwise: string) => `Fallback: ${otherwise}`,
  dependencies: 'Dependencies',
  columns: ['Status', 'Service', 'Required by', { hidden: 'Action' }],
  notSavedYet: 'unsaved',
  markNamed: (isDown: boolean, id: string) => `${isDown ? 'Mark as up' : 'Mark as down'}: ${id}`,
  mark: (isDown: boolean) => (isDown ? 'Mark as up' : 'Mark as down'),
  neededBy: 'Required by',
  whatNeeds: (id: string) => `Dependents of ${id}`,
  notNeeded: 'No longer required by any runbook.',
};

export const NO_ALTERNATIVE = {
  word: 'No fallback: requires this service',
  shape: 'failed',
  tone: 'red',
} as const;
export const HAS_ALTERNATIVE = { word: 'Has a fallback', shape: 'needs', tone: 'amber' } as const;
export const ONLY_WARNING = { word: 'Does not block recovery', shape: 'unknown', tone: 'grey' } as const;
export const DEPENDENT_KINDS = { step: 'Step', check: 'Check', secret: 'Secret', audience: 'Notification' } as const;

export const DOWN = { word: 'Down', shape: 'dead', tone: 'red' } as const;
export const UP = { word: 'Up', shape: 'alive', tone: 'green' } as const;

export function serviceStatusTitle(view: ServiceStatusView | null): string {
  if (view === null) return 'Services';
  const down = view.lifelines.filter((line) => line.dead).length;
  return down === 0 ? 'No services marked as down' : `${pluralize(down, 'service is', 'services are')} down`;
}

export function dependentsText({ runbooks }: ServiceDependency): string {
  const all = runbooks.flatMap(({ dependents }) => dependents);
  const stuck = all.filter(({ vital, otherwise }) => vital && otherwise === null).length;
  return `${pluralize(runbooks.length, 'runbook', 'runbooks')}, ${pluralize(all.length, 'reference', 'references')}${stuck === 0 ? '' : `, ${stuck} without a fallback`}`;
}

export const SAVE_STATUS = {
  title: (count: number, services: string) => (count === 0 ? 'Mark all services as up' : `Down: ${services}`),
  consequence:
    'Steps and checks that depend on an unavailable service show their fallback. A step without a fallback waits until the service is up. This applies to live recoveries started from now on. Your name and the time are recorded.',
  submit: 'Save status',
};
