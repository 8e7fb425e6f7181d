/** The evidence that this laptop's clock may be wrong, and the warning about it. */
import { formatRoughDuration } from './wording.ts';

/** A smaller difference between two clocks is not reported. */
export const MAX_CLOCK_SKEW_MS = 5 * 60_000;

export interface WrongClock {
  /** Positive if this laptop is ahead. */
  offsetMs: number;
  /** The host whose clock differs, or null if the audit log shows the difference. */
  host: string | null;
}

export const CHECK_CLOCK = "Check this laptop's clock";

/** Measuring takes time, so a whole number of days would otherwise be rounded down. */
export const formatClockOffset = (offsetMs: number): string =>
  formatRoughDuration(Math.round(Math.abs(offsetMs) / 60_000) * 60);

export function describeWrongClock({ offsetMs, host }: WrongClock): string {
  const amount = formatClockOffset(offsetMs);
  const ofLog = offsetMs > 0 ? `it was set forward by ${amount}` : `it is ${amount} behind the audit log`;
  const evidence = host === null ? ofLog : `it is ${amount} ${offsetMs > 0 ? 'ahead of' : 'behind'} ${host}`;
  return `This laptop's clock may be wrong: ${evidence}.`;
}

const adviseOnClock = ({ host }: WrongClock): string =>
  `Check the date and time${host === null ? '' : ' on both'}, because backup ages, data loss and recorded times depend on them.`;

export const warnOfClock = (clock: WrongClock): string => `${describeWrongClock(clock)} ${adviseOnClock(clock)}`;
