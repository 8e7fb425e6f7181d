/** Handles a recovery that joins an open incident, but gives another start time. */
import type { IncidentRequest } from '../../../contract/incident-start.ts';
import type { NewEvent } from '../../audit-log/journal/journal.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { refuseOtherStart } from '../../recovery/incident/admit-run.ts';
import { parseIncidentTime } from '../../recovery/incident/incident-times.ts';
import { runsOf } from '../../recovery/incident/join-incident.ts';
import type { IncidentRecord } from '../../recovery/incident/read-incidents.ts';
import { judgeStartCorrection, listCorrectionEvents } from '../../recovery/run/manager/correct-incident-start.ts';

type GivenStart = Pick<IncidentRequest, 'outage_at' | 'outage_as_typed'>;

/** Returns the incident's start as the request has it. A repeated "10 min ago" still means the time that it first meant. */
export function findGivenStart(incident: IncidentRecord, given: GivenStart, now: number): string {
  const isRepeated = given.outage_as_typed !== undefined && given.outage_as_typed === incident.outage_as_typed;
  const time = isRepeated ? null : parseIncidentTime('--incident-start', given.outage_at, now);
  return time === null || Date.parse(time) === Date.parse(incident.outage_at) ? incident.outage_at : time;
}

/**
 * Returns the events that correct the incident's start, if the request has another one. The caller journals them.
 * @throws EngineError `usage` unless this is another attempt for one of the systems, or `refused` for an impossible time
 */
export function createStartCorrection(
  { runs, people, options: { clock } }: DataFolder,
  incident: IncidentRecord,
  request: GivenStart & { systems: readonly { system: string }[]; by: string },
): NewEvent[] {
  const outage_at = findGivenStart(incident, request, clock.now());
  if (outage_at === incident.outage_at) return [];
  const own = runsOf(incident, runs.incidentStates());
  const attempted = [
    ...own.map(({ created }) => created.system),
    ...incident.members.filter(({ runbook }) => incident.plans.has(runbook.id)).map(({ system }) => system),
    ...incident.provisioning.flatMap(({ systems }) => systems),
  ];
  if (!request.systems.some(({ system }) => attempted.includes(system))) refuseOtherStart(incident, outage_at);
  const correction = { outage_at, by: request.by, reason: 'Given for another attempt' };
  const judged = judgeStartCorrection(incident, correction, people, clock.now());
  return listCorrectionEvents(judged, own, { incident: incident.id, outage_as_typed: request.outage_as_typed });
}
