/**
 * Measures a run's automated, manual and blocked time, and its RTO and RPO. Internal values are in milliseconds, and
 * documents use seconds.
 */
import { isLateBackup } from '../../../../contract/restore-points.ts';
import type { RunDocument } from '../../../../contract/run.ts';
import { durationSeconds } from '../../../../contract/scalars.ts';
import type { ExerciseState } from './tabletop/state.ts';
import { incidentStartOf } from './cadence.ts';
import { comparisonOf, coveredMs, type RunState, type StepState, type TimeInterval, elapsedMs } from './state.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';
import { MAX_CLOCK_SKEW_MS } from '../../../../contract/wrong-clock.ts';
import { modelOf } from '../../../runbooks/system-file/platforms/models.ts';
import { expectedSeconds } from '../../../../contract/recovery-time.ts';
import { findEndStater, recoveryEndOf, type RecoveryMoments } from '../../../../contract/run/recovery-end.ts';
import { withStatedLoss } from '../../../../contract/run/stated-loss.ts';
import { iso } from '../../../../contract/wording.ts';
import { restoresService } from './plan.ts';
import { measureCoverage } from './coverage.ts';
import { lacksServer, listOpenRestores, listUnrestored } from './unrestored.ts';
import { databaseOwnersOf } from '../../../runbooks/system-file/cluster/database-owners.ts';
import { summariseWalk } from './walk.ts';

export type ClockName = 'tool' | 'human' | 'blocked';

/** Waiting for an approval or after a failure counts as manual time. Waiting for a third party does not. */
const CLOCK_OF: Readonly<Record<TimeInterval['what'], ClockName>> = {
  tool: 'tool',
  human: 'human',
  approval: 'human',
  halted: 'human',
  blocked: 'blocked',
};

/** Returns the length of an interval. An open interval is measured up to `now`. */
function intervalMs(stretch: TimeInterval, now: ClockReading): number {
  return elapsedMs(stretch.from, stretch.to ?? now);
}

/** Returns the total length of a step's intervals on one clock. */
export function stepClockMs(stretches: readonly TimeInterval[], clock: ClockName, now: ClockReading): number {
  return stretches.reduce(
    (sum, stretch) => (CLOCK_OF[stretch.what] === clock ? sum + intervalMs(stretch, now) : sum),
    0,
  );
}

/** Returns the run's total time on one clock. Overlapping intervals from parallel lanes count once. */
export function runClockMs(run: RunState, clock: ClockName, now: ClockReading): number {
  const stretches = run.stretches.filter(({ what }) => CLOCK_OF[what] === clock);
  return coveredMs(stretches, now);
}

export function wholeSeconds(ms: number): number {
  return Math.round(ms) / 1000;
}

/** Measures from the incident start to the moment that `recoveryEndOf` gives. */
export function measureRto(run: RunState): RunDocument['rto'] {
  const target = run.plan.snapshot.root.runbook.front.targets?.rto;
  const target_s = target === undefined ? null : durationSeconds(target);
  const achieved_s = run.exercise?.started == null ? realRecovery(run) : exerciseRecovery(run, run.exercise);
  if (target_s === null || achieved_s === null) return { target_s, achieved_s, met: null };
  const expected =
    run.created.transfer?.speed == null
      ? achieved_s
      : expectedSeconds({ ...measureCoverage(run), seconds: achieved_s, rto_s: target_s });
  if (expected > target_s) return { target_s, achieved_s, met: false };
  const hasFailed = run.mode === 'rehearsal' && comparisonOf(run)?.has_failed === true;
  const walk = summariseWalk(run);
  const isLowerBound = walk !== undefined && (walk.has_failed || walk.unplanned_steps > 0);
  const isStated = findEndStater(momentsOf(run)) !== undefined;
  const isOpen = hasFailed || isLowerBound || isStated || listUnrestored(run).length > 0;
  return { target_s, achieved_s, met: isOpen ? null : true };
}

function momentsOf(run: RunState): RecoveryMoments {
  return {
    system: run.created.system,
    state: run.finished?.state ?? 'running',
    restored_at: iso(run.restoredAt?.wall ?? null),
    finished_at: iso(run.finished?.at.wall ?? null),
    closing: run.closing ?? undefined,
    steps: run.order.map(({ plan, offPath }) => ({
      restores_service: restoresService(run.plan, plan),
      off_path: offPath,
    })),
  };
}

