/** Decides which systems are suspect, and since when: signs of tampering affect every system that shares a site. */
import type { Suspicion } from '../../../contract/suspicion.ts';
import { iso } from '../../../contract/wording.ts';
import type { Site } from '../../runbooks/system-file/site-of.ts';
import type { SystemBackup } from './backup-series.ts';
import { findEpisodes } from './tampering-episodes.ts';

/** Keyed by system, earliest first. A system that has never been suspect is absent. */
export type Suspicions = ReadonlyMap<string, readonly Suspicion[]>;

export interface SystemHistory {
  system: string;
  /** Where it runs now. */
  sites: readonly Site[];
  /** Where it ran at each of its backup checks, oldest first. A rebuild changes the system file, but not the past. */
  seenAt: readonly { at: number; sites: readonly Site[] }[];
  backups: readonly Pick<SystemBackup, 'title' | 'marks'>[];
  /** When its live recoveries were completed, and when their incidents were closed: `Infinity` for an open one. */
  recoveries: readonly { at: number; closedAt: number }[];
}

export function spreadSuspicion(systems: readonly SystemHistory[]): Suspicions {
  const signs = systems
    .flatMap((source) =>
      source.backups.flatMap(({ title, marks }) =>
        findEpisodes(
          marks,
          source.recoveries.map(({ at }) => at),
        ).map((episode) => ({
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
  const before = system.seenAt.findLast(({ at }) => at < first)?.sites ?? [];
  const attacked = sitesAfter(source, first);
  // Without a history, a system that is on the same site today may have moved there together with the source.
  const isAlongside = system.seenAt.length === 0 && system.sites.some((site) => source.sites.includes(site));
  const own = [...before, ...sitesAfter(system, first)];
  const ends = attacked
    .filter((site) => isAlongside || own.includes(site))
    .map((site) => findEnd(system, source, sign, site));
  if (ends.length === 0) return [];
  const until = Math.max(...ends);
  return [{ ...sign, until: Number.isFinite(until) ? iso(until) : null }];
}

/** Returns when an attacked site stops making the backups of `system` suspect. */
function findEnd(system: SystemHistory, source: SystemHistory, sign: Suspicion, site: Site): number {
  const first = Date.parse(sign.first_sign_at);
  const ended = sign.until === null ? Infinity : Date.parse(sign.until);
  const recovered = Math.min(...system.recoveries.map(({ at }) => at).filter((at) => at > first));
  const hasLeft = (one: SystemHistory, at: number): boolean => {
    const { sites } = one.seenAt.find((seen) => seen.at >= at) ?? one;
    return sites.length > 0 && !sites.includes(site);
  };
  // Recovering the source cleans only its own data. The others on its site wait for their own recovery, or for a person
  // to close the incident. If the source has moved, closing does not clean the old site either.
  const closed = source.recoveries.find(({ at }) => at === ended)?.closedAt ?? ended;
  const released = hasLeft(source, ended) ? Infinity : closed;
  return Math.min(
    hasLeft(system, ended) ? ended : Math.max(ended, Math.min(recovered, released)),
    hasLeft(system, recovered) ? recovered : Infinity,
    system.seenAt.find(({ at, sites }) => at > first && !sites.includes(site))?.at ?? Infinity,
  );
}

/** Returns where the system was first seen from a time on. If it has not been checked since, it may have moved. */
function sitesAfter({ seenAt, sites }: SystemHistory, time: number): readonly Site[] {
  return seenAt.find(({ at }) => at >= time)?.sites ?? [...(seenAt.at(-1)?.sites ?? []), ...sites];
}
