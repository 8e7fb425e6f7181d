/** Keeps an incident and the views of all its runs up to date. */
import { useState } from 'react';
import type { RunView } from '../../../../electron/contract/run.ts';
import { useEngineEvents, useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import type { Received } from '../run/use-run.ts';

/** Keyed by run ID. */
export type IncidentRuns = ReadonlyMap<string, Received>;

/** A query result must not overwrite a newer view that arrived as an event in the meantime. */
function withViews(runs: IncidentRuns, views: readonly RunView[]): IncidentRuns {
  const newer = views.filter(({ id, seq }) => seq >= (runs.get(id)?.view.seq ?? 0));
  return new Map([...runs, ...newer.map((view) => [view.id, { view, at: Date.now() }] as const)]);
}

export function useIncident(id: string) {
  const incident = useQuery('incident.view', { id });
  useReloadOnHomeChange(incident);
  const listed = useQuery('incident.runs', { id });
  const [runs, setRuns] = useState<IncidentRuns>(new Map());
  const [seen, setSeen] = useState<typeof listed.result>(null);
  const take = (views: readonly RunView[]): void => setRuns((old) => withViews(old, views));
  if (listed.result !== null && listed.result !== seen) {
    setSeen(listed.result);
    take(listed.result.runs);
  }
  useEngineEvents((event) => {
    if (event.event === 'run.changed' && event.view.incident?.id === id) take([event.view]);
  });
  return {
    incident: seen === null ? null : incident.result,
    runs,
    error: incident.error ?? listed.error,
    reload: (): void => {
      incident.reload();
      listed.reload();
    },
  };
}
