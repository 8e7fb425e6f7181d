/** Pure functions that decide which system of an incident needs the operator, and which one is shown. */
import {
  hasOpenRun,
  type IncidentMember,
  type IncidentView,
  isAskedNow,
} from '../../../../electron/contract/incident-view.ts';

type Members = Pick<IncidentView, 'members'>;

export function hasFailed({ state, run, needs_operator }: IncidentMember): boolean {
  return state === 'ended' || run?.state === 'failed' || needs_operator?.kind === 'failed-start';
}

/** A system that was only listed, as by `incident open`, does not start by itself. */
export function needsOperator({ needs_operator: need, state, is_planned }: IncidentMember): boolean {
  if (need !== undefined) return need.kind !== 'third-party' && isAskedNow(need);
  return state === 'ended' || (state === 'ready' && is_planned !== true);
}

const awaitsNeighbours = ({ needs_operator: need }: IncidentMember): boolean => need?.cutover?.is_due === false;

/** Returns the systems that cannot start until this one has recovered, directly or through others. */
export function listHeld({ members }: Members, { runbook }: IncidentMember): IncidentMember[] {
  const holding = new Set([runbook]);
  const blocked = members.filter(({ state }) => state === 'blocked');
  // Iterating over a set also visits the entries that are added on the way.
  for (const id of holding) for (const member of blocked) if (member.lacking.includes(id)) holding.add(member.runbook);
  return blocked.filter((member) => member.runbook !== runbook && holding.has(member.runbook));
}

/** Returns the systems that need the operator, in recovery order. An aborted run comes last, as it was given up. */
export function listWaiting(incident: IncidentView): IncidentMember[] {
  const waiting = incident.members.filter(needsOperator);
  return waiting.toSorted((a, b) => Number(a.state === 'ended') - Number(b.state === 'ended'));
}

export interface Shown {
  runbook: string | null;
  /** The operator chose to watch this system. */
  isPinned: boolean;
  /** Another system was already waiting, so Enter was offering to go there. */
  wasOffered: boolean;
}

/**
 * Returns the system to show. A key must never reach a question that the operator has not seen. So a new question only
 * replaces the shown system if Enter had no meaning and the operator is not at the keys. Otherwise Enter goes there.
 */
export function chooseShown(incident: IncidentView, shown: Shown, isAtKeys: boolean): IncidentMember | undefined {
  const { members } = incident;
  const [waiting] = listWaiting(incident);
  const running = members.find((one) => hasOpenRun(one) && !awaitsNeighbours(one));
  const member = members.find(({ runbook }) => runbook === shown.runbook);
  if (member === undefined) return waiting ?? running ?? members[0];
  // Enter does nothing before the cutover is due.
  if (awaitsNeighbours(member) && !shown.isPinned && !isAtKeys) return waiting ?? running ?? member;
  const hasQuestion = needsOperator(member) || member.run?.current?.waiting_for != null;
  if (hasQuestion || shown.isPinned || isAtKeys) return member;
  if (waiting !== undefined) return shown.wasOffered ? member : waiting;
  return hasOpenRun(member) ? member : (running ?? member);
}

/** Returns the ID of the latest run, if the incident has only one system. */
export function soleRunOf({ members }: IncidentView): string | undefined {
  return members.length === 1 ? members[0]?.run?.id : undefined;
}
