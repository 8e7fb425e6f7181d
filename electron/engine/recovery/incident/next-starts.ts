/** Pure rules that decide which planned systems of an incident may start now. */
import type { RunState } from '../../../contract/run/state.ts';
import { hasRecoveredSystem } from './admit-run.ts';
import { runsOf } from './join-outage.ts';
import type { IncidentRecord, PlanRecord } from './read-incidents.ts';

export function runsOfMember(incident: IncidentRecord, runbook: string, runs: readonly RunState[]): RunState[] {
  return runsOf(incident, runs).filter(({ created }) => created.runbook.id === runbook);
}

export const isRecovered = (incident: IncidentRecord, runbook: string, runs: readonly RunState[]): boolean =>
  runsOfMember(incident, runbook, runs).some(hasRecoveredSystem);

/** Lists the plans that have no run yet, in recovery order. */
export function listPendingPlans(incident: IncidentRecord, runs: readonly RunState[]): PlanRecord[] {
  return (incident.closed === null ? incident.members : [])
    .flatMap(({ runbook }) => incident.plans.get(runbook.id) ?? [])
    .filter(({ runbook, earlier_runs }) => runsOfMember(incident, runbook, runs).length <= earlier_runs);
}

/** A failed start waits for the operator. So do the systems that depend on it, but no others. */
export function listStartable(incident: IncidentRecord, runs: readonly RunState[]): PlanRecord[] {
  return listPendingPlans(incident, runs).filter(({ runbook, failure, despite_dependencies: despite = '' }) => {
    const { after = [] } = incident.members.find((member) => member.runbook.id === runbook) ?? {};
    return failure === null && (despite.trim() !== '' || after.every((id) => isRecovered(incident, id, runs)));
  });
}