/** A run in which no step actually succeeded has no recovery time, however quickly it ended. */
function realRecovery(run: RunState): number | null {
  if (lacksServer(run)) return null;
  const counts = ({ state, simulated, walked }: StepState): boolean =>
    state === 'succeeded' && (!simulated || walked !== null);
  if (run.mode !== 'tabletop' && !run.order.some(counts)) return null;
  const end = recoveryEndOf(momentsOf(run));
  if (end === null || run.created.outage_at === null) return null;
  // The clock could have been correct either before or after the change, so use the longer duration.
  const hidden = end === run.closing?.works_at ? 0 : Math.max(0, run.clockSetBack.untilRestored);
  const elapsed = Date.parse(end) + hidden - Date.parse(run.created.outage_at);
  const { planned_s = 0, discussed_s = 0 } = summariseWalk(run) ?? {};
  return wholeSeconds(Math.max(0, elapsed - discussed_s * 1000) + planned_s * 1000);
}

/**
 * Measured on the exercise clock, where H+0:00 is the incident start. An incomplete walkthrough has no recovery time.
 */
function exerciseRecovery(run: RunState, { restored, lastOver, ended }: ExerciseState): number | null {
  if (restored !== null) return wholeSeconds(restored);
  return run.finished?.state === 'succeeded' && ended?.whole === true && lastOver !== null
    ? wholeSeconds(lastOver)
    : null;
}

/**
 * Measures from the latest recovered row to the incident start. With several restored parts, the largest loss counts.
 * More may be lost if data was not restored, or if a backup was taken after the incident started. The figure is then
 * only reported if it exceeds the RPO.
 */
function measureLoss(run: RunState): RunDocument['rpo'] {
  const target = run.plan.snapshot.root.runbook.front.targets?.rpo;
  const target_s = target === undefined ? null : durationSeconds(target);
  const measured = [...run.rpos.values()].sort(
    (a, b) => b.achievedMs - a.achievedMs || Date.parse(a.newestAt) - Date.parse(b.newestAt),
  )[0];
  const atLeast = measured === undefined ? null : wholeSeconds(measured.achievedMs);
  const hasLateCopy = [...run.restoredCopies.values()].some((copy) => isLateBackup(copy, incidentStartOf(run)));
  const isIncomplete = listUnrestored(run).length > 0 || comparisonOf(run)?.lacks_data === true;
  const achieved_s = (hasLateCopy || isIncomplete) && (atLeast ?? 0) <= (target_s ?? Infinity) ? null : atLeast;
  const owners = run.mode === 'live' ? listDataOwners(run) : [];
  const isWithin = target_s === null || achieved_s === null ? null : achieved_s <= target_s;
  return {
    target_s,
    achieved_s,
    met: isWithin === true && listOpenRestores(run).length > 0 ? null : isWithin,
    newest_at: measured?.newestAt ?? null,
    ...(hasLateCopy ? { has_late_copy: true } : {}),
    ...(hasFutureBackup(run) ? { has_future_copy: true } : {}),
    ...(measured === undefined && !isIncomplete && hasNoData(run) ? { has_no_data: true } : {}),
    ...(owners.length > 0 ? { data_owners: owners } : {}),
  };
}

export function measureRpo(run: RunState): RunDocument['rpo'] {
  const rpo = measureLoss(run);
  return run.statedDataTime === null ? rpo : withStatedLoss(rpo, iso(incidentStartOf(run)), run.statedDataTime);
}

/** A system without backups may have had data. Only a comparison with production shows that none is missing. */
function hasNoData(run: RunState): boolean {
  const { backups = {}, snapshot, not_needed: notNeeded } = run.plan.snapshot.root.runbook.system?.definition ?? {};
  if (Object.keys(backups).length > 0 && !leavesDataToOwners(run)) return false;
  if (modelOf(snapshot)?.hasOnlyJobs) return true;
  if (modelOf(snapshot)?.searchesForData && notNeeded?.backups === undefined) return false;
  const compared = comparisonOf(run);
  if (compared === undefined || compared.not_ready.length > 0) return false;
  return !compared.uncompared.some((part) => part === 'files' || part === 'databases');
}

function listDataOwners({ plan }: RunState): string[] {
  const owners = databaseOwnersOf(plan.snapshot.root.runbook.system?.definition.snapshot);
  return [...new Set(Object.values(owners))];
}

/** The owner's run measures the loss in such a database. The namespace only has its backup for rehearsals. */
function leavesDataToOwners(run: RunState): boolean {
  const restores = run.order.filter((step) => step.plan.block.at?.does === 'restore');
  return listDataOwners(run).length > 0 && restores.every((step) => step.plan.block.modes?.live === 'skip');
}

/** Uses the clock as it was set when the run started, because the incident start does too. */
function hasFutureBackup({ createdAt, last, restoredCopies }: RunState): boolean {
  const now = createdAt.wall + elapsedMs(createdAt, last);
  return [...restoredCopies.values()].some((copy) => isLateBackup(copy, now + MAX_CLOCK_SKEW_MS));
}
