/** Replays incident events from the journal. The runs of an incident are read separately. */
import { IncidentEvent } from '../../../contract/incident.ts';
import type { IncidentMode } from '../../../contract/incident-view.ts';
import type { JournalEvent, JournalReader } from '../../record/journal/journal.ts';
import type { OutageCorrection } from '../../../contract/outage-correction.ts';
import type { ClosingAnswers } from '../../../contract/closing.ts';

type Added = Extract<IncidentEvent, { type: 'incident.added' }>['data'];
/** `formerly` lists the runbooks previously tried for this system. */
export type MemberRecord = Omit<Added, 'incident' | 'by' | 'place' | 'replaces'> & { formerly: string[] };

export interface IncidentRecord {
  id: string;
  title: string;
  mode: IncidentMode;
  outage_at: string;
  outage_corrections?: OutageCorrection[];
  declared_at: string;
  opened: { by: string; at: string };
  /** The run that opened the incident when it started. */
  run?: string | undefined;
  closed: { by: string; at: string; reason: string | null } | null;
  /** Earlier versions recorded these answers only in the runs. */
  works?: ClosingAnswers['works'] | undefined;
  markedUp: string[];
  members: MemberRecord[]; // In recovery order.
}

const TYPES = IncidentEvent.options.map((option) => option.shape.type.value);

/** Returns all incidents, oldest first. */
export function readIncidents(journal: Pick<JournalReader, 'events'>): IncidentRecord[] {
  const incidents = new Map<string, IncidentRecord>();
  for (const stored of journal.events({ types: TYPES })) if (stored.run === null) apply(incidents, stored);
  return [...incidents.values()];
}

function apply(incidents: Map<string, IncidentRecord>, stored: JournalEvent): void {
  const { type, data } = IncidentEvent.parse({ type: stored.type, data: stored.data });
  if (type === 'incident.opened') {
    const { incident: id, title, mode, outage_at, declared_at, by, run } = data;
    incidents.set(id, {
      id,
      title,
      mode,
      outage_at,
      declared_at,
      opened: { by, at: stored.wall },
      run,
      closed: null,
      markedUp: [],
      members: [],
    });
    return;
  }
  const incident = incidents.get(data.incident);
  if (incident === undefined)
    throw new Error(`the journal refers to incident ${data.incident}, which was never opened`);
  switch (type) {
    case 'incident.added': {
      const { incident: _incident, by: _by, place, replaces, ...member } = data;
      const { id } = member.runbook;
      const gone = incident.members.filter(({ runbook }) => runbook.id === id || runbook.id === replaces);
      const formerly = gone.flatMap((one) => [...one.formerly, one.runbook.id]).filter((one) => one !== id);
      const others = incident.members
        .filter((one) => !gone.includes(one))
        .map((one) => ({ ...one, after: one.after.map((before) => (before === replaces ? id : before)) }));
      incident.members = [...others.slice(0, place), { ...member, formerly }, ...others.slice(place)];
      return;
    }
    case 'incident.outage-corrected': {
      const { incident: _incident, ...change } = data;
      incident.outage_at = change.now;
      incident.outage_corrections = [...(incident.outage_corrections ?? []), { ...change, at: stored.wall }];
      return;
    }
    case 'incident.removed':
      incident.members = incident.members
        .filter(({ runbook }) => runbook.id !== data.runbook)
        .map((member) => ({ ...member, after: member.after.filter((id) => id !== data.runbook) }));
      return;
    case 'incident.marked-up':
      incident.markedUp.push(data.system);
      return;
    case 'incident.closed':
      incident.works = data.works;
      incident.closed = { by: data.by, at: stored.wall, reason: data.reason };
  }
}
