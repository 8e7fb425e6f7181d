/** The progress line of a transfer. It is part of a step's output, from which the window draws a progress bar. */
import { formatBytes, formatRoughDuration } from './wording.ts';

/** @param seconds The time since the transfer began. */
export function formatTransfer(sent: number, total: number, seconds: number): string {
  const done = Math.min(sent, total);
  const rate = done / seconds;
  const percent = total === 0 ? 100 : Math.floor((100 * done) / total);
  // Below 1%, the rate mostly measures the time to connect.
  const left =
    percent === 100 || percent === 0 ? '' : `, ${formatRoughDuration(Math.ceil((total - done) / rate))} left`;
  return `[${percent}%] ${formatBytes(done)} of ${formatBytes(total)}${left} (${formatBytes(Math.round(rate))}/s)`;
}

const UNIT_SECONDS: Readonly<Record<string, number>> = { s: 1, min: 60, h: 3_600, d: 86_400 };

/** Returns the time left that a progress line states, or null if it states none. */
export function secondsLeftIn(progress: string): number | null {
  const [, count, unit = ''] = /, (\d+) (s|min|h|d) left/u.exec(progress) ?? [];
  return count === undefined ? null : Number(count) * (UNIT_SECONDS[unit] ?? 1);
}

/** Captures the percentage, and the sizes with the time left. */
export const TRANSFER_LINE = /^\[(\d{1,3})%\] (\S+ \w+ of [^(]+) \(/u;
