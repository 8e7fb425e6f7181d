/** Pure functions for the parts of an incident's view that come from its start, and for what needs the operator. */
import type { IncidentMember, IncidentView, OperatorNeed } from '../../../contract/incident-view.ts';
import type { RunView } from '../../../contract/run.ts';
import { type IncidentRecord, isJointRehearsal, type MemberRecord, type PlanRecord } from './read-incidents.ts';
import { hasBroughtBack } from '../../../contract/run/final-status.ts';

/** Returns null unless all planned systems have the same restore point. */
export function commonRestorePoint(plans: readonly PlanRecord[]): string | null {
  const [only = null, ...others] = new Set(plans.map(({ restore_point }) => restore_point));
  return others.length === 0 ? only : null;
}

export function viewConduct(
  record: IncidentRecord,
): Pick<
  IncidentView,
  | 'what'
  | 'is_attack'
  | 'tampering'
  | 'failed_tests'
  | 'provisioning'
  | 'restore_point'
  | 'is_joint'
  | 'is_joint_rehearsal'
  | 'operator'
> {
  const { what, is_attack, tampering, failed_tests, provisioning, operator } = record;
  const restore_point = commonRestorePoint([...record.plans.values()]);
  return {
    ...(what === undefined ? {} : { what }),
    ...(is_attack === undefined ? {} : { is_attack }),
    ...(tampering === undefined ? {} : { tampering }),
    ...(failed_tests === undefined ? {} : { failed_tests }),
    ...(provisioning.length === 0 ? {} : { provisioning }),
    ...(restore_point === null ? {} : { restore_point }),
    ...(record.is_joint === true ? { is_joint: true } : {}),
    ...(isJointRehearsal(record) ? { is_joint_rehearsal: true } : {}),
    ...(operator === undefined ? {} : { operator }),
  };
}

/** @param runs The runs of this member, latest first. */
export function viewMemberConduct(
  { plans, closed }: IncidentRecord,
  { runbook }: MemberRecord,
  runs: readonly RunView[],
): Pick<IncidentMember, 'site' | 'target' | 'assumed_up' | 'is_planned' | 'needs_operator'> {
  const plan = plans.get(runbook.id);
  const { site = null, target = null, assumed_up = [] } = plan ?? {};
  const open = runs.find(({ finished_at }) => finished_at === null);
  const need = open === undefined ? plan && needOfPlan(plan, runs) : needOfRun(open);
  return {
    ...(site === null ? {} : { site }),
    ...(target === null ? {} : { target }),
    ...(assumed_up.length === 0 ? {} : { assumed_up }),
    ...(plan === undefined ? {} : { is_planned: true }),
    ...(need === undefined || closed !== null ? {} : { needs_operator: need }),
  };
}

function needOfRun({ id: run, steps, current }: RunView): OperatorNeed | undefined {
  const waiting = steps.filter(({ waiting_for }) => waiting_for !== null);
  const step = waiting.find(({ id }) => id === current) ?? waiting[0];
  if (step?.waiting_for == null) return undefined;
  const cause = [step.reason ?? [], step.said?.split('\n').at(-1) ?? []].flat().join(' ');
  const why = step.state === 'failed' && cause !== '' ? `: ${cause}` : '';
  return { kind: step.waiting_for, run, step: step.id, text: `${step.title}${why}` };
}

function needOfPlan(
  { runbook, earlier_runs, failure }: PlanRecord,
  runs: readonly RunView[],
): OperatorNeed | undefined {
  const own = runs.filter((run) => run.runbook.id === runbook);
  if (own.length <= earlier_runs)
    return failure === null ? undefined : { kind: 'failed-start', run: null, step: null, ...failure };
  if (own.some(hasBroughtBack)) return undefined;
  const text = `The run ${own[0]?.state === 'aborted' ? 'was aborted' : 'ended'} before the system was recovered.`;
  return { kind: 'ended-run', run: own[0]?.id ?? null, step: null, text };
}
