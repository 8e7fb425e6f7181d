/** The footer's estimate. There is none for a target that has not answered. */
import { judgePreflight } from '../../../../electron/contract/incident-check.ts';
import { ESTIMATE } from './texts.ts';
import type { PreparedPlan } from './use-recovery-plan.ts';

function findObstacle({ mode, check }: PreparedPlan): string | null {
  if (mode !== 'live') return null;
  if (!check.isComplete || check.result === null) return ESTIMATE.unchecked;
  const { state } = judgePreflight(check.result);
  return state === 'unanswered' || state === 'failed' ? ESTIMATE[state] : null;
}

export function Estimate({ plan }: { plan: PreparedPlan }) {
  const { transfer, systems } = plan.outlook;
  const snapshots = systems.flatMap(({ snapshot }) => snapshot ?? []);
  const isTimed = plan.outage !== null && plan.outage !== '';
  return (
    <div className="grow estimate">
      <p>{findObstacle(plan) ?? ESTIMATE.finish(plan.outlook, isTimed)}</p>
      {transfer !== undefined && <p className="s13 t2">{ESTIMATE.transfer(transfer)}</p>}
      {snapshots.length > 0 && <p className="s13 t3">{ESTIMATE.snapshots(snapshots)}</p>}
    </div>
  );
}
