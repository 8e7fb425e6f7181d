/** Finds the open incident that the selected systems join. */
import type { IncidentRequest } from '../../../contract/incident-start.ts';
import { requireOpenIncident } from '../../recovery/incident/incidents.ts';
import { findOutageToJoin } from '../../recovery/incident/join-incident.ts';
import { isRecovered, runsOfMember } from '../../recovery/incident/next-starts.ts';
import { type IncidentRecord, readIncidents } from '../../recovery/incident/read-incidents.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { SelectedSystem } from './select-systems.ts';

/**
 * A repeated start of several systems joins their incident even if it has open runs. It is then refused, instead of
 * restoring each system twice.
 * @param outage_at An RFC 3339 timestamp.
 */
export function findIncidentToJoin(
  { journal, runs }: DataFolder,
  { incident: named, mode }: IncidentRequest,
  selected: readonly SelectedSystem[],
  outage_at: string | undefined,
): IncidentRecord | undefined {
  if (named !== undefined) return requireOpenIncident(journal, named);
  if (mode !== 'live') return undefined;
  const states = runs.incidentStates();
  const isAwaited = (incident: IncidentRecord, id: string): boolean =>
    selected.length > 1
      ? !isRecovered(incident, id, states)
      : incident.plans.has(id) && runsOfMember(incident, id, states).length === 0;
  const own = readIncidents(journal).findLast(
    (incident) =>
      incident.mode === 'live' &&
      incident.closed === null &&
      incident.members.some(
        ({ system, runbook }) => selected.some((one) => one.system === system) && isAwaited(incident, runbook.id),
      ),
  );
  const [other] = selected.flatMap(({ runbook }) => findOutageToJoin(journal, { runbook, outage_at }, states) ?? []);
  return own ?? other;
}
