/** A moment on all three clocks. Within a boot durations use `up`, across boots the wall. */
export interface ClockReading {
  wall: number;
  boot: string;
  up: number;
}

/** How far the wall clock may drift from the time since boot before it counts as set: milliseconds. */
export const CLOCK_TOLERANCE_MS = 2000;

/** How far the wall clock was set back between two readings; negative when it was set forward. Across boots only a step back shows. */
export function clockSetBackMs(from: ClockReading, to: ClockReading): number {
  const onWall = to.wall - from.wall;
  if (from.boot !== to.boot) return Math.max(0, -onWall);
  const setBack = to.up - from.up - onWall;
  return Math.abs(setBack) > CLOCK_TOLERANCE_MS ? setBack : 0;
}
