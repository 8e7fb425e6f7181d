/** Pure functions that pick the route for open incidents, open runs and incident reports. */
import { mostUrgentWork, type HomeView } from '../../../electron/contract/home.ts';
import type { IncidentView } from '../../../electron/contract/incident-view.ts';
import { isFinalRunStatus } from '../../../electron/contract/run/final-status.ts';
import type { Route } from './route.ts';

/**
 * Routes a single-system incident to its run while that run is active, and any other incident to the incident screen.
 */
export function routeToOutage({ id, members }: Pick<IncidentView, 'id' | 'members'>): Route {
  const run = members.length === 1 ? members[0]?.run : null;
  return run == null || isFinalRunStatus(run.state) ? { screen: 'incident', id } : { screen: 'run', run: run.id };
}

/**
 * Returns the initial route: an open incident or live recovery if there is one, or an exercise if it is the only open
 * run.
 */
export function openingRoute(home: HomeView): Route {
  const urgent = mostUrgentWork(home.incidents?.[0], home.open_runs[0]);
  if (urgent !== null && 'incident' in urgent) {
    const route = routeToOutage(urgent.incident);
    const other = home.open_runs.find(({ mode, incident }) => mode === 'live' && incident?.id !== urgent.incident.id);
    // An active recovery takes priority over an incident that is only waiting to be closed.
    const isOver = urgent.incident.total.recovered === urgent.incident.total.of && route.screen !== 'run';
    return isOver && other !== undefined ? { screen: 'run', run: other.id } : route;
  }
  if (urgent?.run.mode === 'live') return { screen: 'run', run: urgent.run.id };
  const busy = home.open_runs.filter((run) => run.state !== 'interrupted');
  const only = busy.length === 1 ? busy[0] : home.open_runs.length === 1 ? home.open_runs[0] : undefined;
  return only === undefined ? { screen: 'home' } : { screen: 'run', run: only.id };
}

/** An incident has no report until a run has started. */
export function routeToReport({ id, report_run: run }: Pick<IncidentView, 'id' | 'report_run'>): Route {
  return run === undefined ? { screen: 'incident', id } : { screen: 'report', run };
}
