/**
 * Writes a system as JSON, with the fields that were released before `verdict`. Scripts rely on their meaning, which
 * only considers a restore onto an existing server. They exist nowhere else, so nothing can decide on them.
 */
import type { SystemRow } from '../contract/home.ts';
import type { ReadinessState } from '../contract/vocabulary.ts';
import type { RequiredChecks } from '../engine/features/status/system-checks.ts';
import { type JudgedSystem, withoutInputs } from '../engine/features/status/system-row.ts';
import { expectedSeconds } from '../contract/recovery-time.ts';
import { type SinglePoint, toSinglePoints } from '../contract/single-points.ts';

export interface ReleasedFields {
  /**
   * - `down`, `no`: the verdict is `down` or `not-ready`.
   * - `unknown`: a required check has no current result, or no backup within the RPO is verified.
   * - `yes`: no check is overridden, the restore tests give no warning, and a measured time is within the RTO.
   * - `probably`: anything else.
   */
  recoverable: 'down' | 'no' | 'unknown' | 'probably' | 'yes';
  /** The result of the required checks. It never says ready if the verdict is `not-ready`. */
  state: ReadinessState;
  /** The reason for `state`. */
  why: string;
  /** The duration of `recovery_time`. */
  takes_s: number | null;
  single_points: SinglePoint[];
}

const RELEASED_STATES: Readonly<Record<RequiredChecks['state'], ReadinessState>> = {
  failed: 'NOT_READY',
  'not-checked': 'NEEDS_VERIFICATION',
  warning: 'READY_WITH_OVERRIDES',
  ok: 'READY',
};

export function toSystemJson(system: JudgedSystem): SystemRow & ReleasedFields {
  return {
    ...withoutInputs(system),
    recoverable: toRecoverable(system),
    ...toStateAndWhy(system),
    takes_s: system.recovery_time?.seconds ?? null,
    single_points: toSinglePoints(system.findings),
  };
}

function toRecoverable({ verdict, inputs, recovery_time: time }: JudgedSystem): ReleasedFields['recoverable'] {
  if (verdict === 'down') return 'down';
  if (verdict === 'not-ready') return 'no';
  const { required, backupProblem } = inputs;
  if (required.state === 'not-checked' || backupProblem?.code === 'unverified') return 'unknown';
  if (required.state !== 'ok' || backupProblem?.state === 'warning') return 'probably';
  // Unlike in `isWithinRto`, the time of a data restore is enough.
  const isInTime = time !== null && expectedSeconds(time) <= (time.rto_s ?? Infinity);
  return isInTime ? 'yes' : 'probably';
}

function toStateAndWhy({ verdict, because, inputs }: JudgedSystem): Pick<ReleasedFields, 'state' | 'why'> {
  const { state, summary } = inputs.required;
  const hasPassed = state === 'ok' || state === 'warning';
  // The check results may predate a failed restore test or rehearsal.
  if (hasPassed && verdict === 'not-ready') return { state: 'NOT_READY', why: because };
  return { state: RELEASED_STATES[state], why: summary };
}
