/** Finds the check that shows whether a run's system works, and its result. */
import { z } from 'zod';
import { COMPARISON_TITLE } from '../comparison-view.ts';
import { judgeChecks } from '../health-results.ts';
import { effectOf } from '../production-comparison.ts';
import { HEALTH_CERTIFICATE } from '../rebuild.ts';
import type { RunView, StepView } from '../run.ts';
import { deviationOf, isDataUnverified } from './outcome.ts';

export const Health = z.object({
  check: z.string(),
  /** `disputed` means that the operator closed the incident with another answer. */
  state: z.enum(['passed', 'expired', 'manual', 'failed', 'different', 'disputed', 'not-run', 'none', 'incomplete']),
});
export type Health = z.infer<typeof Health>;

/** Returns null if the run does not rely on a comparison. */
function judgeComparison({ rebuild, coverage }: RunView): Health['state'] | null {
  const effect = effectOf(rebuild?.comparison?.rows ?? []);
  if (effect !== null) return effect === 'not-ready' ? 'failed' : 'different';
  if (isDataUnverified(coverage)) return 'incomplete';
  return rebuild?.comparison?.measured_at == null ? null : 'passed';
}

function judgeStep(step: StepView): Health['state'] {
  if (step.check_result === 'failed') return 'failed';
  if (step.check_result === 'unknown') return step.attempts === 0 && step.by_hand !== true ? 'not-run' : 'incomplete';
  const deviation = deviationOf(step);
  if (deviation === 'impossible') return 'failed';
  const isByPerson = step.asks !== null || step.walked !== undefined;
  if (deviation === 'manual' || (deviation === null && isByPerson)) return 'manual';
  // Any other fault of the certificate would have failed the step.
  if (deviation === null) return step.captures[HEALTH_CERTIFICATE] ? 'expired' : 'passed';
  return step.attempts > 0 && (deviation === 'failed' || deviation === 'overridden') ? 'failed' : 'not-run';
}

/** A rebuild sends the request to its target, so an IP address in the URL names a server that was not asked. */
const ORIGIN_WITH_ADDRESS = /^https?:\/\/(?!127\.)(?:[\d.]+|\[[^\]]+\])(?::\d+)?(?=\/)/u;

function healthOf(step: StepView): Health {
  return {
    check: step.captures['health_url']?.replace(ORIGIN_WITH_ADDRESS, 'GET ') ?? step.title,
    state: judgeStep(step),
  };
}

/** The worst health check counts, then a difference. Without either, the step that stops the RTO clock does. */
export function judgeHealth(view: RunView): Health {
  const steps = view.steps.filter(({ off_path }) => off_path !== true);
  const checks = steps.filter(({ is_health_check }) => is_health_check === true);
  const result = judgeChecks(view.coverage?.health);
  const open = result && checks.find(({ check_result }) => check_result === result);
  if (open !== undefined) return healthOf(open);
  const automated = checks.filter(({ verb }) => verb !== undefined);
  const doubtful = automated.find((step) => judgeStep(step) !== 'passed');
  if (doubtful !== undefined) return healthOf(doubtful);
  const compared = judgeComparison(view);
  if (compared !== null && (compared !== 'passed' || automated.length === 0))
    return { check: COMPARISON_TITLE, state: compared };
  // In an attended rehearsal, a step that stops the clock without verifying anything is only a person's "Done".
  const isAttended = view.coverage?.walk !== undefined;
  const restoring = steps.findLast(
    (step) => step.restores_service === true && !(isAttended && step.assertions.length === 0),
  );
  const last = automated.at(-1) ?? checks.find((step) => judgeStep(step) === 'not-run') ?? checks.at(-1) ?? restoring;
  return last === undefined ? { check: '', state: 'none' } : healthOf(last);
}
