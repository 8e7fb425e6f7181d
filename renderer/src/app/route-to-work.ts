/** Pure functions that pick the route for open incidents, open runs, incident reports and findings. */
import type { LongTask } from '../../../electron/contract/long-task.ts';
import { mostUrgentWork, type HomeView } from '../../../electron/contract/home.ts';
import type { IncidentView } from '../../../electron/contract/incident-view.ts';
import type { RunSummary } from '../../../electron/contract/run/summary.ts';
import type { Route, StartRequest } from './route.ts';
import { isCluster } from '../../../electron/contract/cluster-address.ts';
import type { Finding } from '../../../electron/contract/findings.ts';
import { OPEN_KIT } from '../screens/kit/kit-routes.ts';

/** The run of an open incident is shown on the incident's screen. */
export function routeToRun({ id, incident }: RunSummary, { incidents = [] }: HomeView): Route {
  const open = incidents.find((one) => one.id === incident?.id);
  const member = open?.members.find(({ run }) => run?.id === id);
  return open === undefined || member === undefined
    ? { screen: 'run', run: id }
    : { screen: 'incident', id: open.id, member: member.runbook };
}

/**
 * Returns the initial route: an open incident or live recovery if there is one, or an exercise if it is the only open
 * run.
 */
export function openingRoute(home: HomeView): Route {
  const urgent = mostUrgentWork(home.incidents?.[0], home.open_runs[0]);
  if (urgent !== null && 'incident' in urgent) {
    const { id, total } = urgent.incident;
    const other = home.open_runs.find(({ mode, incident }) => mode === 'live' && incident?.id !== id);
    // An active recovery takes priority over an incident that is only waiting to be closed.
    const isOver = total.recovered === total.of && !home.open_runs.some(({ incident }) => incident?.id === id);
    return isOver && other !== undefined ? routeToRun(other, home) : { screen: 'incident', id };
  }
  if (urgent?.run.mode === 'live') return routeToRun(urgent.run, home);
  const busy = home.open_runs.filter((run) => run.state !== 'interrupted');
  const only = busy.length === 1 ? busy[0] : home.open_runs.length === 1 ? home.open_runs[0] : undefined;
  return only === undefined ? { screen: 'home' } : { screen: 'run', run: only.id };
}

/** Returns the screen that shows the task, and afterwards its result. */
export function routeToTask({ kind, subject }: LongTask, { systems }: HomeView): Route {
  switch (kind) {
    case 'add':
    case 'proposal':
      return { screen: 'add-system', isResumed: true };
    case 'restore':
      return { screen: 'prove', progress: true };
    case 'checks':
      return { screen: 'system', runbook: subject, tab: 'overview' };
    case 'refresh':
    case 'edit':
      return { screen: 'system', runbook: systems.find(({ system }) => system === subject)?.main_runbook ?? '' };
    case 'provision':
      return { screen: 'home' };
    case 'kit':
      return { screen: 'kit' };
    case 'normal':
      return { screen: 'incident', id: subject };
    case 'replicate':
      return { screen: 'laptop' };
  }
}

/** An incident has no report until a run has started. */
export function routeToReport({ id, report_run: run }: Pick<IncidentView, 'id' | 'report_run'>): Route {
  return run === undefined ? { screen: 'incident', id } : { screen: 'report', run };
}

/** Returns null if the finding has no action, or its owner is not on this laptop. */
export function routeToFix({ action: fix, systems, server }: Finding, home: HomeView): Route | StartRequest | null {
  if (fix === null) return null;
  if (fix.action === 'open-kit') return OPEN_KIT;
  if (fix.action === 'keys') return { screen: 'escrow', id: null };
  const row = [...home.systems, ...home.examples.systems].find(({ system }) => system === systems[0]);
  if (row === undefined) {
    const status = home.servers?.find((one) => one.server === server);
    if (status === undefined) return null;
    return { screen: 'add-system', source: isCluster(status.server) ? 'kubernetes' : 'ssh', login: status.login };
  }
  const runbook = row.main_runbook;
  switch (fix.action) {
    case 'rehearse':
      return { runbook, mode: 'rehearsal' };
    case 'add':
      return { screen: 'add-system', source: 'ssh', ...(row.source === null ? { name: row.system } : {}) };
    case 'compare':
      return { screen: 'system', runbook, tab: 'comparison' };
    case 'add-backup':
    case 'add-sandbox':
    case 'choose-sandbox':
      return { screen: 'system', runbook, tab: 'settings', fix: fix.action };
    default:
      return { screen: 'system', runbook, fix: fix.action };
  }
}
