/** Pure functions that pick the most urgent system of an incident and the next action. */
import { systemName } from '../../wording.ts';
import type { IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import { NEXT_ACTION, OVER, missingDependencyNames } from './texts.ts';

/** Returns the most urgent system. The order is: failed, waiting for input, ready to start, running. */
export function mostUrgentMember({ members }: IncidentView): IncidentMember | null {
  const rank = ({ state, run }: IncidentMember): number => {
    if (state === 'open')
      return run?.state === 'failed' || run?.state === 'interrupted' ? 0 : run?.state === 'waiting' ? 1 : 4;
    return { ready: 2, ended: 3, recovered: run !== null && !OVER.has(run.state) ? 5 : 7, blocked: 6 }[state];
  };
  return [...members].sort((a, b) => rank(a) - rank(b))[0] ?? null;
}

export type NextIncidentAction =
  | { kind: 'add' | 'close' | 'report'; label: string }
  | { kind: 'run'; run: string; label: string }
  | { kind: 'start'; runbook: string; label: string; missing?: string };

export function nextIncidentAction(view: IncidentView, member: IncidentMember | null): NextIncidentAction {
  if (view.state === 'closed') return { kind: 'report', label: NEXT_ACTION.report };
  if (member === null) return { kind: 'add', label: NEXT_ACTION.addSystems };
  const { total, members } = view;
  if (total.recovered === total.of && members.every(({ run }) => run !== null && OVER.has(run.state)))
    return { kind: 'close', label: NEXT_ACTION.closeIncident };
  const name = systemName(member.system);
  switch (member.state) {
    case 'ready':
      return { kind: 'start', runbook: member.runbook, label: NEXT_ACTION.start(name) };
    case 'ended':
      return { kind: 'start', runbook: member.runbook, label: NEXT_ACTION.startAgain(name) };
    case 'blocked':
      return {
        kind: 'start',
        runbook: member.runbook,
        label: NEXT_ACTION.start(name),
        missing: NEXT_ACTION.waitsFor(missingDependencyNames(view, member)),
      };
    case 'open':
    case 'recovered':
      return { kind: 'run', run: member.run?.id ?? '', label: NEXT_ACTION.goTo(name) };
  }
}

/** Returns a bar's offset and width as percentages of the range from the incident start to the end of the chart. */
export function barPosition(from: number, to: number, outage: number, end: number): { left: number; width: number } {
  const whole = Math.max(1, end - outage);
  const left = Math.min(100, Math.max(0, ((from - outage) / whole) * 100));
  return { left, width: Math.max(0.5, Math.min(100 - left, ((to - from) / whole) * 100)) };
}
