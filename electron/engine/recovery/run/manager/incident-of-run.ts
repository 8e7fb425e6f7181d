/** Adds runs to incidents and closes incidents that unattended runs opened. */
import type { RunView } from '../../../../contract/run.ts';
import type { RunState } from '../state/state.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { JournalEvent } from '../../../audit-log/journal/journal.ts';
import { admitRun, type AdmittedRun } from '../../incident/admit-run.ts';
import { parseIncidentTime } from '../../incident/incident-times.ts';
import { closeIncident, findIncident } from '../../incident/incidents.ts';
import { joinIncident } from '../../incident/join-incident.ts';
import type { RunManagerDeps } from './run-manager-deps.ts';
import type { StartRequest } from './start.ts';

type Deps = Pick<RunManagerDeps, 'journal' | 'clock'>;

export interface Entering extends Pick<
  StartRequest,
  'incident' | 'mode' | 'outage_at' | 'declared_at' | 'despite_dependencies' | 'what'
> {
  run: string;
  runbook: Runbook;
  by: string | null;
  expected_ms(): number | null;
}

/**
 * @param runs All runs that belong to an incident.
 * @returns Null for an exercise that does not specify an incident.
 */
export function enterIncident(deps: Deps, entering: Entering, runs: readonly RunState[]): AdmittedRun | null {
  const { incident, mode, runbook, by, run, declared_at, what, despite_dependencies: despite } = entering;
  const asked = { runbook: runbook.front.id, mode, by, despite };
  if (incident !== undefined)
    return admitRun(deps.journal, { ...asked, incident, outage_at: entering.outage_at }, runs);
  if (mode !== 'live') return null;
  const outage_at = parseIncidentTime('--incident-start', entering.outage_at, deps.clock.now()) ?? undefined;
  const joining = {
    runbook,
    run,
    outage_at,
    declared_at,
    what,
    by: by ?? 'Blackstart',
    expected_ms: entering.expected_ms(),
  };
  return admitRun(deps.journal, { ...asked, incident: joinIncident(deps, joining, runs) }, runs);
}

/** The last run of an unattended start closes the incident that the start opened, unless other runs have joined it. */
export function closeOwnIncident(
  { journal }: Deps,
  { id, created, pace, finished }: Readonly<RunState>,
  runs: () => RunView[],
): JournalEvent[] {
  if (created.incident === undefined || created.pace !== 'auto' || pace !== 'auto') return [];
  const incident = findIncident(journal, created.incident.id);
  const systems = incident.run === id ? 1 : (incident.unattended_systems ?? 0);
  if (incident.closed !== null || incident.members.length > systems) return [];
  const all = runs();
  const own = all.filter((run) => run.incident?.id === incident.id);
  // A second attempt for one system must not count as the run of another that has yet to start.
  const ended = new Set(own.flatMap(({ system, finished_at }) => (finished_at === null ? [] : [system])));
  if (incident.run !== id && (own.length !== systems || ended.size !== systems)) return [];
  const isAborted = finished?.state !== 'succeeded' || (systems > 1 && own.some(({ state }) => state === 'aborted'));
  const reason = isAborted ? `${systems > 1 ? 'A' : 'The'} run was aborted.` : undefined;
  return closeIncident(journal, incident.id, { by: 'Blackstart', reason, unattended: true }, all);
}
