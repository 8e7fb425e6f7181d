/** Replays incident events from the journal. The runs of an incident are read separately. */
import type { ErrorCode } from '../../../contract/errors.ts';
import { IncidentEvent, type SystemPlan } from './incident-schema.ts';
import type { IncidentMode, Tampering } from '../../../contract/incident-view.ts';
import type { JournalEvent, JournalReader } from '../../audit-log/journal/journal.ts';
import type { StartCorrection } from '../../../contract/start-correction.ts';
import type { KnownIncident } from '../../../contract/restore-timeline.ts';
import type { Operator } from '../../../contract/run/operator.ts';
import type { ClosingAnswers } from '../../../contract/closing.ts';
import type { FailedTests } from '../../../contract/failed-backup.ts';
import type { Provisioning } from '../../../contract/team-scripts.ts';

type Added = Extract<IncidentEvent, { type: 'incident.added' }>['data'];
/** `formerly` lists the runbooks previously tried for this system. */
export type MemberRecord = Omit<Added, 'incident' | 'by' | 'place' | 'replaces'> & { formerly: string[] };

export interface PlanRecord extends SystemPlan {
  by: string;
  failure: { code: ErrorCode; text: string } | null;
  /** What was known about the incident when the restore point was selected. */
  known: KnownIncident;
}

export interface IncidentRecord {
  id: string;
  title: string;
  mode: IncidentMode;
  outage_at: string;
  outage_as_typed?: string | undefined;
  outage_corrections?: StartCorrection[];
  declared_at: string;
  opened: { by: string; at: string };
  /** The run that opened the incident when it started. */
  run?: string | undefined;
  unattended_systems?: number | undefined;
  /** The next four are absent unless `incident.started` was recorded. */
  what?: string | undefined;
  is_attack?: boolean;
  is_joint?: boolean;
  tampering?: Tampering | undefined;
  failed_tests?: FailedTests | undefined;
  operator?: Operator | undefined;
  provisioning: Provisioning[];
  /** Keyed by runbook. */
  plans: Map<string, PlanRecord>;
  /** Both are keyed by site. */
  fenced: Map<string, { by: string }>;
  acceptedOldSites: Map<string, { by: string; reason: string }>;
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

/** For a caller that asks after every event of a run. It only parses the incidents again when one has changed. */
export function createIncidentReader(journal: Pick<JournalReader, 'events'>): () => readonly IncidentRecord[] {
  let incidents: IncidentRecord[] = [];
  let after = 0;
  return () => {
    const latest = [...journal.events({ types: TYPES, after })].at(-1);
    if (latest === undefined) return incidents;
    incidents = readIncidents(journal);
    after = latest.seq;
    return incidents;
  };
}

function apply(incidents: Map<string, IncidentRecord>, stored: JournalEvent): void {
  const event = IncidentEvent.parse({ type: stored.type, data: stored.data });
  const { type, data } = event;
  if (type === 'incident.opened') {
    const { incident: id, title, mode, outage_at, outage_as_typed, declared_at, by, run, unattended_systems } = data;
    incidents.set(id, {
      id,
      title,
      mode,
      outage_at,
      outage_as_typed,
      declared_at,
      opened: { by, at: stored.wall },
      run,
      unattended_systems,
      provisioning: [],
      plans: new Map(),
      fenced: new Map(),
      acceptedOldSites: new Map(),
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
      if (replaces !== undefined) incident.plans.delete(replaces);
      incident.members = [...others.slice(0, place), { ...member, formerly }, ...others.slice(place)];
      return;
    }
    case 'incident.outage-corrected': {
      const { incident: _incident, outage_as_typed, ...change } = data;
      incident.outage_at = change.now;
      incident.outage_as_typed = outage_as_typed ?? incident.outage_as_typed;
      incident.outage_corrections = [...(incident.outage_corrections ?? []), { ...change, at: stored.wall }];
      return;
    }
    case 'incident.removed':
      incident.plans.delete(data.runbook);
      incident.members = incident.members
        .filter(({ runbook }) => runbook.id !== data.runbook)
        .map((member) => ({ ...member, after: member.after.filter((id) => id !== data.runbook) }));
      return;
    case 'incident.provisioning': {
      const { script, sha256, systems } = data;
      if (data.is_attack === true) incident.is_attack = true;
      incident.provisioning.push({ script, sha256, systems, started_at: stored.wall });
      return;
    }
    case 'incident.provisioned': {
      const started = incident.provisioning.findLast(({ sha256 }) => sha256 === data.sha256);
      if (started !== undefined) started.result = { at: stored.wall, problem: data.problem, targets: data.targets };
      return;
    }
    case 'incident.marked-up':
      incident.markedUp.push(data.system);
      return;
    case 'incident.closed':
      incident.works = data.works;
      incident.closed = { by: data.by, at: stored.wall, reason: data.reason };
      return;
    default:
      applyConduct(incident, event);
  }
}

function applyConduct(incident: IncidentRecord, { type, data }: IncidentEvent): void {
  switch (type) {
    case 'incident.started':
      incident.what ??= data.what;
      incident.is_attack = incident.is_attack === true || data.is_attack;
      incident.is_joint ||= data.is_joint;
      incident.tampering ??= data.tampering;
      if ((data.failed_tests?.count ?? 0) > (incident.failed_tests?.count ?? 0))
        incident.failed_tests = data.failed_tests;
      incident.operator = data.operator ?? incident.operator;
      return;
    case 'incident.planned': {
      const { incident: _incident, ...plan } = data;
      const known = { outage_at: incident.outage_at, is_attack: incident.is_attack === true };
      incident.plans.set(plan.runbook, { ...plan, failure: null, known });
      return;
    }
    case 'incident.start-failed': {
      const plan = incident.plans.get(data.runbook);
      if (plan !== undefined) plan.failure = { code: data.code, text: data.text };
      return;
    }
    case 'incident.fenced':
      incident.fenced.set(data.site, { by: data.by });
      return;
    case 'incident.old-site-accepted':
      incident.acceptedOldSites.set(data.site, { by: data.by, reason: data.reason });
      return;
    case 'incident.resumed':
      incident.operator = data.operator ?? incident.operator;
      for (const plan of incident.plans.values()) plan.failure = null;
      return;
    case 'incident.handed-over':
      incident.operator = data.to;
      return;
    default:
  }
}

export const isJointRehearsal = ({ plans }: IncidentRecord): boolean =>
  [...plans.values()].some((plan) => plan.is_joint_rehearsal === true);

/** A restore point may hold the damage if it was selected before an attack, or an earlier start, became known. */
export function isPointOutdated(
  { restore_point, known }: PlanRecord,
  { outage_at, is_attack }: KnownIncident,
): boolean {
  if (is_attack && !known.is_attack) return true;
  const start = Date.parse(outage_at);
  return start < Date.parse(known.outage_at) && (restore_point === null || start < Date.parse(restore_point));
}
