/** A fake clock that tests set manually. `sleep` resolves immediately and advances the clock. */
import type { Clock } from '../../electron/engine/base/platform/clock.ts';

export interface SetClock extends Clock {
  /** Advances both the wall clock and the monotonic clock. */
  pass(ms: number): void;
  /** Sets only the wall clock. */
  setWall(ms: number): void;
  reboot(id: string, up?: number): void;
}

export function setClock(at = Date.parse('2026-03-01T03:00:00.000Z')): SetClock {
  const state = { wall: at, up: 60_000, boot: 'boot-1' };
  const pass = (ms: number): void => {
    state.wall += ms;
    state.up += ms;
  };
  return {
    now: () => state.wall,
    uptime: () => state.up,
    bootId: () => state.boot,
    sleep: (ms) => Promise.resolve(pass(ms)),
    pass,
    setWall: (ms) => void (state.wall = ms),
    reboot: (id, up = 1000) => Object.assign(state, { boot: id, up }),
  };
}
