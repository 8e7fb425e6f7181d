/** The JSON form of a system: its row, with its single points of failure. */
import type { SystemRow } from '../contract/home.ts';
import { type SinglePoint, toSinglePoints } from '../contract/single-points.ts';
import { type JudgedSystem, withoutInputs } from '../engine/features/status/system-row.ts';

export function toSystemJson(system: JudgedSystem): SystemRow & { single_points: SinglePoint[] } {
  return { ...withoutInputs(system), single_points: toSinglePoints(system.findings) };
}
