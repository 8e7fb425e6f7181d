/** Tells whether the printed plan is still current. `status` loads this, so the rest is only imported if needed. */
import type { PlanStatus } from '../../../contract/recovery-plan.ts';
import type { PlanSources } from './plan-content.ts';
import { readPrintedPlan } from './printed-plan.ts';

export async function readPlanStatus(folder: PlanSources, now: number): Promise<PlanStatus> {
  const printed = readPrintedPlan(folder.journal);
  if (printed === null) {
    const summary = 'The recovery plan has not been printed.';
    return { state: 'never-printed', printed_at: null, id: null, summary, changes: [] };
  }
  const [{ readPlanContent }, { comparePlans, digestPlan }] = await Promise.all([
    import('./plan-content.ts'),
    import('./compare-plans.ts'),
  ]);
  const current = digestPlan(readPlanContent(folder, now));
  return comparePlans(printed, current, now);
}
