/** Compares the size of a system with this laptop's disk and with the link. No side effects. */
import { describeLaptopShortage } from '../../../contract/disk-space.ts';
import type { SystemRow } from '../../../contract/home.ts';
import type { CheckResult } from '../../../contract/readiness.ts';
import {
  expectedSeconds,
  isWithinRto,
  type RecoveryTime,
  withRequiredSpeed,
  isComplete,
  secondsWithoutTransfer,
} from '../../../contract/recovery-time.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isRebuild } from '../../../contract/step.ts';
import { forecastTransfer, type PastRun } from '../../rebuild/forecast-transfer.ts';
import { findLaptopShortage, type RecoverySizes } from '../../rebuild/restored-sizes.ts';
import { hasSandbox } from '../system-plan/sandbox-target.ts';
import type { Finding } from '../../../contract/findings.ts';
import { formatDuration } from '../../../contract/wording.ts';
import { actionFor, createFinding } from '../../findings/create-finding.ts';

export interface CapacityFacts {
  freeBytes: number;
  sizesOf(runbook: Runbook, checks: readonly CheckResult[]): RecoverySizes;
  /** The nightly rehearsals of all systems. */
  nightly: readonly PastRun[];
}

export interface Shortages {
  recovery: string | null;
  /** Only set if a sandbox server would help. */
  rehearsal: string | null;
}

interface MeasuredSystem {
  runbooks: readonly Runbook[];
  checks: readonly CheckResult[];
  time: RecoveryTime | null;
  rto_s: number | null;
}

export interface Capacity {
  figures: Pick<SystemRow, 'recovery_time' | 'transfer' | 'disk_space'>;
  shortages?: Shortages;
}

/** A rehearsal's time gets today's sizes and speed. That of a live recovery already includes its upload. */
export function judgeCapacity(
  { runbooks, checks, time, rto_s }: MeasuredSystem,
  { capacity, runs }: { capacity?: CapacityFacts; runs: readonly PastRun[] },
): Capacity {
  const unsized = { figures: { recovery_time: time } };
  if (capacity === undefined) return unsized;
  const [largest] = (runbooks.some(isRebuild) ? runbooks.filter(isRebuild) : runbooks)
    .map((one) => ({ runbook: one, sizes: capacity.sizesOf(one, checks) }))
    .toSorted((a, b) => b.sizes.target - a.sizes.target);
  if (largest === undefined) return unsized;
  const { runbook, sizes } = largest;
  const { freeBytes: free } = capacity;
  const recovery = findLaptopShortage(sizes, free);
  if (sizes.target === 0 && recovery === null) return unsized;
  const transfer = forecastTransfer(runbook, sizes, [...runs, ...capacity.nightly]);
  const definition = runbook.system?.definition;
  const needsSandbox = free < sizes.rehearsal && isRebuild(runbook) && !hasSandbox(definition);
  return {
    figures: {
      recovery_time: time && { ...time, ...(transfer && time.scope !== 'live' && { transfer }) },
      ...(transfer && { transfer: withRequiredSpeed(transfer, rto_s, time) }),
      disk_space: {
        recovery_bytes: sizes.laptop,
        rehearsal_bytes: sizes.rehearsal,
        target_bytes: sizes.target,
        is_lower_bound: sizes.isSpaceLowerBound,
        fits_recovery: free >= sizes.laptop,
        fits_rehearsal: free >= sizes.rehearsal,
      },
    },
    shortages: {
      recovery,
      rehearsal: needsSandbox ? describeLaptopShortage('a full rehearsal', sizes.rehearsal, free) : null,
    },
  };
}

/** The system can still be recovered, so this is a note. */
export function findExceededRto(
  system: string,
  { recovery_time: measured, transfer }: Capacity['figures'],
  canHaveStandby = false,
): Finding[] {
  const time = measured && { ...measured, ...(measured.is_failover !== true && transfer && { transfer }) };
  if (time === null || time.rto_s === null || isWithinRto(time) !== false) return [];
  const rest = secondsWithoutTransfer(time);
  const isHelped = canHaveStandby && isComplete(time) && time.scope !== 'live' && rest < expectedSeconds(time);
  const advice = isHelped ? ` With a standby, it would take about ${formatDuration(rest)}.` : '';
  const note = createFinding(system, {
    code: 'exceeds-rto',
    level: 'note',
    subject: 'Recovery time',
    text: `A recovery takes about ${formatDuration(expectedSeconds(time))}, which exceeds the RTO of ${formatDuration(time.rto_s)}.${advice}`,
    action: actionFor(system, 'open', 'Review the recovery time of'),
  });
  return [note];
}
