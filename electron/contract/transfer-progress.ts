/** The progress line of a transfer. It is part of a step's output, from which the window draws a progress bar. */
import { formatBytes, formatRoughDuration } from './wording.ts';

/** @param seconds The time since the transfer began. */
export function formatTransfer(sent: number, total: number, seconds: number): string {
  const done = Math.min(sent, total);
  const rate = done / seconds;
  const left = done === total || done === 0 ? '' : `, ${formatRoughDuration(Math.ceil((total - done) / rate))} left`;
  const percent = total === 0 ? 100 : Math.floor((100 * done) / total);
  return `[${percent}%] ${formatBytes(done)} of ${formatBytes(total)}${left} (${formatBytes(Math.round(rate))}/s)`;
}

/** Captures the percentage, and the sizes with the time left. */
export const TRANSFER_LINE = /^\[(\d{1,3})%\] (\S+ \w+ of [^(]+) \(/u;
