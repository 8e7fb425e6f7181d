/** A reading of the wall clock, boot id and uptime. Durations use `up` within a boot and `wall` across boots. */
export interface ClockReading {
  wall: number;
  boot: string;
  up: number;
}

/** Maximum drift in milliseconds between the wall clock and uptime before it counts as a clock change. */
export const CLOCK_TOLERANCE_MS = 2000;

/**
 * Returns how far the wall clock was set back between two readings, or a negative value if it was set forward. Across
 * boots, only a backward change can be detected.
 */
export function clockSetBackMs(from: ClockReading, to: ClockReading): number {
  const onWall = to.wall - from.wall;
  if (from.boot !== to.boot) return Math.max(0, -onWall);
  const setBack = to.up - from.up - onWall;
  return Math.abs(setBack) > CLOCK_TOLERANCE_MS ? setBack : 0;
}
