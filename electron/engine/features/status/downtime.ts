/** Finds the incident that a system is down in. No side effects. */
import type { IncidentView } from '../../../contract/incident-view.ts';
import { timeInIncident } from '../../../contract/incident-times.ts';
import { iso } from '../../../contract/wording.ts';
import { findLeftDown } from '../../recovery/incident/left-down.ts';
import { describeUnrestored } from '../../../contract/recovery-time.ts';

export interface Downtime {
  /** Unix time in milliseconds. */
  since: number;
  answer: string;
  because: string;
  /** The incident was closed while the system was still down. */
  isLeftDown: boolean;
}

export function findDowntime(system: string, incidents: readonly IncidentView[], now: number): Downtime | null {
  const memberOf = ({ members }: IncidentView) =>
    members.find((one) => one.system === system && one.state !== 'recovered');
  const incident =
    incidents.find((one) => one.mode === 'live' && one.closed === null && memberOf(one) !== undefined) ??
    findLeftDown(incidents, system);
  if (incident === undefined) return null;
  const { outage_at: start, closed } = incident;
  return {
    since: Date.parse(start),
    answer: `Down since ${timeInIncident(start, iso(now))} UTC`,
    because:
      closed === null
        ? describeProgress(memberOf(incident))
        : `The system was still down when ${closed.by} closed the incident. Recover it or mark it as up.`,
    isLeftDown: closed !== null,
  };
}

function describeProgress(member: IncidentView['members'][number] | undefined): string {
  const step = member?.run?.current;
  if (member?.run?.state === 'succeeded' && member.not_restored !== undefined)
    return describeUnrestored(member.not_restored);
  if (step == null)
    return member?.state === 'ended' ? 'The last recovery attempt was aborted.' : 'Recovery has not started.';
  const doing =
    step.state === 'failed' || step.state === 'unknown'
      ? 'did not succeed and needs attention'
      : step.state === 'running'
        ? 'is running'
        : 'is waiting for input';
  return `Step ${step.number} of ${member?.run?.steps ?? 0} ${doing}.`;
}
