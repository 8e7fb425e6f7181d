/** Every live run belongs to an incident. It joins the open one, or opens a new one when it starts. */
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { RunState } from '../run/state/state.ts';
import { systemName } from '../../../contract/wording.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { Journal, JournalReader } from '../../audit-log/journal/journal.ts';
import { hasRecoveredSystem } from './admit-run.ts';
import { parseIncidentTimes } from './incident-times.ts';
import { addToIncident, openIncident } from './incidents.ts';
import { type IncidentRecord, type MemberRecord, readIncidents } from './read-incidents.ts';

export interface JoiningRun {
  runbook: Runbook;
  /** An RFC 3339 timestamp. */
  outage_at: string | undefined;
}

export const runsOf = ({ id }: IncidentRecord, runs: readonly RunState[]): RunState[] =>
  runs.filter(({ created }) => created.incident?.id === id);

/**
 * A new attempt to recover a system that is still down joins its incident, even if another start time is
 * given. A different system joins the incident unless it went down at a different time.
 */
export function findIncidentOfRun(
  journal: Pick<JournalReader, 'events'>,
  { runbook: { front }, outage_at }: JoiningRun,
  runs: readonly RunState[],
): IncidentRecord | undefined {
  const open = readIncidents(journal).filter(({ mode, closed }) => mode === 'live' && closed === null);
  return open.findLast((incident) => {
    const own = runsOf(incident, runs);
    const isMemberBack = (id: string): boolean =>
      own.some((run) => run.created.runbook.id === id && hasRecoveredSystem(run));
    const down = incident.members.filter(({ runbook }) => !isMemberBack(runbook.id));
    const member = incident.members.find(({ runbook }) => runbook.id === front.id);
    if (own.some((run) => run.created.runbook.id === front.id && run.finished === null)) return false;
    if (member !== undefined) return down.includes(member) && member.after.every(isMemberBack);
    if (down.some(({ system }) => system === front.system)) return true;
    const isSameTime = outage_at === undefined || Date.parse(outage_at) === Date.parse(incident.outage_at);
    return isSameTime && (down.length > 0 || incident.members.length === 0);
  });
}

/** Returns the incident description entered by the first operator. */
export function findWhatHappened(id: string, runs: readonly RunState[]): string | undefined {
  return runs
    .filter(({ created }) => created.incident?.id === id && created.what !== undefined)
    .toSorted((a, b) => compareCodeUnits(a.id, b.id))[0]?.created.what;
}

interface Joining extends JoiningRun {
  run: string;
  declared_at: string | undefined;
  what: string | undefined;
  by: string;
  expected_ms: number | null;
}

/** Adds the runbook to an incident and returns the incident ID. */
export function joinIncident(
  { journal, clock }: { journal: Journal; clock: Clock },
  joining: Joining,
  runs: readonly RunState[],
): string {
  const { runbook, by, run, what, expected_ms } = joining;
  const { id, system } = runbook.front;
  const found = findIncidentOfRun(journal, joining, runs);
  if (found?.members.some((member) => member.runbook.id === id) === true) return found.id;
  const title = what ?? `Recovery of ${systemName(system)}`;
  const incident =
    found?.id ??
    openIncident(journal, clock, { title, mode: 'live', ...parseIncidentTimes(joining, clock.now()), by, run });
  const replaces = found === undefined ? undefined : findGivenUp(found, system, runs)?.runbook.id;
  addToIncident(journal, incident, [{ runbook, expected_ms, after: [], replaces }], by);
  return incident;
}

/** Returns the member for this system whose runs have all ended without recovering it, or that never started as planned. */
export function findGivenUp(
  incident: IncidentRecord,
  system: string,
  runs: readonly RunState[],
): MemberRecord | undefined {
  return incident.members.find((member) => {
    const tried = runsOf(incident, runs).filter(({ created }) => created.runbook.id === member.runbook.id);
    return (
      member.system === system &&
      (tried.length > 0 || incident.plans.has(member.runbook.id)) &&
      tried.every((one) => one.finished !== null && !hasRecoveredSystem(one))
    );
  });
}
