/** Where open work is continued, and where an outage is reported. Pure. */
import { mostUrgentWork, type HomeView } from '../../../electron/contract/home.ts';
import type { IncidentView } from '../../../electron/contract/incident-view.ts';
import { isFinalRunStatus } from '../../../electron/contract/run/final-status.ts';
import type { Route } from './route.ts';

/** The outage of one system is continued in its run, as long as that is not over. */
export function routeToOutage({ id, members }: Pick<IncidentView, 'id' | 'members'>): Route {
  const run = members.length === 1 ? members[0]?.run : null;
  return run == null || isFinalRunStatus(run.state) ? { screen: 'incident', id } : { screen: 'run', run: run.id };
}

/** A window that opens during an outage or a live recovery belongs there; in a drill too, if it is the only one that is open. */
export function openingRoute(home: HomeView): Route {
  const urgent = mostUrgentWork(home.incidents?.[0], home.open_runs[0]);
  if (urgent !== null && 'incident' in urgent) {
    const route = routeToOutage(urgent.incident);
    const other = home.open_runs.find(({ mode, incident }) => mode === 'live' && incident?.id !== urgent.incident.id);
    // An outage that only waits to be closed does not stand before a recovery that goes on.
    const isOver = urgent.incident.total.recovered === urgent.incident.total.of && route.screen !== 'run';
    return isOver && other !== undefined ? { screen: 'run', run: other.id } : route;
  }
  if (urgent?.run.mode === 'live') return { screen: 'run', run: urgent.run.id };
  const busy = home.open_runs.filter((run) => run.state !== 'interrupted');
  const only = busy.length === 1 ? busy[0] : home.open_runs.length === 1 ? home.open_runs[0] : undefined;
  return only === undefined ? { screen: 'home' } : { screen: 'run', run: only.id };
}

/** The report of one system's outage is that of its last attempt, which tells of all of them. */
export function routeToReport({ id, members }: Pick<IncidentView, 'id' | 'members'>): Route {
  const run = members.length === 1 ? members[0]?.run : null;
  return run == null ? { screen: 'incident-report', id } : { screen: 'report', run: run.id };
}
