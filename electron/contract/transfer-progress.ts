/** The progress line of a transfer. It is part of a step's output, from which the window draws a progress bar. */
import { formatBytes } from './wording.ts';

const UNIT_SECONDS: Readonly<Record<string, number>> = { s: 1, min: 60, h: 3_600 };

/**
 * @param rate In bytes per second.
 * @param isSteady If false, the rate is too young for a forecast.
 */
export function formatTransfer(sent: number, total: number, rate: number, isSteady = true): string {
  const done = Math.min(sent, total);
  const percent = total === 0 ? 100 : Math.floor((100 * done) / total);
  const left = isSteady && percent < 100 && rate > 0 ? `, ${formatLeft((total - done) / rate)} left` : '';
  return `[${percent}%] ${formatBytes(done)} of ${formatBytes(total)}${left} (${formatBytes(Math.round(rate))}/s)`;
}

/** Has a second unit where rounding to one would be off by more than 5%. */
function formatLeft(seconds: number): string {
  const inTwo = (count: number, large: string, small: string): string =>
    `${Math.floor(count / 60)} ${large}${count % 60 === 0 ? '' : ` ${count % 60} ${small}`}`;
  if (seconds <= 59) return `${Math.ceil(seconds)} s`;
  if (seconds < 600) return inTwo(5 * Math.round(seconds / 5), 'min', 's');
  const minutes = Math.round(seconds / 60);
  if (minutes < 60) return `${minutes} min`;
  return minutes < 600 ? inTwo(5 * Math.round(minutes / 5), 'h', 'min') : `${Math.round(minutes / 60)} h`;
}

/** Returns the time left that a progress line states, or null if it states none. */
export function secondsLeftIn(progress: string): number | null {
  const [, left] = /, ([\w ]+) left/u.exec(progress) ?? [];
  if (left === undefined) return null;
  const parts = [...left.matchAll(/(\d+) (\w+)/gu)];
  return parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (UNIT_SECONDS[unit] ?? 0), 0);
}

/** Captures the percentage, and the sizes with the time left and the rate. */
export const TRANSFER_LINE = /^\[(\d{1,3})%\] (\S+ \w+ of [^(\n]+ \(\S+ \w+\/s\))$/u;

/** Printed while a step waits for another program on its target, such as apt. */
export const WAITING_LINE = /^Waiting for .+ on the target\b/u;

/** Printed while a step waits for its host. */
export const WAITING_FOR_HOST = 'The host does not answer. Waiting for the connection…';

/** Reported as progress while a read gets no data from its store. */
export const STORE_IS_SILENT = 'waiting for the store, which has stopped sending data';
