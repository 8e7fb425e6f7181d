/** Estimates the time from the start of a runbook until service is restored. Has no side effects. */
import { createRunState } from '../state/reduce-run.ts';
import { planRun } from '../state/plan.ts';
import type { RunSnapshot } from '../../../../contract/run/snapshot.ts';
import type { Mode } from '../../../../contract/vocabulary.ts';
import { forecastLongestPath } from './longest-path.ts';
import { PLAN_VERSION } from '../state/plan-version.ts';

/** Milliseconds from the start of the run. */
export interface RecoveryEstimate {
  restored: number;
  /** When a rebuild has started its services. */
  started: number | undefined;
}

/** Follows the longest path, based on budgets and measured times. Returns null if no step has either. */
export function estimateRecovery(snapshot: RunSnapshot, mode: Mode): RecoveryEstimate | null {
  const { front, sha256 } = snapshot.root.runbook;
  const at = new Date(0).toISOString();
  const runState = createRunState('expected', planRun(snapshot), {
    type: 'run.created',
    seq: 1,
    wall: at,
    boot: 'expected',
    up: 0,
    actor: 'engine',
    data: {
      mode,
      runbook: { id: front.id, sha256 },
      title: front.title,
      system: front.system,
      snapshot: { sha256, size: 0 },
      plan_version: PLAN_VERSION,
      signature: 'unsigned',
      outage_at: at,
      declared_at: at,
      operator: null,
      pace: 'step',
      engine: { pid: 0, start_time: null, boot: 'expected' },
      acknowledged_unsigned: null,
      proceeded_not_ready: null,
      readiness: null,
      run_dir: '',
    },
  });
  const { restored, steps } = forecastLongestPath(runState, runState.createdAt);
  if (restored === null || restored === 0) return null;
  const start = runState.plan.steps.find(({ block }) => block.at?.verb === 'start');
  return { restored: Math.round(restored), started: start && steps.get(start.path)?.end };
}
