/** Extrapolates the measured restore speed to the full backup size and compares the result with the RTO. */
import type { CheckResult } from '../../../../electron/contract/readiness.ts';
import { durationSeconds } from '../../../../electron/contract/scalars.ts';
import { formatBytes, formatDuration } from '../../../../electron/contract/wording.ts';
import { BACKUP } from './texts.ts';
import { factsOf } from '../../../../electron/contract/backup-facts.ts';

export interface RestoreRate {
  /** For example, `Restored 2.1 GB in 3 min 12 s (11 MB/s).` */
  measured: string;
  /** The estimate without the RTO comparison, for example `At this rate, 48 GB would take 1 h 13 min`. */
  projected: string;
  /** Comparison with the RTO, or null if the runbook has no RTO. */
  verdict: { within: boolean; words: string } | null;
  projectedSeconds: number;
  targetSeconds: number | null;
}

/**
 * Returns null if nothing has been restored yet.
 * @param rto The runbook's RTO as a duration string.
 */
export function restoreRate(check: Pick<CheckResult, 'evidence'>, rto: string | null): RestoreRate | null {
  const { restored_bytes, restore_ms, restore_rate, fetch_ms, full_size, projected_ms } = factsOf(check.evidence);
  if (
    restored_bytes === undefined ||
    restore_ms === undefined ||
    restore_rate === undefined ||
    projected_ms === undefined ||
    full_size === undefined
  )
    return null;
  const fetched = fetch_ms === undefined ? '' : BACKUP.fetched(formatRestoreTime(fetch_ms));
  const targetSeconds = rto === null ? null : durationSeconds(rto);
  return {
    measured: BACKUP.restored(
      fetched,
      formatBytes(restored_bytes),
      formatRestoreTime(restore_ms),
      formatBytes(restore_rate),
    ),
    projected: BACKUP.projected(formatBytes(full_size), formatRestoreTime(projected_ms)),
    verdict: targetSeconds === null ? null : against(projected_ms / 1000, targetSeconds),
    projectedSeconds: projected_ms / 1000,
    targetSeconds,
  };
}

function against(projected: number, target: number): { within: boolean; words: string } {
  const share = projected / target;
  if (share > 1)
    return {
      within: false,
      words: BACKUP.overTarget(share >= 10 ? Math.round(share) : share.toFixed(1), formatDuration(target)),
    };
  return {
    within: true,
    words: BACKUP.withinTarget(share, formatDuration(target)),
  };
}

/** Formats a duration, with tenths of a second if it is under a minute. */
function formatRestoreTime(milliseconds: number): string {
  return milliseconds < 60_000 ? `${(milliseconds / 1000).toFixed(1)} s` : formatDuration(milliseconds / 1000);
}
