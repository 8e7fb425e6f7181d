/** Decides which systems are suspect, and since when: signs of tampering affect every system on the same site. */
import type { Suspicion } from '../../../contract/suspicion.ts';
import { iso } from '../../../contract/wording.ts';
import type { Site } from '../../system/definition/site-of.ts';
import type { SystemBackup } from './backup-series.ts';
import { findEpisodes } from './tampering-episodes.ts';

/** Keyed by system, earliest first. A system that has never been suspect is absent. */
export type Suspicions = ReadonlyMap<string, readonly Suspicion[]>;

export interface SystemHistory {
  system: string;
  /** Where it runs now. */
  site: Site | null;
  /** Where it ran at each of its backup checks, oldest first. A rebuild changes the system file, but not the past. */
  seenAt: readonly { at: number; site: Site }[];
  backups: readonly Pick<SystemBackup, 'title' | 'marks'>[];
  /** When its live recoveries were completed. */
  recoveries: readonly number[];
}

export function spreadSuspicion(systems: readonly SystemHistory[]): Suspicions {
  const signs = systems
    .flatMap((source) =>
      source.backups.flatMap(({ title, marks }) =>
        findEpisodes(marks, source.recoveries).map((episode) => ({
          source,
          sign: { system: source.system, backup: title, ...episode },
        })),
      ),
    )
    .sort((a, b) => Date.parse(a.sign.first_sign_at) - Date.parse(b.sign.first_sign_at));
  return new Map(
    systems.flatMap((system) => {
      const own = signs.flatMap(({ source, sign }) => (source === system ? sign : spreadTo(system, source, sign)));
      return own.length === 0 ? [] : [[system.system, own] as const];
    }),
  );
}

function spreadTo(system: SystemHistory, source: SystemHistory, sign: Suspicion): Suspicion[] {
  const first = Date.parse(sign.first_sign_at);
  const attacked = sitesAfter(source, first);
  const isAttacked = (site: Site | null | undefined): boolean => site != null && attacked.includes(site);
  const before = system.seenAt.findLast(({ at }) => at < first)?.site;
  // Without a history, a system that is on the same site today may have moved there together with the source.
  const isAlongside = system.seenAt.length === 0 && system.site !== null && system.site === source.site;
  if (!isAlongside && ![before, ...sitesAfter(system, first)].some(isAttacked)) return [];
  const ended = sign.until === null ? Infinity : Date.parse(sign.until);
  const recovered = Math.min(...system.recoveries.filter((at) => at > first));
  const hasLeft = (one: SystemHistory, at: number): boolean => {
    const site = one.seenAt.find((seen) => seen.at >= at)?.site ?? one.site;
    return site !== null && !isAttacked(site);
  };
  const ends = [
    // Moving the source to a new site does not clean the old one for the systems that stay there.
    hasLeft(source, ended) && !hasLeft(system, ended) ? Math.max(ended, recovered) : ended,
    hasLeft(system, recovered) ? recovered : Infinity,
    system.seenAt.find(({ at, site }) => at > first && !isAttacked(site))?.at ?? Infinity,
  ];
  const until = Math.min(...ends);
  return [{ ...sign, until: Number.isFinite(until) ? iso(until) : null }];
}

/** Returns where the system was first seen from a time on. If it has not been checked since, there are two candidates. */
function sitesAfter({ seenAt, site }: SystemHistory, time: number): Site[] {
  const next = seenAt.find(({ at }) => at >= time);
  return next === undefined ? [seenAt.at(-1)?.site, site].filter((one) => one != null) : [next.site];
}
