/** Hands all unfinished runs of an incident, and the systems that have not started, to another operator. */
import { EngineError } from '../../../contract/errors.ts';
import type { IncidentHandover } from '../../../contract/incident-start.ts';
import { systemName } from '../../../contract/wording.ts';
import type { NewEvent } from '../../audit-log/journal/journal.ts';
import { requireOpenIncident, toEntry } from '../../recovery/incident/incidents.ts';
import { runsOf } from '../../recovery/incident/join-incident.ts';
import { readHandover, requireHandover, unlockHandover } from '../../recovery/run/manager/handover.ts';
import { asEventData, type LiveRun } from '../../recovery/run/manager/live-run.ts';
import { handoverRefusal } from '../../recovery/run/rules/handover-refusal.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { maskTypedFields } from '../../base/secrets/typed-secrets.ts';

type Person = { id: string; name: string };

/**
 * Each person signs once. Either everything changes hands in one commit, or nothing does.
 * @returns The function that makes the commit. Call it while no run is being created.
 */
export async function prepareHandover(folder: DataFolder, request: IncidentHandover): Promise<() => void> {
  const { journal, people, runs, options } = folder;
  const mask = (text: string): string => runs.liveRuns().reduce((masked, live) => live.redactor().text(masked), text);
  const parties = readHandover(people, maskTypedFields(request, mask));
  const { from, to } = parties;
  listRunsToHandOver(folder, request.id, from, to);
  const sign = await unlockHandover({ people, journal, clock: options.clock }, request, parties);
  return () => {
    const { id } = requireOpenIncident(journal, request.id);
    const actor = `person/${from.id}`;
    const ofRuns = listRunsToHandOver(folder, id, from, to).map(({ id: run }): NewEvent => ({
      type: 'run.handed-over',
      run,
      actor,
      data: asEventData(sign(run)),
    }));
    const { statement, note } = sign(id);
    const data = { incident: id, by: from.name, from, to, note, ...(ofRuns.length === 0 ? { statement } : {}) };
    const ofIncident = toEntry({ type: 'incident.handed-over', data });
    runs.takeRecorded(journal.appendAll([ofIncident, ...ofRuns]));
  };
}

function listRunsToHandOver({ journal, runs }: DataFolder, id: string, from: Person, to: Person): LiveRun[] {
  const incident = requireOpenIncident(journal, id);
  const open = runsOf(incident, runs.incidentStates()).filter(({ finished }) => finished === null);
  if (from.id === to.id)
    requireHandover({
      reason: `${from.name} cannot hand the incident over to themselves.`,
      hint: 'Select another person.',
    });
  // With open runs, their operator decides, because a single run may have changed hands.
  if (open.length === 0 && incident.operator?.id !== from.id)
    requireHandover({
      reason: `${from.name} is not the operator of this incident.`,
      hint: 'Its operator must sign. If they are unavailable, resume the incident with the new operator.',
    });
  return open.map((state) => {
    const name = systemName(state.created.system);
    const refusal = handoverRefusal(state, from, to);
    requireHandover(refusal && { ...refusal, reason: `${name}: ${refusal.reason}` });
    const live = runs.live(state.id);
    if (live !== null) return live;
    throw new EngineError('refused', `The run of ${name} is not active here.`, { hint: 'Resume the incident first.' });
  });
}
