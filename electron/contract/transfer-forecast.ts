/** What a live recovery sends from this laptop to its target, and how long that takes. */
import { z } from 'zod';
import { bitsOnLink, formatLinkSpeed } from './link-speed.ts';
import { formatBytes, formatDuration } from './wording.ts';

export const LinkSpeed = z.object({ bits_per_s: z.int(), source: z.enum(['entered', 'measured']) });
export type LinkSpeed = z.infer<typeof LinkSpeed>;

export const Transfer = z.object({
  /** What crosses the laptop's link, after compression. */
  bytes: z.int(),
  /** The same before compression. A rehearsal compares it with what it has sent. */
  unpacked: z.object({ software: z.int(), data: z.int() }).exactOptional(),
  /** What the targets are expected to read from the store themselves. It is not part of `bytes`. */
  direct_bytes: z.int().exactOptional(),
  /** No restore test has measured one of the backups. */
  is_lower_bound: z.boolean(),
  speed: LinkSpeed.nullable(),
  /** Null without a speed. */
  seconds: z.int().nullable(),
});
export type Transfer = z.infer<typeof Transfer>;

export const TransferForecast = Transfer.extend({
  /** The speed that the RTO requires. Null without an RTO, or if the rest of the recovery already exceeds it. */
  required_bits_per_s: z.number().nullable(),
  /** The measured round-trip time to the target, and the seconds that it adds. */
  latency: z.object({ ms: z.int(), seconds: z.int() }).exactOptional(),
});
export type TransferForecast = z.infer<typeof TransferForecast>;

/** The data that one step has sent. `bytes` is its size after compression. `until` is Unix time in milliseconds. */
export const SentData = z.object({ bytes: z.int(), ms: z.int(), until: z.int() });
export type SentData = z.infer<typeof SentData>;

export const startOf = ({ until, ms }: SentData): number => until - ms;

/** Transfers at the same time share the link, also those of different systems. */
export function mergeParallel(all: readonly SentData[]): SentData[] {
  const periods: SentData[] = [];
  for (const next of all.toSorted((a, b) => startOf(a) - startOf(b))) {
    const last = periods.at(-1);
    if (last === undefined || startOf(next) >= last.until) {
      periods.push({ ...next });
      continue;
    }
    const longer = Math.max(0, next.until - last.until);
    last.bytes += next.bytes;
    last.ms += longer;
    last.until += longer;
  }
  return periods;
}

export const secondsToSend = (bytes: number, speed: LinkSpeed): number =>
  Math.ceil(bitsOnLink(bytes) / speed.bits_per_s);

export const describeSpeed = ({ bits_per_s, source }: LinkSpeed): string =>
  `${formatLinkSpeed(bits_per_s)} (${source})`;

export const isLinkTooSlow = ({ speed, required_bits_per_s: required }: TransferForecast): boolean =>
  speed !== null && required !== null && speed.bits_per_s < required;

/** Any link has 1 Mbit/s, so a lower requirement is not worth stating. */
export const isDemanding = (required: number | null | undefined): required is number => (required ?? 0) >= 1e6;

const SLOW_LINK_REMEDY =
  'Use a faster link, or let the target read a restic or Borg repository directly (--fetch-on-target).';

/** Returns text such as `19.7 GB. Meeting the RTO requires at least 12 Mbit/s.` */
export function describeTransfer(forecast: TransferForecast): string {
  const { bytes, speed, seconds, required_bits_per_s: required } = forecast;
  const amount = `${formatBytes(bytes)}${forecast.is_lower_bound ? ' (not all backups are measured)' : ''}`;
  const time = speed === null ? '' : `, about ${formatDuration(seconds ?? 0)} at ${describeSpeed(speed)}`;
  const need = isDemanding(required) ? ` Meeting the RTO requires at least ${formatLinkSpeed(required)}.` : '';
  const remedy = isLinkTooSlow(forecast) ? ` ${SLOW_LINK_REMEDY}` : '';
  return `${amount}${time}.${describeLatency(forecast)}${describeDirect(forecast)}${need}${remedy}`;
}

const describeLatency = ({ latency }: TransferForecast): string =>
  latency === undefined ? '' : ` A latency of ${latency.ms} ms adds ${formatDuration(latency.seconds)}.`;

function describeDirect({ direct_bytes: bytes, speed }: TransferForecast): string {
  if (bytes === undefined) return '';
  const relayed = speed === null ? '' : ` If it cannot, that adds ${formatDuration(secondsToSend(bytes, speed))}.`;
  return ` The target reads another ${formatBytes(bytes)} directly from the store.${relayed}`;
}
