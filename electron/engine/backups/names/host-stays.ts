/** Backups are often named after their host, so a series continues under another name when a system moves. No side effects. */
import { formatUtcDateTime, iso } from '../../../contract/wording.ts';

/** A period in which a system ran on one host. Two periods overlap if the time of the move is not known exactly. */
export interface HostStay {
  name: string;
  since: number;
  until: number;
  /** True if it began with a live rebuild. */
  isRebuilt: boolean;
  /** The fixed names under which a scheduled job on this host writes backups, as with `restic --host`. */
  backupNames?: readonly string[];
}

export interface HostedPoint {
  host?: string | undefined;
  madeMs: number;
}

export const shortName = (host: string): string => host.replace(/\..*$/su, '');

/** A job may use the short name of a host, or the fully qualified one. */
export const isSameHost = (a: string, b = ''): boolean => a === b || shortName(a) === b || a === shortName(b);

/** Matches the names of these hosts as whole words. */
export function hostPattern(stays: readonly HostStay[]): RegExp {
  const names = stays.flatMap(({ name }) => [name, shortName(name)]).toSorted((a, b) => b.length - a.length);
  const escaped = names.map((name) => name.replaceAll('.', String.raw`\.`));
  return new RegExp(String.raw`(?<![A-Za-z\d])(?:${escaped.join('|')})(?![A-Za-z\d])`, 'gu');
}

/** Returns the restore points that each host wrote while the system ran on it, in the order of the stays. */
export function groupByStay<Point extends HostedPoint>(
  points: readonly Point[],
  stays: readonly HostStay[],
): Point[][] {
  const groups: Point[][] = [];
  let nextStart = Infinity;
  for (const { name, since, until } of stays.toReversed()) {
    const end = Math.min(until, nextStart);
    const own = points.filter(({ host, madeMs }) => isSameHost(name, host) && madeMs >= since && madeMs < end);
    nextStart = own.reduce((first, { madeMs }) => Math.min(first, madeMs), nextStart);
    groups.unshift(own);
  }
  return groups;
}

export function describeMove({ name, since, isRebuilt }: HostStay): string {
  return `The system runs on ${name}${isRebuilt ? ` since its rebuild on ${formatUtcDateTime(iso(since))}` : ''}.`;
}
