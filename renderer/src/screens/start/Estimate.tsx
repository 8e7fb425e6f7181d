/** The footer's estimate. There is none for a target that has not answered. */
import type { HomeView } from '../../../../electron/contract/home.ts';
import { judgePreflight } from '../../../../electron/contract/incident-check.ts';
import { useNow } from '../../use-now.ts';
import { ESTIMATE } from './texts.ts';
import type { PreparedPlan } from './use-recovery-plan.ts';

function findObstacle({ mode, check }: PreparedPlan): string | null {
  if (mode !== 'live') return null;
  if (!check.isComplete || check.result === null) return ESTIMATE.unchecked;
  const { state } = judgePreflight(check.result);
  return state === 'unanswered' || state === 'failed' ? ESTIMATE[state] : null;
}

function describeBasis({ outlook: { systems } }: PreparedPlan, home: HomeView): string {
  const snapshots = systems.flatMap(({ snapshot }) => snapshot ?? []);
  if (snapshots.length > 0) return ESTIMATE.snapshots(snapshots);
  const [only, ...more] = systems;
  if (more.length > 0) return ESTIMATE.order;
  const row = [...home.systems, ...home.examples.systems].find(({ system }) => system === only?.system);
  return ESTIMATE.measured(row?.recovery_time ?? null);
}

export function Estimate({ plan, home }: { plan: PreparedPlan; home: HomeView }) {
  const now = useNow();
  const { transfer } = plan.outlook;
  const isTimed = plan.outage !== null && plan.outage !== '';
  return (
    <div className="grow estimate">
      <p>{findObstacle(plan) ?? ESTIMATE.finish(plan.outlook, isTimed, now)}</p>
      {transfer !== undefined && <p className="s13 t2">{ESTIMATE.transfer(transfer)}</p>}
      <p className="s13 t3">{describeBasis(plan, home)}</p>
    </div>
  );
}
