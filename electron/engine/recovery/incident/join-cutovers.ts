/** Pure rules for which systems of an incident share a cutover, and when it is due. */
import type { IncidentMember } from '../../../contract/incident-view.ts';
import type { RunView } from '../../../contract/run.ts';
import type { IncidentRecord } from './read-incidents.ts';
import { isAtCutover } from '../../../contract/cutover.ts';

/** Adds the cutover to the need of each member that waits for one. */
export function joinCutovers(
  { plans }: Pick<IncidentRecord, 'plans'>,
  members: readonly IncidentMember[],
  runs: readonly RunView[],
): IncidentMember[] {
  const waiting = new Set(runs.filter(isAtCutover).map(({ id }) => id));
  const isReady = ({ run }: IncidentMember): boolean => run !== null && waiting.has(run.id);

  /** Nothing waits for a system that has failed, or that cannot start before a cutover. */
  const isOnItsWay = (member: IncidentMember): boolean => {
    if (member.state === 'open') return member.run?.state !== 'failed';
    const plan = plans.get(member.runbook);
    if (member.state === 'ended' || plan === undefined || plan.failure !== null) return false;
    const early = [plan.server, ...(plan.before_cutover_of ?? [])];
    const awaited = members.filter(({ runbook }) => member.lacking.includes(runbook));
    return awaited.every((one) => (isReady(one) ? early.includes(one.system) : isOnItsWay(one)));
  };

  return members.map((member) => {
    const { site, needs_operator: need } = member;
    if (need === undefined || !isReady(member)) return member;
    const neighbours = site === undefined ? [member] : members.filter((one) => one.site === site);
    const unfinished = neighbours.filter((one) => one.state !== 'recovered' && !isReady(one));
    const cutover = {
      runs: neighbours.filter(isReady).flatMap(({ run }) => run?.id ?? []),
      unfinished: unfinished.map(({ system }) => system),
      is_due: !unfinished.some(isOnItsWay),
    };
    return { ...member, needs_operator: { ...need, cutover } };
  });
}
