/** Decides what the start screen's headline may claim about the restore point and the data loss. */
import { secondsLostWith } from '../../../../electron/contract/restore-points.ts';
import { RECOVERY_TIME } from '../../../../electron/contract/point-in-time.ts';
import type { RestoreSelection, RestoreTimeline } from '../../../../electron/contract/restore-timeline.ts';
import type { RunPreparation } from '../../../../electron/contract/run-methods.ts';
import type { ParamValues } from './param-values.ts';

export type PointClaim = 'unclean' | 'failed' | 'incomplete' | 'last-clean' | 'clean' | 'verified' | 'untested';

export function judgePoint(
  { signs, last_clean }: RestoreTimeline,
  { at, is_clean, warnings }: RestoreSelection,
): PointClaim {
  const has = (...codes: string[]): boolean => warnings.some(({ code }) => codes.includes(code));
  if (!is_clean) return 'unclean';
  if (has('failed')) return 'failed';
  if (has('incomplete', 'unlisted', 'none-early', 'wal-gap')) return 'incomplete';
  if (has('untested')) return 'untested';
  if (signs.length === 0) return 'verified';
  return last_clean !== null && Date.parse(last_clean) === Date.parse(at) ? 'last-clean' : 'clean';
}

/** Returns true if the user's own parameters replace something that the restore point selects. */
export function overridesPoint({ copies }: RunPreparation, own: ParamValues): boolean {
  return [RECOVERY_TIME, 'snapshot', ...copies.map(({ name }) => name)].some((name) => Object.hasOwn(own, name));
}

export interface DataLoss {
  seconds: number;
  /** No test has read the latest row of some backup, so only the time of that backup is known. */
  isLowerBound: boolean;
  /** The shortest RPO that is missed, or else the RPO of all systems. Null if they differ. */
  rpo_s: number | null;
  meetsRpo: boolean | null;
}

/**
 * Returns the greatest data loss, or null if that of any system is unknown.
 * @param overridden Keyed by system: the runs that do not follow the restore point.
 */
export function measureLoss(
  { systems }: RestoreSelection,
  overridden: ReadonlyMap<string, RunPreparation>,
  outage: number,
): DataLoss | null {
  const rows = systems.map(({ system, lost_s, rpo_s, backups }) => {
    const chosen = overridden.get(system)?.copies.map((slot) => slot.chosen);
    const losses = chosen?.map((copy) => copy && secondsLostWith(copy, outage)) ?? [lost_s];
    const isLowerBound = (chosen ?? backups.map(({ point }) => point)).some((copy) => copy?.newest_at == null);
    return { rpo_s, isLowerBound, lost: Math.max(...losses.map((seconds) => seconds ?? Number.NaN)) };
  });
  if (rows.length === 0 || rows.some(({ lost }) => !Number.isFinite(lost))) return null;
  const missed = rows.flatMap(({ lost, rpo_s }) => (rpo_s !== null && lost > rpo_s ? [rpo_s] : []));
  const objectives = [...new Set(rows.flatMap(({ rpo_s }) => rpo_s ?? []))];
  return {
    seconds: Math.max(...rows.map(({ lost }) => lost)),
    isLowerBound: rows.some(({ isLowerBound }) => isLowerBound),
    rpo_s: missed.length > 0 ? Math.min(...missed) : objectives.length === 1 ? (objectives[0] ?? null) : null,
    meetsRpo: objectives.length === 0 ? null : missed.length === 0,
  };
}
