/** A person can state the time of the restored data if the run has not measured it. */
import { z } from 'zod';
import type { RunView } from '../run.ts';

export const StatedDataTime = z.object({ as_of: z.string(), by: z.string() });
export type StatedDataTime = z.infer<typeof StatedDataTime>;

type Rpo = RunView['rpo'];

/** A statement never replaces a measurement, and says nothing about data that was not restored. */
export function acceptsDataTime({ mode, state, rpo, coverage }: RunView): boolean {
  const isMeasured = rpo.newest_at !== null && rpo.stated_by === undefined;
  const hasData = rpo.has_no_data !== true && coverage?.not_restored === undefined;
  return mode !== 'tabletop' && state === 'succeeded' && hasData && !isMeasured;
}

/** Anyone can state any time, so a stated loss can miss the RPO, but never meet it. */
export function withStatedLoss(rpo: Rpo, incidentStart: string, { as_of, by }: StatedDataTime): Rpo {
  const achieved_s = Math.max(0, Date.parse(incidentStart) - Date.parse(as_of)) / 1000;
  const met = achieved_s > (rpo.target_s ?? Infinity) ? false : null;
  return { target_s: rpo.target_s, achieved_s, met, newest_at: as_of, stated_by: by };
}

export type StatedFigure = Pick<Rpo, 'target_s' | 'achieved_s' | 'stated_by'>;

export const isWithinAsStated = ({ target_s, achieved_s, stated_by }: StatedFigure): boolean =>
  stated_by !== undefined && target_s !== null && achieved_s !== null && achieved_s <= target_s;
