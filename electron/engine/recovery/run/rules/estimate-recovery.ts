/** Estimates the time from the start of a runbook until service is restored. Has no side effects. */
import { createRunState } from '../state/reduce-run.ts';
import { planRun } from '../state/plan.ts';
import type { RunSnapshot } from '../../../../contract/run/snapshot.ts';
import type { Mode } from '../../../../contract/vocabulary.ts';
import { forecastLongestPath } from './longest-path.ts';
import { hasProcedure } from '../../../../contract/recovery-time.ts';
import type { RunSummary } from '../../../../contract/run/summary.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { NightlyRehearsal } from '../../../rebuild/nightly-rehearsals.ts';

/** Returns the longest path in milliseconds, based on budgets and measured times, or null if no step has either. */
export function estimateRecoveryMs(snapshot: RunSnapshot, mode: Mode): number | null {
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
  const { restored } = forecastLongestPath(runState, runState.createdAt);
  return restored === null || restored === 0 ? null : Math.round(restored);
}

/** Returns the time of the latest rehearsal that ran every step of this rebuild, or null. */
export function findRehearsedMs(
  runbook: Runbook,
  runs: readonly RunSummary[],
  nightly: readonly NightlyRehearsal[],
): number | null {
  const ofRuns = runs
    .filter((run) => run.runbook.id === runbook.front.id && run.state === 'succeeded')
    .map(({ finished_at: at, rto, coverage }) => ({ at: at ?? '', seconds: rto.achieved_s, coverage }));
  const ofNights = nightly.filter(({ system, outcome }) => system === runbook.front.system && outcome !== 'fail');
  const latest = [...ofRuns, ...ofNights]
    .filter(({ coverage }) => coverage?.scope === 'full' && coverage.is_rebuild && hasProcedure(runbook, coverage))
    .toSorted((a, b) => Date.parse(b.at) - Date.parse(a.at))
    .find(({ coverage }) => coverage?.untested_steps === 0);
  return latest?.seconds == null ? null : Math.round(latest.seconds * 1000);
}
